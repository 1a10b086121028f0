"""The replicator's requests for a refill, and the durable record of those that this node has completed."""

from __future__ import annotations

import contextlib
import dataclasses
import json

from ha_mail import Problem, files
from ha_mail_journal.settings import Settings

# The replicator lists a request for days; far fewer than this many arise in that time.
REMEMBERED_IDS = 20_000


@dataclasses.dataclass(frozen=True)
class Request:
    """Deliveries to a seat between two times (seconds since 1970) may be missing."""

    id: str
    seat: str
    since: float
    until: float
    mailbox: str = ""  # only this one of the seat's mailboxes


def _completed(settings: Settings) -> list[str]:
    with contextlib.suppress(FileNotFoundError, ValueError), open(f"{settings.folder}/completed.json", "rb") as file:
        return list(json.load(file))
    return []


def pending(settings: Settings) -> list[Request]:
    """The requests that this node has not completed.

    :raises Problem: the list cannot be read
    """
    try:
        with open(settings.requests, "rb") as file:
            listed = [
                Request(
                    str(entry["id"]),
                    entry["seat"],
                    float(entry["since"]),
                    float(entry["until"]),
                    str(entry.get("mailbox", "")),
                )
                for entry in json.load(file)
            ]
    except FileNotFoundError:
        return []
    except (OSError, ValueError, KeyError, TypeError) as error:
        raise Problem(
            f"{settings.requests}: found {error!r}, expected a list of replay requests. "
            "Restart ha-mail-replicator, which writes it."
        ) from error
    completed = set(_completed(settings)) if listed else set()
    return [request for request in listed if request.id not in completed]


def complete(settings: Settings, request: Request) -> None:
    """Record that a request needs no more work."""
    ids = [*_completed(settings), request.id][-REMEMBERED_IDS:]
    files.replace(f"{settings.folder}/completed.json", json.dumps(ids), durable=True)
