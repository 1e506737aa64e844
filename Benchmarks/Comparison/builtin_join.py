"""The group `dkron`: real Dkrons with sidecars, and with their built-in `retry-join`."""

import math
import re
from collections import defaultdict
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import partial
from statistics import median

import scenarios
from deployment import PATIENCE, SETUPS, Deployment, Setup, deployment
from harness import Settings, run, say
from network import in_own_network
from results import BenchmarkError, Report, Row, Target

# The clusters mostly wait. This many need about half of two cores.
CLUSTERS_AT_ONCE = 12

NEW_WORKER_LAG = Target(must=0.7, goal=0)
FAILED_RECOVERIES = Target(must=0)


def figure(value: float) -> str:
    return f"{value:.0f}" if value >= 9.95 else f"{value:.1f}"


def spread(unit: str, values: Sequence[float]) -> str:
    """Returns the median and the range of the runs that have recovered, and says how many have not."""
    finished = [value for value in values if math.isfinite(value)]
    if not finished:
        return f"no recovery in {PATIENCE} s"
    text = f"{figure(median(finished))} {unit} ({figure(min(finished))} to {figure(max(finished))})"
    failures = len(values) - len(finished)
    return f"{text}; no recovery in {failures} of {len(values)} runs" if failures else text


def share(values: Sequence[float]) -> str:
    return f"{sum(values):.0f} of {len(values)}"


Format = Callable[[Sequence[float]], str]
seconds: Format = partial(spread, "s")


@dataclass(frozen=True)
class Scenario:
    part: str
    title: str
    play: Callable[[Deployment, float], list[float]]
    # What each figure of `play` means, and how to write its values.
    figures: dict[str, Format]
    runs: int = 3
    # Whether other clusters would distort its figures. Only its four setups then run side by side.
    needs_quiet: bool = False


# The longest ones come first, so that all end at about the same time.
SCENARIOS = [
    Scenario(
        "crashes",
        "Servers crash and are replaced, one by one.",
        scenarios.servers_crash_in_turn,
        {"the job's longest pause": seconds},
    ),
    Scenario(
        "replaced",
        "All servers are replaced at once.",
        scenarios.all_servers_replaced,
        {"until the old worker runs a job": seconds},
    ),
    Scenario(
        "replaced-later",
        "All servers are replaced 45 s after they have failed.",
        partial(scenarios.all_servers_replaced, delay=45),
        {"until the old worker runs a job": seconds},
    ),
    Scenario(
        "failover",
        "DNS fails over to a standby cluster, and back.",
        scenarios.failover,
        {"runs in which the clusters merge": share},
    ),
    Scenario(
        "partition",
        "A partition of about a minute ends.",
        scenarios.partition,
        {"until all servers list all nodes": seconds},
        runs=5,
    ),
    Scenario(
        "permission",
        "A worker gets its permission for the cloud late.",
        scenarios.late_permission,
        {"from then until its first job": seconds},
    ),
    Scenario(
        "rolling",
        "All nodes restart, one by one.",
        scenarios.rolling_restart,
        {"the job's longest pause": seconds},
        runs=10,
    ),
    Scenario(
        "only-server",
        "The only server restarts.",
        scenarios.only_server_restarts,
        {"until the job runs again": seconds},
    ),
    Scenario(
        "dead-seeds",
        "A new worker has three dead seeds.",
        partial(scenarios.new_worker, dead_seeds=True),
        {"until its first job": seconds},
    ),
    Scenario(
        "new-worker",
        "A new worker has only live seeds.",
        scenarios.new_worker,
        {"until its first job": seconds},
        runs=7,
        needs_quiet=True,
    ),
    Scenario(
        "idle",
        "A worker is idle.",
        scenarios.idle,
        {
            "CPU, including any sidecar": partial(spread, "ms/s"),
            "private memory, including any sidecar": partial(spread, "MB"),
        },
        needs_quiet=True,
    ),
]

# For each part and setup, the figures of each run.
Results = dict[tuple[str, Setup], list[list[float]]]


