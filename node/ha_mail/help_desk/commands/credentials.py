"""account lock, unlock, reset-password, unblock and app-password."""

import argparse
import ipaddress
import secrets
import sys
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._directory import (
    app_passwords,
    password_sources,
    passwords,
    revocations,
)
from ha_mail import Problem
from ha_mail.help_desk import cluster, sessions
from ha_mail.help_desk.desk import Account, Desk, Outcome, table

SHORTEST_PASSWORD, LONGEST_PASSWORD = 12, 200
# Without letters and digits that look alike, because it is read out on the telephone.
PASSWORD_ALPHABET = "abcdefghijkmnpqrstuvwxyz23456789"


def lock(desk: Desk, given: argparse.Namespace) -> Outcome:
    """Refuse all logins, end all sessions and hold outgoing mail. Mail keeps arriving."""

    def change(cursor: Any) -> Account:
        account = desk.account(cursor, given.address)
        cursor.execute(
            "INSERT INTO mail.account_locks (account, person, reason) VALUES (%s, %s, %s) ON CONFLICT DO NOTHING",
            (account.address, desk.person, desk.reason),
        )
        revocations.add(cursor, {account.address: account.mailbox})
        desk.record(cursor, "account lock", account.address, accounts=[account.address])
        return account

    account = desk.write(change)
    if desk.dry_run:
        return Outcome([f"{account.address} would be locked."], changed=not account.is_locked)
    answers = sessions.close_revoked(desk, account.address)
    held = sum(map(len, answers.found.values()))
    lines = [
        f"{account.address} {'was already' if account.is_locked else 'is'} locked. Its mail keeps arriving, without "
        "its filters.",
        f"Sessions are closed on {', '.join(answers.found) or 'no node'}. Outgoing messages on hold: {held}.",
        f'Next: "ha-mail account show {account.address}", and check its filters.',
    ]
    return Outcome(lines, {"held": held}, not account.is_locked, answers.missing)


def unlock(desk: Desk, given: argparse.Namespace) -> Outcome:
    """Allow logins again. Held mail stays on hold."""

    def change(cursor: Any) -> Account:
        account = desk.account(cursor, given.address)
        cursor.execute("DELETE FROM mail.account_locks WHERE account = %s", (account.address,))
        return account

    account = desk.write(change)
    if not account.is_locked:
        return Outcome([f"{account.address} is not locked; it is {account.state}."])
    lines = [
        f"{account.address} {'would be' if desk.dry_run else 'is'} unlocked, and its filters run again.",
        f'Held mail stays on hold: see "ha-mail queue list --account {account.address}".',
    ]
    return Outcome(lines, changed=True)


def _chosen_password() -> str:
    password = sys.stdin.read(2 * LONGEST_PASSWORD).removesuffix("\n").removesuffix("\r")
    is_plain = password.isprintable() and password == password.strip()
    if not is_plain or not SHORTEST_PASSWORD <= len(password) <= LONGEST_PASSWORD:
        raise Problem(
            f"expected a password on standard input: one line in UTF-8, with {SHORTEST_PASSWORD} to {LONGEST_PASSWORD} "
            "characters and no space at either end. Nothing was changed."
        )
    return password


def reset_password(desk: Desk, given: argparse.Namespace) -> Outcome:
    """Set a new password, revoke the app passwords and end all sessions."""
    generated = "-".join("".join(secrets.choice(PASSWORD_ALPHABET) for _letter in range(4)) for _group in range(4))
    hashed = passwords.make_hash(_chosen_password() if given.password_stdin else generated)

    def change(cursor: Any) -> tuple[Account, int]:
        account = desk.account(cursor, given.address)
        if account.is_from_ldap:
            raise Problem(
                f"LDAP checks the password of {account.address}. Reset it there, and revoke its app passwords with "
                '"ha-mail account app-password". Nothing was changed.'
            )
        cursor.execute(password_sources.REPLACE, (hashed, account.address))
        revocations.add(cursor, {account.address: account.mailbox})
        return account, app_passwords.delete_all(cursor, [account.address])

    account, revoked = desk.write(change)
    if desk.dry_run:
        lines = [f"{account.address} would get a new password. App passwords that would be revoked: {revoked}."]
        return Outcome(lines, changed=True)
    outcome = _after_revocation(desk, f"{account.address} has a new password. App passwords revoked: {revoked}.")
    if not given.password_stdin:
        outcome.data["password"] = generated
        outcome.lines.append(f"The password is shown only now: {generated}")
    if account.state != "active":
        outcome.lines.append(f"The account is still {account.state}.")
    return outcome


