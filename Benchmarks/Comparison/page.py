"""Writes the figures of a group into docs/performance.md."""

import os
import platform
import re
import textwrap
from pathlib import Path

from harness import REPOSITORY, run, say
from results import BenchmarkError, Report, markdown

PAGE = REPOSITORY / "docs" / "performance.md"
PACKAGES = {"go-discover (2019)": "golang-github-hashicorp-go-discover-dev", "Serf": "serf"}


def machine() -> str:
    model = re.search(r"^model name\s*: (.*)", Path("/proc/cpuinfo").read_text(), re.MULTILINE)
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    system = platform.freedesktop_os_release()["PRETTY_NAME"]
    kernel = ".".join(platform.release().split(".")[:2])
    processor = model[1] if model else platform.machine()
    return f"{processor}, {len(os.sched_getaffinity(0))} cores, {memory:.0f} GB of memory, {system}, Linux {kernel}"


def section(report: Report) -> str:
    facts = [f"Runs: {', '.join(report.runs)}.", f"Machine: {machine()}."]
    if package := PACKAGES.get(report.peer):
        facts.append(f"Peer: {report.peer}, package version {run('dpkg-query', '-W', '-f=${Version}', package)}.")
    parts = [
        *map(markdown, report.tables(with_targets=False)),
        *(f"![The costs in the table, on logarithmic axes]({name})" for name in report.plots),
        "\n".join(["```sh", *report.commands, "```"]),
        "\n".join(textwrap.fill(f"- {fact}", 120, subsequent_indent="  ", break_on_hyphens=False) for fact in facts),
    ]
    return "\n\n".join(parts)


def split_page(group: str) -> tuple[str, str]:
    """Returns the page up to the figures of a group, and after them."""
    before, begin, rest = PAGE.read_text().partition(f"<!-- bench {group}: begin -->")
    _, end, after = rest.partition(f"<!-- bench {group}: end -->")
    if not end:
        raise BenchmarkError(
            f"cannot write docs/{PAGE.name}: it lacks '<!-- bench {group}: begin -->' or "
            f"'<!-- bench {group}: end -->'; add both lines, or use --print"
        )
    return before + begin, end + after


def write(group: str, report: Report) -> None:
    before, after = split_page(group)
    PAGE.write_text(f"{before}\n\n{section(report)}\n\n{after}")
    say(f"wrote the figures of {group} into docs/{PAGE.name}")
    for name, image in report.plots.items():
        PAGE.with_name(name).write_text(image)
