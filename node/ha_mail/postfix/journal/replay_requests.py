"""The replicator's requests for a refill, and the durable record of those that this node has completed."""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import json
from collections.abc import Iterable

from ha_mail import Problem, files
from ha_mail.postfix.journal.settings import Settings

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
    parts: tuple[Request, ...] = ()  # the replicator's requests, if this one was merged from several

    @property
    def originals(self) -> tuple[Request, ...]:
        """The replicator's requests that this one stands for."""
        return self.parts or (self,)

    @property
    def first_loss_at(self) -> float:
        """The earliest end of a request."""
        return min(request.until for request in self.originals)


def merged(requests: Iterable[Request]) -> list[Request]:
    """Join requests for the same mailboxes whose times overlap; the result covers exactly the same deliveries.

    A seat that moves again and again leaves hundreds, and each would read every copy and repeat the same deliveries.
    """
    joined: list[Request] = []
    for request in sorted(requests, key=lambda request: (request.seat, request.mailbox, request.since, request.id)):
        last = joined[-1] if joined else None
        if last and (last.seat, last.mailbox) == (request.seat, request.mailbox) and request.since <= last.until:
            parts = (*last.originals, request)
            name = f"{parts[0].id} with {len(parts) - 1} more"
            joined[-1] = dataclasses.replace(last, id=name, until=max(last.until, request.until), parts=parts)
        else:
            joined.append(request)
    return sorted(joined, key=lambda request: request.first_loss_at)


def _read_completed(settings: Settings) -> bytes:
    with contextlib.suppress(FileNotFoundError), open(f"{settings.folder}/completed.json", "rb") as file:
        return file.read()
    return b""


def _ids(completed: bytes) -> list[str]:
    with contextlib.suppress(ValueError):
        return list(json.loads(completed))
    return []


# The replayer asks every second, and completed requests stay listed for days.
@functools.lru_cache(maxsize=1)
def _open_requests(listed: bytes, completed: bytes) -> tuple[Request, ...]:
    requests = [
        Request(
            str(entry["id"]), entry["seat"], float(entry["since"]), float(entry["until"]), str(entry.get("mailbox", ""))
        )
        for entry in json.loads(listed)
    ]
    done = set(_ids(completed))
    return tuple(request for request in requests if request.id not in done)


def pending(settings: Settings) -> list[Request]:
    """The requests that this node has not completed.

    :raises Problem: the list cannot be read
    """
    try:
        with open(settings.requests, "rb") as file:
            return list(_open_requests(file.read(), _read_completed(settings)))
    except FileNotFoundError:
        return []
    except (OSError, ValueError, KeyError, TypeError) as error:
        raise Problem(
            f"{settings.requests}: found {error!r}, expected a list of replay requests. "
            "Restart ha-mail-replicator, which writes it."
        ) from error


def complete(settings: Settings, request: Request) -> None:
    """Record that a request needs no more work."""
    ids = [*_ids(_read_completed(settings)), *(one.id for one in request.originals)][-REMEMBERED_IDS:]
    files.replace(f"{settings.folder}/completed.json", json.dumps(ids), durable=True)
