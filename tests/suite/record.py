"""tests/record.json: the last pass of each part, and whether the part has failed since."""

from __future__ import annotations

import dataclasses
import datetime
import fcntl
import json

from . import changes
from .parts import ROOT


class BadRecord(Exception):
    """The record cannot be read."""


@dataclasses.dataclass(frozen=True)
class Entry:
    """What is known of a part. All but `failed` describe its last pass, and are empty if there was none."""

    commit: str = ""
    seconds: int = 0
    checksum: str = ""
    passed: str = ""  # ISO 8601; older entries have no time
    uncommitted: bool = False  # files that the part depends on differed from the commit
    failed: str = ""  # ISO 8601


def now() -> str:
    """The time, as the record holds it."""
    return datetime.datetime.now(datetime.UTC).strftime("%Y-%m-%dT%H:%M:%SZ")


def read() -> dict[str, Entry]:
    """``{part: Entry}``; empty if there is no record."""
    try:
        parts = json.loads((ROOT / changes.RECORD).read_text(encoding="utf-8"))["parts"]
        return {name: Entry(**entry) for name, entry in parts.items()}
    except FileNotFoundError:
        return {}
    except (ValueError, KeyError, TypeError, AttributeError) as error:
        raise BadRecord(
            f"{changes.RECORD} is damaged ({error}); expected JSON with an entry for each part. "
            "Resolve the merge conflict, or restore the file from git."
        ) from error


def update(part: str, **fields: str | int) -> None:
    """Change one entry atomically, and keep what other runs have written meanwhile."""
    cache = ROOT / ".cache/test"
    cache.mkdir(parents=True, exist_ok=True)
    with open(cache / "record.lock", "w", encoding="utf-8") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        entries = {name: dataclasses.asdict(entry) for name, entry in read().items()}
        entries.setdefault(part, {}).update(fields)
        parts = {name: {key: value for key, value in entry.items() if value} for name, entry in sorted(entries.items())}
        temporary = ROOT / changes.RECORD_TEMPORARY
        temporary.write_text(json.dumps({"parts": parts}, indent=1) + "\n", encoding="utf-8")
        temporary.replace(ROOT / changes.RECORD)
