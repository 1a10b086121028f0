"""Finds the moves of seats in the replicators' logs, and judges them. Pure. README.md states the same rules."""

import calendar
import collections
import dataclasses
import math
import re
import time
from collections.abc import Iterable, Iterator

from .exceptions import Record, opens_window
from .schedule import FLIP_KINDS, LEADER_KINDS, QUORUM_KINDS, SITE_KINDS

# As `journalctl --utc --output=short-precise` prints it.
LINE = re.compile(
    r"^(?P<time>\w{3} \d\d [\d:]{8})(?P<fraction>\.\d+) \S+ \S+: (?P<seat>\S+): "
    r"(?P<role>closing|primary)(?: after (?P<how>[^,\n]+),.*)?$",
    re.MULTILINE,
)
# Without a majority, Patroni restarts its leader as a replica. Dovecot may then wait for the unreachable databases.
DIRECTORY_LINE = re.compile(
    r"^(?P<time>\w{3} \d\d [\d:]{8})(?P<fraction>\.\d+) \S+ \S+: "
    r"(?:INFO: (?P<demoting>demoting) self because DCS is not accessible|check dovecot (?P<check>failed|succeeded))",
    re.MULTILINE,
)
# Dovecot's timeout for connecting to a database.
RECONNECT_SECONDS = 5
# The replicator gives up a handover after 20 s.
HANDOVER_SECONDS = 25
# The former primary may be healthy again a moment before its successor logs the promotion.
SLACK_SECONDS = 2
# After these a seat may return to its preferred holder without a hold-down.
WITHOUT_HOLD_DOWN = frozenset({"maintenance", "power-cut-all"})
# These hit both holders of a seat, in some order.
TWO_MOVES = frozenset({"power-cut-all", "two-promotions"})


@dataclasses.dataclass(frozen=True, order=True)
class Entry:
    """A line of a log: a node closes a seat, or becomes its primary. Those of DIRECTORY_LINE have no seat."""

    time: float
    seat: str
    node: str
    role: str
    handover: bool
    new_epoch: bool  # otherwise a suspect primary resumes


def parse(log: str, node: str, since: float) -> Iterator[Entry]:
    """The entries from a time on. The lines have no year, so it is that of `since`, or the next one."""
    start = time.gmtime(since)
    for line in (*LINE.finditer(log), *DIRECTORY_LINE.finditer(log)):
        year = start.tm_year + (start.tm_mon == 12 and line["time"].startswith("Jan"))
        seconds = calendar.timegm(time.strptime(f"{year} {line['time']}", "%Y %b %d %H:%M:%S"))
        if (at := seconds + float(line["fraction"])) >= since:
            parts = line.groupdict()
            how, role = parts.get("how"), parts.get("role") or parts["demoting"] or parts["check"]
            yield Entry(at, parts.get("seat", ""), node, role, handover=how == "a handover", new_epoch=bool(how))


def _lacked_directory(entries: list[Entry], node: str, at: float) -> bool:
    """Whether the node's Dovecot had failed its check right after Patroni's demotion, and had not passed it since."""
    demoted, is_failing = -math.inf, False
    for entry in entries:
        if entry.node == node and entry.time <= at:
            if entry.role == "demoting":
                demoted = entry.time
            elif entry.role == "failed":
                is_failing |= entry.time - demoted <= RECONNECT_SECONDS
            elif entry.role == "succeeded" and entry.time < at - SLACK_SECONDS:
                is_failing = False
    return is_failing


def promotions(entries: Iterable[Entry], primaries: dict[str, str]) -> list[Record]:
    """Each time that a node began to serve a seat: `from` and `to` which node, at what `time`, and `closed` since when.

    :param primaries: by seat, before the first entry
    """
    primaries, found, ordered = dict(primaries), [], sorted(entries)
    of_nodes = [entry for entry in ordered if not entry.seat]
    closed: dict[str, float] = {}
    for entry in ordered:
        if entry.seat not in primaries:
            continue
        if entry.role == "closing":
            if entry.node == primaries[entry.seat]:
                closed[entry.seat] = entry.time
            continue
        if not entry.new_epoch and entry.node != primaries[entry.seat]:
            continue  # a frozen primary that has not heard of its successor yet, which keeps the seat
        since = closed.pop(entry.seat, -math.inf)
        found.append(
            {
                "seat": entry.seat,
                "from": primaries[entry.seat],
                "to": entry.node,
                "time": entry.time,
                "closed": since if entry.time - since <= HANDOVER_SECONDS else entry.time,
                "handover": entry.handover,
                "lacked_directory": _lacked_directory(of_nodes, primaries[entry.seat], entry.time),
            }
        )
        primaries[entry.seat] = entry.node
    return found


