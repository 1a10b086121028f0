"""sieve-sendmail USER LIMIT [HOME] -i -f SENDER -- RECIPIENT ...: Dovecot's sendmail, for USER's Sieve script.

A redirect is passed on unchanged, once for each delivery. In all other mail a sender that is not the user's is replaced
with USER. Each of the two kinds may go to LIMIT different addresses in 24 hours; 0 means no limit. With "unchecked" as
LIMIT, for a site that signs no mail, senders are not replaced either.
"""

import contextlib
import email.errors
import email.header
import email.utils
import fcntl
import hashlib
import itertools
import json
import os
import re
import socket
import subprocess
import sys
import syslog
import time
from collections.abc import Callable
from functools import cache, partial

from ha_mail import Problem, delivery, duplicates

SENDMAIL = "/usr/sbin/sendmail"
SENDERS_SOCKET = "/run/ha-mail-senders"
SENDERS_TIMEOUT_SECONDS = 3
HISTORY = "/var/lib/dovecot/sieve/recipients"
# In the home directory, so that it is replicated. The replicator leaves out names that begin with ".temp.".
REDIRECTS, NEW_REDIRECTS = ".ha-mail.redirects", ".temp.ha-mail.redirects"
WINDOW_SECONDS = 24 * 3600
HEAD_BYTES = 1 << 16
MAX_LINE_BYTES = 998

# Pigeonhole writes the first two lines itself, so a script cannot make its own text look like a redirect.
REDIRECT = re.compile(rb"X-Sieve: [^\n]*\nX-Sieve-Redirected-From:")
FIELD = re.compile(rb"([!-9;-~]+)[ \t]*:(.*\n(?:[ \t].*\n)*)")
# "vacation :mime" can add any header.
SENDER_FIELDS = (b"from", b"sender", b"resent-from", b"resent-sender")
# No quoting, comments or routes, which parsers read differently.
PLAIN_ADDRESS = re.compile(r"[\w.+='&#$/~-]+@[\w.-]+", re.ASCII)


def may_send_as(user: str, address: str) -> bool:
    """Whether an address is the user's. Without an answer it is not, because Dovecot never retries a reply."""
    if not PLAIN_ADDRESS.fullmatch(address):
        return False
    if address.lower() == user:
        return True
    try:
        with socket.socket(socket.AF_UNIX) as connection:
            connection.settimeout(SENDERS_TIMEOUT_SECONDS)
            connection.connect(SENDERS_SOCKET)
            connection.sendall(json.dumps({"login": user, "address": address}).encode() + b"\n")
            with connection.makefile("rb") as stream:
                answer = json.loads(stream.readline())
    except (OSError, ValueError) as error:
        answer = {"error": str(error)}
    if answer.get("allowed") is True:
        return True
    reason = f"{SENDERS_SOCKET}: {answer['error']}" if "error" in answer else "not an address of the account"
    syslog.syslog(syslog.LOG_NOTICE, f"{user}: replaced the sender {address}: {reason}")
    return False


def author(value: bytes, user: str, is_allowed: Callable[[str], bool]) -> str:
    """The value for From. It is always rebuilt, so that it holds nothing but what was checked."""
    raw = decoded = " ".join(value[:MAX_LINE_BYTES].decode(errors="replace").split())
    # Pigeonhole encodes a name that is not ASCII together with its quotes.
    with contextlib.suppress(ValueError, LookupError, email.errors.MessageError):
        decoded = str(email.header.make_header(email.header.decode_header(raw)))
    for text in (decoded, raw):
        with contextlib.suppress(RecursionError):  # nested comments
            name, address = email.utils.parseaddr(text)
            if is_allowed(address):
                return email.utils.formataddr((name if name.isprintable() else "", address))
    return user


def with_checked_author(message: bytes, user: str, is_allowed: Callable[[str], bool]) -> bytes:
    """The message with exactly one From header, which holds one address of the user."""
    message = b"\n".join(message.replace(b"\0", b"").splitlines()) + b"\n"
    fields, position = [], 0
    while field := FIELD.match(message, position):
        fields.append(field)
        position = field.end()
    claimed = next((field[2] for field in fields if field[1].lower() == b"from"), b"")
    others = b"".join(field[0] for field in fields if field[1].lower() not in SENDER_FIELDS)
    body = message[position:].removeprefix(b"\n")
    return b"From: %b\n%b\n%b" % (author(claimed, user, is_allowed).encode(), others, body)


def digest(address: str) -> str:
    """A key of fixed length for an address, which is also safe as a file name."""
    return hashlib.sha256(os.fsencode(address.lower())).hexdigest()[:24]


