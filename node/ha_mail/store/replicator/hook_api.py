"""HTTP on the loopback interface: requests of the hook in Dovecot, the status, and the metrics.

POST /open, /changed, /committed    with the body "SECRET SEAT MAILBOX"; /committed waits for the replica
    X-Folder: UIDVALIDITY NAME      optional: the only folder that changed. The name is in UTF-8, as hexadecimal digits
GET /, /metrics
"""

from __future__ import annotations

import base64
import contextlib
import hmac
import json
import re
import socket
import socketserver
from typing import BinaryIO

from ha_mail import Problem, log
from ha_mail.mailboxes import NAME
from ha_mail.store.replicator import status, wire
from ha_mail.store.replicator.home import Named
from ha_mail.store.replicator.primary import Primary
from ha_mail.store.replicator.seats import Seats

MAX_LINE_BYTES, MAX_HEADERS = 1024, 50
IDLE_SECONDS = 30
# The address arrives before the promotion, and a handover with few sessions may take two seconds.
PROMOTION_WAIT_SECONDS = 3.0

Response = tuple[int, str]


def _shifted(found: re.Match[str]) -> str:
    return "&" + base64.b64encode(found[0].encode("utf-16-be"), b"+,").decode().rstrip("=") + "-"


def _named(header: bytes) -> Named:
    """Dovecot stores a folder under its name in modified UTF-7 (RFC 3501, 5.1.3)."""
    try:
        uidvalidity, digits = header.decode().split()
        name = bytes.fromhex(digits).decode()
        return frozenset({(re.sub("[^ -~]+", _shifted, name.replace("&", "&-")), int(uidvalidity))})
    except ValueError:
        return None


def read_request(stream: BinaryIO) -> tuple[str, str, bytes, Named] | None:
    """http.server would cost as much CPU time as the sync."""
    start, length, named = stream.readline(MAX_LINE_BYTES).split(), 0, None
    for _header in range(MAX_HEADERS):
        name, _, value = stream.readline(MAX_LINE_BYTES).partition(b":")
        if not name.strip():
            break
        if name.lower() == b"content-length":
            length = int(value)
        elif name.lower() == b"x-folder":
            named = _named(value)
    if len(start) != 3 or not 0 <= length <= MAX_LINE_BYTES:
        return None
    return start[0].decode(), start[1].decode(), stream.read(length), named


def _post(primary: Primary, seats: Seats, secret: str, path: str, body: bytes, *, named: Named) -> Response:
    fields = body.decode(errors="replace").split()
    if len(fields) != 3 or not hmac.compare_digest(fields[0].encode(), secret.encode()):
        return 403, "expected a request of Dovecot's hook"
    seat, mailbox = fields[1:]
    if seat not in primary.table.states or not NAME.fullmatch(mailbox):
        return 503, f"found the seat {seat} and the mailbox {mailbox}, expected ones of this site"
    try:
        if path != "/open":
            primary.changed(mailbox, seat, wait=path == "/committed", named=named)
        elif seats.wait_until_serving(seat, PROMOTION_WAIT_SECONDS):
            primary.open(mailbox, seat)
        else:
            return 503, f"{seat} is not served here: {primary.table.states[seat].refused or 'this node is a replica'}"
    except wire.Unavailable as error:
        return 503, str(error)
    except Exception as error:  # one bad mailbox must not stop the others
        log.error(f"{mailbox}: {path[1:]} failed: {type(error).__name__}: {error}")
        return 503, f"{type(error).__name__}: {error}"
    return 200, ""


def _get(primary: Primary, seats: Seats, path: str) -> Response:
    if path == "/":
        return 200, json.dumps(status.collect(primary, seats))
    if path == "/metrics":
        return 200, status.metrics(status.collect(primary, seats))
    return 404, "there are / and /metrics\n"


def server(primary: Primary, seats: Seats, secret: str) -> socketserver.TCPServer:
    """A server that is ready to run.

    :raises Problem: the port is taken, which also keeps a second service from starting
    """

    class Handler(socketserver.StreamRequestHandler):
        timeout = IDLE_SECONDS
        disable_nagle_algorithm = True

        def handle(self) -> None:
            with contextlib.suppress(OSError, ValueError):
                while request := read_request(self.rfile):  # type: ignore[arg-type]
                    method, path, body, named = request
                    code, text = (
                        _post(primary, seats, secret, path, body, named=named)
                        if method == "POST"
                        else _get(primary, seats, path)
                    )
                    kind = "application/json" if path == "/" else "text/plain; version=0.0.4"
                    content = text.encode(errors="replace")
                    self.wfile.write(
                        f"HTTP/1.1 {code} {'OK' if code == 200 else 'Error'}\r\nContent-Type: {kind}\r\n"
                        f"Content-Length: {len(content)}\r\n\r\n".encode()
                        + content
                    )

    class Server(socketserver.ThreadingTCPServer):
        allow_reuse_address = daemon_threads = True
        request_queue_size = socket.SOMAXCONN

    port = primary.settings.port
    try:
        return Server(("127.0.0.1", port), Handler)
    except OSError as error:
        raise Problem(
            f"port {port}: {error.strerror}, expected it to be free. Does the service run already? "
            '"replicator status" tells.'
        ) from None
