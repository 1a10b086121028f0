"""Mailboxes that get other nodes: with an account that gets another seat, or with a seat that gets other holders."""

from __future__ import annotations

import os
import time
from typing import TYPE_CHECKING, Any

from ha_mail import Problem
from ha_mail.store.replicator import disk, opening, quarantine
from ha_mail.store.replicator.catalog import Row
from ha_mail.store.replicator.mailbox import Mailbox
from ha_mail.store.replicator.observe import authority_of, observe
from ha_mail.store.replicator.quarantine import Kept

if TYPE_CHECKING:
    from ha_mail.store.replicator.service import Service

PRIMARY_WAIT_SECONDS = 10
VERIFY_BATCH = 50


def push(service: Service, mailbox: str, seat: str, target: str) -> None:
    """On the primary: make any node's copy of a mailbox equal to ours, after taking over what only that one has."""
    service.placement.refresh(0)
    if service.has_moved(mailbox, seat):
        raise Problem(f"{service.settings.node} has {mailbox} at another seat than {seat}; its database lags")
    if target != service.settings.node:
        service.sync(mailbox, seat, target, compare=True)


def _ask_primary_to_push(service: Service, mailbox: str, seat: str, target: str) -> None:
    deadline = time.monotonic() + PRIMARY_WAIT_SECONDS
    while not (primary := service.seats.primary_of(seat)):
        if time.monotonic() > deadline:
            raise Problem(
                f"{mailbox} is on {' and '.join(service.settings.seats[seat])}, and neither answers as the "
                f"primary of {seat}. Run this again when \"replicator status\" shows one"
            )
        time.sleep(0.2)
    arguments = {"mailbox": mailbox, "seat": seat, "target": target}
    if primary == service.settings.node:
        push(service, **arguments)
    else:
        service.links[primary].member.client.call("push", arguments, timeout=None)


def take(service: Service, mailbox: str, new_seat: str) -> bool:
    """Get a mailbox from its primary before the directory gives it a seat of this node; whether that was needed."""
    if service.settings.node not in service.settings.seats.get(new_seat, []):
        return False
    if not service.placement.refresh(0):
        raise Problem(f"no database answers, so the present seat of {mailbox} is not known")
    seat = service.placement.seats.get(mailbox, new_seat)
    if seat == new_seat or seat not in service.settings.seats:
        return False
    _ask_primary_to_push(service, mailbox, seat, service.settings.node)
    return True


def hand_in(service: Service, mailbox: str, seat: str) -> None:
    """Give the holders what only this copy has: messages, deletions, folders and Sieve scripts."""
    for target in (service.settings.node, *service.settings.seats[seat]):
        _ask_primary_to_push(service, mailbox, seat, target)


def _inventory(copy: Mailbox) -> tuple[list[Kept], str]:
    """Every message of this copy, and a digest that changes if any does."""
    with copy.locked():
        authority = authority_of(copy)
        observe(copy, authority, full=True)
        opening.set_strays_aside(copy, authority)
        for name, guid in copy.unreadable.items():
            quarantine.keep(copy, guid, name, copy.home.uids(name))
        folders = copy.catalog.folders()

        def siblings(row: Row) -> list[int]:
            """Imported messages may differ although they have one GUID, and then cannot stand for each other."""
            others = copy.catalog.rows("guid = ? AND +folder = ? AND checksum <> ?", row.guid, row.folder, row.checksum)
            return [other.uid for other in others]

        entries = [
            Kept("", folders[row.folder].name, row.folder, row.uid, row.guid, row.id, 0, [], siblings(row))
            for row in copy.catalog.rows("1")
            if row[:2] not in copy.missing
        ]
        return entries + quarantine.entries(copy.home), copy.home.scan().digest()


def _lacking(service: Service, mailbox: str, holder: str, entries: list[Kept]) -> int:
    requests: list[dict[str, Any]] = [
        {"mailbox": mailbox, "entries": entries[start : start + VERIFY_BATCH]}
        for start in range(0, len(entries), VERIFY_BATCH)
    ]
    return sum(service.links[holder].member.client.call("lacking", request)[0] for request in requests)


def retire(service: Service, mailbox: str, seat: str) -> bool:
    """Rename this node's copy away once both holders have read each of its messages; whether there was one."""
    settings = service.settings
    service.placement.refresh(0)
    if seat not in settings.seats or settings.node in settings.keepers(seat):
        return False
    with service.store.use(mailbox) as copy:
        if not os.path.isdir(copy.home.path):
            return False
        if service.seats.primary_of(seat) == settings.node:
            raise Problem(f"{settings.node} is still the primary of {seat}, so {mailbox} stays here")
        service.sessions.end_mailbox(mailbox)
        hand_in(service, mailbox, seat)
        entries, digest = _inventory(copy)
        for holder in settings.seats[seat]:
            if count := _lacking(service, mailbox, holder, entries):
                raise Problem(
                    f"{holder} lacks {count} of the {len(entries)} messages that {mailbox} has on "
                    f"{settings.node}, so it stays here. Run \"replicator scrub\" on the primary of {seat}"
                )
        with copy.locked():
            if copy.home.scan().digest() != digest:
                raise Problem(f"{mailbox} changed on {settings.node} while it was verified; run this again")
            copy.close()
            retired = f"{settings.root}/.replication/retired"
            disk.make_directory(retired)
            os.rename(copy.home.path, f"{retired}/{time.time_ns()}.{mailbox.replace('/', ':')}")
            disk.sync(retired)
    return True
