"""What every command needs: who calls, which accounts they may touch, the directory, and the audit record."""

import contextlib
import dataclasses
import difflib
import json
import syslog
from collections.abc import Callable, Iterator, Sequence
from typing import Any, TypeVar

from ansible_collections.mail.ha.plugins.module_utils._directory import (
    addresses,
    connection,
    password_sources,
    probe_accounts,
    spelling,
)
from ha_mail import Problem
from ha_mail.help_desk.settings import Settings

Result = TypeVar("Result")

DATABASE_SECONDS = 10
ACCOUNTS = """SELECT a.address, a.mailbox, a.seat, a.quota_bytes, a.enabled AND d.enabled, mail.is_locked(a.address),
a.password FROM mail.accounts a JOIN mail.domains d ON d.name = a.domain"""


@dataclasses.dataclass(frozen=True)
class Account:
    """A row of the directory, without its password."""

    address: str
    mailbox: str
    seat: str
    quota_bytes: int
    is_enabled: bool
    is_locked: bool
    is_from_ldap: bool

    @property
    def state(self) -> str:
        """For people."""
        return "locked" if self.is_locked else "active" if self.is_enabled else "disabled"

    @property
    def user_by_id(self) -> str:
        """For doveadm, which then opens only the primary copy, whoever has the address (migration 009)."""
        domain, _slash, rest = self.mailbox.partition("/")
        local, _plus, number = rest.partition("+")
        return f"{local}..{number or 1}.id@{domain}"


@dataclasses.dataclass
class Outcome:
    """What a command reports. It has failed if there is a problem or a node is missing."""

    lines: list[str]
    data: dict[str, Any] = dataclasses.field(default_factory=dict)
    changed: bool = False
    missing: dict[str, str] = dataclasses.field(default_factory=dict)
    problems: list[str] = dataclasses.field(default_factory=list)


def table(rows: Sequence[Sequence[object]]) -> list[str]:
    """Columns that are as wide as their longest cell."""
    cells = [list(map(str, row)) for row in rows]
    widths = [max(map(len, column)) for column in zip(*cells, strict=True)]
    return ["  ".join(map(str.ljust, row, widths)).rstrip() for row in cells]


def _accounts(cursor: Any, condition: str, *values: object) -> list[Account]:
    cursor.execute(f'{ACCOUNTS} WHERE {condition} ORDER BY a.domain COLLATE "C", a.address COLLATE "C"', values)
    return [
        Account(address, mailbox, seat, quota, is_enabled, is_locked, password_sources.is_from_ldap(password))
        for address, mailbox, seat, quota, is_enabled, is_locked, password in cursor.fetchall()
        if not probe_accounts.is_probe(address, password)
    ]


@dataclasses.dataclass(frozen=True)
class Desk:
    """One call of the command."""

    settings: Settings
    person: str
    domains: Sequence[str] = ()  # none means all
    reason: str = ""
    dry_run: bool = False

    def _options(self) -> dict[str, Any]:
        return {**self.settings.database, "timeout": DATABASE_SECONDS, "person": self.person, "reason": self.reason}

    @contextlib.contextmanager
    def reading(self) -> Iterator[Any]:
        """A cursor at any database, so that looking works without a leader."""
        with connection.connected({**self._options(), "any_host": True}) as link, link.cursor() as cursor:
            link.autocommit = True
            yield cursor

    def write(self, change: Callable[[Any], Result]) -> Result:
        """Call a function with a cursor at the leader, and commit unless this is a dry run."""
        result: Result = connection.write(self._options(), self.dry_run, lambda cursor: [change(cursor)], wait=False)[0]
        return result

    def record(self, cursor: Any, command: str, summary: str, **details: object) -> str:
        """Put a change into the audit trail, before it is made. Returns the id of the record."""
        cursor.execute("SELECT mail.log_action(%s)", (json.dumps({"command": command, "summary": summary, **details}),))
        if not self.dry_run:
            syslog.syslog(syslog.LOG_NOTICE, ascii(f"{self.person}: {command}: {summary}")[1:-1])
        return str(cursor.fetchone()[0])

    def owns(self, address: str) -> bool:
        """Whether an address, or a domain, is among the caller's."""
        return not self.domains or addresses.domain_of(address).lower() in self.domains

    def require_own(self, address: str) -> None:
        """:raises Problem: it is not"""
        if not self.owns(address):
            raise Problem(
                f"found {address}, expected one of your domains: {', '.join(self.domains)}. Nothing was changed."
            )

    def account(self, cursor: Any, name: str) -> Account:
        """:raises Problem: there is none that the caller may touch"""
        address = spelling.address(name.strip())
        if errors := addresses.check_address(address):
            raise Problem(f"{errors[0]}. Nothing was changed.")
        self.require_own(address)
        if found := _accounts(cursor, "a.address = %s", address):
            return found[0]
        cursor.execute("SELECT destination FROM mail.routes WHERE address = %s AND destination <> address", (address,))
        if destinations := sorted(destination for (destination,) in cursor.fetchall()):
            hint = f"It is an alias for {', '.join(destinations[:5])}{' and others' * (len(destinations) > 5)}."
        else:
            cursor.execute("SELECT address FROM mail.accounts WHERE left(address, 1) = %s", (address[0],))
            known = [one for (one,) in cursor.fetchall() if self.owns(one) and one != address]
            near = difflib.get_close_matches(address, known, 1, 0.85)
            hint = f"Did you mean {near[0]}?" if near else 'See "ha-mail account list".'
        raise Problem(f"found no account {address}. {hint} Nothing was changed.")

    def accounts(self, cursor: Any, domain: str | None = None) -> list[Account]:
        """All of the caller's, or those of one domain.

        :raises Problem: the domain is unknown, or not the caller's
        """
        domains = list(self.domains)
        if domain is not None:
            domains = [spelling.domain_name(domain.strip().removeprefix("@"))]
            self.require_own(domains[0])
            cursor.execute("SELECT 1 FROM mail.domains WHERE name = %s", domains)
            if not cursor.fetchone():
                raise Problem(f"found no domain {domains[0]!r}, expected one of this site. Nothing was changed.")
        return _accounts(cursor, "%s OR a.domain = ANY (%s)", not domains, domains)
