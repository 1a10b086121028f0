"""The report as one HTML page that needs nothing else: a verdict, tables, and a time line as inline SVG. Pure functions."""

import datetime
from collections.abc import Iterable, Iterator, Mapping, Sequence
from html import escape
from typing import Any

from . import happened, plan, reconcile, timeline
from .timeline import clock, number

STYLE = """
body { font: 15px/1.5 system-ui, sans-serif; margin: 2rem auto; max-width: 1100px; padding: 0 1rem; color: #222; background: #fff }
h1 { font-size: 1.5rem } h2 { font-size: 1.15rem; margin-top: 2rem }
.verdict { padding: .8rem 1.2rem; border-left: .6rem solid; border-radius: .3rem } .verdict p { margin: .2rem 0 }
.ok { border-color: #1a7f37; background: #e9f7ec } .broken { border-color: #b42318; background: #fdecea }
.verdict p:first-child { font-weight: 600; font-size: 1.1rem }
table { border-collapse: collapse; margin: .5rem 0; font-variant-numeric: tabular-nums }
th, td { padding: .2rem .8rem .2rem 0; text-align: left; vertical-align: top; border-bottom: 1px solid #ddd } td.n, th.n { text-align: right }
svg { width: 100%; height: auto; font: 11px system-ui, sans-serif } svg text { paint-order: stroke; stroke: #fff; stroke-width: 2px }
svg text[fill="#fff"] { stroke: none }
details { display: inline } .note { color: #555 }
"""


def table(head: Iterable[str], lines: Iterable[Sequence[Any]]) -> str:
    """An HTML table; figures stand to the right."""

    def cell(tag: str, value: float | str | None) -> str:
        text = value if isinstance(value, str) else number(value)
        return f"<{tag}{'' if isinstance(value, str) else ' class=n'}>{escape(text)}</{tag}>"

    body = "".join("<tr>" + "".join(cell("td", value) for value in line) + "</tr>" for line in lines)
    return "<table><tr>" + "".join(cell("th", name) for name in head) + f"</tr>{body}</table>"


def balance_of(summary: Mapping[str, Any]) -> Iterator[list[Any]]:
    """Lines of the table of messages: all of them, then those of each way."""
    columns = [summary["messages"], *summary["directions"].values()]
    meanings = {"sent": "", "accepted": "a server answered 250"} | reconcile.STATES
    for name, meaning in meanings.items():
        yield [name.replace("_", " "), *(column[name] for column in columns), meaning]
    delays = [summary["delivery"], *(way["delivery"] for way in summary["directions"].values())]
    for name, words in (("p50", "median delay, s"), ("p99", "99 of 100 within, s"), ("max", "longest delay, s")):
        yield [words, *(delay[name] for delay in delays), "from the 250 to the mailbox"]


def rows_of(rows: Mapping[str, Any]) -> Iterator[list[Any]]:
    """Lines of the table of services: each protocol, then each of its addresses."""
    for protocol, row in rows.items():
        for name, one in [(protocol, row)] + [(f"· {vip}", one) for vip, one in row["vips"].items()]:
            gap = one["longest_gap"] or {"seconds": None}
            yield [
                name,
                one["count"],
                one["failed"],
                gap["seconds"],
                clock(gap["begin"]) if "begin" in gap else "\N{EN DASH}",
                one["seconds"]["p50"],
                one["seconds"]["p99"],
                one["seconds"]["max"],
                ", ".join(f"{kind} \N{MULTIPLICATION SIGN} {count}" for kind, count in one["errors"].items()) or "none",
            ]


def what_happened(rows: Sequence[happened.Row]) -> str:
    """The table below the time line. Many changes at one time are one row, which opens to show them."""

    def told(row: happened.Row) -> str:
        if len(row["events"]) == 1:
            return escape(row["text"])
        single = "".join(f"<br>{clock(event['time'])} {escape(event['text'])}" for event in row["events"])
        return f"<details><summary>{escape(row['text'])}</summary>{single}</details>"

    lines = "".join(
        f"<tr><td class=n>{index}</td><td>{clock(row['time'])}</td><td>{escape(row['kind'])}</td><td>{told(row)}</td></tr>"
        for index, row in enumerate(rows, 1)
    )
    return f"<table><tr><th></th><th>time</th><th>what</th><th></th></tr>{lines}</table>" if rows else ""


def render(summary: Mapping[str, Any]) -> str:
    """summary -> HTML (str)."""
    verdict, prober = summary["verdict"], summary["prober"]
    first, *others = verdict["sentences"]
    head = ["", "done", "failed", "longest gap, s", "began", "median, s", "p99, s", "longest, s", "what clients saw"]
    notable, events = summary["notable"][:200], happened.rows(summary["faults"])
    blind = [
        [account, entry["seconds"], clock(entry["begin"]), "noticed" if entry["noticed"] else "not noticed by the end"]
        for account, entry in summary["idle"].items()
        if entry
    ]
    parts = [
        f"<h1>Loss ledger {escape(summary['name'])}</h1>",
        f'<div class="verdict {"ok" if verdict["ok"] else "broken"}"><p>{"PASSED" if verdict["ok"] else "FAILED"}: {escape(first)}</p>'
        + "".join(f"<p>{escape(sentence)}</p>" for sentence in others)
        + "</div>",
        f"<p>{clock(summary['begin'])} to {clock(summary['end'])} UTC on {datetime.datetime.fromtimestamp(summary['begin'], datetime.UTC):%d %B %Y}, "
        f"{summary['seconds']:.0f} s, {number(summary['asked']['rate'])} messages a second to {len(summary['asked']['accounts'])} accounts of "
        f"{escape(summary['asked']['service_name'])} by {escape(', '.join(summary['asked']['vips']))}"
        + (
            f", some of them on to {escape(summary['asked']['foreign_domain'])}"
            if summary["asked"]["foreign_domain"]
            else ""
        )
        + ".</p>",
        "<h2>Time line</h2>",
        timeline.render(summary, events),
        what_happened(events),
        "<h2>Messages</h2>",
        table(["", "all", *plan.DIRECTIONS.values(), ""], balance_of(summary)),
        f"<p>{number(summary['retried'])} messages needed more than one attempt, "
        f"{number(summary['elsewhere'])} were accepted by another address than the first that was tried.</p>",
        "<h2>Handing mail in</h2>",
        table(head, rows_of(summary["services"])),
        "<h2>Availability probes</h2>",
        table(head, rows_of(summary["probes"])),
        "<h2>Mail programs in IDLE</h2>",
        table(["account", "longest time blind, s", "began", ""], blind),
        "<h2>Messages that did not just arrive</h2>" if notable else "",
        table(
            ["message", "to", "state", "copies", "attempts", "delay, s"],
            [
                [
                    item["n"],
                    item["to"],
                    item["state"].replace("_", " "),
                    item["copies"],
                    item["attempts"],
                    item["delay"],
                ]
                for item in notable
            ],
        )
        if notable
        else "",
        f"<p class=note>{len(summary['notable']) - len(notable)} more are in the JSON report.</p>"
        if len(notable) < len(summary["notable"])
        else "",
        f"<p class=note>The prober was started {len(prober['starts'])} time(s), stood still {prober['stalls']} time(s), "
        f"for {number(prober['longest_stall'])} s at most; a gap is no more exact than that. {prober['torn_lines']} line(s) of the ledger were cut off.</p>",
    ]
    return (
        f'<!DOCTYPE html>\n<html lang="en"><meta charset="utf-8"><title>Loss ledger {escape(summary["name"])}</title><style>{STYLE}</style>\n'
        + "\n".join(parts)
        + "\n</html>\n"
    )
