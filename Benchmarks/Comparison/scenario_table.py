"""The scenarios of the group `dkron`: how often each is played, which figures it has, and their limits."""

import math
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial
from statistics import median

import scenarios
from deployment import PATIENCE, SETUPS, Deployment, Setup
from results import Target


def rounded(value: float) -> str:
    return f"{value:.0f}" if value >= 9.95 else f"{value:.1f}"


@dataclass(frozen=True)
class Figure:
    meaning: str
    # Empty for a count.
    unit: str
    # The limit for the `summary` with sidecars, with either entry. A ratio compares it with the built-in join.
    target: Target
    # For a count: the number of cases in each run.
    cases: int = 1

    def summary(self, values: Sequence[float]) -> float:
        """Returns the median of the runs, or the worst run of a count."""
        return median(values) if self.unit else max(values)

    def cell(self, values: Sequence[float]) -> str:
        """Returns a count, or else the median and the range of the runs that have recovered, and how many have not."""
        if not self.unit:
            return f"{sum(values):.0f} of {len(values) * self.cases}"
        finished = [value for value in values if math.isfinite(value)]
        if not finished:
            return f"no recovery in {PATIENCE} s"
        text = f"{rounded(median(finished))} {self.unit} ({rounded(min(finished))} to {rounded(max(finished))})"
        failures = len(values) - len(finished)
        return f"{text}; no recovery in {failures} of {len(values)} runs" if failures else text


@dataclass(frozen=True)
class Scenario:
    part: str
    title: str
    play: Callable[[Deployment, float], list[float]]
    # One for each value that `play` returns.
    figures: list[Figure]
    runs: int = 3
    # How many clusters run side by side. Most only wait, so that 12 of them need about half of two cores.
    at_once: int = 12
    setups: Sequence[Setup] = tuple(SETUPS)


# The longest ones come first, so that all end at about the same time.
SCENARIOS = [
    Scenario(
        "crashes",
        "Servers crash and are replaced, one by one.",
        scenarios.servers_crash_in_turn,
        [Figure("the job's longest pause", "s", Target(must=20))],
    ),
    Scenario(
        "replaced",
        "All servers are replaced at once.",
        scenarios.all_servers_replaced,
        [Figure("until all three workers run a new job", "s", Target(must=25, goal=10))],
        runs=8,
    ),
    Scenario(
        "replaced-later",
        "All servers are replaced 45 s after they have failed.",
        partial(scenarios.all_servers_replaced, delay=45),
        [Figure("until all three workers run a new job", "s", Target(must=15))],
        runs=5,
    ),
    Scenario(
        "failover",
        "DNS fails over to a standby cluster, and back.",
        scenarios.failover,
        [Figure("runs in which the clusters merge", "", Target(must=0))],
    ),
    Scenario(
        "partition",
        "A partition of about a minute ends.",
        scenarios.partition,
        [Figure("until all servers list all nodes", "s", Target(must=1))],
        runs=5,
    ),
    Scenario(
        "permission",
        "A worker is granted its cloud permission late.",
        scenarios.late_permission,
        # The next lookup can be a whole `retry-interval` away, plus its jitter of a tenth.
        [Figure("from then until its first job", "s", Target(must=35))],
    ),
    Scenario(
        "rolling",
        "All nodes restart, one by one.",
        scenarios.rolling_restart,
        [Figure("the job's longest pause", "s", Target(must=10))],
        runs=10,
    ),
    Scenario(
        "only-server",
        "The only server restarts.",
        scenarios.only_server_restarts,
        [Figure("until the job runs again", "s", Target(must=4))],
    ),
    Scenario(
        "dead-seeds",
        "A new worker has three dead seeds behind a router.",
        partial(scenarios.new_worker, dead_seeds=True),
        [Figure("until its first job", "s", Target(must=1.5))],
    ),
    Scenario(
        "new-worker",
        "A new worker has only live seeds.",
        scenarios.new_worker,
        [Figure("until its first job", "s", Target(must=1))],
        runs=7,
        at_once=len(SETUPS),
    ),
    Scenario(
        "idle",
        "A worker is idle.",
        scenarios.idle,
        [
            Figure("CPU of all its processes", "ms/s", Target(must=3.5, is_ratio=True)),
            Figure("private memory of all its processes", "MB", Target(must=1.6, is_ratio=True)),
        ],
        at_once=len(SETUPS),
    ),
    Scenario(
        "large-cluster",
        f"New workers start in a cluster of {scenarios.LARGE_CLUSTER} members.",
        scenarios.large_cluster,
        [Figure("workers that exit, or run no job", "", Target(must=0), cases=scenarios.NEW_WORKERS)],
        runs=1,
        at_once=1,
        setups=[setup for setup in SETUPS if not setup.finds_all],
    ),
]
