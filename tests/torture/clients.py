"""Connections to the service through a VIP, with the certificate verified. Runs on the node `outside`."""

import base64
import contextlib
import copy
import imaplib
import poplib
import random
import re
import smtplib
import socket
import ssl
import time
from collections.abc import Callable
from typing import Any, TypeVar

from . import messages

TIMEOUT_SECONDS = 15
# With two sites: how long a client waits for a login before it tries the next address, and then avoids this one.
LOGIN_SECONDS, AVOID_SECONDS = 5, 10

Session = TypeVar("Session", smtplib.SMTP, "Pop3", "Imap", "Sieve")


class Refused(Exception):
    """The server answered NO."""


class Unconfirmed(Exception):
    """The server answered OK, but not for all messages of the command."""


ERRORS = (OSError, EOFError, imaplib.IMAP4.error, poplib.error_proto, Refused, Unconfirmed)


def quote(text: str) -> str:
    """A quoted string of IMAP or ManageSieve."""
    return '"' + text.replace("\\", "\\\\").replace('"', '\\"') + '"'


def unquote(text: str) -> str:
    """The value of a quoted string or an atom."""
    return re.sub(r"\\(.)", r"\1", text[1:-1]) if text.startswith('"') else text


def expand(uid_set: str) -> list[int]:
    """The UIDs of a set such as 3:5,9."""
    ranges = [[int(end) for end in part.split(":")] for part in uid_set.split(",")]
    return [uid for ends in ranges for uid in range(min(ends), max(ends) + 1)]


class Account:
    """Opens logged-in connections. `settings` has vips, name, ca, address, password, and optionally two_sites."""

    def __init__(self, settings: dict[str, Any]) -> None:
        self.vips, self.name = settings["vips"], settings["name"]
        self.address, self.password = settings["address"], settings["password"]
        self.context = ssl.create_default_context(cadata=settings["ca"])
        self.two_sites, self.timeout_seconds = settings.get("two_sites", False), TIMEOUT_SECONDS
        self.avoided_until = dict.fromkeys(self.vips, 0.0)

    def using(self, password: str, member: str = "") -> "Account":
        """The same mailbox, opened with an app password or by a member."""
        other = copy.copy(self)
        other.address, other.password = f"{self.address}*{member}" if member else self.address, password
        return other

    def open(self, log_in: Callable[["Account"], Session]) -> Session:
        """A session. With two sites, one of which may be closed or dead, it is at the first address that gives one."""
        if not self.two_sites:
            return log_in(self)
        now = time.monotonic()
        *others, last = sorted(random.sample(self.vips, len(self.vips)), key=lambda vip: self.avoided_until[vip] > now)
        for vip in others:
            with contextlib.suppress(*ERRORS):
                return self._open_at(vip, log_in)
        return self._open_at(last, log_in)

    def _open_at(self, vip: str, log_in: Callable[["Account"], Session]) -> Session:
        pinned = copy.copy(self)
        pinned.vips, pinned.timeout_seconds = [vip], LOGIN_SECONDS
        try:
            session = log_in(pinned)
        except ERRORS:
            self.avoided_until[vip] = time.monotonic() + AVOID_SECONDS
            raise
        if session.sock:
            session.sock.settimeout(self.timeout_seconds)
        return session

    def connect(self, port: int, tls: bool = True) -> socket.socket:
        """A connection to any VIP."""
        plain = socket.create_connection((random.choice(self.vips), port), self.timeout_seconds)
        return self.context.wrap_socket(plain, server_hostname=self.name) if tls else plain

    def smtp(self, submission: bool) -> smtplib.SMTP:
        """An SMTP session: authenticated on port 465, or as a foreign server on port 25."""
        client = smtplib.SMTP(local_hostname="mx.foreign.test")
        client.sock = self.connect(465 if submission else 25, tls=submission)
        if client.getreply()[0] != 220:
            raise Refused("no greeting")
        client.ehlo()
        if submission:
            client.user, client.password = self.address, self.password
            client.auth("PLAIN", client.auth_plain)
        return client


