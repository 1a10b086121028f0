"""Copies of what other mailservers have in their queues, on this node's disk.

    copies/NODE.MARK/ID       a queue file, as it was when the message was accepted
    copies/NODE.MARK/.heard   touched whenever that node says something
    copies/NODE.MARK/.refilled   touched when others have delivered again what may have been on its disk alone (refill.py)
    delivered/NODE.MARK/ID    the copy of one that has left the queue, for as long as a single disk may have the mail; of this node's own queue too
    replayed/NODE.MARK/ID     what became of its recipients, where this node or another one delivered it
"""

from __future__ import annotations

import contextlib
import json
import math
import os
import re
import shutil
import time
from collections.abc import Iterable, Iterator
from typing import BinaryIO

from ha_mail import files

from ha_mail_journal.settings import Settings

# Of a queue, and of a message in it: both become names of files.
QUEUE, ID = re.compile(r"[A-Za-z0-9_-][A-Za-z0-9_.-]{0,200}\.[0-9a-f]{16}"), re.compile(r"[0-9A-Za-z]{5,40}")
PIECE = 1 << 18


class Full(Exception):
    """There is no room for another copy."""


def _sync(folder: str) -> None:
    """A new name in a folder survives a power cut."""
    opened = os.open(folder, os.O_RDONLY | os.O_DIRECTORY)
    try:
        os.fsync(opened)
    finally:
        os.close(opened)