class Runs:
    """Plays scenarios, and collects their figures."""

    def __init__(self, settings: Settings) -> None:
        self.results: Results = defaultdict(list)
        self.repeated: list[str] = []
        self.errors: list[str] = []
        self._settings = settings

    def play_all(self, selected: Sequence[Scenario], at_once: int) -> None:
        with ThreadPoolExecutor(at_once) as pool:
            futures = [
                pool.submit(self._record, scenario, setup, (index + 0.5) / runs)
                for scenario in selected
                for runs in [self._settings.runs or scenario.runs]
                for index in range(runs)
                for setup in SETUPS
            ]
            try:
                for future in futures:
                    future.result()
            finally:
                pool.shutdown(cancel_futures=True)

    def _record(self, scenario: Scenario, setup: Setup, phase: float) -> None:
        name = f"`{scenario.part}` ({setup})"
        for failures in (self.repeated, self.errors):
            try:
                values = in_own_network(partial(self._play, scenario, setup, phase)).result()
            except BenchmarkError as error:
                say(f"dkron: cannot measure {name}: {error}")
                failures.append(name)
            else:
                say(f"dkron: {name}: {', '.join(f'{value:.2f}' for value in values)}")
                self.results[scenario.part, setup].append(values)
                return

    def _play(self, scenario: Scenario, setup: Setup, phase: float) -> list[float]:
        with deployment(self._settings, setup) as cluster:
            values = scenario.play(cluster, phase)
            cluster.check_processes()
            if setup.has_sidecars and math.isinf(values[0]):
                say("\n".join(line for machine in cluster.machines for line in machine.log_ends()))
            return values


def grid(selected: Sequence[Scenario], results: Results) -> list[list[str]]:
    table = [["scenario", "what was measured", *map(str, SETUPS)]]
    for scenario in selected:
        for index, (meaning, write) in enumerate(scenario.figures.items()):
            cells = [write([values[index] for values in results[scenario.part, setup]]) for setup in SETUPS]
            table.append(["" if index else scenario.title, meaning, *cells])
    return table


def verdicts(results: Results) -> list[Row]:
    with_sidecars = [values for (_, setup), runs in results.items() if setup.has_sidecars for values in runs]
    failures = sum(math.isinf(values[0]) for values in with_sidecars)
    rows = [Row("runs with sidecars that have not recovered", "", failures, target=FAILED_RECOVERIES)]
    if all(("new-worker", setup) in results for setup in SETUPS):
        medians = {setup: median(values[0] for values in results["new-worker", setup]) for setup in SETUPS}
        slowest = max(value for setup, value in medians.items() if setup.has_sidecars)
        lag = slowest - min(value for setup, value in medians.items() if not setup.has_sidecars)
        rows.append(Row("a new worker's first job, behind the faster built-in join", "s", lag, target=NEW_WORKER_LAG))
    return rows


def measure(settings: Settings) -> Report:
    assert settings.real_dkron
    output = run(settings.real_dkron, "version", folder=settings.scratch, environment=settings.environment)
    if not (version := re.search(r"^Version: (\S+)", output, re.MULTILINE)):
        raise BenchmarkError(f"cannot use {settings.real_dkron}: it shows no version of Dkron; correct REAL_DKRON")
    selected = [scenario for scenario in SCENARIOS if settings.includes(f"dkron/{scenario.part}")]
    runs = Runs(settings)
    runs.play_all([scenario for scenario in selected if not scenario.needs_quiet], CLUSTERS_AT_ONCE)
    runs.play_all([scenario for scenario in selected if scenario.needs_quiet], len(SETUPS))
    measured = [scenario for scenario in selected if all((scenario.part, setup) in runs.results for setup in SETUPS)]
    counts = [f"{settings.runs or scenario.runs} of `{scenario.part}`" for scenario in selected]
    return Report(
        "Dkron",
        ["REAL_DKRON=PATH scripts/bench --only dkron"],
        verdicts(runs.results),
        counts + [f"one of {name} was repeated" for name in runs.repeated],
        grid=grid(measured, runs.results),
        grid_shows_rows=True,
        peer_version=version[1],
        errors=[f"cannot measure {name}: a run has failed twice, see above" for name in runs.errors],
    )
