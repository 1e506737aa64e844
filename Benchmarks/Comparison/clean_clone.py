"""The group `tests`: the duration of scripts/test in the clean clone that scripts/bench has prepared."""

import os
import time

from harness import REPOSITORY, Settings, run, say
from results import BenchmarkError, Report, Row, Target

CLONE = REPOSITORY / ".build-bench" / "clone"
DURATION = Target(must=20, goal=10)


def measure(settings: Settings) -> Report:
    """Runs the tests once, whatever the settings say, because the clone is no longer clean afterwards."""
    cores = sorted(os.sched_getaffinity(0))[:2]
    if len(cores) < 2:
        raise BenchmarkError("cannot run the tests on two cores: only one is available")
    command = ["taskset", "--cpu-list", ",".join(map(str, cores)), "scripts/test", "--yes"]
    say("tests: scripts/test in .build-bench/clone")
    start = time.monotonic()
    run(*command, folder=CLONE, limit=2 * 3600)
    row = Row("`scripts/test` from a clean clone, 2 cores", "min", (time.monotonic() - start) / 60, target=DURATION)
    return Report("peer", [" ".join(command)], [row], ["1"])
