"""The time line of the report as inline SVG: lanes of bars over one axis of seconds. Pure functions."""

import datetime
from collections.abc import Mapping, Sequence
from html import escape
from typing import Any

from . import happened

WIDTH, LEFT, RIGHT = 1060, 210, 10
BARS = 500
# Pixels that a character takes at most, and a line of text; the page sets 11 px.
CHARACTER, ROW = 6.3, 13
COLOURS = {"fault": "#b42318", "heal": "#1a7f37", "recovery": "#1a7f37"}


def clock(time: float) -> str:
    """12:03:04.5, in UTC."""
    moment = datetime.datetime.fromtimestamp(time, datetime.UTC)
    return f"{moment:%H:%M:%S}.{moment.microsecond // 100000}"


def number(value: float | int | None) -> str:
    """A figure, or a dash where there is none."""
    return (
        "\N{EN DASH}"
        if value is None
        else f"{value:,.3f}".rstrip("0").rstrip(".")
        if isinstance(value, float)
        else f"{value:,}"
    )


def stacked(places: Sequence[tuple[float, float]], space: float = 4) -> list[int]:
    """A row for each text, so that none lies on another; ``places`` are [(left, right)] from left to right."""
    ends: list[float] = []
    rows = []
    for left, right in places:
        row = next((index for index, end in enumerate(ends) if end + space <= left), len(ends))
        ends[row : row + 1] = [right]
        rows.append(row)
    return rows


class Line:
    """The picture while it grows downwards."""

    def __init__(self, summary: Mapping[str, Any], rows: Sequence[happened.Row]) -> None:
        self._begin, self._seconds = summary["begin"], max(1, len(summary["timeline"]["accepted"]))
        self._parts: list[str] = []
        self._marks = self._placed(rows)
        self._y = 4 + ROW * (1 + max((row for _x, row, _happened in self._marks), default=0))

    def _placed(self, rows: Sequence[happened.Row]) -> list[tuple[float, int, happened.Row]]:
        """Where the number of each row goes: (x, row of text, what happened)."""
        places = [self.x(row["time"]) for row in rows]
        widths = [CHARACTER * len(str(index)) / 2 for index in range(1, len(rows) + 1)]
        return list(
            zip(
                places,
                stacked([(x - half, x + half) for x, half in zip(places, widths, strict=True)]),
                rows,
                strict=True,
            )
        )

    def x(self, time: float) -> float:
        """Where a time is on the axis."""
        return round(LEFT + min(max((time - self._begin) / self._seconds, 0), 1) * (WIDTH - LEFT - RIGHT), 1)

    def lane(self, title: str, values: Sequence[float], colour: str, height: int = 36, unit: str = "") -> None:
        """Bars of values per second; a long run is drawn in at most BARS bars, each the largest of its seconds."""
        step = -(-len(values) // BARS)
        tops = [max(values[start : start + step]) for start in range(0, len(values), step)]
        top, base = max(tops, default=0), self._y + height
        self._parts.append(
            f'<text x="0" y="{base - height / 2 + 4:g}">{escape(title)}</text>'
            f'<text x="{LEFT - 6}" y="{base - height / 2 + 4:g}" text-anchor="end" fill="#777">{number(top)}{unit}</text>'
            f'<line x1="{LEFT}" x2="{WIDTH - RIGHT}" y1="{base}" y2="{base}" stroke="#ccc"/>'
        )
        width = max(1, (WIDTH - LEFT - RIGHT) / max(1, len(tops)) - 0.5)
        for index, value in enumerate(tops):
            if value:
                size = max(1, value / top * height)
                self._parts.append(
                    f'<rect x="{self.x(self._begin + index * step)}" y="{base - size:.1f}" width="{width:.1f}" height="{size:.1f}" '
                    f'fill="{colour}"><title>{clock(self._begin + index * step)}: {number(value)}{unit}</title></rect>'
                )
        self._y = base + 10

    def gap(self, title: str, gap: Mapping[str, float] | None, colour: str) -> None:
        """The longest gap of one protocol, with its seconds beside it, or in it where it leaves no room."""
        if not gap:
            return
        left, right, words = self.x(gap["begin"]), self.x(gap["end"]), f"{gap['seconds']:.2f} s"
        room = CHARACTER * len(words) + 5
        if right + room <= WIDTH - RIGHT:
            text = f'x="{right + 5:g}"'
        elif left - room >= LEFT:
            text = f'x="{left - 5:g}" text-anchor="end"'
        else:
            text = f'x="{(left + right) / 2:g}" text-anchor="middle" fill="#fff"'
        self._parts.append(
            f'<text x="0" y="{self._y + 10}">{escape(title)}</text><rect x="{left}" y="{self._y}" '
            f'width="{max(2, right - left):.1f}" height="{ROW}" fill="{colour}"/><text {text} y="{self._y + 10}">{words}</text>'
        )
        self._y += 18

    def marks(self) -> None:
        """What happened: a line through all lanes, with the number of its row in the table below the picture."""
        for index, (x, row, what) in enumerate(self._marks, 1):
            colour, text = COLOURS.get(what["kind"], "#57606a"), 11 + ROW * row
            # Behind everything else, or it would cross out the figures of gaps.
            self._parts.insert(
                0, f'<line x1="{x}" x2="{x}" y1="{text + 2}" y2="{self._y}" stroke="{colour}" stroke-dasharray="3 2"/>'
            )
            self._parts.append(
                f'<text x="{x}" y="{text}" text-anchor="middle" fill="{colour}">{index}<title>{escape(what["text"])}</title></text>'
            )

    def axis(self) -> None:
        """The time at six places, and the seconds since the beginning below it."""
        for part, anchor in enumerate(["start", *["middle"] * 4, "end"]):
            seconds = self._seconds * part / 5
            for row, text in enumerate((clock(self._begin + seconds), f"+{seconds:.0f} s"), 1):
                self._parts.append(
                    f'<text x="{self.x(self._begin + seconds)}" y="{self._y + ROW * row}" text-anchor="{anchor}" fill="#777">{text}</text>'
                )
        self._y += 2 * ROW

    def svg(self) -> str:
        """The picture."""
        return (
            f'<svg viewBox="0 0 {WIDTH} {self._y + 4}" role="img" aria-label="time line">{"".join(self._parts)}</svg>'
        )


def render(summary: Mapping[str, Any], rows: Sequence[happened.Row]) -> str:
    """The time line of a summary as SVG; ``rows`` as ``happened.rows`` gives them."""
    line, series = Line(summary, rows), summary["timeline"]
    line.lane("accepted /s", series["accepted"], "#1a7f37")
    line.lane("failed attempts /s", series["failed"], "#b42318")
    line.lane("longest delay", series["delay"], "#8250df", unit=" s")
    for protocol, values in series["probes_failed"].items():
        line.lane(f"{protocol} probes failed", values, "#d4a72c", 20)
    for protocol, row in summary["probes"].items():
        line.gap(f"{protocol}: longest gap", row["longest_gap"], "#57606a")
    line.marks()
    line.axis()
    return line.svg()
