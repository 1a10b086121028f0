"""Mailboxes that get other mailservers: with an account that gets another seat, or with a seat when a mailserver comes or goes.

Accounts that get another seat are paused meanwhile: nobody reads or writes.

An account is an entry of what mail.ha.mail_directory returns as disturbed: {address, mailbox, new_address, seat}, with the seat that it gets.
"""

from __future__ import annotations

import os
import shutil
import time
from collections.abc import Iterable

from ha_mail import Problem

from ha_mail_replicator import mailboxes
from ha_mail_replicator.accounts import Accounts
from ha_mail_replicator.dovecot import Dovecot, Failure
from ha_mail_replicator.settings import Settings

Account = dict[str, str]
# Seconds. A mailbox that is older could bring back what was deleted since.
LATELY = 86400


def coming(settings: Settings, accounts: Accounts, disturbed: Iterable[Account]) -> list[tuple[str, list[str]]]:
    """Accounts whose mailboxes this node is to have and has not: [(address, who has it)]."""
    found = []
    for account in disturbed:
        old = settings.seats.get(accounts.seat_of(account["address"]), [])
        new = settings.seats.get(account["seat"], [])
        if old and settings.node in new and settings.node not in old:
            found.append((account["address"], old))
    return found


def take(settings: Settings, accounts: Accounts, disturbed: Iterable[Account]) -> list[str]:
    """Fetch these mailboxes, before the directory has the new seat -> whose they are.

    What this node still had of them goes: it may be years old, and what was deleted since would come back.

    :raises Problem: neither of those who have one answers
    """
    here, taken = Dovecot(settings.dovecot), []
    for address, donors in coming(settings, accounts, disturbed):
        answered, words = 0, ""
        for donor in donors:
            # The first one's copy exactly as it is, and then what only the other one has.
            one_way = {} if answered else {"reverseSync": True}
            try:
                here.ask("sync" if answered else "backup", mailboxes.LONG, user=address, destination=[f"tcp:{settings.tunnels}/{donor}"], fullSync=True,
                         lockTimeout=mailboxes.LOCK, timeout=mailboxes.LONG, **one_way)
                answered += 1
            except Failure as failure:
                words = str(failure)
        if not answered:
            raise Problem(f"the mailbox of {address} is on {' and '.join(donors)}, and neither gives it: {words}")
        taken.append(address)
    return taken


def leave(settings: Settings, store: str, disturbed: Iterable[Account]) -> list[str]:
    """Remove the mailboxes that others have now -> their names."""
    left = []
    for account in disturbed:
        place = os.path.join(store, account["mailbox"])
        if account["seat"] and not settings.keeps(account["seat"]) and os.path.isdir(place):
            shutil.rmtree(place)
            left.append(account["mailbox"])
    return left


def _changed(path: str) -> float:
    """When anything in a mailbox was changed last: Dovecot's indexes have it all."""
    return max((os.stat(os.path.join(folder, name)).st_mtime for folder, _folders, names in os.walk(path) for name in names
                if name.startswith("dovecot.")), default=0.0)


def tidy(settings: Settings, store: str, places: Iterable[mailboxes.Place]) -> list[str]:
    """Remove what this node still has of seats that others hold -> the names of the mailboxes. For when both holders are known to have all of it.

    Should such a seat come back one day, old mailboxes would bring back what was deleted since. So what has not changed lately just goes. The rest may have
    been served here until keepalived gave the seat to the others, and goes to them first.

    :param places: all mailboxes
    :raises Problem: one cannot be brought to them. It stays
    """
    here, left = Dovecot(settings.dovecot), []
    for place in sorted(places):
        path = os.path.join(store, place.mailbox)
        if place.seat not in settings.seats or settings.keeps(place.seat) or not os.path.isdir(path):
            continue
        for holder in settings.seats[place.seat] if time.time() - _changed(path) < LATELY else ():
            try:
                _state, different = mailboxes.make_same(here, Dovecot(f"{settings.tunnels}/{holder}-http"), f"tcp:{settings.tunnels}/{holder}", place.address)
            except Failure as failure:
                raise Problem(f"the mailbox of {place.address} is to go from here, and cannot be compared with that on {holder}: {failure}") from failure
            if different:
                raise Problem(f"the mailbox of {place.address} is to go from here, and differs from that on {holder} in {', '.join(different)}.")
        shutil.rmtree(path)
        left.append(place.mailbox)
    return left
