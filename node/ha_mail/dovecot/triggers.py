"""Starts the services of orphans.py and repair.py when they have work. Looking for it starts no process.

They stay units of their own because of their sandboxes, and they check the evidence again before they act.
"""

import time
from collections.abc import Callable

from ha_mail import Problem, commands, daemon, log
from ha_mail.dovecot import orphans, repair

INTERVAL_SECONDS = 20
# Two intervals, so that a repair gets a second attempt.
JOURNAL_SECONDS = 45


def has_orphans() -> bool:
    """Whether an IMAP process does not watch a client that is gone."""
    return any(orphans.orphans(orphans.deserted()))


def has_torn_log() -> bool:
    """Whether Dovecot has just complained of a transaction log."""
    from systemd import journal  # noqa: PLC0415 - unit tests run without it

    with journal.Reader(journal.LOCAL_ONLY) as reader:
        reader.log_level(journal.LOG_ERR)
        reader.add_match(_SYSTEMD_UNIT="dovecot.service")
        # An integer is in microseconds.
        reader.seek_realtime(int((time.time() - JOURNAL_SECONDS) * 1e6))
        return any(repair.SYMPTOM in str(entry.get("MESSAGE")) for entry in reader)


def look(unit: str, has_work: Callable[[], bool]) -> None:
    """Start a service if it has work, or if that is unknown; but not while its timer is stopped."""
    try:
        if not has_work():
            return
    except Exception as error:  # must not end the process, which has another job
        log.warning("cannot tell whether %s.service has work, so it is started: %s", unit, error)
    try:
        if commands.run("systemctl", "is-active", "--quiet", f"{unit}.timer").returncode == 0:
            commands.output("systemctl", "start", "--no-block", f"{unit}.service")
    except Problem as problem:
        log.warning("%s", problem)


def _watch(unit: str, has_work: Callable[[], bool]) -> None:
    while True:
        look(unit, has_work)
        time.sleep(INTERVAL_SECONDS)


def start() -> None:
    """Each has a thread, because reading the journal blocks while its disk hangs."""
    daemon.spawn(_watch, "ha-mail-orphans", has_orphans)
    daemon.spawn(_watch, "ha-mail-repair", has_torn_log)
