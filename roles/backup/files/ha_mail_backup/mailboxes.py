"""Mailboxes, read and written by Dovecot's own tools, so it does not matter how the service stores them."""

from __future__ import annotations

import collections
import dataclasses
import hashlib
import os
import shutil
import subprocess
import tempfile
import time

from ha_mail import Problem, commands
from ha_mail.mailboxes import NAME

from ha_mail_backup.settings import CONFIGURATION, Settings

QUESTION = "SELECT address, mailbox, seat_host FROM mail.active_accounts WHERE NOT paused ORDER BY address"
GONE = "SELECT name FROM mail.removed_mailboxes WHERE kept_until < now() - interval '1 hour'"
# Seconds without a word from the other side; and for a whole mailbox, the first time too.
SILENCE, PATIENCE = 20, 6 * 3600
# Over TLS Dovecot 2.4.1 now and then forgets an answer that arrives while it writes, and is silent for ever.
ATTEMPTS = 4
FETCH = ("backup", "-R")


@dataclasses.dataclass(frozen=True)
class Mailbox:
    """One account's."""

    address: str
    name: str    # its place in a store
    seat: str    # host name of the seat that serves it


def ask(question: str) -> list[list[str]]:
    """Ask the directory.

    :raises Problem: no database answers
    """
    done = commands.run("psql", "-XAtF", "\t", "-d", "service=directory", "-c", question)
    if done.returncode:
        raise Problem(f"No database answers ({' '.join(done.stderr.split())}).")
    return [line.split("\t") for line in done.stdout.splitlines()]


def all_of_them() -> list[Mailbox]:
    """Those that can be opened now. What an account that is disabled had stays as it was fetched last."""
    return [Mailbox(*row) for row in ask(QUESTION)]


def _command(place: str, name: str, *words: str) -> list[str]:
    """One of Dovecot's commands on the mailbox that lies at a place of this host."""
    return ["doveadm", "-f", "tab", "-c", f"{CONFIGURATION}/dovecot.conf", "-o", f"mail_home={place}", *name.split(), "--no-userdb-lookup", *words]


def _environment(address: str, place: str) -> dict[str, str]:
    """By it doveadm knows whose mailbox it is."""
    return {**os.environ, "USER": address, "HOME": place}


def doveadm(address: str, place: str, name: str, *words: str) -> subprocess.CompletedProcess[str]:
    """Run such a command.

    :raises Problem: it does not end
    """
    try:
        return subprocess.run(_command(place, name, *words), env=_environment(address, place), stdin=subprocess.DEVNULL, capture_output=True, text=True,
                              errors="replace", timeout=PATIENCE, check=False)
    except subprocess.TimeoutExpired:
        raise Problem(f"{address}: no end after {PATIENCE} s.") from None


def told(address: str, place: str, name: str, *words: str) -> list[list[str]]:
    """The rows that one of Dovecot's commands prints.

    :raises Problem: it fails
    """
    done = doveadm(address, place, name, *words)
    if done.returncode:
        raise Problem(f"{address}: {name} failed: {reason(done)}")
    return [line.split("\t") for line in done.stdout.splitlines()]


def reason(done: subprocess.CompletedProcess[str]) -> str:
    """What a command says about its failure, in one line."""
    return " ".join((done.stderr or done.stdout).split())[-500:] or f"exit code {done.returncode}"


def _with_service(settings: Settings, mailbox: Mailbox, place: str, words: tuple[str, ...], attempts: int = ATTEMPTS) -> None:
    """Exchange a mailbox with the service.

    :param words: how; a command of Dovecot's with its options
    :raises Problem: it could not be done
    """
    os.makedirs(place, mode=0o700, exist_ok=True)
    for attempt in range(1, attempts + 1):
        done = doveadm(mailbox.address, place, *words, "-T", str(SILENCE), f"tcps:{mailbox.seat}:{settings.port}")
        # It fails also where somebody changed a folder meanwhile.
        if not done.returncode:
            return
        if attempt == attempts:
            raise Problem(f"{mailbox.address}: {reason(done)}")
        # A seat whose mailserver died is with another one by then.
        time.sleep(attempt)


def fetch(settings: Settings, mailbox: Mailbox, place: str = "") -> None:
    """Make a copy of a mailbox equal to what the service has.

    :param place: of the copy, if not the usual one
    :raises Problem: it could not be fetched
    """
    place = place or settings.mailbox(mailbox.name)
    try:
        _with_service(settings, mailbox, place, FETCH)
    except Problem as problem:
        # Nobody answers, or the copy is damaged.
        try:
            renew(settings, mailbox, place)
        except Problem:
            raise problem from None


def renew(settings: Settings, mailbox: Mailbox, place: str = "") -> None:
    """Fetch a whole mailbox, for Dovecot fetches only what is new, and trusts that it has the rest. The old copy stays until the new one is there.

    :param place: of the copy, if not the usual one
    :raises Problem: it could not be fetched
    """
    place = place or settings.mailbox(mailbox.name)
    with tempfile.TemporaryDirectory(prefix="mailbox-", dir=settings.work) as work:
        _with_service(settings, mailbox, f"{work}/new", FETCH, attempts=1)
        os.rename(place, f"{work}/old")
        os.rename(f"{work}/new", place)


def send(settings: Settings, mailbox: Mailbox) -> None:
    """Add to the service what our copy of a mailbox has and the service has not. What was changed there meanwhile stays changed.

    :raises Problem: it could not be sent
    """
    _with_service(settings, mailbox, settings.mailbox(mailbox.name), ("sync", "-1"))


Messages = dict[str, collections.Counter[str]]


def messages(address: str, place: str, query: list[str]) -> Messages:
    """``{folder: {guid: how often}}`` of the messages that a query finds; all of them if it is empty.

    :raises Problem: Dovecot does not understand the query
    """
    found: Messages = {}
    for folder, guid in told(address, place, "fetch", "mailbox guid", *(query or ["all"]))[1:]:
        found.setdefault(folder, collections.Counter())[guid] += 1
    return found


def forget(settings: Settings) -> None:
    """Remove the copies of mailboxes that the service has removed for good. The archive has them for as long as its tiers say.

    :raises Problem: no database answers
    """
    for (name,) in ask(GONE):
        if NAME.fullmatch(name):
            shutil.rmtree(settings.mailbox(name), ignore_errors=True)


def digests(address: str, place: str) -> dict[str, str]:
    """``{folder: checksum}`` over all messages of each folder with their flags and times.

    :raises Problem: a message cannot be read
    """
    found = {}
    for (folder,) in told(address, place, "mailbox list")[1:]:
        command = _command(place, "fetch", "guid uid flags date.received text", "mailbox", folder)
        # Not a second pipe: doveadm has a line for each damaged message, and would wait for good when nobody reads them.
        with tempfile.TemporaryFile() as errors:
            with subprocess.Popen(command, env=_environment(address, place), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=errors) as reader:
                assert reader.stdout
                whole = hashlib.sha256()
                while piece := reader.stdout.read(1 << 20):
                    whole.update(piece)
            errors.seek(0)
            said = errors.read().decode(errors="replace")
        if reader.returncode:
            raise Problem(f"{address}: {folder} cannot be read: {' '.join(said.split())[-300:]}")
        found[folder] = whole.hexdigest()
    return found


def size(place: str) -> int:
    """Bytes below a folder."""
    return sum(os.lstat(os.path.join(folder, name)).st_size for folder, _folders, names in os.walk(place) for name in names)
