"""Which mailbox a recipient's address stood for when a message was accepted, and where that mailbox is now.

An address can be given to another person; the name of a mailbox is given once. So a copy records the names, and a
replay delivers to them.
"""

from __future__ import annotations

import collections
import concurrent.futures
import contextlib
import dataclasses
import math
import os
import re
import time
from collections.abc import Iterable

from ansible_collections.mail.ha.plugins.module_utils._directory import probe_accounts
from ha_mail import Problem, database
from ha_mail.postfix.journal.queue_file import Message, Owners

# Written by role dovecot.
SERVICE_FILE = "/etc/ha-mail/pg_service.conf"
# The sender waits for this lookup.
LOOKUP_TIMEOUT_SECONDS = 1.0
# A connection that fell back to another node's database returns to the local one after this time.
RECONNECT_SECONDS = 60
# The local database replica may not know a new account yet.
REPLICA_LAG_SECONDS = 3600
IMPORTS = "SELECT mailbox, date_part('epoch', began), date_part('epoch', coalesce(ended, 'infinity')) FROM mail.imports"


class Undeliverable(Exception):
    """A delivery failed permanently."""


class AccountClosed(Undeliverable):
    """The account was deleted or disabled."""


def account_of(address: str) -> str:
    """An address in lower case, without its subaddress."""
    local, _at, domain = address.lower().rpartition("@")
    return f"{local.partition('+')[0]}@{domain}"


def _session() -> database.Session:
    os.environ.setdefault("PGSERVICEFILE", SERVICE_FILE)
    return database.Session(service="mail-any", application_name="queue-journal")


class OwnerLookup:
    """Looks up the recipients of arriving messages. A database that fails or hangs does not stop mail."""

    def __init__(self) -> None:
        self.worker = concurrent.futures.ThreadPoolExecutor(1)
        self.overdue: concurrent.futures.Future[Owners] | None = None
        self.session = _session()
        self.reconnect_at = -math.inf

    def _fetch(self, accounts: list[str]) -> Owners:
        if time.monotonic() < self.reconnect_at:
            with contextlib.suppress(database.DatabaseError):  # the database was restarted: reconnect
                return self._execute(accounts)
        self.session.close()
        self.reconnect_at = -math.inf
        self.session.rows(
            "SET plan_cache_mode = force_generic_plan; PREPARE owners (text[]) AS "
            "SELECT address, mailbox, seat_name FROM mail.active_accounts WHERE address = ANY($1)"
        )
        self.reconnect_at = time.monotonic() + RECONNECT_SECONDS
        return self._execute(accounts)

    def _execute(self, accounts: list[str]) -> Owners:
        rows = self.session.rows("EXECUTE owners (%s)", accounts)
        return {address: (mailbox, seat) for address, mailbox, seat in rows}

    def __call__(self, addresses: Iterable[str]) -> Owners:
        """The owners of those addresses that are accounts; empty if the database does not answer in time."""
        accounts = sorted({account_of(address) for address in addresses if address.isascii() and address.isprintable()})
        if not accounts or (self.overdue and not self.overdue.done()):
            return {}
        future = self.worker.submit(self._fetch, accounts)
        try:
            return future.result(LOOKUP_TIMEOUT_SECONDS)
        except Exception as error:  # Directory.target has a rule for copies without owners
            if not future.cancel():
                self.overdue = future
            print(f"<4>a copy is made without its recipients' mailbox names: {error!r}", flush=True)
            return {}


@dataclasses.dataclass(frozen=True)
class Mailbox:
    """A row of mail.stored_mailboxes."""

    name: str
    address: str
    seat: str
    active: bool
    moved: bool = True  # from the shared store; meaningful only during migrate-store.yml
    probe: bool = False  # of role prober
    # From when to when an import kept it closed, and its mail went to the old server.
    closed: tuple[float, float] = (0, 0)

    @property
    def is_being_imported(self) -> bool:
        """Whether Postfix relays or defers its mail."""
        return self.closed[1] == math.inf

    def was_relayed(self, arrived: float, delivered_at: float) -> bool:
        """Whether a finished delivery went to the old server, from where the import brings it."""
        return self.closed[0] <= arrived and delivered_at <= self.closed[1]


