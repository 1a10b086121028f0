"""Whether the base backups and the WAL archive of the directory lead to the present database.

After mail.ha.recover_quorum they may not: the survivor can lack what the backup host has, and can give its new timeline
a number that the lost nodes had used. pg_receivewal compares only numbers, and would mix the two histories.
"""

from __future__ import annotations

import contextlib
import json
import pathlib
from collections.abc import Callable, Iterable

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


def _foreign_timeline(history_file: pathlib.Path, timeline: int, history: History) -> str:
    number, archived = int(history_file.stem, 16), parse_history(history_file.read_text(encoding="utf-8"))
    ancestors = {earlier: end for earlier, end in history.items() if earlier < number}
    if number not in (timeline, *history) or (archived and archived != ancestors):
        return f"timeline {number} is not in the history of the database"
    return ""


def _beyond_fork(base_backup: pathlib.Path, timeline: int, history: History) -> str:
    for span in json.loads((base_backup / "backup_manifest").read_bytes())["WAL-Ranges"]:
        if span["Timeline"] != timeline and position(span["End-LSN"]) > history.get(span["Timeline"], 0):
            return f"the base backup {base_backup.name} has changes that the database lacks"
    return ""


def divergence(wal: pathlib.Path, base_backups: Iterable[pathlib.Path], timeline: int, history: History) -> str:
    """Why these do not lead to a database with this timeline and history; empty if they do."""
    checks: list[tuple[Callable[[pathlib.Path, int, History], str], pathlib.Path]]
    checks = [(_foreign_timeline, path) for path in sorted(wal.glob("*.history"))]
    for check, path in checks + [(_beyond_fork, path) for path in base_backups]:
        # A damaged file is no evidence, and must not stop the archiving. The restore test reports it.
        with contextlib.suppress(OSError, ValueError, LookupError):
            if reason := check(path, timeline, history):
                return reason
    return ""
