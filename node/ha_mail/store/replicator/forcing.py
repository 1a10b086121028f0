"""A promotion by an administrator, for the cases in which the election refuses."""

from __future__ import annotations

import os
import time

from ha_mail import Problem, log
from ha_mail.store.replicator.directory import Placement
from ha_mail.store.replicator.election import CLAIMING, SERVING
from ha_mail.store.replicator.seats import FORCE_SECONDS, Seats


def _since(complete_until: float) -> str:
    return time.strftime("%F %T %Z", time.localtime(complete_until))


def consequences(seats: Seats, placement: Placement, seat: str) -> list[str]:
    """What users would miss if this node served a seat now."""
    settings, state = seats.settings, seats.table.states[seat]
    heard = seats.membership.heard(time.monotonic())
    if placement.refresh(0):
        mailboxes = placement.of_seat(seat)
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


def promote(seats: Seats, placement: Placement, seat: str, force: bool) -> list[str]:
    """Describe a forced promotion, and with ``force`` carry it out."""
    settings = seats.settings
    held = [name for name, holders in settings.seats.items() if settings.node in holders]
    if seat not in held:
        raise Problem(f"found {seat!r}, expected a seat of which {settings.node} is a holder: {', '.join(held)}.")
    if not seats.site.is_open:
        raise Problem(f"this site is {seats.site.mode}, expected the active one. Use mail.ha.switch_site.")
    if seats.table.states[seat].role in SERVING:
        raise Problem(f"{settings.node} serves {seat} already.")
    for name, member in seats.membership.heard(time.monotonic()).items():
        if seat in member.states and member.states[seat].role in CLAIMING:
            raise Problem(f"{name} is the primary of {seat} and answers, so nothing has to be forced.")
    lines = consequences(seats, placement, seat)
    if force:
        log.warning(f"{seat}: an administrator forces the promotion of this node")
        seats.forced_until[seat] = time.monotonic() + FORCE_SECONDS
        if not seats.wait_until_serving(seat, FORCE_SECONDS):
            raise Problem(
                f"{settings.node} did not get the address of {seat} within {FORCE_SECONDS} s. Its copy "
                'counts as complete from now on. Look at "journalctl -u keepalived".'
            )
        lines.append(f"{settings.node} serves {seat} now.")
    return lines


def declare_lost(seats: Seats, names: list[str]) -> bool:
    """Elect without these mail servers until they answer again; whether that is new."""
    is_new = seats.membership.lost.declare(names, seats.membership.heard(time.monotonic()))
    if seats.membership.lost.includes_all(seats.settings.members):
        # A seat that is forced before then becomes suspect, and begins another epoch with a needless replay.
        with seats.changed:
            seats.changed.wait_for(lambda: seats.connected, FORCE_SECONDS)
    return is_new


def serve_empty(seats: Seats, placement: Placement, force: bool) -> list[str]:
    """The seats that prefer this node and that no disk has a copy of. With ``force`` it serves them, for a restore.

    Nodes that were declared lost do not count.

    :raises Problem: a seat is not served, and a node has or may have a copy of it
    """
    settings = seats.settings
    heard, empty = seats.membership.heard(time.monotonic()), []
    for seat, holders in settings.seats.items():
        keepers = [name for name in settings.keepers(seat) if name not in seats.membership.lost.names]
        states = {name: heard[name].states.get(seat) if name in heard else None for name in keepers}
        states[settings.node] = seats.table.states[seat]
        if [name for name in holders if name in keepers][:1] != [settings.node] or any(
            state and state.filled for name, state in states.items() if name in holders
        ):
            continue
        if silent := [name for name, state in states.items() if not state]:
            raise Problem(
                f"{seat} has no copy here, and {' and '.join(silent)} does not answer. Start it, or use "
                "promote-seat.yml if it is lost."
            )
        if filled := [name for name, state in states.items() if state and state.filled]:
            raise Problem(f'{filled[0]} has a copy of {seat}; run "replicator give-back {seat}" there first.')
        for name in settings.far:
            if (theirs := seats.membership.members[name].states.get(seat)) and theirs.filled:
                raise Problem(
                    f"{name} at the other site has a copy of {seat} from {_since(theirs.complete_until)}. Use it with "
                    "mail.ha.switch_site, or do without it with promote-seat.yml."
                )
        empty.append(seat)
    for seat in empty if force else ():
        seats.awaiting_restore.add(seat)
        try:
            promote(seats, placement, seat, force=True)
        finally:
            seats.awaiting_restore.discard(seat)
    return empty
