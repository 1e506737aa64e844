"""Runs groups of the benchmark. Start it with scripts/bench, which checks the arguments and creates the namespaces."""

import argparse
import sys
import time
import traceback
from contextlib import ExitStack
from pathlib import Path

import builtin_join
import calls
import clean_clone
import clouds
import cluster
import counts
import healing
import joins
import lookups
import page
import scale
import sidecar
import status
import throttling
from harness import Settings, mounted, run, say
from results import BenchmarkError, aligned

GROUPS = {
    "lookups": lookups.measure,
    "clouds": clouds.measure,
    "cluster": cluster.measure,
    "counts": counts.measure,
    "joins": joins.measure,
    "healing": healing.measure,
    "sidecar": sidecar.measure,
    "calls": calls.measure,
    "throttling": throttling.measure,
    "scale": scale.measure,
    "status": status.measure,
    "dkron": builtin_join.measure,
    "tests": clean_clone.measure,
}
SYSTEM_CONFIGURATION = "/etc/dkron"


def run_group(settings: Settings, group: str, writes_page: bool) -> list[str]:
    """Prints the tables of a group, and returns a message for each missed must."""
    start = time.monotonic()
    report = GROUPS[group](settings)
    say(f"{group}: took {time.monotonic() - start:.0f} s")
    for table in report.tables(with_targets=True):
        print(f"\n{aligned(table)}\n", flush=True)
    if report.errors:
        raise BenchmarkError("\n".join(report.errors))
    if writes_page:
        page.write(group, report)
    return [f"a must is missed: {row.work}" for row in report.failures]


def run_groups(settings: Settings, writes_page: bool) -> list[str]:
    """Runs each selected group, also after one has failed. Returns the failures."""
    groups = [group for group in GROUPS if any(part.partition("/")[0] == group for part in settings.selection)]
    # A part of a group would remove the other rows from the page.
    written = [group for group in groups if writes_page and group in settings.selection]
    if "lookups" in written and settings.has_debian_discover:
        say("lookups: the figures are only printed, since Debian's go-discover is old; to write them, set GO_DISCOVER")
        written.remove("lookups")
    for group in written:
        page.check(group)
    failures = []
    for group in groups:
        try:
            failures += run_group(settings, group, group in written)
        except Exception as error:  # noqa: BLE001
            say(f"error: {error}" if isinstance(error, BenchmarkError) else traceback.format_exc())
            failures.append(f"the group {group} has failed, see above; repeat it with --only {group}")
    return failures


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("--dkron", "--discover", "--scratch"):
        parser.add_argument(name, type=Path, required=True)
    parser.add_argument("--real-dkron", type=Path)
    parser.add_argument("--debian-discover", action="store_true")
    parser.add_argument("--runs", type=int)
    parser.add_argument("--print", action="store_true")
    parser.add_argument("selection", nargs="+")
    options = parser.parse_args()
    settings = Settings(
        options.dkron,
        options.discover,
        options.scratch,
        options.runs,
        options.selection,
        options.real_dkron,
        options.debian_discover,
    )

    # The groups change routes, filters and mounts. In a new network namespace, no interface has an address yet.
    if run("ip", "-oneline", "address"):
        raise BenchmarkError("cannot run outside of a new namespace; use scripts/bench")
    run("ip", "link", "set", "lo", "up")
    with ExitStack() as stack:
        if Path(SYSTEM_CONFIGURATION).is_dir():
            (settings.scratch / "empty").mkdir()
            stack.enter_context(mounted(settings.scratch / "empty", SYSTEM_CONFIGURATION))
        failures = run_groups(settings, writes_page=not options.print)
    for failure in failures:
        say(f"error: {failure}")
    return 1 if failures else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except BenchmarkError as error:
        sys.exit(f"error: {error}")
    except KeyboardInterrupt:
        sys.exit(130)
