"""The mailboxes of the site, as the directory lists them."""

from __future__ import annotations

import concurrent.futures
import dataclasses
import itertools
import subprocess
import sys
from collections.abc import Callable, Iterable, Iterator
from typing import TypeVar

from ansible_collections.mail.ha.plugins.module_utils._directory import probe_accounts
from ha_mail import Problem
from ha_mail.mailboxes import NAME
from ha_mail.transfer import doveadm, store
from ha_mail.transfer.settings import Settings

LIST = """SELECT address, mailbox, coalesce(seat_host, ''), coalesce(seat_name, ''), quota_bytes, active, removed,
                 paused, restoring, moved FROM mail.mailboxes_by_id ORDER BY mailbox"""
EXPIRED = "SELECT name FROM mail.removed_mailboxes WHERE kept_until < now() - interval '1 hour'"
# A replica may not know the latest changes.
READERS = ("service=directory target_session_attrs=primary", "service=directory")
QUERY_SECONDS = 120

Item = TypeVar("Item")
Result = TypeVar("Result")


@dataclasses.dataclass(frozen=True, slots=True)
class Mailbox:
    """Of an account, also a disabled one, or kept after the account was removed."""

    address: str  # of a removed account: anna..1@example.org
    name: str  # its id, and its path in a store
    seat: str  # host name
    seat_name: str = ""
    quota: int = 0  # bytes; 0 for no limit
    active: bool = True
    removed: bool = False
    paused: bool = False
    restoring: bool = False
    moved: bool = False  # by migrate-store.yml, to the replicated store

    @property
    def user(self) -> str:
        """The user by which Dovecot finds it, whoever has the address (migration 009 of role directory)."""
        domain, _, rest = self.name.partition("/")
        local, _, number = rest.partition("+")
        return f"{local}..{number or 1}.id@{domain}"

    def live(self, settings: Settings) -> store.Live:
        """On its primary."""
        return store.Live(settings, self.seat, self.user)


def quoted(text: str) -> str:
    """An SQL string literal."""
    return "'" + text.replace("'", "''") + "'"


def ask(query: str, connections: Iterable[str] = READERS) -> Iterator[list[str]]:
    """The rows of a statement, from the first connection that answers.

    :raises Problem: none does
    """
    reason = "timeout"
    for connection in connections:
        command = ["psql", "-XAtqF", "\t", "-v", "ON_ERROR_STOP=1", "-d", connection]
        try:
            done = subprocess.run(
                command,
                input=f"SET statement_timeout = '{QUERY_SECONDS}s'; {query}",
                text=True,
                capture_output=True,
                timeout=QUERY_SECONDS + 30,
                check=False,
            )
        except subprocess.TimeoutExpired:
            continue
        if not done.returncode:
            return (line.split("\t") for line in done.stdout.split("\n") if line)
        reason = doveadm.one_line(done.stderr)
    raise Problem(f"No database answers ({reason}).")


def of_probes() -> set[str]:
    """The ids of the probe accounts' mailboxes, which hold nothing worth a backup, and shrink all day."""
    return probe_accounts.mailboxes(ask(probe_accounts.CANDIDATES))


def all_of_them() -> list[Mailbox]:
    """Every stored mailbox of a user."""
    rows, probes = ask(LIST), of_probes()
    return [
        Mailbox(address, name, sys.intern(seat), sys.intern(seat_name), int(quota), *(flag == "t" for flag in flags))
        for address, name, seat, seat_name, quota, *flags in rows
        if NAME.fullmatch(name) and name not in probes
    ]


def confirm_place(mailbox: Mailbox) -> None:
    """During a store migration doveadm can write to a paused mailbox, whose copy is then abandoned.

    :raises Problem: it is being moved, or has moved since it was listed
    """
    query = f"SELECT paused AND NOT restoring, moved FROM mail.mailboxes_by_id WHERE mailbox = {quoted(mailbox.name)}"
    if any(paused == "t" or (moved == "t") != mailbox.moved for paused, moved in ask(query)):
        raise Problem(
            "migrate-store.yml or accounts.yml has paused or moved the mailbox meanwhile, so restored mail "
            "may be missing. Run the restore again when that playbook has ended."
        )


def expired() -> list[str]:
    """The ids of the mailboxes that the service has deleted for good."""
    return [name for (name,) in ask(EXPIRED) if NAME.fullmatch(name)]


def deleted_at() -> dict[str, float]:
    """``{id: time}`` of the mailboxes that are kept no longer."""
    query = "SELECT name, extract(epoch FROM kept_until) FROM mail.removed_mailboxes WHERE kept_until < now()"
    return {name: float(seconds) for name, seconds in ask(query)}


def system() -> str:
    """PostgreSQL's identifier of the directory. A recreated directory gives out the same ids again."""
    return next(ask("SELECT system_identifier FROM pg_control_system()"))[0]


def digests(address: str, place: str) -> dict[tuple[str, int], str]:
    """Read every message of a copy; ``{(folder GUID, UID): checksum}``.

    :raises Problem: a message cannot be read
    """
    return doveadm.Local(address, place).checksums()


def describe(error: Exception) -> str:
    """Why one mailbox failed."""
    return str(error) if isinstance(error, Problem) else f"{type(error).__name__}: {error}"


def in_parallel(
    work: Callable[[Item], Result], items: Iterable[Item], workers: int
) -> Iterator[tuple[Item, Result | Exception]]:
    """Each item with its result or its error, as they finish. One item that fails does not stop the others."""
    waiting = iter(items)
    with concurrent.futures.ThreadPoolExecutor(workers) as pool:
        running = {pool.submit(work, item): item for item in itertools.islice(waiting, workers)}
        while running:
            for future in concurrent.futures.wait(running, return_when=concurrent.futures.FIRST_COMPLETED).done:
                running.update((pool.submit(work, item), item) for item in itertools.islice(waiting, 1))
                error = future.exception()
                yield running.pop(future), error if isinstance(error, Exception) else future.result()
