"""One copy of a mailbox: its files, its catalog, and the lock under which the replicator works on both."""

from __future__ import annotations

import collections
import contextlib
import json
import os
import sqlite3
import threading
from collections.abc import Iterator

from ha_mail.mailboxes import NAME
from ha_mail.store.replicator import catalog, disk
from ha_mail.store.replicator.catalog import Catalog
from ha_mail.store.replicator.home import Home, Listing

# Each keeps three files open.
CACHED_CATALOGS = 100
ABSENT = "absent"


class Mailbox:
    """The attributes after the lock are what the last observation found."""

    def __init__(self, root: str, name: str) -> None:
        if not NAME.fullmatch(name):
            raise ValueError(f"found {name!r}, expected the name of a mailbox")
        self.name, self.home = name, Home(f"{root}/{name}")
        self.users = 0
        self.peer_locks = collections.defaultdict[str, threading.Lock](threading.Lock)
        self._catalog: Catalog | None = None
        self.lock = threading.RLock()
        self.listing = Listing({}, {})
        self.missing: set[tuple[str, int]] = set()  # (folder GUID, UID): in the index, without a usable file
        self.unreadable: dict[str, str] = {}  # folder name: its GUID, or empty if that is unknown too
        self.next_uids: dict[str, int] = {}

    @property
    def catalog(self) -> Catalog:
        """Opened, and created with the home, on first use. Needs the lock."""
        if not self._catalog:
            disk.make_directory(self.home.state)
            self._catalog = Catalog(f"{self.home.state}/catalog.sqlite")
        return self._catalog

    @contextlib.contextmanager
    def locked(self) -> Iterator[None]:
        """Take the lock, and notice a home that was replaced or a catalog that is damaged."""
        with self.lock:
            if self._catalog and _inode(self._catalog.path) != self._catalog.inode:
                self.close()
            try:
                yield
            except sqlite3.Error as error:
                if self._catalog and catalog.is_corruption(error):
                    self.discard_catalog()
                raise

    def discard_catalog(self) -> None:
        """Set it aside. Needs the lock."""
        self.catalog.discard()
        self._catalog = None
        self._drop_marks()

    def close(self) -> None:
        """Release the catalog."""
        if self._catalog:
            self._catalog.close()
            self._catalog = None

    @property
    def served(self) -> bool:
        """Whether users may have changed this copy since it last was a replica. Only then its changes count."""
        return os.path.exists(f"{self.home.state}/served")

    def set_served(self, served: bool) -> None:
        """Needs the lock."""
        if served and not self.served:
            disk.write(f"{self.home.state}/served", b"")
        elif self.served and not served:
            disk.remove(f"{self.home.state}/served")
            disk.sync(self.home.state)

    def forget_peers(self) -> None:
        """This copy changed in a way that no delta describes. Needs a transaction."""
        self._drop_marks()
        self.catalog.forget_peers()

    def _drop_marks(self) -> None:
        for name in disk.names(self.home.state):
            if name.startswith("synced."):
                disk.remove(f"{self.home.state}/{name}")

    def mark_synced(self, peer: str, token: str, digest: str) -> None:
        """Note what the files looked like when they were equal to those of a peer. Losing the note costs a sync."""
        # In place, because ext4 writes a file to the disk at once if it is renamed over another, or emptied first.
        with open(os.open(f"{self.home.state}/synced.{peer}", os.O_WRONLY | os.O_CREAT, 0o600), "wb") as file:
            file.write(json.dumps([token, digest]).encode())
            file.truncate()


def _inode(path: str) -> int:
    try:
        return os.stat(path).st_ino
    except FileNotFoundError:
        return 0


def sync_token(home: Home, peer: str) -> str | None:
    """The token of the last sync with a peer if no file has changed since. Two copies with one token are equal."""
    if not os.path.isdir(home.path):
        return ABSENT
    try:
        mark = disk.read_json(f"{home.state}/synced.{peer}")
        unchanged = mark and not disk.names(f"{home.state}/kept") and home.scan().matches(mark[1])
    except OSError:
        return None  # the sync of this one mailbox reports it
    return str(mark[0]) if unchanged else None


def last_token(home: Home, peer: str) -> str | None:
    """The token of the last sync with a peer, whatever has changed since."""
    with contextlib.suppress(OSError):
        if mark := disk.read_json(f"{home.state}/synced.{peer}"):
            return str(mark[0])
    return None


class Store:
    """Gives all threads the same object for a mailbox, and keeps the most recently used ones open."""

    def __init__(self, root: str) -> None:
        self.root = root
        self._lock = threading.Lock()
        self._mailboxes = collections.OrderedDict[str, Mailbox]()

    @contextlib.contextmanager
    def use(self, name: str) -> Iterator[Mailbox]:
        """The mailbox, not locked yet."""
        with self._lock:
            mailbox = self._mailboxes.get(name) or self._mailboxes.setdefault(name, Mailbox(self.root, name))
            self._mailboxes.move_to_end(name)
            mailbox.users += 1
        try:
            yield mailbox
        finally:
            with self._lock:
                mailbox.users -= 1
                over = len(self._mailboxes) > CACHED_CATALOGS
                oldest = next((other for other in self._mailboxes.values() if not other.users), None) if over else None
                if oldest:
                    del self._mailboxes[oldest.name]
            if oldest:
                oldest.close()
