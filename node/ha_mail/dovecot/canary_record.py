"""What dovecot-canary has found on this node. dovecot-health reads it too."""

import enum
import json
from typing import NamedTuple

from ha_mail import files

DIRECTORY = "/var/lib/ha-mail-dovecot-canary"


class Result(enum.StrEnum):
    """Dovecot may run with any but FAILED."""

    PASSED = enum.auto()
    ACCEPTED = enum.auto()  # by an administrator
    INHERITED = enum.auto()  # they were installed before the canary, and may be serving
    FAILED = enum.auto()


class Record(NamedTuple):
    """For one set of package versions."""

    packages: dict[str, str]
    result: Result
    reason: str = ""


def read() -> Record | None:
    """None before the first run. A damaged record matches no packages."""
    try:
        with open(f"{DIRECTORY}/record.json", encoding="utf-8") as file:
            packages, result, reason = json.load(file)
        return Record(packages, Result(result), reason)
    except FileNotFoundError:
        return None
    except (OSError, ValueError, TypeError):
        return Record({}, Result.INHERITED)


def write(record: Record) -> Record:
    """Store a record, and return it."""
    files.replace(f"{DIRECTORY}/record.json", json.dumps(record), durable=True)
    return record


def fault() -> str:
    """Why this node must not serve, in one line."""
    record = read()
    return record.reason if record and record.result is Result.FAILED else ""
