"""Requests to the queue journal: deliveries of a period may be missing on the copy that serves a seat.

Every mail server has copies of accepted mail, so the list spreads with the heartbeats to all of them.
"""

from __future__ import annotations

import json
import threading
import time
import zlib
from collections.abc import Iterable
from typing import Any

from ha_mail import files
from ha_mail.store.replicator import disk

KEEP_SECONDS, MAX_REQUESTS = 14 * 86400, 1000
# For clocks that differ, and for deliveries that were under way.
MARGIN_SECONDS = 10


class Replays:
    """The list of this node."""

    def __init__(self, durable_path: str, published_path: str) -> None:
        self._durable_path, self._published_path = durable_path, published_path
        self._lock, self._save_lock = threading.Lock(), threading.Lock()
        self.requests: list[dict[str, Any]] = []
        self.digest, self._published, self._saved = 0, -1, -1
        self.merge(disk.read_json(durable_path) or [])

    def add(self, name: str, seat: str, since: float, mailbox: str = "", *, until: float = 0) -> None:
        """Ask for the deliveries to a seat, or to one of its mailboxes, from a time until now or a later time."""
        self.merge(
            [
                {
                    "id": f"{seat}-{name}".replace(".", "-"),
                    "seat": seat,
                    **({"mailbox": mailbox} if mailbox else {}),
                    "since": max(0, int(since) - MARGIN_SECONDS),
                    "until": int(max(until, time.time())) + MARGIN_SECONDS,
                }
            ]
        )

    def merge(self, requests: Iterable[dict[str, Any]]) -> None:
        """Add the requests of another node."""
        with self._lock:
            oldest = (time.time() - KEEP_SECONDS) // 86400 * 86400
            by_id = {request["id"]: request for request in [*requests, *self.requests] if request["until"] > oldest}
            self.requests = sorted(by_id.values(), key=lambda one: (one["until"], one["id"]))[-MAX_REQUESTS:]
            self.digest = zlib.crc32(" ".join(request["id"] for request in self.requests).encode())

    def is_published(self) -> bool:
        """Whether the journal of this node can read every request."""
        return self._published == self.digest

    def save(self) -> None:
        """Write the list if it has changed. For any thread."""
        with self._save_lock:
            with self._lock:
                requests, digest = self.requests, self.digest
            if digest != self._published:
                files.replace(self._published_path, json.dumps(requests))
                self._published = digest
            if digest != self._saved:
                files.replace(self._durable_path, json.dumps(requests), durable=True, mode=0o600)
                self._saved = digest
