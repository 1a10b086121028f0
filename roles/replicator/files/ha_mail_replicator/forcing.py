"""A promotion by an administrator, for the cases in which the election refuses."""

from __future__ import annotations

import os
import time
from typing import TYPE_CHECKING

from ha_mail import Problem

from ha_mail_replicator import log
from ha_mail_replicator.election import CLAIMING, SERVING
from ha_mail_replicator.seats import FORCE_SECONDS

if TYPE_CHECKING:
    from ha_mail_replicator.service import Service


def _since(complete_until: float) -> str:
    return time.strftime("%F %T %Z", time.localtime(complete_until))


def consequences(service: Service, seat: str) -> list[str]:
    """What users would miss if this node served a seat now."""
    settings, state = service.settings, service.seats.states[seat]
    heard = service.membership.heard(time.monotonic())
    if service.placement.refresh(0):
        mailboxes = service.placement.of_seat(seat)
        absent = [name for name in mailboxes if not os.path.isdir(f"{settings.root}/{name}")]
        lines = [f"{settings.node} has {len(mailboxes) - len(absent)} of the {len(mailboxes)} mailboxes of {seat}."]
        if absent:
            more = f" and {len(absent) - 20} more" if absent[20:] else ""
            lines.append(f"These would be empty (some may never have had mail): {', '.join(absent[:20])}{more}.")
    else:
        lines = [f"No database answers, so the mailboxes of {seat} cannot be counted."]
    if not state.filled:
        lines.append("This disk never had a complete copy of the seat, so any mailbox may lack mail.")
    elif state.complete_until:
        lines.append(f"Changes made after {_since(state.complete_until)} may be missing.")
    for name in settings.keepers(seat):
        theirs = heard[name].states.get(seat) if name in heard else None
        if name == settings.node:
            continue
        if not theirs:
            lines.append(f"{name} does not answer. Make sure that it is off; what it has is merged when it returns.")
        elif theirs.filled:
            lines.append(f"{name} has a copy from {_since(theirs.complete_until)}, whose messages are merged in.")
        else:
            lines.append(f"{name} has no complete copy either.")
    return [*lines, "Mail that the queue journal still has is delivered again. Anything else needs a backup."]


def promote(service: Service, seat: str, force: bool) -> list[str]:
    """Describe a forced promotion, and with ``force`` carry it out."""
    settings, seats = service.settings, service.seats
    held = [name for name, holders in settings.seats.items() if settings.node in holders]
    if seat not in held:
        raise Problem(f"found {seat!r}, expected a seat of which {settings.node} is a holder: {', '.join(held)}.")
    if seats.states[seat].role in SERVING:
        raise Problem(f"{settings.node} serves {seat} already.")
    for name, member in service.membership.heard(time.monotonic()).items():
        if seat in member.states and member.states[seat].role in CLAIMING:
            raise Problem(f"{name} is the primary of {seat} and answers, so nothing has to be forced.")
    lines = consequences(service, seat)
    if force:
        log.warning(f"{seat}: an administrator forces the promotion of this node")
        seats.forced_until[seat] = time.monotonic() + FORCE_SECONDS
        if not seats.wait_until_serving(seat, FORCE_SECONDS):
            raise Problem(f"{settings.node} did not get the address of {seat} within {FORCE_SECONDS} s. Its copy "
                          'counts as complete from now on. Look at "journalctl -u keepalived".')
        lines.append(f"{settings.node} serves {seat} now.")
    return lines
