"""Which mailbox belongs to which seat, from the directory database."""

from __future__ import annotations

import os
import threading
import time
from collections.abc import Callable
from typing import NamedTuple

from ha_mail import Problem, database, directory_id, log

os.environ.setdefault("PGSERVICEFILE", "/etc/ha-mail/pg_service.conf")

# With disabled accounts, and with what removed accounts left.
QUERY = "SELECT mailbox, address, seat_name, moved, active FROM mail.stored_mailboxes WHERE seat_name IS NOT NULL"
LEADER, ANY_DATABASE = "mail", "mail-any"


class Place(NamedTuple):
    """Where the directory has a mailbox."""

    mailbox: str  # its id, and its path below the root of the store
    address: str
    seat: str
    moved: bool = True  # whether migrate-store.yml has moved it from a shared store
    active: bool = True  # whether the user may log in


def places(service: str = LEADER) -> list[Place]:
    """All mailboxes. A replica of the database may not know the latest changes.

    :raises Problem: no database answers for the directory of this node
    """
    try:
        with database.Session(service=service, tcp_user_timeout=10000, options="-cstatement_timeout=30s") as session:
            session.rows("SELECT FROM mail.stored_mailbox(%s)", directory_id.probe_address())
            return sorted(Place(*row) for row in session.rows(QUERY))
    except database.DatabaseError as error:
        raise Problem(f"no database answers: {error}") from None


class Placement:
    """``{mailbox: seat}``. While no database answers, the last list stays in use."""

    def __init__(self, query: Callable[[], dict[str, str]], on_change: Callable[[str], None]) -> None:
        """:param on_change: called with each mailbox that is new or has another seat"""
        self._query, self._on_change = query, on_change
        self._lock = threading.Lock()
        self.seats: dict[str, str] = {}
        self.loaded = self._failing = False
        self._read_at = float("-inf")

    def refresh(self, max_age_seconds: float) -> bool:
        """Read the list unless it is new enough, and return whether there is one. With 0, an old one does not count."""
        requested = time.monotonic()
        with self._lock:
            if requested - self._read_at > max_age_seconds:
                started = time.monotonic()
                try:
                    seats = self._query()
                except Problem as problem:
                    if not self._failing:
                        log.warning(f"the list of mailboxes cannot be updated: {problem}")
                    self._failing = True
                    return self.loaded and max_age_seconds > 0
                changed = [name for name, seat in seats.items() if self.loaded and self.seats.get(name) != seat]
                self.seats, self.loaded, self._failing, self._read_at = seats, True, False, started
                for name in changed:
                    self._on_change(name)
        return self.loaded

    def of_seat(self, seat: str) -> list[str]:
        """The mailboxes of a seat."""
        return [name for name, its_seat in self.seats.items() if its_seat == seat]
