"""Runs doveadm: on a copy on this host, and on the primary of a seat. ha_mail.doveadm builds the arguments."""

from __future__ import annotations

import base64
import contextlib
import dataclasses
import functools
import hashlib
import json
import os
import re
import socket
import ssl
import struct
import subprocess
import tempfile
from collections.abc import Iterator, Sequence

from ha_mail import Problem, doveadm, tls
from ha_mail.transfer.settings import CONFIGURATION, Settings

CONNECT_SECONDS = 3
SILENCE_SECONDS = 20
# A busy server reads at least so many messages a second, and says nothing meanwhile.
MESSAGES_PER_SECOND = 100
LOCAL_TIMEOUT_SECONDS = 6 * 3600
# dsync's exit code if a folder changed while it ran.
CHANGED = 2
ESCAPES = {b"\1": b"\0011", b"\0": b"\0010", b"\t": b"\1t", b"\r": b"\1r", b"\n": b"\1n"}
# The only formatter that prints a message as it is.
PAGE = re.compile(rb"(?:\f\n)?mailbox-guid: ([0-9a-f]{32})\nuid: ([0-9]+)\nsize.physical: ([0-9]+)\ntext:\n")
PACKET = struct.Struct(">BI")


class Unreachable(Problem):
    """The connection to a seat failed."""


class Silent(Unreachable):
    """A seat did not answer in time."""


class Refused(Problem):
    """A command failed on the server."""

    def __init__(self, text: str, code: str) -> None:
        super().__init__(text)
        self.code = code


def escape(value: bytes) -> bytes:
    """A value in doveadm's protocol, which separates values by tabs and ends a command with a line feed."""
    for plain, escaped in ESCAPES.items():
        value = value.replace(plain, escaped)
    return value


def unescape(value: bytes) -> bytes:
    """The reverse of :func:`escape`."""
    for plain, escaped in reversed(ESCAPES.items()):
        value = value.replace(escaped, plain)
    return value


class Unreadable(Problem):
    """A copy on this host is damaged."""


def one_line(text: str) -> str:
    """The end of what a program said, without the backtrace that follows the cause."""
    return " ".join(re.sub(r"(?m)^.*Raw backtrace: .*$", "", text).split())[-500:]


@dataclasses.dataclass(frozen=True)
class Local:
    """A mailbox in a directory of this host."""

    user: str
    home: str

    def _command(self, name: str, values: Sequence[str], options: Sequence[str], output: str) -> list[str]:
        return doveadm.command(
            name,
            *values,
            options=["--no-userdb-lookup", *options],
            output=output,
            settings=[f"mail_home={self.home}"],
            configuration=f"{CONFIGURATION}/dovecot.conf",
        )

    def _environment(self) -> dict[str, str]:
        return {**os.environ, "USER": self.user, "HOME": self.home}

    def attempt(self, name: str, *values: str, options: Sequence[str] = ()) -> subprocess.CompletedProcess[str]:
        """Run a command, however it ends."""
        try:
            return subprocess.run(
                self._command(name, values, options, "json"),
                env=self._environment(),
                stdin=subprocess.DEVNULL,
                capture_output=True,
                encoding="utf-8",
                errors="replace",
                timeout=LOCAL_TIMEOUT_SECONDS,
                check=False,
            )
        except subprocess.TimeoutExpired:
            raise Problem(f"doveadm {name} did not end within {LOCAL_TIMEOUT_SECONDS} s.") from None

    def rows(self, _columns: int, name: str, *values: str, options: Sequence[str] = ()) -> list[list[str]]:
        """What a command prints.

        :raises Problem: it fails
        """
        done = self.attempt(name, *values, options=options)
        if done.returncode:
            raise Unreadable(f"the copy in the backup cannot be read: doveadm {name}: {one_line(done.stderr)}")
        return [[str(value) for value in row.values()] for row in json.loads(done.stdout.strip() or "[]")]

    def checksums(self) -> dict[tuple[str, int], str]:
        """``{(folder GUID, UID): SHA-256 of the text}``."""
        return {(folder, uid): hashlib.sha256(text).hexdigest() for folder, uid, text in self.texts("all")}

    def texts(self, *query: str) -> Iterator[tuple[str, int, bytes]]:
        """The folder GUID, UID and text of each message that a search query finds. The caller has to read them all."""
        command, head_lines = self._command("fetch", ["mailbox-guid uid size.physical text", *query], (), "pager"), 4
        # Not a second pipe: doveadm writes a line for each damaged message, and would block.
        with tempfile.TemporaryFile() as errors:
            with subprocess.Popen(
                command, env=self._environment(), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=errors
            ) as reader:
                assert reader.stdout
                while head := b"".join(reader.stdout.readline() for _line in range(head_lines)):
                    if not (fields := PAGE.fullmatch(head)):
                        reader.kill()
                        break
                    yield fields[1].decode(), int(fields[2]), reader.stdout.read(int(fields[3]))
                    head_lines = 5  # with the form feed between messages
            errors.seek(0)
            said = errors.read().decode(errors="replace")
        if reader.returncode or head:
            raise Unreadable(f"the copy in the backup cannot be read: {one_line(said)}")


@functools.cache
def tls_context(directory: str, with_certificate: bool = False) -> ssl.SSLContext:
    """Trusts only the internal CA."""
    return tls.mutual(directory) if with_certificate else tls.trusting(f"{directory}/ca.crt")


