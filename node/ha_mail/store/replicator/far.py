"""The other site, for the replicator: what this node may do, which far nodes it listens to, and the bandwidth limit.

The active site's primaries sync to the passive site's holders as to additional copies. Far nodes never take part in an
election, not even as witnesses.
"""

from __future__ import annotations

import threading
import time
from typing import Any

from ha_mail import site
from ha_mail.site import Mode
from ha_mail.store.replicator.election import Standing
from ha_mail.store.replicator.settings import Settings

# Requests that carry message files in bulk. New mail of up to 1 MB travels undelayed, in "apply" or "extend".
BULK_OPERATIONS = ("stage", "fetch")
BURST_SECONDS = 0.25


class FarSite:
    """On a single site it allows everything."""

    def __init__(self, settings: Settings) -> None:
        self._settings = settings
        self.mode, self.epoch = "", 0
        self.is_open, self.standing = True, Standing.LEADING
        self._lock, self._paid_until = threading.Lock(), 0.0
        self.refresh()

    def refresh(self) -> None:
        """Read the state that ha-mail-site has written."""
        if not self._settings.far:
            return
        state = site.load(self._settings.site_state)
        self.mode, self.epoch, self.is_open = state.mode, state.epoch, state.is_open()
        if self.is_open or state.mode is Mode.CLOSING:
            self.standing = Standing.LEADING
        else:
            self.standing = Standing.FOLLOWING if state.mode in (Mode.PASSIVE, Mode.PROMOTING) else Standing.BARRED

    def report(self) -> dict[str, Any]:
        """This node's part of a heartbeat for the other site."""
        if not self._settings.far:
            return {}
        direction = "sends" if self.standing is Standing.LEADING else "receives" if self.mode == Mode.PASSIVE else ""
        kept = [seat for seat in self._settings.seats if self._settings.node in self._settings.keepers(seat)]
        return {"site": [self.epoch, direction], "keeps": kept}

    def is_linked(self, report: dict[str, Any]) -> bool:
        """Whether mailboxes may flow between this node and the far one that sent a report."""
        if self.standing is Standing.LEADING:
            return report.get("site") == [self.epoch, "receives"]
        return self.mode == Mode.PASSIVE and report.get("site") == [self.epoch, "sends"]

    def throttle(self, operation: str, size: int) -> None:
        """Wait for as long as these bytes take at the limit."""
        rate = self._settings.far_bytes_per_second
        if rate and operation in BULK_OPERATIONS:
            with self._lock:
                self._paid_until = max(self._paid_until, time.monotonic() - BURST_SECONDS) + size / rate
                seconds = self._paid_until - time.monotonic()
            time.sleep(max(0, seconds))