@dataclasses.dataclass(frozen=True)
class Target:
    """Where a replay delivers."""

    address: str  # today's, with the subaddress of the original recipient
    mailbox: str
    seat: str


class Directory:
    """The directory at one moment."""

    def __init__(
        self, mailboxes: Iterable[Mailbox], removed: Iterable[tuple[str, str]], domains: Iterable[str]
    ) -> None:
        """:param removed: name and last address of each mailbox whose account was deleted"""
        self.by_name = {mailbox.name: mailbox for mailbox in mailboxes}
        self.by_address = {mailbox.address: mailbox for mailbox in self.by_name.values()}
        self.removed, self.domains = dict(removed), set(domains)
        # The mailboxes that are known to have had an address. A mailbox is named after its first one.
        self.history = collections.defaultdict[str, set[str]](set)
        for name, address in [*self.removed.items(), *((one.name, one.address) for one in self.by_name.values())]:
            domain, _slash, local = name.partition("/")
            self.history[account_of(f"{local}@{domain}")].add(name)
            self.history[address].add(name)

    @classmethod
    def read(cls) -> Directory:
        """Ask any database.

        :raises Problem: none answers
        """
        try:
            with _session() as session:
                rows = session.rows("SELECT mailbox, address, seat_name, active, moved FROM mail.stored_mailboxes")
                probes: set[str] = set()
                with contextlib.suppress(Exception):  # without them a refill is only slower
                    probes = probe_accounts.mailboxes(session.rows(probe_accounts.CANDIDATES))
                imports: dict[str, tuple[float, float]] = {}
                if session.rows("SELECT 1 WHERE to_regclass('mail.imports') IS NOT NULL"):
                    imports = {name: (began, ended) for name, began, ended in session.rows(IMPORTS)}
                return cls(
                    (
                        Mailbox(name, address, seat, active, moved, name in probes, imports.get(name, (0, 0)))
                        for name, address, seat, active, moved in rows
                    ),
                    session.rows("SELECT name, address FROM mail.removed_mailboxes"),
                    (name for (name,) in session.rows("SELECT name FROM mail.active_domains")),
                )
        except Exception as error:
            raise Problem(f"The directory does not answer: {' '.join(str(error).split())}") from error

    def candidates(self, message: Message, address: str) -> set[str]:
        """The mailboxes that a recipient's address may have stood for."""
        account = account_of(address)
        return {message.owners[account][0]} if account in message.owners else self.history.get(account, set())

    def seats(self, message: Message, address: str) -> set[str]:
        """The seats that may have stored a delivery: the one at the time of arrival, and today's."""
        found = {self.by_name[name].seat for name in self.candidates(message, address) if name in self.by_name}
        return found | set(message.owners.get(account_of(address), ())[1:])

    def target(self, message: Message, address: str) -> Target | None:
        """Where a recipient's mail belongs; None for an address of another mail system.

        :raises Undeliverable: the mailbox is gone or disabled, or it is not known whose address it was
        :raises Problem: the database may be behind
        """
        account, names = account_of(address), self.candidates(message, address)
        if (
            account not in message.owners
            and account not in self.by_address
            and account.rpartition("@")[2] not in self.domains
        ):
            return None
        if len(names) > 1:
            raise Undeliverable(
                f"the address has belonged to the mailboxes {', '.join(sorted(names))}, "
                "and the copy does not record which one was meant"
            )
        name = next(iter(names), "")
        if name in self.removed:
            raise AccountClosed(f"the account of the mailbox {name} was deleted")
        if name not in self.by_name:
            if time.time() - message.arrived < REPLICA_LAG_SECONDS:
                raise Problem("the directory does not have this mailbox yet")
            raise AccountClosed("the directory does not have this mailbox")
        mailbox = self.by_name[name]
        if not mailbox.active:
            raise AccountClosed(f"the account {mailbox.address} is disabled")
        local, _at, domain = mailbox.address.partition("@")
        subaddress = re.sub(r"^[^+]*", "", address.rpartition("@")[0])
        return Target(address if mailbox.address == account else f"{local}{subaddress}@{domain}", name, mailbox.seat)
