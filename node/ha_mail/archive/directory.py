"""Records what the directory logs (migration 010 of role directory), and which address each mailbox has."""

from __future__ import annotations

import contextlib
import itertools
from collections.abc import Iterator
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._directory import probe_accounts
from ha_mail import Problem, database
from ha_mail.archive import records, state, store
from ha_mail.archive.settings import Settings
from ha_mail.transfer.mailboxes import Mailbox

FINGERPRINT = "SELECT count(*), max(time)::text FROM mail.audit_log"
LOG = """SELECT id::text, extract(epoch FROM time)::float8, kind, person, reason, details FROM mail.audit_log
         ORDER BY time, id"""
MAILBOXES = "SELECT address, mailbox, coalesce(seat_host, '') FROM mail.mailboxes_by_id ORDER BY mailbox"


@contextlib.contextmanager
def connected(settings: Settings) -> Iterator[Any]:
    """To the leader if it answers, because a replica may lack the latest changes.

    :raises Problem: no database answers
    """
    # As long as the keepalives allow, because this limit overrides them.
    parameters: dict[str, Any] = {"tcp_user_timeout": 11_000, **settings.database}
    try:
        try:
            connection = database.connect(**parameters, target_session_attrs="primary")
        except database.DatabaseError:
            connection = database.connect(**parameters)
        with database.errors(), contextlib.closing(connection):
            yield connection
    except database.DatabaseError as error:
        raise Problem(f"The directory does not answer: {error}") from None


def _rows(connection: Any, sql: str) -> list[Any]:
    with connection.cursor() as cursor:
        cursor.execute(sql)
        return list(cursor.fetchall())


def mailboxes(settings: Settings) -> dict[str, Mailbox]:
    """All that are stored, by id, without those of the prober."""
    with connected(settings) as connection:
        probes = probe_accounts.mailboxes(_rows(connection, probe_accounts.CANDIDATES))
        return {row[1]: Mailbox(*row) for row in _rows(connection, MAILBOXES) if row[1] not in probes}


def _prepare(row: tuple[Any, ...]) -> records.Prepared:
    row_id, seconds, kind, person, reason, details = row
    data = {"person": person, "reason": reason, "time": seconds, **details}
    new = details.get("new") or {}
    if details.get("table") == "accounts" and new:
        data["mailboxes"] = {new["mailbox"]: new["address"]}
    return records.prepare("restore" if kind == "restore" else "account", data, key=f"directory/{row_id}")


def _record_log(settings: Settings, connection: Any) -> None:
    with connection.cursor(name="log", withhold=True) as cursor:
        cursor.execute(LOG)
        rows = iter(cursor)
        while batch := list(itertools.islice(rows, store.LARGEST_BATCH)):
            with store.session(settings) as session:
                session.append([_prepare(row) for row in batch if not session.index.number_of(f"directory/{row[0]}")])


def _record_accounts(settings: Settings, connection: Any) -> None:
    """What the log does not show: the accounts from before the archive, and those of a restored directory."""
    present = _rows(connection, "SELECT mailbox, address FROM mail.mailboxes_by_id WHERE NOT removed")
    present += _rows(connection, "SELECT name, address FROM mail.removed_mailboxes")
    domains = {name for (name,) in _rows(connection, "SELECT name FROM mail.active_domains")}
    with store.session(settings) as session:
        history, is_first = session.history(), not list(session.index.events("directory", limit=1))
        new = {mailbox: address for mailbox, address in present if address not in history.addresses.get(mailbox, ())}
        if new or domains - history.domains or is_first:
            # The mailboxes that are taken in once.
            existing = {"existing": sorted(mailbox for mailbox, _address in present)} if is_first else {}
            domains -= history.domains
            session.record("directory", store.SCHEDULE, mailboxes=new, domains=sorted(domains), **existing)


def record_changes(settings: Settings, seen: object = None) -> object:
    """Returns a value for `seen`, with which the next call does nothing unless the log has changed."""
    with state.lock(settings, "directory"), connected(settings) as connection:
        fingerprint = _rows(connection, FINGERPRINT)
        if fingerprint != seen:
            _record_log(settings, connection)
            _record_accounts(settings, connection)
    return fingerprint