def _after_revocation(desk: Desk, line: str) -> Outcome:
    answers = sessions.close_revoked(desk)
    closed = [f"Sessions are closed on {', '.join(answers.found)}."] if answers.found else []
    return Outcome([line, *closed], changed=True, missing=answers.missing)


def close_sessions(desk: Desk, _given: argparse.Namespace) -> Outcome:
    """Finish closing the sessions of revoked logins, on nodes that had not answered."""
    answers = sessions.close_revoked(desk)
    line = f"Sessions are closed on {', '.join(answers.found)}." if answers.found else "No session was closed."
    return Outcome([line], changed=bool(answers.found), missing=answers.missing)


def login_names(cursor: Any, account: Account) -> list[str]:
    """Its address, and its former ones."""
    cursor.execute("SELECT username FROM mail.logins WHERE account = %s", (account.address,))
    return sorted({account.address, *(name for (name,) in cursor.fetchall())})


def unblock(desk: Desk, given: argparse.Namespace) -> Outcome:
    """Admit a user again who has tried too many wrong passwords."""
    try:
        client = "" if given.client is None else str(ipaddress.ip_network(given.client.strip(), strict=False)[0])
    except ValueError:
        raise Problem(f"--client: found {given.client!r}, expected an IP address. Nothing was changed.") from None

    def record(cursor: Any) -> tuple[Account, list[str]]:
        account = desk.account(cursor, given.address)
        summary = f"{account.address} from {client or 'all networks'}"
        desk.record(cursor, "account unblock", summary, accounts=[account.address])
        return account, login_names(cursor, account)

    account, names = desk.write(record)
    answers = cluster.ask_all(desk.settings, "blocked", names=names, client=client, unblock=not desk.dry_run)
    networks = sorted({network for found in answers.found.values() for network in found})
    if networks:
        line = f"{account.address} {'would be' if desk.dry_run else 'is'} admitted again from {', '.join(networks)}."
    else:
        line = f"{account.address} is not blocked{f' from {client}' if client else ''}; it is {account.state}."
    return Outcome([line], {"networks": networks}, bool(networks), answers.missing)


def app_password(desk: Desk, given: argparse.Namespace) -> Outcome:
    """List, add or revoke the passwords of single devices."""
    if given.add is None and given.revoke is None:
        with desk.reading() as cursor:
            listed = app_passwords.listed(cursor, desk.account(cursor, given.address).address)
        rows = [("NAME", "CREATED"), *((one["name"], one["created"]) for one in listed)]
        return Outcome(table(rows) if listed else ["There are no app passwords."], {"app_passwords": listed})

    def change(cursor: Any) -> str:
        address = desk.account(cursor, given.address).address
        try:
            if given.add is not None:
                return str(app_passwords.add(cursor, address, given.add))
            app_passwords.delete(cursor, address, given.revoke)
        except app_passwords.Refused as refusal:
            raise Problem(f"{refusal} Nothing was changed.") from None
        return ""

    password = desk.write(change)
    if desk.dry_run:
        return Outcome([f"The app password would be {'added' if password else 'revoked'}."], changed=True)
    if password:
        return Outcome([f"The app password is shown only now: {password}"], {"password": password}, changed=True)
    return _after_revocation(desk, "The app password is revoked.")
