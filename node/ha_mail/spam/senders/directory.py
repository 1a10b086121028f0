"""Whether an address is ours, and whether a login may send as it."""

import contextlib
import dataclasses
import time
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._directory import spelling
from ha_mail import Problem, database, systemd

# A connection to another node's database returns to the preferred one after this time.
FAILBACK_SECONDS = 60
# Requests that arrive meanwhile fail at once, instead of each waiting for all databases.
RETRY_SECONDS = 1
DSN = (
    "dbname=mail application_name=sender-lookup connect_timeout=2 "
    "sslmode=verify-full sslrootcert=/etc/ha-mail/tls/ca.crt"
)
# The keys are those of Postfix's smtpd_sender_login_maps: the address, and only then the one without its subaddress.
PREPARE = """
SET plan_cache_mode = force_generic_plan;
PREPARE own_domain (text[]) AS SELECT name FROM mail.active_domains WHERE name = ANY($1);
PREPARE logins (text) AS SELECT mail.logins_for($1)
"""


def ascii_domain(domain: str) -> str:
    """The directory's spelling of a domain. A label that has none becomes "?", so that its parents still count."""
    labels = spelling.domain_name(domain).rstrip(".").split(".")
    return ".".join(label if label.isascii() and label.isprintable() else "?" for label in labels)


@dataclasses.dataclass
class Directory:
    """One connection, to the first database that answers. The arguments are the content of senders.json."""

    hosts: list[str]
    port: int
    password: str = dataclasses.field(repr=False)
    service_name: str
    node_names: list[str]
    user: str = "mail_reader"
    _connection: Any = None
    _reconnect_at: float = 0.0

    def look_up(self, login: str, address: str) -> dict[str, object]:
        """The domain that signs for the address ("" if it is foreign), whether the login may use it, and its host.

        :raises Problem: no database answers
        """
        local_part, _at, domain = address.rpartition("@")
        domain = ascii_domain(domain)
        labels = domain.split(".")
        parents = [".".join(labels[index:]) for index in range(len(labels))]
        ours = self.query("own_domain", parents)
        if self.service_name in parents or (not ours and domain in self.node_names):
            ours.append(self.service_name)
        logins = []
        if login and local_part.isascii() and local_part.isprintable():
            logins = self.query("logins", f"{local_part.lower()}@{domain}")
            if not logins and "+" in local_part:
                logins = self.query("logins", f"{local_part.lower().partition('+')[0]}@{domain}")
        return {"domain": max(ours, key=len, default=""), "allowed": login.lower() in logins, "host": domain}

    def query(self, statement: str, value: object) -> list[str]:
        """The first column of a prepared statement's result."""
        if time.monotonic() < self._reconnect_at:
            if self._connection is None:
                raise Problem("no database of the directory answers")
            with contextlib.suppress(database.DatabaseError):
                return self._execute(statement, value)
        errors = []
        for host in self.hosts:
            systemd.notify("WATCHDOG=1")
            try:
                self._connection = database.connect(
                    dsn=DSN, host=host, port=self.port, user=self.user, password=self.password, tcp_user_timeout=2000
                )
                with database.errors():
                    self._connection.cursor().execute(PREPARE)
                self._reconnect_at = float("inf") if host == self.hosts[0] else time.monotonic() + FAILBACK_SECONDS
                return self._execute(statement, value)
            except database.DatabaseError as error:
                errors.append(str(error))
        self._connection, self._reconnect_at = None, time.monotonic() + RETRY_SECONDS
        raise Problem(f"no database of the directory answers: {'; '.join(errors)}")

    def _execute(self, statement: str, value: object) -> list[str]:
        with database.errors(), self._connection.cursor() as cursor:
            cursor.execute(f"EXECUTE {statement} (%s)", [value])
            return [row[0] for row in cursor]
