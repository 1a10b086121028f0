"""Has every mailbox read on all its copies: slowly in the background, or at once for an administrator."""

from __future__ import annotations

import os
import time
import zlib
from collections.abc import Callable
from typing import TYPE_CHECKING

from ha_mail import Problem, log
from ha_mail.store.replicator import disk, scrub
from ha_mail.store.replicator.election import Role

if TYPE_CHECKING:
    from ha_mail.store.replicator.service import Service

BYTES_PER_SECOND = 10_000_000
STEP_PAUSE_SECONDS, ROUND_PAUSE_SECONDS = 0.05, 600


def served(service: Service) -> dict[str, str]:
    """``{mailbox: seat}`` of the seats of which this node is the primary."""
    if not service.placement.refresh(0):
        raise Problem("no database answers, so the mailboxes are not known")
    states = service.seats.states
    return {
        name: seat
        for name, seat in service.placement.seats.items()
        if seat in states and states[seat].role is Role.PRIMARY
    }


def _scrub(service: Service, mailbox: str, seat: str, pause: Callable[[int], None]) -> dict[str, int]:
    result, everywhere = {"repaired": 0, "lost": 0}, service.targets(seat)
    # The other site may be down for weeks.
    targets = [link for link in everywhere if not link.member.far or link.is_in_sync(seat)]
    for link in targets:
        service.sync(mailbox, seat, link.name, compare=False)
    if not targets or not os.path.isdir(f"{service.settings.root}/{mailbox}"):
        return result
    for link in reversed(targets):
        with service.syncing(mailbox, seat, link.name) as sync:
            sync.scrub(pause)
        result["repaired"] += sync.repaired + sync.salvaged
        result["lost"] += len(sync.lost)
    # A tombstone may go only if every copy has it.
    before = time.time() - scrub.RETENTION_SECONDS if targets == everywhere else 0
    for link in targets:
        with service.syncing(mailbox, seat, link.name) as sync:
            sync.call("purge", {"before": before}, [])
    with service.store.use(mailbox) as copy, copy.locked():
        scrub.purge(copy, before)
        disk.write(f"{copy.home.state}/scrubbed", b"", durable=False)
    return result


def scrub_now(service: Service, mailbox: str, seat: str) -> dict[str, int]:
    """At full speed. Returns how many messages were ``repaired``, and how many are ``lost``."""
    return _scrub(service, mailbox, seat, lambda _size: None)


def _is_due(service: Service, mailbox: str) -> bool:
    state, interval = f"{service.settings.root}/{mailbox}/.replication", service.settings.scrub_days * 86400
    if not os.path.isdir(state):
        return False
    if not os.path.exists(f"{state}/scrubbed"):
        # Spreads the mailboxes over the interval.
        disk.write(f"{state}/scrubbed", b"", durable=False)
        start = time.time() - interval * zlib.crc32(mailbox.encode()) / 2**32
        os.utime(f"{state}/scrubbed", (start, start))
    return time.time() - os.stat(f"{state}/scrubbed").st_mtime > interval


def run(service: Service) -> None:
    """Until the service stops."""

    def pause(size: int) -> None:
        time.sleep(STEP_PAUSE_SECONDS + size / BYTES_PER_SECOND)

    while not service.stopping.wait(ROUND_PAUSE_SECONDS):
        for mailbox, seat in service.placement.seats.items():
            try:
                if (
                    seat in service.seats.states
                    and service.seats.states[seat].role is Role.PRIMARY
                    and all(link.member.far or link.is_in_sync(seat) for link in service.targets(seat))
                    and _is_due(service, mailbox)
                ):
                    _scrub(service, mailbox, seat, pause)
            except Exception as error:  # one bad mailbox must not stop the others
                log.warning(f"{mailbox}: the scrub failed, and is repeated later: {type(error).__name__}: {error}")
        try:
            scrub.purge_retired(service.settings.root, time.time() - scrub.RETENTION_SECONDS)
        except OSError as error:
            log.warning(f"retired copies cannot be deleted: {error}")
