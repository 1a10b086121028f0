"""What outlives a restart: what Dovecot knows of the other copies, and which seats' mailboxes are on this disk."""

from __future__ import annotations

import contextlib
import sqlite3
import threading
import time
from collections.abc import Iterable, Iterator

TABLES = """
CREATE TABLE IF NOT EXISTS states (user TEXT, peer TEXT, state TEXT NOT NULL, at REAL NOT NULL, PRIMARY KEY (user, peer)) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS filled (seat TEXT, copy TEXT, PRIMARY KEY (seat, copy)) WITHOUT ROWID;
"""


class Memory:
    """A small database. What was noted within the last second may be lost with the machine: an older state does no harm, it repeats something."""

    def __init__(self, path: str) -> None:
        self.lock = threading.Lock()
        self.stale = False  # a write has failed, so states may be there that were to be forgotten
        self.fills: set[tuple[str, str]] = set()  # not written yet
        self.link = sqlite3.connect(path, check_same_thread=False)
        self.link.executescript("PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL;" + TABLES)

    @contextlib.contextmanager
    def _writing(self) -> Iterator[None]:
        """Mailboxes may lie on another disk than this, so copying goes on when this one is full: without states, which costs time."""
        with self.lock:
            try:
                yield
            except sqlite3.OperationalError as error:
                if not self.stale:
                    print(f"<4>what is known of the copies cannot be written ({error}): each change has its whole mailbox compared", flush=True)
                self.stale = True

    def state(self, user: str, peer: str) -> str:
        """What Dovecot knew of the peer's copy when it was last the same; nothing where that is in doubt."""
        with self.lock:
            found = self.link.execute("SELECT state FROM states WHERE user = ? AND peer = ?", (user, peer)).fetchone()
        return found[0] if found and not self.stale else ""

    def copied(self, user: str, peer: str, state: str) -> None:
        """Note a state."""
        with self._writing():
            self.link.execute("INSERT OR REPLACE INTO states VALUES (?, ?, ?, ?)", (user, peer, state, time.time()))

    def last(self, user: str) -> dict[str, float]:
        """{peer: when its copy was last the same}."""
        with self.lock:
            return dict(self.link.execute("SELECT peer, at FROM states WHERE user = ?", (user,)).fetchall())

    def forget(self, users: Iterable[str]) -> None:
        """Somebody else has served these accounts, so no state of theirs is worth anything."""
        with self._writing():
            self.link.executemany("DELETE FROM states WHERE user = ?", [(user,) for user in users])

    def filled(self, seat: str, copy: str) -> bool:
        """Whether this copy ever held all mailboxes of a seat."""
        with self.lock:
            return self.link.execute("SELECT 1 FROM filled WHERE seat = ? AND copy = ?", (seat, copy)).fetchone() is not None

    def fill(self, seat: str, copy: str) -> None:
        """It does now."""
        with self.lock:
            self.fills.add((seat, copy))
        self.save()

    def save(self) -> None:
        """Write down what was noted."""
        with self._writing():
            if self.stale:
                self.link.execute("DELETE FROM states")
            for fill in self.fills:
                self.link.execute("INSERT OR IGNORE INTO filled VALUES (?, ?)", fill)
            self.link.commit()
            self.stale, self.fills = False, set()
