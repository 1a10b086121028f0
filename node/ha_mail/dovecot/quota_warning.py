"""quota-warning check|reset USER HOME PERCENT...: Dovecot runs this when a mailbox passes a share of its quota.

Dovecot reports every crossing, also one that is repeated after a failover. So the highest level that the user was told
is kept in the home, which is replicated. With "reset", the mailbox had space again before this change.
"""

import contextlib
import email.message
import email.utils
import fcntl
import json
import os
import subprocess
import syslog
import time

from ha_mail import commands, doveadm, files
from ha_mail.dovecot import quota_size

# The replicator leaves out names that begin with ".temp.".
RECORD, NEW_RECORD = ".ha-mail.quota-warning", ".temp.ha-mail.quota-warning"
# Not through the queue: the warning must reach a full mailbox, and neither be forwarded nor filtered.
DELIVER = ("/usr/lib/dovecot/dovecot-lda", "-o", "quota_enforce=no", "-f", "", "-d")
ATTEMPTS, RETRY_SECONDS, DELIVERY_SECONDS = 3, 5, 60


def is_news(record: str, percent: int, quota: int) -> bool:
    """Whether the user has had no such warning for this quota."""
    told, _space, told_quota = record.partition(" ")
    return told_quota != str(quota) or not told.isdigit() or int(told) < percent


def message(user: str, percent: int, quota: int) -> bytes:
    """The warning."""
    mail, domain = email.message.EmailMessage(), user.rpartition("@")[2]
    mail["From"], mail["To"], mail["Date"] = f"postmaster@{domain}", user, email.utils.formatdate(usegmt=True)
    mail["Subject"], mail["Auto-Submitted"] = f"Your mailbox is {percent}% full", "auto-generated"
    mail["Message-ID"] = email.utils.make_msgid(domain=domain)
    mail.set_content(
        f"Your mailbox {user} uses more than {percent}% of its {quota_size.text(quota)}.\n"
        "When it is full, new mail is returned to its senders.\n\n"
        "Delete mail that you no longer need and empty Trash and Junk,\nor ask your administrator for more space.\n"
    )
    return mail.as_bytes()


def _store(home: str, record: str) -> None:
    if not record:
        with contextlib.suppress(FileNotFoundError):
            os.remove(f"{home}/{RECORD}")
        return
    owner = os.stat(home)
    files.replace(f"{home}/{NEW_RECORD}", record, durable=True, mode=0o600, owner=(owner.st_uid, owner.st_gid))
    os.replace(f"{home}/{NEW_RECORD}", f"{home}/{RECORD}")


def _usage(user: str) -> tuple[int, int]:
    """The bytes that are used and allowed."""
    command = doveadm.command("quota get", user=user, output="json", settings=[doveadm.LOCAL_FILES])
    [row] = [row for row in json.loads(commands.output(*command)) if row["type"] == "STORAGE"]
    return 1024 * int(row["value"]), 1024 * int(row["limit"])


def main(action: str, user: str, home: str, *levels: str) -> int:
    """Returns the exit code."""
    syslog.openlog("quota-warning", facility=syslog.LOG_MAIL)
    fcntl.flock(os.open(home, os.O_RDONLY), fcntl.LOCK_EX)
    os.environ["PATH"] = "/usr/sbin:/usr/bin"
    if action == "reset":
        _store(home, "")
    (used, quota), before = _usage(user), files.read_word(f"{home}/{RECORD}")
    percent = max((level for level in map(int, levels) if used >= quota * level // 100), default=0)
    if not percent or not is_news(before, percent, quota):
        return 0
    # First, so that the replica gets the record with the message.
    _store(home, f"{percent} {quota}")
    for attempt in range(ATTEMPTS):
        time.sleep(RETRY_SECONDS if attempt else 0)
        content = message(user, percent, quota)
        with contextlib.suppress(subprocess.SubprocessError):
            subprocess.run([*DELIVER, user], input=content, timeout=DELIVERY_SECONDS, check=True)
            syslog.syslog(f"{user}: warned at {percent}% of the quota")
            return 0
    _store(home, before)
    syslog.syslog(syslog.LOG_WARNING, f"{user}: the warning at {percent}% of the quota could not be stored")
    return 1
