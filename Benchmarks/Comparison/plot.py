"""Draws plots with two logarithmic axes, as SVG."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from math import ceil, floor, log10

WIDTH, HEIGHT = 420, 340
LEFT, RIGHT, TOP, BOTTOM = 70, 385, 40, 285
COLORS = ("#0b62c4", "#c4540b")


@dataclass(frozen=True)
class Panel:
    title: str
    # The points of each line, by its name.
    lines: Mapping[str, Sequence[tuple[float, float]]]


class Axis:
    """Spreads the powers of ten around some values between two positions."""

    def __init__(self, values: Sequence[float], start: float, end: float) -> None:
        self._lowest = floor(log10(min(values)))
        highest = max(ceil(log10(max(values))), self._lowest + 1)
        self._start, self._step = start, (end - start) / (highest - self._lowest)
        self.ticks = [10.0**power for power in range(self._lowest, highest + 1)]

    def position(self, value: float) -> float:
        return round(self._start + (log10(value) - self._lowest) * self._step, 1)


def _text(x: float, y: float, text: str, anchor: str = "middle", color: str = "#222") -> str:
    return f'<text x="{x:g}" y="{y:g}" text-anchor="{anchor}" fill="{color}">{text}</text>'


def _elements(panel: Panel, x_title: str) -> Iterator[str]:
    xs, ys = zip(*(point for line in panel.lines.values() for point in line))
    x_axis, y_axis = Axis(xs, LEFT, RIGHT), Axis(ys, BOTTOM, TOP)
    yield _text((LEFT + RIGHT) / 2, TOP - 16, panel.title)
    yield _text((LEFT + RIGHT) / 2, BOTTOM + 42, x_title)
    for tick in x_axis.ticks:
        yield f'<path d="M{x_axis.position(tick)} {TOP}V{BOTTOM}" stroke="#ddd"/>'
        yield _text(x_axis.position(tick), BOTTOM + 20, f"{tick:,.10g}")
    for tick in y_axis.ticks:
        yield f'<path d="M{LEFT} {y_axis.position(tick)}H{RIGHT}" stroke="#ddd"/>'
        yield _text(LEFT - 8, y_axis.position(tick) + 4, f"{tick:,.10g}", "end")
    for index, (name, line) in enumerate(panel.lines.items()):
        color = COLORS[index]
        points = [(x_axis.position(x), y_axis.position(y)) for x, y in line]
        path = " ".join(f"{x},{y}" for x, y in points)
        yield f'<polyline points="{path}" fill="none" stroke="{color}" stroke-width="2"/>'
        yield from (f'<circle cx="{x}" cy="{y}" r="3.5" fill="{color}"/>' for x, y in points)
        yield f'<path d="M{LEFT + 10} {TOP + 14 + 18 * index}h20" stroke="{color}" stroke-width="2"/>'
        yield _text(LEFT + 36, TOP + 18 + 18 * index, name, "start", color)


def log_log_plot(x_title: str, panels: Sequence[Panel]) -> str:
    """Returns an image with the panels side by side."""
    size = f'width="{WIDTH * len(panels)}" height="{HEIGHT}"'
    lines = [
        f'<svg xmlns="http://www.w3.org/2000/svg" {size} font-family="sans-serif" font-size="13">',
        f'<rect {size} fill="white"/>',
    ]
    for index, panel in enumerate(panels):
        lines += [f'<g transform="translate({WIDTH * index})">', *_elements(panel, x_title), "</g>"]
    return "\n".join([*lines, "</svg>", ""])
