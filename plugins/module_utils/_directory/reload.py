# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Gives mail stores a directory again: loads a dump, or registers their mailboxes in a new one."""

from __future__ import annotations

import dataclasses
import json
import subprocess
import time
from collections.abc import Mapping, Sequence

from ansible_collections.mail.ha.plugins.module_utils._directory import identity, schema

DATABASE, STAGING = 'mail', 'mail_restoring'
ROLES = ('mail_reader', 'mail_writer', 'mail_webmail')
LOAD_SECONDS = 3600


class DatabaseError(Exception):
    """With a message for the administrator."""


def _json(value: object) -> str:
    return "'" + json.dumps(value).replace("'", "''") + "'"


@dataclasses.dataclass(frozen=True)
class Server:
    """This node's PostgreSQL, as its superuser."""

    socket_directory: str
    port: int
    timeout: int

    def _run(self, command: Sequence[str], database: str, content: bytes, seconds: int) -> str:
        target = f'--dbname=host={self.socket_directory} port={self.port} user=postgres dbname={database}'
        try:
            done = subprocess.run([*command, target], input=content, capture_output=True, timeout=seconds, check=False)
        except (OSError, subprocess.TimeoutExpired) as error:
            raise DatabaseError(str(error)) from None
        if done.returncode:
            # Later lines may quote a row, with its password hash.
            raise DatabaseError(done.stderr.decode(errors='replace').partition('\n')[0])
        return done.stdout.decode().strip()

    def query(self, statements: str, database: str = 'postgres') -> str:
        """The rows, one a line."""
        return self._run(['psql', '-XAtq', '--set=ON_ERROR_STOP=1'], database, statements.encode(), self.timeout)

    def is_leader(self) -> bool:
        """Whether it takes writes."""
        return self.query('SELECT pg_is_in_recovery()') == 'f'

    def _has(self, database: str) -> bool:
        return bool(self.query(f"SELECT 1 FROM pg_database WHERE datname = '{database}'"))

    def directory(self, database: str = DATABASE) -> identity.Directory:
        """What a database holds."""
        return identity.read(lambda text: self.query(text, database)) if self._has(database) else identity.Directory()

    def retain(
        self, stores: Sequence[identity.Store], holders: Mapping[str, Sequence[str]], database: str = DATABASE
    ) -> list[str]:
        """Register unknown homes as removed mailboxes that do not expire, and return their names."""
        rows = identity.unknown_homes(self.directory(database), stores, holders)
        if rows:
            self.query(
                'INSERT INTO mail.mailboxes (name, address, seat, moved, kept_until) '
                "SELECT name, address, seat, moved, now() + interval '100 years' "
                f'FROM json_populate_recordset(NULL::mail.mailboxes, {_json(rows)})',
                database,
            )
        return [row['name'] for row in rows]

    def load(self, dump: bytes, stores: Sequence[identity.Store], holders: Mapping[str, Sequence[str]]) -> list[str]:
        """Make a dump the directory, all at once; return what :meth:`retain` does. A present database is kept."""
        for role in ROLES:
            if not self.query(f"SELECT 1 FROM pg_roles WHERE rolname = '{role}'"):
                self.query(f'CREATE ROLE {role}')
        self.query(
            f'DROP DATABASE IF EXISTS {STAGING} WITH (FORCE); CREATE DATABASE {STAGING} {schema.DATABASE_OPTIONS}; '
            f'REVOKE ALL ON DATABASE {STAGING} FROM PUBLIC; GRANT CONNECT ON DATABASE {STAGING} TO {", ".join(ROLES)}'
        )
        self._run(['pg_restore', '--single-transaction'], STAGING, dump, LOAD_SECONDS)
        if identity.is_lost(restored := self.directory(STAGING), stores):
            raise DatabaseError(f'the backup has directory {restored.identity}, expected that of {stores[0]}')
        own = [store for store in stores if restored.owns(store)]
        # A removed mailbox may have been given back after the backup, so it must not expire on the backup's word.
        self.query(
            "UPDATE mail.mailboxes SET kept_until = greatest(kept_until, now() + interval '30 days') "
            'WHERE kept_until IS NOT NULL AND name IN '
            f'(SELECT json_array_elements_text({_json([home for store in own for home in store.homes])}))',
            STAGING,
        )
        retained = self.retain(own, holders, STAGING)
        if self._has(DATABASE):
            self._set_aside()
        self.query(f'ALTER DATABASE {STAGING} RENAME TO {DATABASE}')
        return retained

    def _set_aside(self) -> None:
        # A copy, because only dropping a database also ends its sessions on the replicas.
        self.query(
            f'REVOKE CONNECT ON DATABASE {DATABASE} FROM PUBLIC, {", ".join(ROLES)}; '
            f"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '{DATABASE}'; "
            f'CREATE DATABASE mail_replaced_{int(time.time())} TEMPLATE {DATABASE}; '
            f'DROP DATABASE {DATABASE} WITH (FORCE)'
        )
