"""Deliveries that a refill leaves out, because the store has no tombstone if the user has purged them.

The shared store and the replicator of earlier releases keep no tombstones. A delivery is left out only with evidence
that a promotion cannot have lost it.
"""

from __future__ import annotations

import contextlib
import json
import time

from ha_mail_journal.directory import REPLICA_LAG_SECONDS, Mailbox
from ha_mail_journal.kept import Kept
from ha_mail_journal.settings import Settings

# For clocks that differ, and for deliveries that were not replicated yet when a node reported two equal copies.
MARGIN_SECONDS = 60


class Exemptions:
    """For one pass."""

    def __init__(self, settings: Settings) -> None:
        kept, nodes = Kept.of(settings), [settings.node, *(peer.name for peer in settings.peers)]
        self.moved_at = kept.moved_at()
        self.redundant_until = min(map(kept.redundant_at, nodes)) - MARGIN_SECONDS
        self.migrating = False
        with contextlib.suppress(FileNotFoundError, ValueError), open(settings.replicator, "rb") as file:
            self.migrating = bool(json.load(file).get("shared"))

    def predates_conversion(self, delivered_at: float, has_trailer: bool) -> bool:
        """Whether an earlier release made a copy, and all seats have been in sync since its delivery."""
        return not has_trailer and delivered_at < self.redundant_until

    def went_to_shared_store(self, delivered_at: float, mailbox: Mailbox) -> bool:
        """Whether a delivery is on the shared store, or was copied from there to both holders."""
        moved_at = self.moved_at.get(mailbox.name, 0)
        # A database replica may not know of a recent move.
        still_shared = self.migrating and not mailbox.moved and time.time() - moved_at > REPLICA_LAG_SECONDS
        return still_shared or delivered_at < moved_at
