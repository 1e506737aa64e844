"""The group `calls`: the lookups of a simulated cluster in an hour, which `scripts/simulate lookups` has counted."""

import re

from harness import Settings
from results import BenchmarkError, Report, Row, Target, number

# The file in the scratch folder into which scripts/bench writes the counts.
COUNTS = "lookups.tsv"
SIZES = (10, 1_000)
SITUATIONS = {
    "quiet": "a quiet hour",
    "replacement": "the hour after a server was replaced",
    "listed": "an hour with a dead server that stays listed",
    "failing": "an hour in which the API fails",
}

LOOKUPS = Target(must=1_000, goal=300)


def count(output: str, situation: str, size: int) -> int:
    if not (line := re.search(rf"^{situation}\t{size}\t(\d+)$", output, re.MULTILINE)):
        raise BenchmarkError(
            f"cannot count the calls: 'scripts/simulate lookups' has failed, or has no line for '{situation}' with "
            f"{size} nodes; run it by itself"
        )
    return int(line[1])


def measure(settings: Settings) -> Report:
    output = (settings.scratch / COUNTS).read_text()
    report = Report("peer", ["scripts/simulate lookups"], runs=["1, in simulated time"])
    report.grid = [["lookups of all nodes together", *(f"{size:,} nodes" for size in SIZES)]]
    for situation, work in SITUATIONS.items():
        counts = {size: count(output, situation, size) for size in SIZES}
        report.grid.append([work, *map(number, counts.values())])
        for size in SIZES:
            report.grid_rows.append(Row(f"lookups of {size:,} nodes in {work}", "", counts[size], target=LOOKUPS))
    return report
