"""Has Dovecot check the current password, so that the login guard counts the attempt, and writes the changes."""

from __future__ import annotations

import base64
import socket
import threading
from collections.abc import Callable
from typing import Any, TypeVar

from ansible_collections.mail.ha.plugins.module_utils._directory import (
    app_passwords,
    connection,
    password_sources,
    passwords,
    probe_accounts,
)
from ha_mail import log

Result = TypeVar("Result")

AUTH_SOCKET = "/run/dovecot/auth-password-page"
TIMEOUT_SECONDS = 8
LATER = "The password cannot be changed at the moment. Try again in a minute."
WRONG = "The address or the current password is wrong."

# The connection's timeout is a setting of the whole process, and the database allows few writers.
_writing = threading.Lock()


class Refusal(Exception):
    """A sentence for the user, with an HTTP status."""

    def __init__(self, status: int, text: str) -> None:
        super().__init__(text)
        self.status = status


def authenticate(address: str, password: str, client: str, path: str = AUTH_SOCKET) -> str:
    """The account behind a login name, by Dovecot's authentication protocol 1.2."""
    response = base64.b64encode(f"\0{address}\0{password}".encode()).decode()
    request = f"AUTH\t1\tPLAIN\tservice=password-page\tsecured\tnologin\trip={client}\tresp={response}\n"
    try:
        with socket.socket(socket.AF_UNIX) as dovecot:
            dovecot.settimeout(TIMEOUT_SECONDS)
            dovecot.connect(path)
            # Dovecot refuses a second connection with the same process id.
            dovecot.sendall(f"VERSION\t1\t2\nCPID\t{threading.get_native_id()}\n{request}".encode())
            with dovecot.makefile(encoding="utf-8", errors="replace") as lines:
                answer = next((line for line in lines if line.startswith(("OK\t", "FAIL\t"))), "")
    except OSError as error:
        log.warning("Dovecot does not answer: %s", error)
        raise Refusal(503, LATER) from None
    verdict, *rest = answer.rstrip("\n").split("\t")
    fields = dict(field.partition("=")[::2] for field in rest)
    if verdict == "OK":
        return fields["user"]
    if "Too many" in fields.get("reason", ""):
        raise Refusal(429, "Too many wrong passwords were tried from your network. Try again in an hour.")
    if verdict != "FAIL" or fields.get("code") == "temp_fail":
        raise Refusal(503, LATER)
    raise Refusal(403, WRONG)


def _write(database: dict[str, Any], account: str, change: Callable[[Any], Result], doubt: str) -> Result:
    """Return when a replica has the change."""
    if not _writing.acquire(timeout=TIMEOUT_SECONDS):
        raise Refusal(503, LATER)
    is_sent = False
    try:
        options = {**database, "timeout": TIMEOUT_SECONDS, "person": account, "reason": "password page"}
        with connection.connected(options) as link, link.cursor() as cursor:
            # accounts.yml reads the account and then writes all of it.
            cursor.execute("SELECT pg_advisory_xact_lock(%s)", (connection.WRITER_LOCK,))
            # The help desk may have locked it since the password was checked.
            cursor.execute("SELECT mail.is_locked(%s)", (account,))
            if cursor.fetchone()[0]:
                raise Refusal(403, WRONG)
            result = change(cursor)
            is_sent = True
            connection.commit(link)
            return result
    except connection.DirectoryError as error:
        log.warning("%s: %s", account, error)
        raise Refusal(503, f"It is not certain that the change was saved. {doubt}" if is_sent else LATER) from None
    finally:
        _writing.release()


def store(database: dict[str, Any], account: str, password: str) -> None:
    """Replace the main password."""

    def change(cursor: Any) -> None:
        cursor.execute("SELECT password FROM mail.accounts WHERE address = %s", (account,))
        stored = (cursor.fetchone() or [None])[0]
        if not stored or password_sources.is_from_ldap(stored) or probe_accounts.is_probe(account, stored):
            raise Refusal(409, "This password is managed by your organization's directory. Change it there.")
        cursor.execute(password_sources.REPLACE, (passwords.make_hash(password), account))

    _write(database, account, change, "In a minute, try the new password, and then the old one.")


def manage_app_passwords(
    database: dict[str, Any], account: str, action: str, name: str
) -> tuple[str, list[dict[str, str]]]:
    """Add or revoke one, or neither. Returns the new password if any, and the account's list."""

    def change(cursor: Any) -> tuple[str, list[dict[str, str]]]:
        try:
            password = app_passwords.add(cursor, account, name) if action == "add" else ""
            if action == "revoke":
                app_passwords.delete(cursor, account, name)
        except app_passwords.Refused as refusal:
            raise Refusal(409, str(refusal)) from None
        return password, app_passwords.listed(cursor, account)

    return _write(database, account, change, "In a minute, look at the list.")
