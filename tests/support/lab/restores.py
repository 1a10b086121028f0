"""Lose and restore the mail of one test account."""

from __future__ import annotations

import json
from typing import Any

from ..nodes import on
from .accounts import DELETED, Account
from .backups import program
from .cluster import stopped
from .replication import SERVICE, settled, until


def delete(user: Account, folder: str, *subjects: str, for_good: bool = False) -> None:
    """As a client does; all messages if none is named. `for_good` also purges them from the folder of deleted mail."""
    for name in (folder, DELETED) if for_good else (folder,):
        uids = [str(uid) for uid, subject in user.uids(name)[1] if not subjects or subject in subjects]
        user.imap("select", f'"{name}"')
        user.imap("uid", "store", ",".join(uids), "+FLAGS", "(\\Deleted)")
        user.imap("close")


def lose(user: Account) -> None:
    """Remove the mailbox from both disks."""
    until(settled, 180, "all copies are the same")
    on(user.primary, "doveadm", "kick", "--", user.address, check=False)
    with stopped(SERVICE, user.replica):
        for node in (user.primary, user.replica):
            on(node, "rm", "-rf", user.home)
    until(settled, 180, "all copies are the same")


def restore_mail(user: Account, *arguments: str, code: int = 0) -> Any:
    """Restore messages into the mailbox as it is."""
    return program("mail", f"--address={user.address}", *arguments, code=code)


def mailbox_request(user: Account) -> str:
    """The input with which `backup site --only` restores this mailbox."""
    psql = ["psql", "-XAth", "/run/postgresql", "-U", "mail_reader", "mail"]
    system = on("mail1", *psql, "-c", "SELECT system_identifier FROM pg_control_system()", strip=True)
    return json.dumps({"system": system, "to_restore": {user.address: user.home.removeprefix("/srv/mail/")}})


def restore_mailbox(user: Account, *arguments: str, code: int = 0) -> Any:
    """Restore the mailbox with its UIDs, subscriptions and Sieve scripts."""
    return program("site", "--only", *arguments, code=code, stdin=mailbox_request(user))
