"""Says how far long work is, and how long the rest will take."""

from __future__ import annotations

import contextlib
import os
import pathlib
import sys
import threading
import time
from collections.abc import Iterator
from typing import Any

from ha_mail.transfer.settings import Settings

INTERVAL_SECONDS = 5
START_SECONDS = 60

# restore.yml does not see the output of a command that is still running, so it follows a file.
_files: list[str] = []


def say(line: str) -> None:
    """On standard error, and for the playbook."""
    print(line, file=sys.stderr, flush=True)
    for path in _files:
        with contextlib.suppress(OSError), open(path, "w", encoding="utf-8") as file:
            file.write(f"{os.getpid()} {line}")


def _path(settings: Settings, name: str) -> str:
    return f"{settings.work}/progress-{name.replace('/', '')}"


@contextlib.contextmanager
def recorded(settings: Settings, name: str, first_line: str = "Reading the backups") -> Iterator[None]:
    """Meanwhile :func:`follow` finds the last line under this name, unless it is empty."""
    _files[:] = [_path(settings, name)] if name else []
    for path in _files:
        pathlib.Path(path).write_text(f"{os.getpid()} {first_line}", encoding="utf-8")
    yield


def follow(settings: Settings, name: str, seconds: float) -> dict[str, Any]:
    """``{line, ended}`` after so many seconds, or as soon as the process has ended."""
    began, path = time.monotonic(), _path(settings, name)
    while True:
        text = pathlib.Path(path).read_text(encoding="utf-8", errors="replace") if os.path.exists(path) else ""
        process, _, line = text.partition(" ")
        waited = time.monotonic() - began
        if not os.path.exists(f"/proc/{process}") or (not process and waited > START_SECONDS):
            with contextlib.suppress(FileNotFoundError):
                os.unlink(path)
            return {"line": "ended", "ended": True}
        if process and waited > seconds:
            return {"line": line, "ended": False}
        time.sleep(0.1)


def duration(seconds: float) -> str:
    """``40 s``, ``12 min`` or ``3.5 h``."""
    return (
        f"{seconds:.0f} s"
        if seconds < 100
        else f"{seconds / 60:.0f} min"
        if seconds < 6000
        else f"{seconds / 3600:.1f} h"
    )


class Progress:
    """Of work whose amount is known: bytes, messages or mailboxes. Any thread may report."""

    def __init__(self, label: str, total: int, mailboxes: int = 0) -> None:
        self.label, self.total, self.mailboxes = label, total, mailboxes
        self._done = self._finished = 0
        self._running: dict[str, int] = {}
        self._began = self._said = time.monotonic()
        self._lock = threading.Lock()

    def update(self, name: str, amount: int, total: int = 0) -> None:
        """So much of one item is done."""
        with self._lock:
            self._running[name], self.total = amount, total or self.total
            self._report()

    def finish(self, name: str, amount: int) -> None:
        """One item of this size is done."""
        with self._lock:
            self._running.pop(name, None)
            self._done, self._finished = self._done + amount, self._finished + 1
            self._report()

    def _report(self) -> None:
        now = time.monotonic()
        if now - self._said < INTERVAL_SECONDS:
            return
        if (share := min(1, (self._done + sum(self._running.values())) / max(1, self.total))) >= 0.001:
            self._said = now
            counted = f"{self._finished} of {self.mailboxes} mailboxes, " if self.mailboxes > 1 else ""
            say(f"{self.label}: {counted}{share:.0%}, about {duration((now - self._began) * (1 / share - 1))} left")
