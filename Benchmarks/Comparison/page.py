"""Writes the figures of a group into their page, and its method into docs/internals/benchmarks.md."""

import os
import platform
import re
import textwrap
from pathlib import Path

from harness import REPOSITORY, run, say
from results import BenchmarkError, Report, markdown

FIGURES = "docs/performance.md"
CONTRIBUTORS_FIGURES = "docs/internals/figures.md"
METHOD = "docs/internals/benchmarks.md"


def machine() -> str:
    model = re.search(r"^model name\s*: (.*)", Path("/proc/cpuinfo").read_text(), re.MULTILINE)
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    system = platform.freedesktop_os_release()["PRETTY_NAME"]
    kernel = ".".join(platform.release().split(".")[:2])
    processor = model[1] if model else platform.machine()
    return f"{processor}, {len(os.sched_getaffinity(0))} cores, {memory:.0f} GB of memory, {system}, Linux {kernel}"


def figures(report: Report) -> str:
    tables = map(markdown, report.tables(with_targets=False))
    plots = (f"![The costs in the table, on logarithmic axes]({name})" for name in report.plots)
    return "\n\n".join([*tables, *plots])


def figures_page(group: str) -> str:
    return FIGURES if group in ("dkron", "calls", "throttling") else CONTRIBUTORS_FIGURES


def method(report: Report) -> str:
    facts = [f"Runs: {', '.join(report.runs)}.", f"Machine: {machine()}."]
    if report.peer == "Serf":
        facts.append(f"Peer: Serf, package version {run('dpkg-query', '-W', '-f=${Version}', 'serf')}.")
    elif report.peer_version:
        facts.append(f"Peer: {report.peer} {report.peer_version}.")
    elif report.peers:
        facts.append(f"Peers: {'; '.join(report.peers)}.")
    items = (textwrap.fill(f"- {fact}", 120, subsequent_indent="  ", break_on_hyphens=False) for fact in facts)
    return "\n".join(["```sh", *report.commands, "```", "", *items])


def split_page(page: str, group: str) -> tuple[str, str]:
    """Returns a page up to the part of a group, and after it."""
    before, begin, rest = (REPOSITORY / page).read_text().partition(f"<!-- bench {group}: begin -->")
    _, end, after = rest.partition(f"<!-- bench {group}: end -->")
    if not end:
        raise BenchmarkError(
            f"cannot write {page}: it lacks '<!-- bench {group}: begin -->' or "
            f"'<!-- bench {group}: end -->'; add both lines, or use --print"
        )
    return before + begin, end + after


def check(group: str) -> None:
    """Fails unless both pages have a place for the group."""
    for page in (figures_page(group), METHOD):
        split_page(page, group)


def write(group: str, report: Report) -> None:
    for page, text in ((figures_page(group), figures(report)), (METHOD, method(report))):
        before, after = split_page(page, group)
        (REPOSITORY / page).write_text(f"{before}\n\n{text}\n\n{after}")
    say(f"wrote the figures of {group} into {figures_page(group)}")
    for name, image in report.plots.items():
        (REPOSITORY / figures_page(group)).with_name(name).write_text(image)