class Pop3(poplib.POP3):
    """A POP3 session."""

    def __init__(self, account: Account) -> None:
        self.account = account
        super().__init__(account.name)
        self.user(account.address)
        self.pass_(account.password)

    def _create_socket(self, _timeout: float) -> socket.socket:
        return self.account.connect(995)


class Imap(imaplib.IMAP4):
    """An IMAP session whose methods raise unless the answer is OK."""

    def __init__(self, account: Account) -> None:
        self.account = account
        super().__init__(account.name)
        self.login(account.address, account.password)

    def _create_socket(self, _timeout: float) -> socket.socket:
        return self.account.connect(993)

    @staticmethod
    def ok(answer: tuple[str, Any]) -> Any:
        """The data of an answer."""
        if answer[0] != "OK":
            raise Refused(str(answer[1]))
        return answer[1]

    def folders(self, subscribed: bool = False) -> list[str]:
        """The folders that can be selected, or the subscriptions."""
        names = []
        for entry in filter(None, self.ok(self.lsub() if subscribed else self.list())):
            line = entry[0].decode() if isinstance(entry, tuple) else entry.decode()
            attributes, _, name = line.partition(') "/" ')
            if subscribed or not re.search(r"\\(Noselect|NonExistent)", attributes, re.IGNORECASE):
                names.append(entry[1].decode() if isinstance(entry, tuple) else unquote(name))
        return sorted(names)

    def messages_in(self, folder: str, bodies: bool = False) -> list[dict[str, Any]]:
        """Select a folder and return its messages: token, uid, uidvalidity, flags, and with `bodies` also intact."""
        count = int(self.ok(self.select(quote(folder)))[-1])
        uidvalidity = int(self.response("UIDVALIDITY")[1][-1])
        section = "" if bodies else f"HEADER.FIELDS ({messages.HEADER})"
        entries = self.ok(self.uid("FETCH", "1:*", f"(UID FLAGS BODY.PEEK[{section}])")) if count else []
        found = []
        for entry in entries:
            if isinstance(entry, tuple):
                uid, flags = re.findall(r"UID (\d+) FLAGS \(([^)]*)\)", entry[0].decode())[0]
                found.append(
                    {
                        "token": messages.token_in(entry[1]),
                        "uid": int(uid),
                        "uidvalidity": uidvalidity,
                        "flags": messages.stored_flags(flags),
                    }
                    | ({"intact": messages.is_intact(entry[1])} if bodies else {})
                )
        return found


class Sieve:
    """A ManageSieve session (RFC 5804)."""

    def __init__(self, account: Account) -> None:
        credentials = base64.b64encode(f"\0{account.address}\0{account.password}".encode()).decode()
        self.sock = account.connect(4190, tls=False)
        self.file = self.sock.makefile("rb")
        self.answer()
        self.command("STARTTLS")
        self.sock = account.context.wrap_socket(self.sock, server_hostname=account.name)
        self.file = self.sock.makefile("rb")
        self.answer()
        self.command(f'AUTHENTICATE "PLAIN" "{credentials}"')

    def answer(self) -> list[str]:
        """The lines and literals before OK."""
        lines = []
        while not (line := self.file.readline().decode()).startswith("OK"):
            if not line or line.startswith("BYE"):
                raise EOFError(line)
            if line.startswith("NO"):
                raise Refused(line.strip())
            literal = re.fullmatch(r"\{(\d+)\}\r\n", line)
            lines.append(self.file.read(int(literal[1])).decode() if literal else line.strip())
        return lines

    def command(self, line: str) -> list[str]:
        """Send a command and return its answer."""
        self.sock.sendall(line.encode() + b"\r\n")
        return self.answer()

    def scripts(self) -> dict[str, bool]:
        """For each script, whether it is the active one."""
        return {unquote(line.removesuffix(" ACTIVE")): line.endswith(" ACTIVE") for line in self.command("LISTSCRIPTS")}

    def close(self) -> None:
        """Drop the connection."""
        self.file.close()
        self.sock.close()
