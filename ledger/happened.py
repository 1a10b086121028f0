"""What was done to the service and what its nodes did about it, in few rows: many changes at one time become one row. Pure functions."""

import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

Event = Mapping[str, Any]
Row = dict[str, Any]

# What comes by the dozen when a node fails: addresses that move, and servers that balancers give up.
MANY = ("takeover", "detection")
# Seconds without a change of a kind, after which the next one is a row of its own.
PAUSE = 2.0
_CHANGE = re.compile(r"(?P<host>[^:\s]+): (?P<name>\S+) (?P<state>[A-Z]+)")


def rows(events: Iterable[Event]) -> list[Row]:
    """Events in the order of time -> [{time, end, kind, text, events}]; ``text`` sums up those of ``events`` where there are several."""
    found: list[Row] = []
    growing: dict[str, Row] = {}
    for event in events:
        kind = event["kind"]
        row = growing.get(kind)
        if row and event["time"] - row["end"] <= PAUSE:
            row["events"].append(event)
            row["end"] = event["time"]
            continue
        if kind not in MANY:  # what follows it may be its consequence
            growing.clear()
        found.append({"time": event["time"], "end": event["time"], "kind": kind, "events": [event]})
        if kind in MANY:
            growing[kind] = found[-1]
    for row in found:
        row["text"] = (
            row["events"][0]["text"]
            if len(row["events"]) == 1
            else summary(row["kind"], [event["text"] for event in row["events"]])
        )
    return found


def summary(kind: str, texts: Sequence[str]) -> str:
    """One sentence over changes as ``lb1: imaps/mail2 DOWN`` or ``mail2: seat01 MASTER``; what else was said stands behind it."""
    last: dict[tuple[str, str], str] = {}
    other = []
    for text in texts:
        change = _CHANGE.fullmatch(text)
        if change:
            last[change["host"], change["name"]] = change["state"]
        else:
            other.append(text)
    if len(texts) - len(other) < 2:
        return "; ".join(dict.fromkeys(texts))
    told = f"{len(texts) - len(other)} changes: {_holders(last) if kind == 'takeover' else _servers(last)}"
    return "; ".join([told, *dict.fromkeys(other)])


def _holders(last: Mapping[tuple[str, str], str]) -> str:
    """Who has taken which addresses; whoever held one of the others before may hold it still."""
    holds: dict[str, list[str]] = {}
    for (host, name), state in last.items():
        if state == "MASTER":
            holds.setdefault(host, []).append(name)
    left = len({name for _host, name in last} - {name for names in holds.values() for name in names})
    told = [f"{host} has taken {', '.join(sorted(names))}" for host, names in sorted(holds.items())]
    return "; ".join(told + ([f"{left} {'others' if told else 'addresses'} have no new holder"] if left else []))


def _servers(last: Mapping[tuple[str, str], str]) -> str:
    """Which servers are up or down, and who says so."""
    says: dict[tuple[str, str], set[str]] = {}
    for (host, name), state in last.items():
        says.setdefault((name.rpartition("/")[2], state), set()).add(host)
    return "; ".join(
        f"{server} is {state} for {' and '.join(sorted(hosts))}" for (server, state), hosts in sorted(says.items())
    )
