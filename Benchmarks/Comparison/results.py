"""The rows of the benchmark, their targets, and the table that shows them."""

from collections.abc import Sequence
from dataclasses import KW_ONLY, dataclass, field


class BenchmarkError(Exception):
    """A measurement has failed, so there is no figure."""


@dataclass(frozen=True)
class Target:
    """Upper limits for a figure of dkron: in the unit of its row, or as multiples of the peer's figure."""

    # The benchmark fails beyond this limit.
    must: float
    goal: float | None = None
    is_ratio: bool = False


@dataclass(frozen=True)
class Guard:
    """Takes the place of a target if a figure varies too much. It names the part of `counts` that limits the work."""

    part: str


@dataclass(frozen=True)
class Row:
    work: str
    unit: str
    dkron: float
    peer: float | None = None
    _: KW_ONLY
    target: Target | Guard
    # What follows the figures of dkron and of the peer in parentheses, such as their ranges.
    notes: tuple[str, str] = ("", "")

    @property
    def ratio(self) -> float | None:
        return self.dkron / self.peer if self.peer else None

    @property
    def is_failure(self) -> bool:
        return isinstance(self.target, Target) and not self._is_within(self.target.must, self.target.is_ratio)

    @property
    def figure(self) -> str:
        return f"{number(self.dkron)} {self.unit}".rstrip()

    def cells(self) -> list[str]:
        peer = "" if self.peer is None else f"{number(self.peer)} {self.unit}"
        ratio = "" if self.ratio is None else f"{number(self.ratio)}x"
        figures = [f"{figure} ({note})" if note else figure for figure, note in zip([self.figure, peer], self.notes)]
        return [self.work, *figures, ratio, *self._verdicts()]

    def _is_within(self, limit: float, is_ratio: bool) -> bool:
        figure = self.ratio if is_ratio else self.dkron
        return figure is not None and figure <= limit

    def _verdicts(self) -> list[str]:
        """Returns the cells of the columns `must` and `goal`."""
        if isinstance(self.target, Guard):
            return [f"guarded by {self.target.part}", ""]
        return [self._verdict(limit, self.target.is_ratio) for limit in (self.target.must, self.target.goal)]

    def _verdict(self, limit: float | None, is_ratio: bool) -> str:
        if limit is None:
            return ""
        text = f"{limit:g}x" if is_ratio else f"{limit:g} {self.unit}".rstrip()
        return f"{text}: {'yes' if self._is_within(limit, is_ratio) else 'NO'}"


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
    # The figures of the grid again, with their targets. These rows are printed, but not written into a page.
    grid_rows: list[Row] = field(default_factory=list)
    # The version of a peer that is no Debian package.
    peer_version: str = ""
    # The names and versions of the peers, if a group has several.
    peers: list[str] = field(default_factory=list)
    # Why rows are missing. Such a report is only printed.
    errors: list[str] = field(default_factory=list)

    @property
    def failures(self) -> list[Row]:
        return [row for row in self.grid_rows + self.rows if row.is_failure]

    def tables(self, *, with_targets: bool) -> list[list[list[str]]]:
        return [table for table in (self.grid, self._table(with_targets=with_targets)) if table]

    def _table(self, *, with_targets: bool) -> list[list[str]]:
        """Returns the heading and the rows, without the columns that are empty."""
        rows = self.grid_rows + self.rows if with_targets else self.rows
        table = [["work", "dkron", self.peer, "ratio", "must", "goal"], *(row.cells() for row in rows)]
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
