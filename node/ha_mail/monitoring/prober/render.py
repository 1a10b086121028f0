"""A report as text, and as one HTML page that loads nothing."""

import html
import math
import time
from typing import Any

VERDICTS = {"met": "was met", "missed": "was missed", "unknown": "cannot be confirmed: too much time is unknown"}
COLUMNS = ["Available", "Bad", "Unknown", "Outages", "MTTR", "MTBF"]
STYLE = """
:root { color-scheme: light dark; font: 16px/1.5 system-ui, sans-serif }
body { max-width: 60rem; margin: auto; padding: 1rem }
h1 { font-size: 1.5rem; overflow-wrap: anywhere } h2 { font-size: 1.15rem; margin: 2rem 0 .5rem }
div { overflow-x: auto } table { border-collapse: collapse; width: 100%; font-variant-numeric: tabular-nums }
th, td { text-align: left; vertical-align: top; padding: .3rem 1rem .3rem 0; border-bottom: 1px solid #8886 }
td:not(:last-child) { white-space: nowrap } td:last-child { min-width: 5rem }
.met, .missed, .unknown { font-size: 1.2rem; font-weight: 600; padding: .7rem 1rem; border-left: .4rem solid #c80 }
.met { border-color: #284 } .missed { border-color: #c33 }
"""


def _time(epoch: float) -> str:
    return time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime(epoch))


def _duration(seconds: float | None) -> str:
    if seconds is None:
        return "-"
    for unit, size, least in (("days", 86400, 2), ("h", 3600, 2), ("min", 60, 10)):
        if seconds >= least * size:
            return f"{seconds / size:.1f} {unit}"
    return f"{seconds:.1f} s"


def _percent(value: float) -> str:
    """Round down, so that a missed objective never looks met."""
    return f"{math.floor(round(value * 10000, 6)) / 10000:.4f} %"


def _summary(report: dict[str, Any]) -> list[str]:
    budget, intervals = report["budget"], report["intervals"]
    return [
        f"{_percent(report['overall']['percent'])} available. "
        f"The objective of {100 * report['objective']:g} % {VERDICTS[report['verdict']]}.",
        f"Period: {_time(report['since'])} to {_time(report['until'])} UTC, "
        f"which allows {_duration(report['allowed_seconds'])} of outage.",
        f"Error budget of the 365 days until then: {budget['spent_seconds']:.0f} s of {budget['seconds']:.0f} s spent.",
        f"Resolution: {intervals['address']:g} s for an address, {intervals['seat']:g} s for a seat, "
        f"{intervals['round_trip']:g} s for the round trip. Unknown time is not counted as available.",
        *(f"Monitor {name} did not answer; its measurements are missing." for name in report["missing_monitors"]),
    ]


def _rows(figures: dict[str, Any]) -> list[list[str]]:
    return [
        [
            name.replace("round_trip", "round trip"),
            _percent(one["percent"]),
            _duration(one["bad_seconds"]),
            _duration(one["unknown_seconds"]),
            str(one["outage_count"]),
            _duration(one["mttr_seconds"]),
            _duration(one["mtbf_seconds"]),
        ]
        for name, one in figures.items()
    ]


def _tables(report: dict[str, Any]) -> dict[str, list[list[str]]]:
    outages = [
        [_time(one["start"]), _duration(one["seconds"]), one["service"].replace("_", " "), one["detail"]]
        for one in report["outages"]
    ]
    return {
        "Services": [["Service", *COLUMNS], *_rows({**report["services"], "overall": report["overall"]})],
        "As seen by each monitor": [["Monitor", *COLUMNS], *_rows(report["monitors"])],
        "Outages": [["Start (UTC)", "Length", "Service", "First error"], *outages] if outages else [["None recorded"]],
    }


def text(report: dict[str, Any]) -> str:
    """For a terminal."""
    lines = [f"Availability of {report['site']}", *_summary(report)]
    for title, rows in _tables(report).items():
        widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
        lines += ["", title, *("  " + "  ".join(map(str.ljust, row, widths)).rstrip() for row in rows)]
    return "\n".join(lines)


def page(report: dict[str, Any]) -> str:
    """For a browser or a printer."""
    title = html.escape(f"Availability of {report['site']}")
    verdict, *sentences = map(html.escape, _summary(report))
    parts = [
        '<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">',
        f"<title>{title}</title><style>{STYLE}</style><h1>{title}</h1>",
        f'<p class="{report["verdict"]}">{verdict}</p>',
        *(f"<p>{sentence}</p>" for sentence in sentences),
    ]
    for heading, rows in _tables(report).items():
        parts.append(f"<h2>{heading}</h2><div><table>")
        for index, row in enumerate(rows):
            tag = "td" if index else "th"
            parts.append("<tr>" + "".join(f"<{tag}>{html.escape(cell)}</{tag}>" for cell in row) + "</tr>")
        parts.append("</table></div>")
    return "\n".join([*parts, "</html>\n"])
