"""The replicator's requests for a refill, and the durable record of those that this node has completed."""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import json
import time
from collections.abc import Iterable

from ha_mail import Problem, files
from ha_mail.postfix.journal.settings import Settings

# The replicator lists a request for days; far fewer than this many arise in that time.
REMEMBERED_IDS = 20_000
# The replicator drops its oldest requests when it has too many. One that is open here lasts as long as a listed one.
UNLISTED_SECONDS = 14 * 86400
COMPLETED, OPEN, GIVEN_UP = "completed.json", "open.json", "given-up.json"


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


def _read(settings: Settings, name: str) -> bytes:
    with contextlib.suppress(FileNotFoundError), open(f"{settings.folder}/{name}", "rb") as file:
        return file.read()
    return b""


def _ids(completed: bytes) -> list[str]:
    with contextlib.suppress(ValueError):
        return list(json.loads(completed))
    return []


def _parse(listed: bytes) -> list[Request]:
    return [
        Request(
            str(entry["id"]), entry["seat"], float(entry["since"]), float(entry["until"]), str(entry.get("mailbox", ""))
        )
        for entry in json.loads(listed)
    ]


def _remembered(content: bytes) -> list[Request]:
    with contextlib.suppress(ValueError, KeyError, TypeError):
        return _parse(content)
    return []


# The replayer asks every second, and completed requests stay listed for days.
@functools.lru_cache(maxsize=1)
def _open_requests(listed: bytes, remembered: bytes, completed: bytes, today: float) -> tuple[Request, ...]:
    requests = [request for request in _remembered(remembered) if request.until > today - UNLISTED_SECONDS]
    by_id, done = {request.id: request for request in requests + _parse(listed)}, set(_ids(completed))
    return tuple(request for request in by_id.values() if request.id not in done)


def pending(settings: Settings) -> list[Request]:
    """The requests that this node has not completed.

    :raises Problem: the list cannot be read
    """
    try:
        with open(settings.requests, "rb") as file:
            today = time.time() // 86400 * 86400
            return list(_open_requests(file.read(), _read(settings, OPEN), _read(settings, COMPLETED), today))
    except FileNotFoundError:
        return []
    except (OSError, ValueError, KeyError, TypeError) as error:
        raise Problem(
            f"{settings.requests}: found {error!r}, expected a list of replay requests. "
            "Restart ha-mail-replicator, which writes it."
        ) from error


def remember(settings: Settings, requests: Iterable[Request]) -> None:
    """Keep these open even if the replicator stops listing them."""
    files.replace(f"{settings.folder}/{OPEN}", json.dumps(list(map(dataclasses.asdict, requests))), durable=True)


def give_up(settings: Settings, seats: list[str]) -> None:
    """Have the replayer refuse what it cannot deliver for the requests of these seats that are open now.

    :raises Problem: one of the seats has no open request
    """
    requests = pending(settings)
    open_seats = sorted({request.seat for request in requests})
    for seat in set(seats) - set(open_seats):
        raise Problem(
            f"found {seat!r}, expected a seat with an open replay on this node: "
            f"{', '.join(open_seats) or 'there is none'}. Nothing was changed."
        )
    earlier = given_up(settings)
    ids = [request.id for request in requests if request.seat in seats or request.id in earlier]
    files.replace(f"{settings.folder}/{GIVEN_UP}", json.dumps(ids), durable=True)


def given_up(settings: Settings) -> set[str]:
    """The ids of those requests."""
    return set(_ids(_read(settings, GIVEN_UP)))


def complete(settings: Settings, request: Request) -> None:
    """Record that a request needs no more work."""
    ids = [*_ids(_read(settings, COMPLETED)), *(one.id for one in request.originals)][-REMEMBERED_IDS:]
    files.replace(f"{settings.folder}/{COMPLETED}", json.dumps(ids), durable=True)
