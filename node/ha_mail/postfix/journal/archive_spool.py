"""The messages that the archive has yet to confirm (role archive).

archive/NODE.MARK/ID is a hard link to a copy, so it outlives the copy's delivery, replay and eviction. Only the
archive's confirmation removes it, or the refusal of the message.
"""

from __future__ import annotations

import contextlib
import dataclasses
import heapq
import os
import shutil
import time
from collections.abc import Iterable, Iterator

from ha_mail import files
from ha_mail.metrics import Gauges
from ha_mail.postfix.journal.kept import ID, Kept
from ha_mail.postfix.journal.settings import Settings

KIND = "archive"
LISTED = 10_000
# A younger message is not listed, because its node may still refuse it.
SETTLE_SECONDS = 3
METRICS = "/run/ha-mail-metrics/archive-spool.prom"


@dataclasses.dataclass(frozen=True)
class Usage:
    """Of a node's spool."""

    messages: int
    used_bytes: int
    capacity_bytes: int  # the configured space, or less if the disk has less
    oldest_seconds: float


def _order(key: str) -> list[str]:
    return key.split("/")[::-1]


class Spool:
    """A key is NODE.MARK/ID."""

    def __init__(self, settings: Settings) -> None:
        self.settings, self.kept = settings, Kept.of(settings)
        # An upper estimate between two calls of measure().
        self.used_bytes = 0

    def path(self, key: str) -> str:
        """:raises ValueError: it is no key"""
        queue, _slash, name = key.partition("/")
        return self.kept.path(queue, name, KIND)

    def is_full(self) -> bool:
        """Whether this node has to defer mail."""
        return self.used_bytes >= self.settings.archive_bytes

    def add(self, queue: str, name: str, kind: str) -> bool:
        """Link a copy that is on the disk, durably; returns whether the link is new."""
        path, is_new = self.kept.path(queue, name, KIND), False
        if not os.path.isdir(os.path.dirname(path)):
            os.makedirs(os.path.dirname(path), exist_ok=True)
            for parent in (f"{self.kept.folder}/{KIND}", self.kept.folder):
                files.sync(parent)
        with contextlib.suppress(FileExistsError):
            os.link(self.kept.path(queue, name, kind), path)
            self.used_bytes += os.stat(self.kept.path(queue, name, kind)).st_blocks * 512
            is_new = True
        self.kept.sync(queue, KIND)
        return is_new

    def release(self, keys: Iterable[str]) -> None:
        """Remove links. One that a power cut brings back is confirmed again."""
        for path in [self.path(key) for key in keys]:
            with contextlib.suppress(FileNotFoundError):
                os.unlink(path)

    def _keys(self) -> Iterator[str]:
        for queue in self.kept.queues(KIND):
            with os.scandir(f"{self.kept.folder}/{KIND}/{queue}") as entries:
                yield from (f"{queue}/{entry.name}" for entry in entries if ID.fullmatch(entry.name))

    def _entries(self, keys: Iterable[str]) -> Iterator[tuple[str, os.stat_result]]:
        for key in keys:
            with contextlib.suppress(FileNotFoundError):
                yield key, os.stat(self.path(key))

    def listing(self, after: str = "") -> tuple[list[str], str]:
        """A page of keys, by queue id and thus by arrival, and `after` for the next page if there may be one."""
        page = heapq.nsmallest(LISTED, (key for key in self._keys() if _order(key) > _order(after)), key=_order)
        now = time.time()
        settled = [key for key, status in self._entries(page) if abs(now - status.st_mtime) >= SETTLE_SECONDS]
        return settled, page[-1] if len(page) == LISTED else ""

    def measure(self) -> Usage:
        """Count what waits."""
        count, used, now = 0, 0, time.time()
        oldest = now
        for _key, status in self._entries(self._keys()):
            count, used, oldest = count + 1, used + status.st_blocks * 512, min(oldest, status.st_mtime)
        self.used_bytes = used
        room = max(0, shutil.disk_usage(self.kept.folder).free - self.settings.reserve)
        return Usage(count, used, min(self.settings.archive_bytes, used + room), now - oldest)


def problems(settings: Settings) -> list[str]:
    """For the health check."""
    usage = Spool(settings).measure() if settings.archive else None
    if not usage or usage.used_bytes <= usage.capacity_bytes / 2:
        return []
    return [
        f"{usage.messages} messages wait for the archive, in {usage.used_bytes / 1e6:.0f} MB; mail is deferred at "
        f"{usage.capacity_bytes / 1e6:.0f} MB. Run mail.ha.check_archive, or raise mail_archive.spool_mb."
    ]


def write_metrics(settings: Settings) -> None:
    """For the node exporter, if there is one."""
    with contextlib.suppress(FileNotFoundError):
        if not settings.archive:
            os.unlink(METRICS)
            return
        usage, gauges = Spool(settings).measure(), Gauges("ha_mail_archive_spool")
        gauges.add("bytes", "Disk space of the mail that waits for the archive.", [], {(): usage.used_bytes})
        gauges.add("capacity_bytes", "The size at which this node defers mail.", [], {(): usage.capacity_bytes})
        gauges.add("oldest_seconds", "Age of the oldest waiting message.", [], {(): usage.oldest_seconds})
        files.replace(METRICS, gauges.text())
