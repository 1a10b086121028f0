"""Waits until the databases that this node's Dovecot may ask have a change."""

import configparser
import time

from ha_mail import Problem, database

SERVICE_FILE = "/etc/ha-mail/pg_service.conf"
TIMEOUT_SECONDS = 20
QUERY = "SELECT NOT pg_is_in_recovery() OR pg_last_wal_replay_lsn() >= %s::pg_lsn"


def _has_replayed(parameters: dict[str, str], position: str) -> bool | None:
    """None if the database does not answer."""
    try:
        with database.Session(**parameters) as session:
            return bool(session.rows(QUERY, position)[0][0])
    except database.DatabaseError:
        return None


def wait_for(position: str) -> None:
    """Return when every database that answers has reached a WAL position.

    :raises Problem: one lags behind, or none answers
    """
    services = configparser.ConfigParser(interpolation=None)
    services.read(SERVICE_FILE, encoding="utf-8")
    service = {**services["mail-any"], "connect_timeout": "2"}
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while True:
        answers = {host: _has_replayed({**service, "host": host}, position) for host in service["host"].split(",")}
        lagging = [host for host, answer in answers.items() if answer is False]
        if any(answers.values()) and not lagging:
            return
        if time.monotonic() > deadline:
            found = f"a lagging database at {', '.join(lagging)}" if lagging else "no database that answers"
            raise Problem(f'found {found}, expected the change there; the old login may work. See "patronictl list".')
        time.sleep(0.5)
