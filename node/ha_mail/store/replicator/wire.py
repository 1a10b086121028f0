"""Requests between mail servers, over UNIX sockets; stunnel carries them across the network.

A frame is a magic word, the length of a JSON header, the header, and the binary parts whose sizes it lists.
"""

from __future__ import annotations

import contextlib
import json
import socket
import struct
import threading
import time
from typing import Any

MAGIC = b"HAR3"
PREFIX = struct.Struct(">4sI")
# Shorter than the time after which stunnel and the other side drop an idle connection.
MAX_IDLE_SECONDS = 120
# A request may have to read a whole mailbox. A dead peer is noticed by the heartbeat, which aborts the request.
REQUEST_TIMEOUT_SECONDS = 1800
_encode = json.JSONEncoder(separators=(",", ":"), check_circular=False).encode


class Unavailable(Exception):
    """The other node does not answer, or cannot take any mailbox now."""


class Failed(Exception):
    """The other node could not do this one request."""


def send(connection: socket.socket, header: dict[str, Any], contents: list[bytes]) -> None:
    """Write one frame."""
    text = _encode({**header, "sizes": [len(content) for content in contents]}).encode()
    connection.sendall(b"".join([PREFIX.pack(MAGIC, len(text)), text, *contents]))


def _read(connection: socket.socket, size: int) -> bytearray:
    buffer = bytearray(size)
    view = memoryview(buffer)
    while view:
        received = connection.recv_into(view)
        if not received:
            raise ConnectionError("the connection was closed")
        view = view[received:]
    return buffer


def receive(connection: socket.socket) -> tuple[dict[str, Any], list[bytes]]:
    """Read one frame."""
    magic, size = PREFIX.unpack(_read(connection, PREFIX.size))
    if magic != MAGIC:
        raise ConnectionError("the other side speaks another protocol; upgrade all mail servers")
    header, contents, offset = json.loads(_read(connection, size)), [], 0
    body = memoryview(_read(connection, sum(header["sizes"])))
    for size in header["sizes"]:
        contents.append(bytes(body[offset : offset + size]))
        offset += size
    return header, contents


class Client:
    """Connections to one node, kept open between requests. Any number of threads may call."""

    def __init__(self, path: str, sender: str) -> None:
        self.path, self.sender = path, sender
        self._lock = threading.Lock()
        self._idle: list[tuple[socket.socket, float]] = []
        self._busy: set[socket.socket] = set()

    def _take(self) -> socket.socket:
        with self._lock:
            while self._idle and time.monotonic() - self._idle[0][1] > MAX_IDLE_SECONDS:
                self._idle.pop(0)[0].close()
            while self._idle:
                connection = self._idle.pop()[0]
                connection.setblocking(False)
                with contextlib.suppress(OSError):
                    try:
                        connection.recv(1)
                    except BlockingIOError:  # neither closed nor out of step
                        self._busy.add(connection)
                        return connection
                connection.close()
        connection = socket.socket(socket.AF_UNIX)
        try:
            connection.settimeout(1)
            connection.connect(self.path)
        except OSError:
            connection.close()
            raise
        with self._lock:
            self._busy.add(connection)
        return connection

    def call(
        self,
        operation: str,
        arguments: dict[str, Any],
        contents: list[bytes] | None = None,
        timeout: float | None = REQUEST_TIMEOUT_SECONDS,
    ) -> tuple[Any, list[bytes]]:
        """Send a request and return the result and its binary parts."""
        connection = None
        try:
            connection = self._take()
            connection.settimeout(timeout)
            send(connection, {"operation": operation, "sender": self.sender, "arguments": arguments}, contents or [])
            header, contents = receive(connection)
        except (OSError, ValueError) as error:
            if connection:
                with self._lock:
                    self._busy.discard(connection)
                connection.close()
            raise Unavailable(f"no answer from {self.path}: {error}") from error
        with self._lock:
            self._busy.discard(connection)
            self._idle.append((connection, time.monotonic()))
        if "error" in header:
            kinds = {"unavailable": Unavailable, "missing": FileNotFoundError}
            raise kinds.get(header["kind"], Failed)(header["error"])
        return header["result"], contents

    def abort(self) -> None:
        """End all requests under way, and drop the idle connections."""
        with self._lock:
            for connection in self._busy:
                with contextlib.suppress(OSError):
                    connection.shutdown(socket.SHUT_RDWR)
            while self._idle:
                self._idle.pop()[0].close()
