"""Deliveries that a refill leaves out, because the store has no tombstone if the user has purged them.

The shared store and the replicator of earlier releases keep no tombstones. A delivery is left out only with evidence
that a promotion cannot have lost it.

    moved.json       when each mailbox was copied from the shared store
    conversion.json  when this release first ran here, and when all seats were first in sync after that
"""

from __future__ import annotations

import contextlib
import json
import time
from collections.abc import Iterable

from ha_mail import files
from ha_mail.postfix.journal import queue_file
from ha_mail.postfix.journal.directory import REPLICA_LAG_SECONDS, Mailbox
from ha_mail.postfix.journal.kept import Kept
from ha_mail.postfix.journal.settings import Settings

# For clocks that differ, and for deliveries that were not replicated yet when a node reported two equal copies.
MARGIN_SECONDS = 60
MOVED, CONVERSION = "moved.json", "conversion.json"


def _read(settings: Settings, name: str) -> dict[str, float]:
    with contextlib.suppress(FileNotFoundError, ValueError), open(f"{settings.folder}/{name}", "rb") as file:
        return dict(json.load(file))
    return {}


def _write(settings: Settings, name: str, times: dict[str, float]) -> None:
    files.replace(f"{settings.folder}/{name}", json.dumps(times), durable=True)


def _note_waiting_messages(settings: Settings) -> None:
    """A message may wait for days for one recipient. Its copy does not tell since when the others have had it."""
    kept = Kept.of(settings)
    paths = {(queue, name): kept.path(queue, name) for queue in kept.queues() for name in kept.names(queue)}
    paths |= {(settings.queue, name): path for name, path in queue_file.waiting(settings.postfix).items()}
    for (queue, name), path in paths.items():
        with contextlib.suppress(FileNotFoundError, queue_file.Torn), open(path, "rb") as file:
            if done := [one.address for one in queue_file.envelope(file.fileno()).recipients if one.done]:
                known = kept.delivery_times(queue, name)
                if set(done) - known.keys():
                    kept.note_delivery_times(queue, name, dict.fromkeys(done, time.time()) | known, durable=False)


def note_moved(settings: Settings, mailboxes: Iterable[str]) -> None:
    """Record that these were copied from the shared store just now, with everything that was delivered to them."""
    _note_waiting_messages(settings)
    _write(settings, MOVED, _read(settings, MOVED) | dict.fromkeys(mailboxes, time.time()))


def note_moved_back(settings: Settings, mailboxes: Iterable[str]) -> None:
    """Record that these are on the shared store again."""
    back = set(mailboxes)
    _write(settings, MOVED, {name: at for name, at in _read(settings, MOVED).items() if name not in back})


def note_start(settings: Settings) -> None:
    """Record the first start of this release. Without the record, as on a full disk, nothing is exempt."""
    with contextlib.suppress(OSError):
        if settings.keep and "started" not in _read(settings, CONVERSION):
            _note_waiting_messages(settings)
            _write(settings, CONVERSION, {"started": time.time()})


def note_first_sync(settings: Settings) -> None:
    """Record when all seats were first in sync. A later time proves nothing: the sync may have followed a loss."""
    conversion, kept = _read(settings, CONVERSION), Kept.of(settings)
    times = [kept.redundant_at(node) for node in (settings.node, *(peer.name for peer in settings.peers))]
    if conversion.keys() == {"started"} and min(times) > conversion["started"] + MARGIN_SECONDS:
        _write(settings, CONVERSION, conversion | {"synced": max(times)})


class Exemptions:
    """For one pass."""

    def __init__(self, settings: Settings, loss_at: float) -> None:
        """:param loss_at: the end of the request"""
        self.moved_at, conversion = _read(settings, MOVED), _read(settings, CONVERSION)
        self.converted_at = conversion["started"] if conversion.get("synced", loss_at) < loss_at else 0
        # No later delivery can be exempt by its time.
        self.latest = max([conversion.get("started", 0), *self.moved_at.values()])
        self.migrating = False
        with contextlib.suppress(FileNotFoundError, ValueError), open(settings.replicator, "rb") as file:
            self.migrating = bool(json.load(file).get("shared"))

    def predates_conversion(self, delivered_at: float) -> bool:
        """Whether an earlier release made a delivery, and all seats were in sync between then and the loss."""
        return delivered_at <= self.converted_at

    def went_to_shared_store(self, delivered_at: float, mailbox: Mailbox) -> bool:
        """Whether a delivery is on the shared store, or was copied from there to both holders."""
        moved_at = self.moved_at.get(mailbox.name, 0)
        # A database replica may not know of a recent move.
        still_shared = self.migrating and not mailbox.moved and time.time() - moved_at > REPLICA_LAG_SECONDS
        return still_shared or delivered_at < moved_at
