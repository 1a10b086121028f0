"""Has every mailbox read on all its copies: slowly in the background, or at once for an administrator."""

from __future__ import annotations

import os
import threading
import time
import zlib
from collections.abc import Callable

from ha_mail import Problem, log
from ha_mail.store.replicator import disk, scrub
from ha_mail.store.replicator.election import Role
from ha_mail.store.replicator.primary import Primary

BYTES_PER_SECOND = 10_000_000
STEP_PAUSE_SECONDS, ROUND_PAUSE_SECONDS = 0.05, 600


def served(primary: Primary) -> dict[str, str]:
    """``{mailbox: seat}`` of the seats of which this node is the primary."""
    if not primary.placement.refresh(0):
        raise Problem("no database answers, so the mailboxes are not known")
    states = primary.table.states
    return {
        name: seat
        for name, seat in primary.placement.seats.items()
        if seat in states and states[seat].role is Role.PRIMARY
    }


def _scrub(primary: Primary, mailbox: str, seat: str, pause: Callable[[int], None]) -> dict[str, int]:
    result, everywhere = {"repaired": 0, "lost": 0}, primary.targets(seat)
    # The other site may be down for weeks.
    targets = [link for link in everywhere if not link.member.far or link.is_in_sync(seat)]
    for link in targets:
        if os.path.isfile(f"{primary.settings.root}/{mailbox}/.replication/catalog.sqlite"):
            with primary.syncing(mailbox, seat, link.name) as sync:
                sync.verify_catalogs()
        primary.sync(mailbox, seat, link.name, compare=False)
    if not targets or not os.path.isdir(f"{primary.settings.root}/{mailbox}"):
        return result
    for link in reversed(targets):
        with primary.syncing(mailbox, seat, link.name) as sync:
            sync.scrub(pause, fill_checksums=targets == everywhere)
        result["repaired"] += sync.repaired + sync.salvaged
        result["lost"] += len(sync.lost)
    # A tombstone may go only if every copy has it.
    before = time.time() - scrub.RETENTION_SECONDS if targets == everywhere else 0
    for link in targets:
        with primary.syncing(mailbox, seat, link.name) as sync:
            sync.call("purge", {"before": before}, [])
    with primary.store.use(mailbox) as copy, copy.locked():
        scrub.purge(copy, before)
        disk.write(f"{copy.home.state}/scrubbed", b"", durable=False)
    return result


def scrub_now(primary: Primary, mailbox: str, seat: str) -> dict[str, int]:
    """At full speed. Returns how many messages were ``repaired``, and how many are ``lost``."""
    return _scrub(primary, mailbox, seat, lambda _size: None)


def _is_due(primary: Primary, mailbox: str) -> bool:
    state, interval = f"{primary.settings.root}/{mailbox}/.replication", primary.settings.scrub_days * 86400
    if not os.path.isdir(state):
        return False
    if not os.path.exists(f"{state}/scrubbed"):
        # Spreads the mailboxes over the interval.
        disk.write(f"{state}/scrubbed", b"", durable=False)
        start = time.time() - interval * zlib.crc32(mailbox.encode()) / 2**32
        os.utime(f"{state}/scrubbed", (start, start))
    return time.time() - os.stat(f"{state}/scrubbed").st_mtime > interval


def run(primary: Primary, stopping: threading.Event) -> None:
    """Until the service stops."""

    def pause(size: int) -> None:
        time.sleep(STEP_PAUSE_SECONDS + size / BYTES_PER_SECOND)

    while not stopping.wait(ROUND_PAUSE_SECONDS):
        for mailbox, seat in primary.placement.seats.items():
            try:
                if (
                    seat in primary.table.states
                    and primary.table.states[seat].role is Role.PRIMARY
                    and all(link.member.far or link.is_in_sync(seat) for link in primary.targets(seat))
                    and _is_due(primary, mailbox)
                ):
                    _scrub(primary, mailbox, seat, pause)
            except Exception as error:  # one bad mailbox must not stop the others
                log.warning(f"{mailbox}: the scrub failed, and is repeated later: {type(error).__name__}: {error}")
        try:
            scrub.purge_retired(primary.settings.root, time.time() - scrub.RETENTION_SECONDS)
        except OSError as error:
            log.warning(f"retired copies cannot be deleted: {error}")