def count_recipients(user: str, kind: str, recipients: list[str], limit: int) -> None:
    """Record the recipients. Addresses are counted, not messages, so that a steady forward is never delayed.

    :raises Problem: a new one exceeds the limit
    """
    os.makedirs(HISTORY, 0o700, exist_ok=True)
    with open(f"{HISTORY}/{digest(user)}.{kind}", "a+", encoding="ascii") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        file.seek(0)
        now = int(time.time())
        try:
            known = {key: used for key, used in json.load(file).items() if now - used < WINDOW_SECONDS}
        except ValueError:
            known = {}
        updated = known | dict.fromkeys(map(digest, recipients), now)
        if len(updated) > max(limit, len(known)):
            raise Problem(
                f"found {kind} to {len(updated)} addresses in 24 hours, expected at most {limit}. Check the account's "
                "Sieve script, or raise dovecot_sieve_daily_addresses."
            )
        file.truncate(0)
        json.dump(updated, file)


def recent_redirects(home: str) -> dict[str, int]:
    """``{key: time}`` of the last 24 hours."""
    with contextlib.suppress(OSError, ValueError), open(f"{home}/{REDIRECTS}", "rb") as file:
        return {key: at for key, at in json.load(file).items() if time.time() - at < WINDOW_SECONDS}
    return {}


def redirect_once(user: str, home: str, chain: list[delivery.Delivery], command: list[str]) -> int:
    """Run sendmail, unless that was done for this delivery. Returns the exit code.

    A script may keep no copy by which delivered-already could recognize a replay. The key has the first queue id, or
    colleagues who redirect to each other would multiply a message. It has the number of hops too, so that one copy
    always goes on until Pigeonhole finds the loop and stores it.
    """
    origin, recipients = chain[-1].queue_id, command[command.index("--") + 1 :]
    parts = (origin, len(chain), delivery.subaddress(chain[0].recipient), recipients)
    key = hashlib.sha256(repr(parts).encode()).hexdigest()[:24]
    if at := recent_redirects(home).get(key):
        evidence = f"{origin} was redirected to {', '.join(recipients)} {time.time() - at:.0f} s ago"
        duplicates.report(duplicates.REDIRECT, user, chain[0].queue_id, evidence)
        return 0
    if code := subprocess.run(command, check=False).returncode:
        return code
    # The message is queued. Without the record it may be sent twice, but is not lost.
    with contextlib.suppress(OSError), open(f"{home}/{REDIRECTS}.lock", "ab") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        with open(f"{home}/{NEW_REDIRECTS}", "w", encoding="ascii") as file:
            json.dump(recent_redirects(home) | {key: int(time.time())}, file)
        os.replace(file.name, f"{home}/{REDIRECTS}")
    return 0


def submit(user: str, limit: int | None, sender: str, recipients: list[str], home: str = "") -> None:
    """End this process with sendmail. Without a limit, not even 0, the sender is not checked."""
    # Not a pipe: if this process were killed, sendmail would send the part that it had read.
    with open(os.memfd_create("message"), "w+b") as message:
        start = sys.stdin.buffer.readline() + sys.stdin.buffer.readline()
        is_redirect = REDIRECT.match(start)
        if is_redirect or limit is None:
            # sendmail reads lines in pieces of 2048 bytes, and a CR at the end of a piece would become a space.
            message.writelines(line.replace(b"\r\n", b"\n") for line in itertools.chain([start], sys.stdin.buffer))
        else:
            is_allowed = cache(partial(may_send_as, user))
            message.write(with_checked_author(start + sys.stdin.buffer.read(), user, is_allowed))
            sender = sender if sender == "<>" or is_allowed(sender) else user
        os.dup2(message.fileno(), 0)
    os.lseek(0, 0, os.SEEK_SET)
    # No check of rspamd: once another action of the script has run, Dovecot drops a redirect that fails here.
    if limit is not None and limit > 0:
        count_recipients(user, "redirects" if is_redirect else "replies", recipients, limit)
    # Without -G, Postfix would complete headers, which breaks signatures.
    command = [SENDMAIL, *(["-i"] if limit is None else ["-G", "-i", "-B8BITMIME"]), "-f", sender, "--", *recipients]
    if is_redirect and home and (chain := delivery.redirect_chain(os.pread(0, HEAD_BYTES, 0), os.getuid())):
        sys.exit(redirect_once(user, home, chain, command))
    os.execv(SENDMAIL, command)


def main() -> None:
    """Dovecot treats every exit code but 0 as a temporary failure."""
    arguments = sys.argv[1:]
    # The configuration of earlier releases has no HOME, and leaves duplicates to Pigeonhole.
    home = arguments.pop(2) if arguments[3:4] == ["-i"] else ""
    match arguments:
        case [user, limit, "-i", "-f", sender, "--", *recipients]:
            syslog.openlog("sieve-sendmail", facility=syslog.LOG_MAIL)
            try:
                submit(user, None if limit == "unchecked" else int(limit), sender, recipients, home)
            except (OSError, Problem) as error:
                syslog.syslog(syslog.LOG_WARNING, f"{user}: not sent: {error}")
                sys.exit(os.EX_TEMPFAIL)
        case _:
            sys.exit(__doc__)
