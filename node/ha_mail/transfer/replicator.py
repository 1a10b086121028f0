"""Requests to the replicator on the primary of a seat (backup_api.py of role replicator). A shared store has none."""

from __future__ import annotations

import json
import time
from typing import Any

from ha_mail import Problem
from ha_mail.transfer import doveadm
from ha_mail.transfer.mailboxes import Mailbox
from ha_mail.transfer.settings import Settings

TIMEOUT_SECONDS = 30
# For a replica that answers, and is still receiving a large restore.
CONFIRM_SECONDS = 1800

# Of the folders, and of the subscriptions and Sieve scripts. Empty if it is not known.
Stamp = list[str]


def _call(settings: Settings, at: Mailbox, operation: str, **arguments: Any) -> Any:
    request = json.dumps({"operation": operation, "seat": at.seat_name, "arguments": arguments})
    try:
        context = doveadm.tls_context(settings.tls, with_certificate=True)
        with doveadm.connect(context, at.seat, settings.replicator_port) as connection:
            connection.settimeout(TIMEOUT_SECONDS)
            connection.sendall(request.encode() + b"\n")
            with connection.makefile("rb") as stream:
                reply = json.loads(stream.readline())
    except (OSError, ValueError) as error:
        raise doveadm.Unreachable(
            f"the replicator at {at.seat}:{settings.replicator_port} does not answer ({error})."
        ) from None
    if "error" in reply:
        raise doveadm.Unreachable(f"the replicator at {at.seat} says: {reply['error']}.")
    return reply["result"]


def stamps(settings: Settings, of_one_seat: list[Mailbox]) -> tuple[str, list[Stamp]]:
    """The name of the seat's last unplanned promotion, and for each mailbox a stamp that changes whenever it does."""
    if not settings.replicator_port:
        return "", [[] for _mailbox in of_one_seat]
    found = _call(settings, of_one_seat[0], "stamps", mailboxes=[mailbox.name for mailbox in of_one_seat])
    return found["promotion"], [stamp or [] for stamp in found["stamps"]]


def stored(settings: Settings, at: Mailbox) -> list[str]:
    """The ids of all mailboxes on the disk that serves this one."""
    return list(_call(settings, at, "stored")) if settings.replicator_port else []


def deletions(settings: Settings, mailbox: Mailbox) -> dict[str, list[str]]:
    """``{message GUID: GUIDs of the folders that it left within the last weeks, the latest first}``."""
    return dict(_call(settings, mailbox, "deletions", mailbox=mailbox.name)) if settings.replicator_port else {}


def end_sessions(settings: Settings, mailbox: Mailbox) -> None:
    """Return when no session and no delivery has the mailbox open."""
    _call(settings, mailbox, "end_sessions", mailbox=mailbox.name)


def confirm(settings: Settings, mailbox: Mailbox) -> None:
    """Return when the replica has all that the primary has.

    :raises Problem: it has not
    """
    deadline = time.monotonic() + CONFIRM_SECONDS
    while settings.replicator_port:
        answer = _call(settings, mailbox, "confirm", mailbox=mailbox.name)
        if answer["confirmed"]:
            return
        if answer["reason"] or time.monotonic() > deadline:
            raise Problem(
                f"the mail is restored on the primary only, expected on both copies "
                f"({answer['reason'] or 'timeout'}). Run this again when the seat is redundant."
            )


def replica_messages(settings: Settings, mailbox: Mailbox) -> int | None:
    """How many messages the replica counts in its own indexes; None on a shared store."""
    return int(_call(settings, mailbox, "count", mailbox=mailbox.name)) if settings.replicator_port else None


def replay(settings: Settings, at: Mailbox, since: float, whole_seat: bool) -> None:
    """Have the queue journal repeat deliveries to a mailbox or its seat. Dovecot drops those that it has."""
    if settings.replicator_port:
        _call(settings, at, "replay", since=since, mailbox="" if whole_seat else at.name)
