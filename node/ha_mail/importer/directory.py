"""Closes and opens accounts in the directory (migration 011 of role directory)."""

from __future__ import annotations

import contextlib
import re
import time
from typing import NamedTuple

from ansible_collections.mail.ha.plugins.module_utils._directory import spelling
from ha_mail import Problem
from ha_mail.transfer import mailboxes, pause
from ha_mail.transfer.doveadm import Unreachable
from ha_mail.transfer.mailboxes import Mailbox, quoted
from ha_mail.transfer.settings import Settings

_COLUMNS = "extract(epoch FROM import_began), import_ended IS NOT NULL, import_relayed"
_IMPORTS = "SELECT mailbox, address, extract(epoch FROM began), ended IS NOT NULL, relayed FROM mail.imports"


class State(NamedTuple):
    """Of one account."""

    began: str = ""  # identifies the import; empty if there is none
    has_ended: bool = False
    is_relayed: bool = False

    def __str__(self) -> str:
        return (
            "not begun"
            if not self.began
            else "moved"
            if self.has_ended
            else "relayed"
            if self.is_relayed
            else "deferred"
        )


def _ask_leader(statement: str) -> list[list[str]]:
    try:
        return list(mailboxes.ask(statement, pause.WRITER))
    except Problem as problem:
        raise Unreachable(str(problem)) from None  # a failover takes seconds


def imports() -> dict[str, tuple[str, State]]:
    """``{mailbox: (address, state)}``, from any database."""
    rows = mailboxes.ask(_IMPORTS)
    return {
        name: (address, State(began, ended == "t", relayed == "t")) for name, address, began, ended, relayed in rows
    }


def select(addresses: str, domains: str) -> list[Mailbox]:
    """:raises Problem: one is unknown"""
    wanted, in_domains = (
        {spelling.address(one) for one in re.split(r"[\s,;]+", text) if one} for text in (addresses, domains)
    )
    if not wanted and not in_domains:
        raise Problem("found no account, expected -e address=anna@example.org or -e domain=example.org.")
    found = [
        one
        for one in mailboxes.all_of_them()
        if not one.removed and (one.address in wanted or one.address.partition("@")[2] in in_domains)
    ]
    unknown = (wanted - {one.address for one in found}) | (
        in_domains - {one.address.partition("@")[2] for one in found}
    )
    if unknown:
        raise Problem(
            f"{', '.join(sorted(unknown)[:20])}: found no account, expected one. Run mail.ha.import_accounts first."
        )
    return found


def current(mailbox: Mailbox) -> State:
    """:raises Problem: the account has changed since it was selected"""
    rows = _ask_leader(
        f"SELECT {_COLUMNS} FROM mail.mailboxes m JOIN mail.accounts a ON a.mailbox = m.name "
        f"WHERE m.name = {quoted(mailbox.name)} AND a.address = {quoted(mailbox.address)} "
        f"AND a.seat = {quoted(mailbox.seat_name)} AND NOT coalesce(a.paused_until > now(), false)"
    )
    if not rows:
        raise Problem("mail.ha.accounts or a restore is changing the account. Run this again when that has ended.")
    return State(rows[0][0], rows[0][1] == "t", rows[0][2] == "t")


def _update(mailbox: Mailbox, assignments: str) -> State:
    [(began, ended, relayed)] = _ask_leader(
        f"UPDATE mail.mailboxes SET {assignments} WHERE name = {quoted(mailbox.name)} RETURNING {_COLUMNS}"
    )
    return State(began, ended == "t", relayed == "t")


def close(mailbox: Mailbox, relays: bool) -> State:
    """Keep users and deliveries out; an import that has begun continues."""
    return _update(mailbox, f"import_began = coalesce(import_began, now()), import_relayed = {relays}")


def wait_for_replicas(settings: Settings, mailbox: Mailbox) -> None:
    """Until every database that answers says that the account is closed: Dovecot asks any of them."""
    deadline = time.monotonic() + pause.REPLICA_SECONDS
    query = f"SELECT 1 FROM mail.imports WHERE mailbox = {quoted(mailbox.name)}"
    for host in settings.databases:
        rows = None
        while not rows:
            if time.monotonic() > deadline:
                raise Unreachable(f"the database {host} lags behind, and would still let the user in.")
            rows = [["unreachable"]]
            with contextlib.suppress(Problem):
                rows = list(mailboxes.ask(query, [f"service=directory host={host} connect_timeout=2"]))
            time.sleep(0 if rows else 0.1)


def open_moved(mailbox: Mailbox) -> State:
    """For good."""
    return _update(mailbox, "import_ended = now(), import_relayed = false")


def forget(mailbox: Mailbox) -> State:
    """Open the account as if no import had begun."""
    return _update(mailbox, "import_began = NULL, import_relayed = false")
