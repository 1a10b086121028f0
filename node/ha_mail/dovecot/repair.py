"""mailbox-repair: have Dovecot open again what it refuses because a transaction log ends in garbage.

Two nodes that hold one seat for a moment, or a node that loses power, may leave zeros or half a record at the end of dovecot.index.log. From then
on Dovecot 2.4.1 puts off every delivery to this mailbox (451), and `doveadm force-resync` ends with the same error (molecule/mail_store/garbage.py
makes such a log): the mark "this log is broken", four zeros for the header of a file opened with O_APPEND, goes to its end, as pwrite(2) has it on
Linux, and is more garbage. The messages are whole, for each is a file of its own.

Whom Dovecot's journal has named within the last minutes is looked at, at the node that holds his seat. The log is read under Dovecot's own lock, so
that nobody is just writing it, and cut where whole transactions end. That keeps the flags; of new messages that the lost records told of, Dovecot
learns from their files. A log that is no better for it is put aside, and with it go the flags that were set since the last snapshot
(dovecot.index). What was there before stays beside it as <name>.broken.

Exit code 1 if something could not be mended.
"""

import contextlib
import fcntl
import os
import pwd
import re
import shutil
import subprocess
from collections.abc import Iterator

from ha_mail import Problem, commands, doveadm, site

SINCE = 330  # seconds; the timer's period and what may delay it. Whoever is missed is named again by the next delivery
SYMPTOM = "Unexpected garbage at EOF"
TURNS = 6  # whoever has read the garbage may add to it once more
BOUNDARY = 0x80000  # type of the record that says how long the transaction is that it begins (mail-transaction-log.h of Dovecot)
GARBAGE = (
    r"(?:Mailbox (?P<mailbox>.+?): )?Corrupted transaction log file (?P<path>/.+?) seq \d+: Unexpected garbage at EOF"
)
NAMED = re.compile(r"^\w+\((?P<user>[^()\s]+@[^()\s]+)\).*?: Error: " + GARBAGE)
LOGS = ("dovecot.index.log", "dovecot.list.index.log")


def run(*command: str) -> subprocess.CompletedProcess[str]:
    """Run a command, which may take its time."""
    return commands.run(*command, seconds=120)


def damage(words: str) -> dict[tuple[str, str], str | None]:
    """What Dovecot or doveadm complains of -> {(user, path of the log): name of the mailbox, or None for their list}."""
    return {
        (match["user"], os.path.normpath(match["path"])): match["mailbox"]
        for match in filter(None, map(NAMED.search, words.splitlines()))
    }


def within(path: str, home: str) -> bool:
    """Whether it is a log in somebody's home. A mailbox has the name that its owner gave it, and that name is part of the words."""
    return os.path.basename(path) in LOGS and path.startswith(home.rstrip("/") + "/")


def served_here(user: str) -> bool:
    """Whether this node holds the seat of this user. Two nodes that mend one mailbox are what broke it."""
    # A site that is not active holds its own seats too, and its stale directory may still name them.
    if (state := site.read()) and not state.is_open():
        return False
    seat = re.search(r"^\s*host\s*:\s*(\S+)", run(*doveadm.command("auth lookup", user)).stdout, re.MULTILINE)
    return bool(seat and run("ip", "-oneline", "address", "show", "to", seat[1]).stdout)


@contextlib.contextmanager
def as_vmail() -> Iterator[None]:
    """Files are touched as their owner does it; doveadm wants root."""
    os.umask(0o077)
    owner = pwd.getpwnam("vmail")
    os.setegid(owner.pw_gid)
    os.seteuid(owner.pw_uid)
    try:
        yield
    finally:
        os.seteuid(0)
        os.setegid(0)


def record_size(head: bytes) -> int:
    """The size of a record: a quarter of it, seven bits in each of four bytes whose eighth bits say that it is complete; 0 while it is not."""
    if len(head) < 4 or any(byte < 0x80 for byte in head):
        return 0
    return 4 * ((head[0] & 0x7F) << 21 | (head[1] & 0x7F) << 14 | (head[2] & 0x7F) << 7 | head[3] & 0x7F)


def whole(log: bytes) -> int:
    """How many bytes of a log are its header and whole transactions; 0 where even the header is none."""
    place = good = int.from_bytes(log[2:4], "little")
    if not 24 <= place <= len(log):
        return 0
    transaction = place
    while place < len(log):
        length = record_size(log[place : place + 4])
        if length < 8 or place + length > len(log):
            break
        if int.from_bytes(log[place + 4 : place + 8], "little") & BOUNDARY:
            transaction = place + int.from_bytes(log[place + 8 : place + 12], "little")
        place += length
        if place >= transaction:
            good = place
    return good


def cut(path: str, aside: bool = False) -> str | None:
    """Shorten a log to what is whole of it, or put it aside; under Dovecot's own lock -> what was done, or None where all was well."""
    with as_vmail(), open(path, "rb+") as log:
        fcntl.lockf(log, fcntl.LOCK_EX)
        words = log.read()
        good = whole(words)
        if aside or not good:
            os.replace(path, path + ".broken")
            return f"put aside, {len(words)} bytes"
        if good == len(words):
            return None
        shutil.copyfile(path, path + ".broken")
        log.truncate(good)
        return f"cut at {good} of {len(words)} bytes"


def repair(user: str, path: str, mailbox: str | None) -> bool:
    """Mend one log -> whether there is nothing left to mend."""
    if not served_here(user) or not within(
        path, run(*doveadm.command("user", user, options=["-f", "home"])).stdout.strip()
    ):
        return True
    for turn in range(TURNS):
        try:
            done = cut(path, aside=turn == TURNS - 1)
            if not done and turn:
                done = cut(path, aside=True)  # whole as far as one can see, and refused
        except FileNotFoundError:
            done = None  # Dovecot has put it aside itself
        if not done:
            return True  # it was a record on its way, or is mended already
        print(f"<4>{user}: {path} ended in garbage: {done}", flush=True)
        run(*doveadm.command("kick", user))
        # With a lock, as deliveries do it: without one, Dovecot would wait for the rest of the record.
        # force-resync takes a mask. An update that changes nothing takes a name, and the same lock.
        name, options = ("mailbox update", ["-N", "1"]) if doveadm.has_wildcard(mailbox or "") else ("force-resync", [])
        again = run(
            *doveadm.command(name, mailbox or "INBOX", user=user, options=options, settings=[doveadm.LOCAL_FILES])
        )
        if (user, path) not in damage(again.stderr):
            break
    print(
        f"<4>{user}: {mailbox or 'the list of mailboxes'} is open again"
        if again.returncode == 0
        else f"<3>{user}: {mailbox or 'INBOX'} cannot be opened: {again.stderr.strip()}",
        flush=True,
    )
    return again.returncode == 0


def mended(user: str, path: str, mailbox: str | None) -> bool:
    """As :func:`repair`; whatever goes wrong with one user is said, and the others are looked at all the same."""
    try:
        return repair(user, path, mailbox)
    except (OSError, Problem) as error:
        print(f"<3>{user}: {path} could not be mended: {error}", flush=True)
        return False


def main() -> int:
    """Repair, and return the exit code."""
    said = run(
        "journalctl",
        "--unit=dovecot",
        f"--since=-{SINCE}s",
        "--output=cat",
        "--quiet",
        "--no-pager",
        f"--grep={SYMPTOM}",
    ).stdout
    # All of them, whatever becomes of one.
    found = [mended(*where, mailbox) for where, mailbox in damage(said).items()]
    return 0 if all(found) else 1