class Kept:
    """The folder of copies."""

    def __init__(self, folder: str, reserve: int, keep: float = 0) -> None:
        self.folder, self.reserve, self.keep = folder, reserve, keep

    @classmethod
    def of(cls, settings: Settings) -> Kept:
        """The one that the configuration names."""
        return cls(settings.folder, settings.reserve, settings.keep)

    def _place(self, queue: str, kind: str = "copies") -> str:
        if not QUEUE.fullmatch(queue):
            raise ValueError(f"no queue is called {queue!r}")
        return f"{self.folder}/{kind}/{queue}"

    def heard(self, queue: str) -> None:
        """Its node is alive."""
        place = self._place(queue)
        os.makedirs(place, exist_ok=True)
        with open(f"{place}/.heard", "w", encoding="ascii"):
            pass

    def last_heard(self, queue: str) -> float:
        """When it said something, in seconds since 1970."""
        try:
            return os.stat(f"{self._place(queue)}/.heard").st_mtime
        except FileNotFoundError:
            return 0.0

    def refilled(self, queue: str) -> bool:
        """Whether that was done since it was heard of last."""
        path = f"{self._place(queue)}/.refilled"
        return os.path.exists(path) and os.stat(path).st_mtime >= self.last_heard(queue)

    def note_refilled(self, queue: str) -> None:
        """It is done."""
        with open(f"{self._place(queue)}/.refilled", "w", encoding="ascii"):
            pass

    def queues(self, kind: str = "copies") -> list[str]:
        """Those of which there are copies, or were."""
        with contextlib.suppress(FileNotFoundError):
            return sorted(name for name in os.listdir(f"{self.folder}/{kind}") if QUEUE.fullmatch(name))
        return []

    def take(self, queue: str, name: str, source: BinaryIO, length: int) -> None:
        """Write a copy; when this returns it is on the disk.

        :raises Full: there is no room
        :raises EOFError: the source ended too soon
        """
        place = self._place(queue)
        if not ID.fullmatch(name):
            raise ValueError(f"no message is called {name!r}")
        if not self._room(length):
            raise Full
        path = f"{place}/{name}"
        # A copy that is there stays whole until the new one is.
        target = f"{place}/.{name}.new" if os.path.exists(path) else path
        try:
            with open(target, "wb") as file:
                while length:
                    piece = source.read(min(length, PIECE))
                    if not piece:
                        raise EOFError
                    file.write(piece)
                    length -= len(piece)
                file.flush()
                os.fsync(file.fileno())
            if target != path:
                os.replace(target, path)
            _sync(place)
        except BaseException as error:
            with contextlib.suppress(OSError):
                os.unlink(target)
            if isinstance(error, OSError):
                raise Full from error
            raise

    def _room(self, length: int) -> bool:
        """Whether there is room for so many bytes. What was delivered makes room, the oldest first."""
        def free() -> bool:
            disk = os.statvfs(self.folder)
            return disk.f_bavail * disk.f_frsize - length >= self.reserve

        if free():
            return True
        for _at, path in sorted(self._delivered()):
            with contextlib.suppress(FileNotFoundError):
                os.unlink(path)
            if free():
                return True
        return False

    def names(self, queue: str, kind: str = "copies") -> list[str]:
        """Messages of a queue of which there are copies, or that were delivered."""
        try:
            return sorted(name for name in os.listdir(self._place(queue, kind)) if ID.fullmatch(name))
        except FileNotFoundError:
            return []

    def read(self, queue: str, name: str, kind: str = "copies") -> bytes:
        """A copy."""
        with open(f"{self._place(queue, kind)}/{name}", "rb") as file:
            return file.read()

    def drop(self, queue: str, names: Iterable[str]) -> None:
        """These have left the queue."""
        place, delivered = self._place(queue), self._place(queue, "delivered")
        for name in filter(ID.fullmatch, names):
            with contextlib.suppress(FileNotFoundError):
                if self.keep:
                    os.utime(f"{place}/{name}")
                    os.makedirs(delivered, exist_ok=True)
                    os.replace(f"{place}/{name}", f"{delivered}/{name}")
                else:
                    os.unlink(f"{place}/{name}")

    def keep_own(self, queue: str, name: str, source: BinaryIO) -> None:
        """Keep what this node has accepted itself, for whoever stores it may be the one that has its copy. It has no need to survive this node."""
        path = f"{self._place(queue, 'delivered')}/{name}"
        if self.keep and not os.path.exists(path) and self._room(os.fstat(source.fileno()).st_size):
            source.seek(0)
            try:
                os.makedirs(os.path.dirname(path), exist_ok=True)
                with open(path, "wb") as file:
                    shutil.copyfileobj(source, file, PIECE)
            except OSError:
                with contextlib.suppress(OSError):
                    os.unlink(path)

    def delivered(self, queue: str, until: float) -> set[str]:
        """Messages of a queue that were delivered, or accepted here, before a moment."""
        place = self._place(queue, "delivered")
        with contextlib.suppress(FileNotFoundError):
            return {entry.name for entry in os.scandir(place) if ID.fullmatch(entry.name) and entry.stat().st_mtime <= until}
        return set()

    def _delivered(self) -> Iterator[tuple[float, str]]:
        """``(since when, path)`` of each."""
        for folder, _folders, names in os.walk(f"{self.folder}/delivered"):
            for name in names:
                with contextlib.suppress(FileNotFoundError):
                    yield os.stat(f"{folder}/{name}").st_mtime, f"{folder}/{name}"

    def outcome(self, queue: str, name: str) -> dict[str, str]:
        """``{recipient: what became of it}``, of those that somebody has delivered in place of its node."""
        with contextlib.suppress(FileNotFoundError), open(f"{self._place(queue, 'replayed')}/{name}", encoding="utf-8") as file:
            return dict(json.load(file))
        return {}

    def replayed(self, queue: str) -> dict[str, dict[str, str]]:
        """The outcome of each message."""
        return {name: self.outcome(queue, name) for name in self.names(queue, "replayed")}

    def note(self, queue: str, name: str, outcome: dict[str, str]) -> None:
        """Somebody delivers this message in place of its node: so it must not do it again."""
        place = self._place(queue, "replayed")
        if not ID.fullmatch(name):
            raise ValueError(f"no message is called {name!r}")
        os.makedirs(place, exist_ok=True)
        files.replace(f"{place}/{name}", json.dumps(outcome), durable=True)

    def tidy(self, days: float, silent_since: float = math.inf) -> None:
        """Forget what nobody will ask for any more.

        :param silent_since: when a mailserver was last heard of. What it may have been the only one to have stays until it is back
        """
        for at, path in list(self._delivered()):
            if at < min(time.time(), silent_since) - self.keep:
                with contextlib.suppress(FileNotFoundError):
                    os.unlink(path)
        for kind in ("copies", "replayed"):
            for place in self._old(f"{self.folder}/{kind}", time.time() - days * 86400):
                if kind == "replayed" or not self.names(os.path.basename(place)):
                    shutil.rmtree(place, ignore_errors=True)

    @staticmethod
    def _old(folder: str, before: float) -> Iterator[str]:
        with contextlib.suppress(FileNotFoundError):
            for name in os.listdir(folder):
                if os.stat(f"{folder}/{name}").st_mtime < before:
                    yield f"{folder}/{name}"
