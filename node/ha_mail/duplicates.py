"""Logs and counts suppressed duplicates. mail.ha.trace_message reads the lines, and the health daemon the counts."""

import contextlib
import fcntl
import itertools
import os
import syslog

# One file for each kind and program, because these run as different users.
COUNTERS = "/run/lock/ha-mail-duplicates"
DELIVERY, REPLAY, REDIRECT = KINDS = ("delivery", "replay", "redirect")
BY_REPLICATOR = ".replicator"


def report(kind: str, user: str, queue_id: str, evidence: str, program: str = "") -> None:
    """Record that a message was not stored or redirected again, and why."""
    line = f"{queue_id}: duplicate {kind} suppressed: user=<{user}>, evidence: {evidence}"
    syslog.syslog(syslog.LOG_MAIL | syslog.LOG_NOTICE, "".join(one if one.isprintable() else "?" for one in line))
    flags = os.O_RDWR | os.O_CREAT | os.O_NOFOLLOW
    path = f"{COUNTERS}.{kind}{program}"
    with contextlib.suppress(OSError, ValueError), open(os.open(path, flags, 0o600), "r+b") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        os.pwrite(file.fileno(), b"%d\n" % (int(file.read() or 0) + 1), 0)


def report_deferral(user: str, reason: Exception) -> None:
    """Record that a message is deferred because it may be a duplicate."""
    line = f"{user}: deferred, as it is not known whether it was delivered before: {str(reason)!a}"
    syslog.syslog(syslog.LOG_WARNING, line)


def counts() -> dict[str, int]:
    """By kind, since the node started."""
    found = dict.fromkeys(KINDS, 0)
    for kind, program in itertools.product(KINDS, ("", BY_REPLICATOR)):
        flags = os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK
        with (
            contextlib.suppress(OSError, ValueError),
            open(os.open(f"{COUNTERS}.{kind}{program}", flags), "rb") as file,
        ):
            found[kind] += int(file.read(20) or 0)
    return found
