"""Accounts that exist for one test, each with a mail client on `outside`. Needs the replicated store."""

from __future__ import annotations

import base64
import functools
import hashlib
import json
import secrets
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

import pytest

from ..nodes import on
from . import MAILSERVERS
from .clients import start_client
from .directory import sql
from .replication import HERE, seats, settled, until

DOMAIN, SEAT, DELETED = "cases.test", "seat01", "Recently deleted"


class Account:
    """A new account. Other attributes are the methods of User in tests/e2e/outside/mail_user.py."""

    def __init__(self, seat: str, address: str = "") -> None:
        self.address, self.password = address or f"u{secrets.token_hex(4)}@{DOMAIN}", secrets.token_hex(12)
        self.primary, self.replica = seats()[seat]
        hashed = base64.b64encode(hashlib.sha512(f"{self.password}salt".encode()).digest() + b"salt").decode()
        self.insert = (
            "INSERT INTO mail.accounts (address, password, seat) "
            f"VALUES ('{self.address}', '{{SSHA512}}{hashed}', '{seat}')"
        )
        sql(self.insert)
        until(lambda: all(map(self.home_on, MAILSERVERS)), 30, "all mailservers know the account")
        self.home = self.home_on(self.primary)
        self.program = start_client("mail_user.py", self.address, self.password)

    def _call(self, *request: object) -> Any:
        assert self.program.stdin and self.program.stdout
        print(json.dumps(request), file=self.program.stdin, flush=True)
        answer = self.program.stdout.readline()
        assert answer, f"{request[0]} failed; see the standard error"
        return json.loads(answer)

    def __getattr__(self, method: str) -> Callable[..., Any]:
        return functools.partial(self._call, method)

    def home_on(self, node: str) -> str:
        return on(node, "doveadm", "user", "-f", "home", "--", self.address, check=False).strip()

    def fill(self, folder: str, subjects: Sequence[str]) -> None:
        self.imap("create", f'"{folder}"')
        self.append(folder, subjects)

    def activate_script(self, actions: str) -> None:
        script = f'require ["copy", "enotify", "reject", "vacation"]; {actions}'
        self.sieve(f'PUTSCRIPT "test" {{{len(script.encode())}+}}\r\n{script}', 'SETACTIVE "test"')

    def stored_on(self, node: str) -> dict[str, list[str]]:
        """Like view, from the files of one node."""
        found: dict[str, list[str]] = {}
        rows = on(node, *HERE, "-f", "json", "fetch", "-u", self.address, "mailbox hdr.subject", "all")
        for row in json.loads(rows or "[]"):
            found.setdefault(row["mailbox"], []).append(row["hdr.subject"].strip())
        return {folder: sorted(subjects) for folder, subjects in found.items()}

    def expect(self, expected: Mapping[str, Sequence[str]]) -> list[str]:
        """The user and both copies have these messages. Returns the subjects in the folder of deleted mail."""
        until(settled, 180, "all seats at home, and all copies the same")
        seen = self.view()
        assert self.stored_on(self.primary) == seen
        assert self.stored_on(self.replica) == seen
        deleted = seen.pop(DELETED, [])
        assert seen == {folder: sorted(subjects) for folder, subjects in expected.items()}
        return deleted


@pytest.fixture(scope="module", autouse=True)
def fixture_domain() -> Iterator[None]:
    sql(f"INSERT INTO mail.domains (name) VALUES ('{DOMAIN}') ON CONFLICT DO NOTHING")
    yield
    until(settled, 180, "the lab is in sync again")
    sql(
        f"DELETE FROM mail.accounts WHERE domain = '{DOMAIN}'; DELETE FROM mail.mailboxes WHERE name LIKE '{DOMAIN}/%';"
        f"DELETE FROM mail.domains WHERE name = '{DOMAIN}'"
    )
    for node in MAILSERVERS:
        on(node, "sh", "-c", f"rm -rf /srv/mail/{DOMAIN} /srv/mail/.replication/retired/*.{DOMAIN}:*")
        # A replay would wait for the mailboxes of these copies.
        on(node, "sh", "-c", f"grep -rlsZF @{DOMAIN} /var/lib/ha-mail-queue-journal/*/ | xargs -0r rm -f")


@pytest.fixture(name="new_account")
def fixture_new_account() -> Iterator[Callable[..., Account]]:
    accounts: list[Account] = []

    def new_account(seat: str, address: str = "") -> Account:
        until(settled, 180, "all seats at home, and all copies the same")
        accounts.append(Account(seat, address))
        return accounts[-1]

    yield new_account
    for account in accounts:
        account.program.communicate(timeout=120)


@pytest.fixture(name="user")
def fixture_user(new_account: Callable[..., Account]) -> Account:
    """An account without mail."""
    return new_account(SEAT)
