"""The verdict as text."""

import collections
import json
import time

from . import moves
from .exceptions import Record
from .verdict import Check, history_of

FINDINGS_PER_CHECK = 4
HISTORIES = 8


def clock(seconds: float) -> str:
    """A time of day in UTC, as in the saved logs."""
    return time.strftime("%H:%M:%S", time.gmtime(seconds)) + f".{int(seconds % 1 * 1000):03}"


def describe(record: Record) -> str:
    """One line for a record of the history."""
    details = {key: value for key, value in record.items() if key not in ("owner", "op", "begin", "end", "outcome")}
    return (
        f"{clock(record['begin'])} +{record['end'] - record['begin']:.2f} s {record['op']} {record['outcome']} "
        f"{json.dumps(details)}"
    )


def render(checks: list[Check], history: list[Record], events: list[Record], command: str) -> str:
    """Failures with the schedule and the histories, then the totals; the last line is "N passed, N failed"."""
    failed, lines = [check for check in checks if check.findings], []
    for check in failed:
        lines.append(f"FAILED {check.name}")
        lines += [f"    {finding.kind}: {finding.text}" for finding in check.findings[:FINDINGS_PER_CHECK]]
        if len(check.findings) > FINDINGS_PER_CHECK:
            lines.append(f"    and {len(check.findings) - FINDINGS_PER_CHECK} more")
    # One example of each kind first.
    by_kind: dict[str, list[tuple[str, str]]] = collections.defaultdict(list)
    for check in failed:
        for finding in check.findings:
            if (check.owner, finding.subject) not in by_kind[finding.kind]:
                by_kind[finding.kind].append((check.owner, finding.subject))
    examples = sorted((rank, subject) for subjects in by_kind.values() for rank, subject in enumerate(subjects))
    for owner, subject in list(dict.fromkeys(subject for _rank, subject in examples if subject[1]))[:HISTORIES]:
        lines.append(f"History of {subject!r} ({owner}):")
        lines += [f"    {describe(record)}" for record in history_of(subject, owner, history)]
    if failed:
        lines.append("Schedule, as it ran:")
        lines += [f"    {clock(event['time'])} {event['event']} {event.get('text', '')}" for event in events]
        lines.append("Findings: " + ", ".join(f"{len(subjects)} {kind}" for kind, subjects in sorted(by_kind.items())))
    lines += [event["text"] for event in events if event["event"] == "measured"]
    if rounds := [event["moves"] for event in events if event["event"] == "moves"]:
        lines.append(f"Seat moves: {moves.summary([move for found in rounds for move in found])}.")
    outcomes = collections.Counter(
        record["outcome"] for record in history if record["op"] not in ("read", "pop3-read", "reconnect")
    )
    kinds = collections.Counter(record["kind"] for record in history if "kind" in record and record["outcome"] == "ok")
    if kinds:
        lines.append(f"Accepted mail: {', '.join(f'{count} {kind}' for kind, count in sorted(kinds.items()))}.")
    faults = [event["kind"] for event in events if event["event"] == "fault"]
    lines.append(
        f"Changes: {outcomes['ok']} acknowledged, {outcomes['refused']} refused, {outcomes['unknown']} "
        f"unanswered. Faults: {' '.join(faults) or 'none'}."
    )
    return "\n".join([*lines, f"To repeat: {command}", f"{len(checks) - len(failed)} passed, {len(failed)} failed"])
