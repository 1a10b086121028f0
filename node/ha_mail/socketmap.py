"""The server side of socketmap_table(5): requests and replies are netstrings."""

import asyncio
import contextlib
import socket
from collections.abc import Awaitable, Callable

MAX_REQUEST_BYTES = 10000


async def _read_key(reader: asyncio.StreamReader) -> str:
    length = (await reader.readuntil(b":"))[:-1]
    if not length.isdigit() or int(length) > MAX_REQUEST_BYTES:
        raise ValueError("invalid length")
    request = await reader.readexactly(int(length) + 1)
    if not request.endswith(b","):
        raise ValueError("no final comma")
    return request[:-1].decode(errors="replace").partition(" ")[2]


async def start(listener: socket.socket, lookup: Callable[[str], Awaitable[str]]) -> asyncio.Server:
    """Serve all connections concurrently. Any error closes the connection, so that Postfix defers."""

    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with contextlib.closing(writer), contextlib.suppress(ConnectionError):
            while True:
                try:
                    key = await _read_key(reader)
                except (ValueError, EOFError, asyncio.LimitOverrunError):
                    return
                reply = (await lookup(key)).encode()
                writer.write(b"%d:%b," % (len(reply), reply))
                await writer.drain()

    # start_unix_server would delete systemd's socket file when it ends.
    return await asyncio.start_server(serve, sock=listener, backlog=socket.SOMAXCONN)
