"""Logs and counts suppressed duplicates. mail.ha.trace_message reads the lines, and the health daemon the counts."""

import contextlib
import fcntl
import os
import syslog

# One file for each kind, because their programs run as different users.
COUNTERS = "/run/lock/ha-mail-duplicates"
DELIVERY, REPLAY, REDIRECT = KINDS = ("delivery", "replay", "redirect")


def report(kind: str, user: str, queue_id: str, evidence: str) -> None:
    """Record that a message was not stored or redirected again, and why."""
    line = f"{queue_id}: duplicate {kind} suppressed: user=<{user}>, evidence: {evidence}"
    syslog.syslog(syslog.LOG_MAIL | syslog.LOG_NOTICE, "".join(one if one.isprintable() else "?" for one in line))
    flags = os.O_RDWR | os.O_CREAT | os.O_NOFOLLOW
    with contextlib.suppress(OSError, ValueError), open(os.open(f"{COUNTERS}.{kind}", flags, 0o600), "r+b") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        os.pwrite(file.fileno(), b"%d\n" % (int(file.read() or 0) + 1), 0)


def counts() -> dict[str, int]:
    """By kind, since the node started."""
    found = dict.fromkeys(KINDS, 0)
    for kind in KINDS:
        flags = os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK
        with contextlib.suppress(OSError, ValueError), open(os.open(f"{COUNTERS}.{kind}", flags), "rb") as file:
            found[kind] = int(file.read(20) or 0)
    return found
