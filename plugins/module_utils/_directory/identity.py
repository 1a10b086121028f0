# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decides whether mail stores and a directory belong together. Pure.

A directory's identity is the microsecond of its first migration. So every copy and every backup has it, whichever
release made them, and a recreated directory has another one.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from typing import Any

QUERY = """SELECT to_char(applied_at AT TIME ZONE 'UTC', 'YYYYMMDD-HH24MISS-US')
           FROM mail.schema_migrations ORDER BY name LIMIT 1"""
UNMARKED = 'unmarked'


@dataclasses.dataclass(frozen=True)
class Store:
    """A mail store that has mailboxes. An empty one fits any directory."""

    node: str
    path: str
    identity: str  # or UNMARKED
    homes: Sequence[str] = ()  # of a marked store only on request
    is_next: bool = False  # the target of migrate_store

    def __str__(self) -> str:
        """For messages."""
        return f'{self.node}:{self.path} ({self.identity})'


@dataclasses.dataclass(frozen=True)
class Directory:
    """Without an identity, there is none."""

    identity: str = ''
    mailboxes: Collection[str] = ()  # all that it ever gave out
    in_use: Collection[str] = ()

    def owns(self, store: Store) -> bool:
        """One known mailbox is enough for an unmarked store, because earlier releases left unlisted ones behind."""
        if store.identity == UNMARKED:
            return any(home in self.mailboxes for home in store.homes)
        return store.identity == self.identity


def stores_of(reports: Mapping[str, Iterable[Mapping[str, Any]] | None]) -> list[Store]:
    """From what mail.ha.mail_store_identity returned on each node; None stands for a node that was not read."""
    return [Store(node, **store) for node, stores in sorted(reports.items()) for store in stores or ()]


def read(query: Callable[[str], str]) -> Directory:
    """The directory in a database of any schema version.

    :param query: returns the rows of a statement as ``psql -At`` prints them
    """
    tables = query("SELECT tablename FROM pg_tables WHERE schemaname = 'mail'").split()
    if 'accounts' not in tables:
        return Directory()
    column = 'mailbox' if 'mailboxes' in tables else "domain || '/' || split_part(address, '@', 1)"
    in_use = set(query(f'SELECT {column} FROM mail.accounts').split())
    known = set(query('SELECT name FROM mail.mailboxes').split()) if 'mailboxes' in tables else in_use
    return Directory(query(QUERY).strip(), known, in_use)


def is_lost(directory: Directory, stores: Sequence[Store]) -> bool:
    """Whether there is mail, and none of it is this directory's."""
    return bool(stores) and not any(map(directory.owns, stores))


def refusal(directory: Directory, stores: Sequence[Store], adopt: str = '') -> str:
    """Why they must not be used together, with the remedy; empty if they may.

    :param adopt: the identity of stores that the administrator hands over to this directory
    """
    lost = is_lost(directory, stores)
    foreign = [store for store in stores if not directory.owns(store)]
    # Next to stores of this directory, a marked one is only accepted to finish an adoption.
    adopted = [
        store
        for store in foreign
        if store.identity == adopt
        and (lost or adopt == UNMARKED or all(home in directory.mailboxes for home in store.homes))
    ]
    if taken := sorted({home for store in adopted for home in store.homes if home in directory.in_use}):
        return (
            f'Accounts of directory {directory.identity} already use {", ".join(taken[:5])}, expected none of the '
            f'mailboxes on {adopted[0]}: they may be of other users. Remove these accounts, or use an empty disk.'
        )
    refused = [store for store in foreign if store not in adopted]
    if not refused:
        return ''
    names = ', '.join(map(str, refused))
    option = f'-e directory_adopt_stores={refused[0].identity}'
    if lost:
        found = f'directory {directory.identity}' if directory.identity else 'no directory'
        return (
            f'Found {found} in the databases, expected the one that knows whose mailboxes are on {names}. Restore it '
            'with "ansible-playbook mail.ha.restore -e what=directory", then run mail.ha.site. If there is no backup, '
            f'read "All databases are lost" in docs/backups.md, which explains {option}.'
        )
    return (
        f'Found mailboxes of another directory on {names}, expected those of {directory.identity} as on the other '
        'mail stores. Mount the right disk there, or an empty one, and run mail.ha.site.'
        + (f' If they are leftovers of this site, add {option}.' if refused[0].identity == UNMARKED else '')
    )


def unknown_homes(
    directory: Directory, stores: Iterable[Store], holders: Mapping[str, Sequence[str]]
) -> list[dict[str, Any]]:
    """Rows of mail.mailboxes for the homes that the directory lacks, each at a seat whose holders have the home."""
    copies: dict[str, list[Store]] = {}
    for store in stores:
        for home in store.homes:
            if home not in directory.mailboxes:
                copies.setdefault(home, []).append(store)
    rows = []
    for home, found in sorted(copies.items()):
        domain, _slash, local = home.partition('/')
        missing = {seat: len(set(nodes[:2]) - {store.node for store in found}) for seat, nodes in holders.items()}
        rows.append(
            {
                'name': home,
                'address': f'{local.partition("+")[0]}@{domain}',
                'seat': min(missing, key=missing.__getitem__, default=None),
                'moved': all(store.is_next for store in found),
            }
        )
    return rows
