"""The group `dkron`: real Dkrons with sidecars, and with their built-in `retry-join`."""

import math
import re
from collections import defaultdict
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from functools import partial
from statistics import median

from deployment import SETUPS, Setup, deployment
from harness import Settings, run, say
from network import in_own_network
from results import BenchmarkError, Report, Row, Target
from scenario_table import SCENARIOS, Scenario

# These two limits span several runs or setups. All others are in scenario_table.py.
NEW_WORKER_LAG = Target(must=0.7, goal=0)
FAILED_RECOVERIES = Target(must=0)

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
                for setup in scenario.setups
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
        for index, figure in enumerate(scenario.figures):
            cells = [
                figure.cell([values[index] for values in results[scenario.part, setup]])
                if setup in scenario.setups
                else "not run"
                for setup in SETUPS
            ]
            table.append(["" if index else scenario.title, figure.meaning, *cells])
    return table


def has_results(scenario: Scenario, results: Results) -> bool:
    return all((scenario.part, setup) in results for setup in scenario.setups)


def compared_rows(scenario: Scenario, setup: Setup, results: Results) -> list[Row]:
    """Compares the figures of a setup with sidecars with those of the built-in join that has the same entry."""
    rows = []
    sides = results[scenario.part, setup], results[scenario.part, replace(setup, has_sidecars=False)]
    for index, figure in enumerate(scenario.figures):
        own, peer = (figure.summary([values[index] for values in runs]) for runs in sides)
        work = f"{scenario.part} ({setup}): {figure.meaning}"
        rows.append(Row(work, figure.unit, own, peer if math.isfinite(peer) else None, target=figure.target))
    return rows


def verdicts(results: Results) -> list[Row]:
    with_sidecars = [values for (_, setup), runs in results.items() if setup.has_sidecars for values in runs]
    failures = sum(math.isinf(values[0]) for values in with_sidecars)
    rows = [Row("runs with sidecars that have not recovered", "", failures, target=FAILED_RECOVERIES)]
    for scenario in SCENARIOS:
        for setup in scenario.setups:
            if setup.has_sidecars and has_results(scenario, results):
                rows += compared_rows(scenario, setup, results)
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
    for at_once in sorted({scenario.at_once for scenario in selected}, reverse=True):
        runs.play_all([scenario for scenario in selected if scenario.at_once == at_once], at_once)
    measured = [scenario for scenario in selected if has_results(scenario, runs.results)]
    counts = [f"{settings.runs or scenario.runs} of `{scenario.part}`" for scenario in selected]
    return Report(
        "Dkron",
        ["REAL_DKRON=PATH scripts/bench --only dkron"],
        runs=counts + [f"one of {name} was repeated" for name in runs.repeated],
        grid=grid(measured, runs.results),
        grid_rows=verdicts(runs.results),
        peer_version=version[1],
        errors=[f"cannot measure {name}: a run has failed twice, see above" for name in runs.errors],
    )