def only_moves(found: Iterable[Record]) -> list[Record]:
    """The promotions that changed the primary."""
    return [promotion for promotion in found if promotion["from"] != promotion["to"]]


def summary(moves: list[Record]) -> str:
    """For people."""
    counts = collections.Counter(move["seat"] for move in moves)
    unplanned = sum(not move["handover"] for move in moves)
    return f"{len(moves)} ({unplanned} unplanned), at most {max(counts.values())} of one seat" if moves else "0"


def _disturbing(faults: list[Record]) -> list[Record]:
    return [fault for fault in faults if opens_window(fault["kind"]) and fault["kind"] not in FLIP_KINDS]


def allowed_moves(faults: list[Record], holders: list[str]) -> float:
    """How often a seat may move in a round, before a failback that is due."""
    faults = _disturbing(faults)
    if any(fault["kind"] in SITE_KINDS + QUORUM_KINDS for fault in faults):
        return math.inf
    hits = [fault for fault in faults if fault.get("node") in holders or fault["kind"] in (*TWO_MOVES, *LEADER_KINDS)]
    if len({fault.get("node") for fault in hits}) > 1 or any(fault["kind"] in TWO_MOVES for fault in hits):
        # A node that is held down still takes over, so each outage of either holder may move the seat.
        return sum(2 if fault["kind"] in TWO_MOVES else fault.get("outages", 1) for fault in hits)
    return int(bool(faults))


def flapping(events: list[Record]) -> Iterator[str]:
    """What is wrong with the moves of a run.

    Reads the events `fault`, `failback` (an operator has ended all hold-downs), and `moves`, which ends a round and has
    `moves`, the `seats` with their holders, and `hold_down`: seconds, or None for a release without one.
    """
    held_until: dict[str, float] = collections.defaultdict(lambda: -math.inf)
    faults: list[Record] = []
    for event in events:
        if event["event"] == "fault":
            faults.append(event)
        elif event["event"] == "failback":
            held_until.clear()
        elif event["event"] == "moves":
            if event["hold_down"] is not None:
                yield from _judge_round(event, faults, held_until)
            faults = []


def _judge_round(event: Record, faults: list[Record], held_until: dict[str, float]) -> Iterator[str]:
    kinds = [fault["kind"] for fault in _disturbing(faults)]
    hit_nodes = {fault.get("node") for fault in _disturbing(faults)}
    # When a whole site starts, either holder may be first.
    has_no_order = bool({"power-cut-all", *SITE_KINDS, *QUORUM_KINDS} & set(kinds))
    for seat, holders in event["seats"].items():
        allowed, count, most = allowed_moves(faults, holders), 0, 0
        quick_returns = len(event["moves"]) if allowed == math.inf else sum(kind in WITHOUT_HOLD_DOWN for kind in kinds)
        moves = [move for move in event["moves"] if move["seat"] == seat]
        for move in moves:
            is_due = move["to"] == holders[0] and move["time"] >= held_until[seat]
            is_excused = move.get("lacked_directory") and len(hit_nodes - {move["from"]}) > 1
            count = 0 if is_due else count + (not is_excused)
            most = max(most, count)
            held_until[seat] = move["time"] + event["hold_down"] - SLACK_SECONDS
            if move["to"] != holders[0] and quick_returns and (move["handover"] or has_no_order):
                held_until[seat], quick_returns = -math.inf, quick_returns - 1
        if most > allowed:
            path = ", ".join(
                f"to {move['to']} at {time.strftime('%H:%M:%S', time.gmtime(move['time']))}" for move in moves
            )
            cause = " and ".join(fault["kind"] for fault in faults) or "no fault"
            yield f"{seat} moved {path}; with {cause}, expected at most {allowed} besides failbacks that were due"
