"""Making the two copies of a mailbox the same, and proving that they are."""

from __future__ import annotations

import time
from typing import NamedTuple

from ha_mail_replicator.dovecot import Dovecot

# Seconds: for Dovecot to get the lock of a mailbox, for a copy of what has changed, and of everything.
LOCK, SHORT, LONG = 10, 30, 3600
# How often two copies are looked at before they count as different: mail arrives meanwhile.
LOOKS, BETWEEN = 6, 0.5

Folder = tuple[str, str, str]


class Place(NamedTuple):
    """Where the directory has a mailbox."""

    mailbox: str  # below the root of the store
    address: str
    seat: str
    moved: bool = True  # whether it lies on the disks of two mailservers
    active: bool = True  # whether somebody may log in


def copy(here: Dovecot, destination: str, user: str, state: str, one_way: bool = False) -> str:
    """Have Dovecot exchange what has changed -> what it knows of the other copy by now.

    :param state: what it knew before. Without it everything is compared (``fullSync``). It must never be an empty one: after both sides were written to,
        such a copy ends well and changes nothing, for ever (Dovecot 2.4.1)
    :param one_way: what only the other copy has is removed there
    :raises Failure: it did not work
    """
    known = {"state": state} if state else {"state": "", "fullSync": True}
    patience = SHORT if state else LONG
    answer = here.ask("backup" if one_way else "sync", patience, user=user, destination=[destination], lockTimeout=LOCK, timeout=patience, **known)
    # Without one everything is compared the next time.
    return answer[0].get("state", "") if answer else ""


def _folders(dovecot: Dovecot, user: str) -> list[dict[str, str]]:
    return dovecot.ask("mailboxStatus", SHORT, user=user, field=["guid", "messages"], mailboxMask=["*"])


def unrelated(here: Dovecot, there: Dovecot, user: str) -> bool:
    """Whether the other copy has mail, and no folder in common with this one, which was thus begun anew.

    :raises Failure: one cannot be read
    """
    theirs = _folders(there, user)
    return any(folder["messages"] != "0" for folder in theirs) and {folder["guid"] for folder in theirs}.isdisjoint(
        folder["guid"] for folder in _folders(here, user))


def contents(dovecot: Dovecot, user: str) -> dict[str, Folder]:
    """What is in a mailbox: {folder: (its number, how many messages, a checksum over their numbers)}.

    :raises Failure: it cannot be read
    """
    return {
        folder["mailbox"]: (folder["guid"], folder["messages"], "" if folder["messages"] == "0" else
                            dovecot.digest("fetch", LONG, user=user, field=["uid", "guid"], query=["mailbox", folder["mailbox"], "all"]))
        for folder in _folders(dovecot, user)}


def differences(here: dict[str, Folder], there: dict[str, Folder]) -> list[str]:
    """Folders that are not the same."""
    return sorted(name for name in here.keys() | there.keys() if here.get(name) != there.get(name))


def make_same(here: Dovecot, there: Dovecot, destination: str, user: str) -> tuple[str, list[str]]:
    """Compare everything, and look at the result -> (what Dovecot knows of the other copy, folders that still differ).

    :raises Failure: it did not work
    """
    for look in range(LOOKS):
        if look:
            time.sleep(BETWEEN)
        state = copy(here, destination, user, "")
        different = differences(contents(here, user), contents(there, user))
        if not different:
            break
    return state, different
