"""Renames and deletions in Postfix's queue, as inotify(7) reports them."""

from __future__ import annotations

import contextlib
import ctypes
import os
import select
import struct
from collections.abc import Iterable, Iterator
from typing import NamedTuple

IN_MOVED_FROM, IN_MOVED_TO, IN_DELETE, IN_Q_OVERFLOW = 0x40, 0x80, 0x200, 0x4000
HEADER = struct.Struct("iIII")


class Event(NamedTuple):
    """Both halves of a rename have the same cookie. An overflow has neither a stage nor a name."""

    stage: str
    mask: int
    cookie: int
    name: str


class QueueEvents:
    """Watches some stages of a queue. If that fails, `error` has the reason and there are no events."""

    def __init__(self, queue: str, stages: Iterable[str], mask: int) -> None:
        libc = ctypes.CDLL(None, use_errno=True)
        self.error = ""
        self._stages: dict[int, str] = {}
        self._descriptor = libc.inotify_init1(os.O_NONBLOCK | os.O_CLOEXEC)
        self._poll = select.poll()
        for stage in stages:
            path = os.fsencode(f"{queue}/{stage}")
            if self._descriptor < 0 or (watch := libc.inotify_add_watch(self._descriptor, path, mask)) < 0:
                self.error = os.strerror(ctypes.get_errno())
                return
            self._stages[watch] = stage
        self._poll.register(self._descriptor, select.POLLIN)

    def wait(self, seconds: float) -> None:
        """Return when there are events to read, or after this time."""
        self._poll.poll(seconds * 1000)

    def read(self) -> Iterator[Event]:
        """What has happened since the last call. Consume all of it."""
        with contextlib.suppress(BlockingIOError):
            while not self.error:
                data, offset = os.read(self._descriptor, 1 << 16), 0
                while offset < len(data):
                    watch, mask, cookie, length = HEADER.unpack_from(data, offset)
                    offset += HEADER.size + length
                    name = os.fsdecode(data[offset - length : offset].rstrip(b"\0"))
                    yield Event(self._stages.get(watch, ""), mask, cookie, name)
