"""Whether the base backups and the WAL archive of the directory lead to the present database.

After a failover to a replica that lagged they may not: it can lack what the backup host has, and can give its new
timeline a number that another node had used. pg_receivewal compares only numbers, and would mix the two histories.
"""

from __future__ import annotations

import contextlib
import json
import pathlib
from collections.abc import Iterable, Iterator

# For each timeline before the present one, the WAL position at which the next one began.
History = dict[int, int]


def position(lsn: str) -> int:
    """Of PostgreSQL's notation, such as 0/3000028."""
    high, low = lsn.split("/")
    return int(high, 16) << 32 | int(low, 16)


def parse_history(text: str) -> History:
    """The content of a file TIMELINE.history."""
    lines = (line.split() for line in text.splitlines())
    return {int(fields[0]): position(fields[1]) for fields in lines if fields and not fields[0].startswith("#")}


def _archived(wal: pathlib.Path) -> Iterator[tuple[int, pathlib.Path, History]]:
    """Timeline, path and content of each history file. The content is empty if the file is visibly damaged."""
    for path in sorted(wal.glob("[0-9A-F]" * 8 + ".history")):
        content: History = {}
        with contextlib.suppress(OSError, ValueError, LookupError):
            if (text := path.read_text(encoding="utf-8")).endswith("\n"):
                content = parse_history(text)
        yield int(path.stem, 16), path, content


def _before(number: int, history: History) -> History:
    return {earlier: end for earlier, end in history.items() if earlier < number}


def successor(wal: pathlib.Path, timeline: int, history: History) -> int:
    """An archived timeline that continues this one, so that a leader on this one was deposed; otherwise 0."""
    later = (
        number for number, _path, past in _archived(wal) if timeline in past and _before(timeline, past) == history
    )
    return max(later, default=0)


def damaged(wal: pathlib.Path, timeline: int, history: History) -> dict[int, pathlib.Path]:
    """The history files of the database's timelines that are unreadable, or cut short after one of their lines."""
    found = {}
    for number, path, past in _archived(wal):
        ancestors = list(_before(number, history).items())
        if (
            number in (timeline, *history)
            and len(past) < len(ancestors)
            and list(past.items()) == ancestors[: len(past)]
        ):
            found[number] = path
    return found


def beyond_fork(base_backup: pathlib.Path, timeline: int, history: History) -> bool:
    """Whether a base backup has changes that a database with this timeline and history lacks."""
    return any(
        span["Timeline"] != timeline and position(span["End-LSN"]) > history.get(span["Timeline"], 0)
        for span in json.loads((base_backup / "backup_manifest").read_bytes())["WAL-Ranges"]
    )


def divergence(wal: pathlib.Path, base_backups: Iterable[pathlib.Path], timeline: int, history: History) -> str:
    """Why these do not lead to a database with this timeline and history; empty if they do."""
    # A damaged file is no evidence, and must not stop the archiving.
    ignored = damaged(wal, timeline, history)
    for number, _path, past in _archived(wal):
        if number not in ignored and (number not in (timeline, *history) or past != _before(number, history)):
            return f"timeline {number} is not in the history of the database"
    for path in base_backups:
        with contextlib.suppress(OSError, ValueError, LookupError):
            if beyond_fork(path, timeline, history):
                return f"the base backup {path.name} has changes that the database lacks"
    return ""
