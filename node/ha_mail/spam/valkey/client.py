"""A client for RESP2, Valkey's protocol. Importing python3-redis would take more memory than the server does."""

import io
import socket
from collections.abc import Sequence
from typing import Any

from ha_mail import Problem
from ha_mail.tls import mutual

Command = Sequence[str | bytes | int]
# When the data set was created empty, in seconds since the epoch; 0 after a restore. Because of this key, only a server
# that has never been in sync is empty.
CREATED_KEY = b"ha-mail:created"
MAX_STRING_BYTES = 64 << 20


def encode(command: Command) -> bytes:
    """Return an array of bulk strings."""
    parts = [part if isinstance(part, bytes) else str(part).encode() for part in command]
    return b"*%d\r\n" % len(parts) + b"".join(b"$%d\r\n%b\r\n" % (len(part), part) for part in parts)


def decode(stream: io.BufferedIOBase) -> Any:
    """Read one value: bytes, an integer, None or a list.

    :raises ValueError: it is an error reply, malformed or truncated
    """
    line = stream.readline(4096)
    if not line.endswith(b"\r\n"):
        raise ValueError("unexpected end of data")
    kind, text = line[:1], line[1:-2]
    if kind == b"+":
        return text
    if kind not in b":*$":
        raise ValueError(text.decode(errors="replace"))
    number = int(text)
    if kind == b":":
        return number
    if number < 0:
        return None
    if kind == b"*":
        return [decode(stream) for _ in range(number)]
    data = stream.read(min(number, MAX_STRING_BYTES) + 2)
    if data[number:] != b"\r\n":
        raise ValueError(f"a string of {number} bytes is truncated or too long")
    return data[:number]


class Client:
    """A connection that opens on demand. Every failure closes it and raises Problem."""

    def __init__(
        self,
        address: str | tuple[str, int],
        login: Sequence[str],
        tls: str = "",
        source: str = "",
        timeout: float = 1,
        *,
        identity: str = "node",
    ) -> None:
        self._identity = identity
        self._address, self._login, self._tls, self._source, self._timeout = address, login, tls, source, timeout
        self._connection: tuple[socket.socket, io.BufferedReader] | None = None

    def _connect(self) -> tuple[socket.socket, io.BufferedReader]:
        if isinstance(self._address, str):
            connection = socket.socket(socket.AF_UNIX)
            connection.settimeout(self._timeout)
            connection.connect(self._address)
        else:
            source = (self._source, 0) if self._source else None
            connection = socket.create_connection(self._address, self._timeout, source)
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            if self._tls:
                # A context for each connection picks up renewed certificates.
                context = mutual(self._tls, identity=self._identity)
                connection = context.wrap_socket(connection, server_hostname=self._address[0])
        replies = connection.makefile("rb")
        connection.sendall(encode(["AUTH", *self._login]))
        decode(replies)
        return connection, replies

    def pipeline(self, commands: Sequence[Command]) -> list[Any]:
        """Send all commands, then read their replies."""
        try:
            connection, replies = self._connection = self._connection or self._connect()
            connection.sendall(b"".join(map(encode, commands)))
            return [decode(replies) for _ in commands]
        except (OSError, ValueError) as error:
            for part in self._connection or ():
                part.close()
            self._connection = None
            where = self._address if isinstance(self._address, str) else "{} port {}".format(*self._address)
            raise Problem(f"{where}: {error}") from error

    def query(self, *commands: Command) -> list[Any]:
        """Run repeatable commands, and reconnect if needed: Sentinel disconnects all clients at a failover."""
        was_connected = bool(self._connection)
        try:
            return self.pipeline(commands)
        except Problem as problem:
            if not was_connected or isinstance(problem.__cause__, TimeoutError):
                raise
        return self.pipeline(commands)

    def call(self, *command: str | bytes | int) -> Any:
        """Run one command."""
        return self.pipeline([command])[0]

    def info(self, *sections: str) -> dict[str, str]:
        """Return the fields of INFO."""
        return dict(line.split(":", 1) for line in self.call("INFO", *sections).decode().splitlines() if ":" in line)
