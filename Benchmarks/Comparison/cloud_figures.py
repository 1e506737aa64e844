"""What the group `clouds` has measured for a source, how it is judged, and how the table shows it."""

from collections.abc import Mapping
from dataclasses import dataclass

from cloud_table import MEMORY_GROWTH, MEMORY_GROWTH_WITHOUT_PAGES, Source
from results import BenchmarkError, Row, number

SMALL, COMPARED, LARGE = SIZES = (10, 1_000, 10_000)
HEADING = [
    "source",
    "program",
    *(f"CPU, {size:,}" for size in SIZES),
    f"ratio, {COMPARED:,}",
    *(f"peak, {size:,}" for size in SIZES),
]


@dataclass(frozen=True)
class Usage:
    cpu_ms: float
    # None for the yardstick, which is no process of its own.
    peak_mb: float | None


@dataclass(frozen=True)
class Figures:
    source: Source
    # The medians, by the size of the fleet.
    dkron: Mapping[int, Usage]
    peer: Mapping[int, Usage]
    # If the API has no pages: the uncompressed size of the reply with the largest fleet.
    reply_mb: float | None = None

    def cpu_row(self) -> Row:
        """Compares whole runs, or else the CPU that the machines add, since the peer's figure lacks a start."""
        title, target = self.source.title, self.source.cpu
        own, peer = self.dkron[COMPARED].cpu_ms, self.peer[COMPARED].cpu_ms
        if self.source.peer.is_program:
            return Row(f"{title}, CPU for {COMPARED:,} machines", "ms", own, peer, target=target)
        own -= self.dkron[SMALL].cpu_ms
        peer -= self.peer[SMALL].cpu_ms
        if min(own, peer) <= 0:
            raise BenchmarkError(f"cannot compare {title}: more machines took no more CPU; use a quieter machine")
        return Row(f"{title}, more CPU for {COMPARED:,} machines than for {SMALL}", "ms", own, peer, target=target)

    def memory_row(self) -> Row:
        work = f"{self.source.title}, more peak memory for {LARGE:,} machines than for {SMALL}"
        small, large = self.dkron[SMALL].peak_mb, self.dkron[LARGE].peak_mb
        assert small is not None and large is not None
        if self.reply_mb is None:
            return Row(work, "MB", large - small, target=MEMORY_GROWTH)
        notes = ("", "the reply")
        return Row(work, "MB", large - small, self.reply_mb, target=MEMORY_GROWTH_WITHOUT_PAGES, notes=notes)

    def table_rows(self, peer_name: str) -> list[list[str]]:
        """Returns the cells of dkron and of the peer, in the order of `HEADING`."""
        ratio = self.cpu_row().ratio
        assert ratio is not None
        ratio_cell = f"{number(ratio)}x" + ("" if self.source.peer.is_program else " (added)")
        return [
            [self.source.title, "dkron", *_cpu_cells(self.dkron), ratio_cell, *_memory_cells(self.dkron)],
            ["", peer_name, *_cpu_cells(self.peer), "", *_memory_cells(self.peer)],
        ]


def _cpu_cells(usages: Mapping[int, Usage]) -> list[str]:
    return [f"{number(usages[size].cpu_ms)} ms" if size in usages else "only one page" for size in SIZES]


def _memory_cells(usages: Mapping[int, Usage]) -> list[str]:
    peaks = [usages[size].peak_mb if size in usages else None for size in SIZES]
    return ["" if peak is None else f"{number(peak)} MB" for peak in peaks]
