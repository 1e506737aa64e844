"""The group `tests`: the cost of scripts/test in the clean clones that scripts/bench has prepared."""

import os
import time
from dataclasses import dataclass
from pathlib import Path

from harness import REPOSITORY, Settings, run, say
from results import BenchmarkError, Report, Row, Target

CLONE = REPOSITORY / ".build-bench" / "clone"
# The last commit that ran all sizes and seeds, and compiled all tests.
REFERENCE = REPOSITORY / ".build-bench" / "reference"
CHANGED_FILE = "Sources/Join/RetryJoin/Machine/RetryLoop.swift"

CPU = Target(must=0.5, goal=0.33, is_ratio=True)
DURATION = Target(must=15, goal=10)
AFTER_CHANGE = Target(must=2, goal=1)


@dataclass(frozen=True)
class Minutes:
    elapsed: float
    cpu: float


def timed(command: list[str], folder: Path, may_fail: bool = False) -> Minutes:
    say(f"tests: {' '.join(command)} in {folder}")
    start, before = time.monotonic(), os.times()
    try:
        run(*command, folder=folder, limit=2 * 3600)
    except BenchmarkError as error:
        if not may_fail:
            raise
        say(f"warning: {error}")
    after = os.times()
    cpu = after.children_user + after.children_system - before.children_user - before.children_system
    minutes = Minutes((time.monotonic() - start) / 60, cpu / 60)
    say(f"tests: ended after {minutes.elapsed:.1f} minutes, with {minutes.cpu:.1f} minutes of CPU")
    return minutes


def rows(own: Minutes, reference: Minutes, after_change: Minutes) -> list[Row]:
    work = "`scripts/test` from a clean clone"
    return [
        Row(f"{work}, CPU", "min", own.cpu, reference.cpu, target=CPU),
        Row(f"{work}, 2 cores", "min", own.elapsed, reference.elapsed, target=DURATION),
        Row("`scripts/test RetryJoinTests` after a change", "min", after_change.elapsed, target=AFTER_CHANGE),
    ]


def measure(settings: Settings) -> Report:
    """Runs the tests once, whatever the settings say, because the clones are no longer clean afterwards."""
    cores = sorted(os.sched_getaffinity(0))[:2]
    if len(cores) < 2:
        raise BenchmarkError("cannot run the tests on two cores: only one is available")
    command = ["taskset", "--cpu-list", ",".join(map(str, cores)), "scripts/test", "--yes"]
    own = timed(command, CLONE)
    with (CLONE / CHANGED_FILE).open("a") as file:
        file.write("\nlet newDeclaration: Int = 1\n")
    after_change = timed([*command, "RetryJoinTests"], CLONE)
    # The reference has flaky tests. If it ends early instead, it costs less, and the ratio can only get worse.
    reference = timed(command, REFERENCE, may_fail=True)
    commit = run("git", "rev-parse", "--short=8", "HEAD", folder=REFERENCE).strip()
    return Report(f"commit `{commit}`", [" ".join(command)], rows(own, reference, after_change), ["1"])
