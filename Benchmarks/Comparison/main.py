"""Runs groups of the benchmark. Start it with scripts/bench, which checks the arguments and creates the namespaces."""

import argparse
import sys
from contextlib import ExitStack
from pathlib import Path

import clean_clone
import cluster
import counts
import healing
import joins
import lookups
import page
import scale
from harness import Settings, mounted, run, say
from results import BenchmarkError, Row, aligned

GROUPS = {
    "lookups": lookups.measure,
    "cluster": cluster.measure,
    "counts": counts.measure,
    "joins": joins.measure,
    "healing": healing.measure,
    "scale": scale.measure,
    "tests": clean_clone.measure,
}
SYSTEM_CONFIGURATION = "/etc/dkron"


def run_groups(settings: Settings, writes_page: bool) -> list[Row]:
    """Prints the table of each selected group, and returns all rows."""
    groups = [group for group in GROUPS if any(part.partition("/")[0] == group for part in settings.selection)]
    # A part of a group would remove the other rows from the page.
    written = [group for group in groups if writes_page and group in settings.selection]
    for group in written:
        page.split_page(group)
    rows = []
    for group in groups:
        report = GROUPS[group](settings)
        for table in report.tables(with_targets=True):
            print(f"\n{aligned(table)}\n", flush=True)
        if group in written:
            page.write(group, report)
        rows += report.rows
    return rows


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("--dkron", "--discover", "--scratch"):
        parser.add_argument(name, type=Path, required=True)
    parser.add_argument("--runs", type=int)
    parser.add_argument("--print", action="store_true")
    parser.add_argument("selection", nargs="+")
    options = parser.parse_args()
    settings = Settings(options.dkron, options.discover, options.scratch, options.runs, options.selection)

    # The groups change routes, filters and mounts. In a new network namespace, no interface has an address yet.
    if run("ip", "-oneline", "address"):
        raise BenchmarkError("cannot run outside of a new namespace; use scripts/bench")
    run("ip", "link", "set", "lo", "up")
    with ExitStack() as stack:
        if Path(SYSTEM_CONFIGURATION).is_dir():
            (settings.scratch / "empty").mkdir()
            stack.enter_context(mounted(settings.scratch / "empty", SYSTEM_CONFIGURATION))
        missed = [row for row in run_groups(settings, writes_page=not options.print) if row.is_failure]
    for row in missed:
        say(f"error: a must is missed: {row.work}")
    return 1 if missed else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except BenchmarkError as error:
        sys.exit(f"error: {error}")
    except KeyboardInterrupt:
        sys.exit(130)
