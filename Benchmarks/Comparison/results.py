"""The rows of the benchmark, their targets, and the table that shows them."""

import math
from collections.abc import Sequence
from dataclasses import dataclass, field


class BenchmarkError(Exception):
    """A measurement has failed, so there is no figure."""


@dataclass(frozen=True)
class Target:
    """Upper limits for a figure of dkron: in the unit of its row, or as multiples of the peer's figure."""

    must: float
    goal: float | None = None
    is_ratio: bool = False
    # For a figure that depends on the machine's load: the part of `counts` that fails the benchmark in its place.
    guard: str | None = None
    # Beyond this, a guarded row fails too. No count shows a longer wait for a timer.
    ceiling: float = math.inf


@dataclass(frozen=True)
class Row:
    work: str
    unit: str
    dkron: float
    peer: float | None = None
    target: Target | None = None
    # What follows the figures of dkron and of the peer in parentheses, such as their ranges.
    notes: tuple[str, str] = ("", "")

    @property
    def ratio(self) -> float | None:
        return self.dkron / self.peer if self.peer else None

    @property
    def is_failure(self) -> bool:
        """Whether the row misses its must, or its ceiling if a count guards it."""
        target = self.target
        return target is not None and not self._is_within(target.ceiling if target.guard else target.must)

    @property
    def figure(self) -> str:
        return f"{number(self.dkron)} {self.unit}".rstrip()

    def cells(self) -> list[str]:
        peer = "" if self.peer is None else f"{number(self.peer)} {self.unit}"
        ratio = "" if self.ratio is None else f"{number(self.ratio)}x"
        limits = [self._must_verdict(self.target), self._verdict(self.target.goal)] if self.target else ["", ""]
        figures = [f"{figure} ({note})" if note else figure for figure, note in zip([self.figure, peer], self.notes)]
        return [self.work, *figures, ratio, *limits]

    def _is_within(self, limit: float) -> bool:
        figure = self.ratio if self.target and self.target.is_ratio else self.dkron
        return figure is not None and figure <= limit

    def _with_unit(self, limit: float) -> str:
        return f"{limit:g}x" if self.target and self.target.is_ratio else f"{limit:g} {self.unit}".rstrip()

    def _verdict(self, limit: float | None) -> str:
        return "" if limit is None else f"{self._with_unit(limit)}: {'yes' if self._is_within(limit) else 'NO'}"

    def _must_verdict(self, target: Target) -> str:
        return self._verdict(target.must) + (f" (guard: {target.guard})" if target.guard else "")


@dataclass
class Report:
    """What one group has measured."""

    peer: str
    commands: list[str]
    rows: list[Row] = field(default_factory=list)
    # Phrases that say how many runs are behind the rows.
    runs: list[str] = field(default_factory=list)
    # The text of each plot, by the name of its file.
    plots: dict[str, str] = field(default_factory=dict)
    # Figures without targets, as a table with its own heading.
    grid: list[list[str]] = field(default_factory=list)
    # Whether the grid has the figures of all rows, which then only add the targets.
    grid_shows_rows: bool = False
    # The version of a peer that is no Debian package.
    peer_version: str = ""
    # Why rows are missing. Such a report is only printed.
    errors: list[str] = field(default_factory=list)

    def tables(self, *, with_targets: bool) -> list[list[list[str]]]:
        if self.grid_shows_rows and not with_targets:
            return [self.grid]
        return [table for table in (self.grid, self._table(with_targets=with_targets)) if table]

    def _table(self, *, with_targets: bool) -> list[list[str]]:
        """Returns the heading and the rows, without the columns that are empty."""
        table = [["work", "dkron", self.peer, "ratio", "must", "goal"], *(row.cells() for row in self.rows)]
        if not with_targets:
            table = [cells[:-2] for cells in table]
        return [list(cells) for cells in zip(*(column for column in zip(*table) if any(column[1:])))]


def number(value: float) -> str:
    """Returns a figure with three significant digits, or more before the point. A count stays whole."""
    return f"{value:,.0f}" if isinstance(value, int) or value >= 99.95 else f"{value:#.3g}"


def span(values: Sequence[float]) -> str:
    return f"{number(min(values))} to {number(max(values))}"


def aligned(table: Sequence[Sequence[str]]) -> str:
    widths = [max(map(len, column)) for column in zip(*table)]
    return "\n".join("  ".join(map(str.ljust, cells, widths)).rstrip() for cells in table)


def markdown(table: Sequence[Sequence[str]]) -> str:
    lines = ["|" + "".join(f" {cell} |" if cell else " |" for cell in cells) for cells in table]
    return "\n".join([lines[0], "|---" * len(table[0]) + "|", *lines[1:]])
