# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The directory's list of accounts whose open sessions must be closed (migration 014)."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._directory import directory_moves, passwords

Entries = Iterable[Mapping[str, Any]]


def needed(accounts: Entries, changes: Entries, disturbed: Entries, *, is_paused: bool) -> dict[str, str | None]:
    """``{login name before the changes: mailbox}``; the mailbox is None if only submission sessions remain.

    :param accounts: the entries that led to the changes
    """
    found, old_addresses = {}, {}
    for account in disturbed:
        old_addresses[account['new_address']] = account['address']
        if not account['seat'] or account['new_address'] != account['address']:
            found[account['address']] = None if is_paused else account['mailbox']
    for name, mailbox in reset(accounts, changes).items():
        found[old_addresses.get(name, name)] = mailbox
    return found


def reset(accounts: Entries, changes: Entries) -> dict[str, str]:
    """``{address after the changes: mailbox}`` of the accounts that get another password."""
    entries, found = {entry['address']: entry for entry in accounts}, {}
    for change in changes:
        name, before, after = change['name'], change['before'], change['after']
        if not before or not after or before.get('password') == after.get('password') or entries[name].get('probe'):
            continue
        is_rehash = passwords.verify(entries[name].get('password'), before['password'])
        if not is_rehash:
            found[name] = before.get('mailbox') or directory_moves.usual_mailbox(name)
    return found


def is_supported(cursor: Any) -> bool:
    """Whether the directory has migration 014."""
    cursor.execute("SELECT to_regclass('mail.revocations')")
    return cursor.fetchone()[0] is not None


def add(cursor: Any, accounts: Mapping[str, str | None]) -> None:
    """Store the result of :func:`needed`."""
    cursor.execute(
        'INSERT INTO mail.revocations (address, mailbox) SELECT * FROM unnest(%s::text[], %s::text[])',
        (list(accounts), list(accounts.values())),
    )


def acknowledge(cursor: Any, ids: list[str], done_on: list[str], nodes: list[str]) -> bool:
    """Record that some nodes are done, and delete what all ``nodes`` have done. Returns whether anything changed."""
    cursor.execute(
        'UPDATE mail.revocations SET done_on = ARRAY(SELECT DISTINCT unnest(done_on || %(done)s::text[])) '
        'WHERE id = ANY (%(ids)s::uuid[]) AND NOT done_on @> %(done)s::text[]',
        {'ids': ids, 'done': done_on},
    )
    updated = cursor.rowcount
    cursor.execute('DELETE FROM mail.revocations WHERE done_on @> %s::text[]', (nodes,))
    return bool(updated or cursor.rowcount)


def pending(cursor: Any, nodes: list[str]) -> list[dict[str, Any]]:
    """``[{id, address, mailbox, nodes}]``, with those of the nodes that still have to act."""
    cursor.execute('SELECT id::text, address, mailbox, done_on FROM mail.revocations ORDER BY address, id')
    return [
        {'id': key, 'address': address, 'mailbox': mailbox, 'nodes': sorted(set(nodes) - set(done_on))}
        for key, address, mailbox, done_on in cursor.fetchall()
    ]