def connect(context: ssl.SSLContext, host: str, port: int) -> ssl.SSLSocket:
    """A TLS connection to a seat."""
    with socket.create_connection((host, port), CONNECT_SECONDS) as plain:
        plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        # A node that loses its power or the address sends no reset.
        plain.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
        for option, value in ((socket.TCP_KEEPIDLE, 2), (socket.TCP_KEEPINTVL, 2), (socket.TCP_KEEPCNT, 5)):
            plain.setsockopt(socket.IPPROTO_TCP, option, value)
        plain.settimeout(SILENCE_SECONDS / 2)
        return context.wrap_socket(plain, server_hostname=host)


class Remote:
    """A mailbox on the primary of its seat, by doveadm's TCP protocol. One connection serves all commands."""

    def __init__(self, settings: Settings, seat: str, user: str) -> None:
        self.settings, self.seat, self.user = settings, seat, user
        self.silence_seconds: float = SILENCE_SECONDS
        self._socket: ssl.SSLSocket | None = None
        self._errors = b""

    def open(self) -> ssl.SSLSocket:
        """Connect and log in, unless that is done."""
        if not self._socket:
            self._socket = connect(tls_context(self.settings.tls), self.seat, self.settings.port)
            self._input = self._socket.makefile("rb")
            # From version 1.1 on the answers are packets of two channels: the output and the log.
            self._socket.sendall(b"VERSION\tdoveadm-server\t1\t2\n")
            self._input.readline()
            self._input.readline()
            self._socket.sendall(b"PLAIN\t" + base64.b64encode(f"\0doveadm\0{self.settings.password}".encode()) + b"\n")
            if self._input.readline() != b"+\n":
                raise ConnectionError("doveadm did not accept the login")
        return self._socket

    def close(self) -> None:
        """The next command connects again."""
        if self._socket:
            self._input.close()
            self._socket.close()
        self._socket = None

    def _output(self) -> bytes:
        while True:
            header = self._input.read(PACKET.size)
            if len(header) < PACKET.size:
                raise ConnectionError("the connection was closed")
            channel, size = PACKET.unpack(header)
            content = self._input.read(size)
            if not channel:
                return content
            self._errors = (self._errors + content)[-2000:]

    @contextlib.contextmanager
    def _connected(self) -> Iterator[ssl.SSLSocket]:
        self._errors = b""
        try:
            yield self.open()
        except OSError as error:
            self.close()
            kind = Silent if isinstance(error, TimeoutError) else Unreachable
            raise kind(f"{self.seat} does not answer ({error}). {self._said()}".strip()) from None

    def _said(self) -> str:
        # The first byte of a line is its level.
        return one_line(" ".join(line[1:].decode(errors="replace") for line in self._errors.split(b"\n")))

    def ping(self) -> None:
        """:raises Unreachable: no Dovecot answers at the seat"""
        with self._connected():
            self.close()

    def values(
        self, name: str, *values: str, options: Sequence[str] = (), text: bytes | None = None
    ) -> Iterator[bytes]:
        """The values that a command prints, one by one. The caller has to read them all.

        :param text: its standard input
        :raises Problem: it fails
        """
        words = ["", self.user, name, *doveadm.arguments(values, options)]
        request = b"\t".join(escape(word.encode()) for word in words) + b"\n"
        if text is not None:
            request += re.sub(rb"(?m)^\.", b"..", text) + b"\r\n.\r\n"
        with self._connected() as connection:
            connection.settimeout(self.silence_seconds)
            connection.sendall(request)
            unfinished, ending = list[bytes](), b""
            while not ending:
                content, line_end, rest = self._output().partition(b"\n")
                *finished, last = content.split(b"\t")
                for piece in finished:
                    yield unescape(b"".join([*unfinished, piece]))
                    unfinished = []
                unfinished.append(last)
                ending = line_end + rest
            while ending.count(b"\n") < 2:
                ending += self._output()
        if (code := ending.split(b"\n")[1].decode(errors="replace")) != "+":
            raise Refused(f"doveadm {name} failed on {self.seat}: {self._said() or code}", code.lstrip("-"))

    def rows(self, columns: int, name: str, *values: str, options: Sequence[str] = ()) -> list[list[str]]:
        """What a command prints, as rows of so many values."""
        found = [value.decode(errors="replace") for value in self.values(name, *values, options=options)]
        return [found[start : start + columns] for start in range(0, len(found), columns or 1)]

    def order(self, name: str, *values: str) -> None:
        """Run a command that is not about a mailbox. It prints after its result, so the connection is closed."""
        try:
            list(self.values(name, *values))
        except Refused as refusal:
            if refusal.code != "NOTFOUND":
                raise
        finally:
            self.close()

    def checksums(self) -> dict[tuple[str, int], str]:
        """As :meth:`Local.checksums`."""
        return {(folder, uid): hashlib.sha256(text).hexdigest() for folder, uid, text in self.texts("all")}

    def texts(self, *query: str) -> Iterator[tuple[str, int, bytes]]:
        """As :meth:`Local.texts`."""
        values = self.values("fetch", "mailbox-guid uid text", *query)
        return ((folder.decode(), int(uid), text) for folder, uid, text in zip(values, values, values, strict=False))
