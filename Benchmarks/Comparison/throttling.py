"""The group `throttling`: simulated nodes boot at once against the quota of EC2, in `scripts/simulate lookups`."""

from calls import COUNTS, count
from harness import Settings
from results import Report, Row, Target

SIZE = 1_000
LAST_JOIN = Target(must=1.5, goal=1.1, is_ratio=True)


def measure(settings: Settings) -> Report:
    output = (settings.scratch / COUNTS).read_text()
    work = f"{SIZE:,} nodes boot at once: until the last has joined"
    row = Row(work, "s", count(output, "last-join", SIZE), count(output, "least-time", SIZE), target=LAST_JOIN)
    return Report("theoretical minimum", ["scripts/simulate lookups"], [row], runs=["1, in simulated time"])
