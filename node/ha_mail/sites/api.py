"""HTTPS between the daemons and the commands of both sites, with the nodes' certificates on both sides.

GET /status       for any node of the cluster
POST /OPERATION   only for mail servers and database nodes; the body has the arguments
"""

from __future__ import annotations

import concurrent.futures
import http.client
import json
import time
from collections.abc import Callable, Iterable, Mapping
from typing import Any

from ha_mail import Problem, http_server, tls
from ha_mail.sites.rules import Status
from ha_mail.sites.settings import Settings

STATUS_TIMEOUT_SECONDS, IDLE_SECONDS = 3.0, 30.0
MAX_BODY_BYTES = 256 << 20


class Unreachable(Problem):
    """A node does not answer."""


class Server(http_server.Server):
    """A thread for each connection."""

    def __init__(
        self, settings: Settings, status: Callable[[], Status], operations: Mapping[str, Callable[..., Any]]
    ) -> None:
        self.status, self.operations, self.tls = status, operations, tls.mutual(settings.tls_dir, server=True)
        self.trusted = {settings.fqdn(name).lower() for name in settings.own.nodes + settings.other.nodes}
        address = (settings.own.mailservers | settings.own.databases)[settings.node]
        super().__init__((address, settings.ports["site_agent"]), _Handler)

    def handle_error(self, request: object, client_address: object) -> None:
        """The client reports a connection that broke."""


class _Handler(http_server.Handler):
    server: Server

    def setup(self) -> None:
        self.request.settimeout(IDLE_SECONDS)
        self.request = self.server.tls.wrap_socket(self.request, server_side=True)
        super().setup()

    def do_GET(self) -> None:
        if not tls.peer_names(self.request) & tls.STATUS_READERS:
            self.close_connection = True
            self.respond(403, "Only nodes and monitors may read the status.")
            return
        self.respond(*((200, self.server.status()) if self.path == "/status" else (404, None)))

    def do_POST(self) -> None:
        names = tls.peer_names(self.request)
        operation, length = self.server.operations.get(self.path[1:]), int(self.headers.get("Content-Length", 0))
        if not names & self.server.trusted or not operation or not 0 < length <= MAX_BODY_BYTES:
            self.close_connection = True
            self.respond(403, f"{self.path} is not allowed here. Run mail.ha.site at both sites.")
            return
        try:
            self.respond(200, operation(**json.loads(self.rfile.read(length))))
        except Exception as error:  # the command decides what a failure means
            self.respond(500, str(error) if isinstance(error, Problem) else repr(error))


class Client:
    """To one node, for one thread."""

    def __init__(self, settings: Settings, node: str) -> None:
        self._settings, self._node, self._used_at = settings, node, 0.0
        self._connection: http.client.HTTPSConnection | None = None

    def _request(self, method: str, path: str, body: bytes | None, timeout_seconds: float) -> Any:
        settings = self._settings
        try:
            if not self._connection or not self._connection.sock:
                self._connection = http.client.HTTPSConnection(
                    settings.fqdn(self._node),
                    settings.ports["site_agent"],
                    timeout=STATUS_TIMEOUT_SECONDS,
                    context=tls.mutual(settings.tls_dir),
                )
                self._connection.connect()
            self._connection.sock.settimeout(timeout_seconds)
            self._connection.request(method, path, body)
            response = self._connection.getresponse()
            answer = json.loads(response.read() or "null")
        except (OSError, http.client.HTTPException, ValueError) as error:
            self.close()
            raise Unreachable(f"{self._node} does not answer: {error or type(error).__name__}.") from None
        if response.status != 200:
            raise Problem(f"{self._node}: {answer}")
        return answer

    def status(self) -> Status | None:
        """None if the node does not answer."""
        if time.monotonic() - self._used_at > IDLE_SECONDS / 2:
            self.close()  # before the server does
        self._used_at = time.monotonic()
        try:
            status: Status = self._request("GET", "/status", None, STATUS_TIMEOUT_SECONDS)
        except Problem:
            return None
        return status

    def call(self, operation: str, timeout_seconds: float, **arguments: object) -> Any:
        """Have the node do something, over a new connection. Raises Problem."""
        self.close()
        return self._request("POST", f"/{operation}", json.dumps(arguments).encode(), timeout_seconds)

    def close(self) -> None:
        """The next request reconnects."""
        if self._connection:
            self._connection.close()
        self._connection = None


class Nodes:
    """All nodes of both sites, for a command."""

    def __init__(self, settings: Settings) -> None:
        self._clients = {name: Client(settings, name) for name in settings.own.nodes + settings.other.nodes}
        self._pool = concurrent.futures.ThreadPoolExecutor(len(self._clients))

    def statuses(self, names: Iterable[str] | None = None) -> dict[str, Status]:
        """Of those that answer."""
        futures = {
            name: self._pool.submit(self._clients[name].status) for name in (self._clients if names is None else names)
        }
        return {name: status for name, future in futures.items() if (status := future.result())}

    def attempt(
        self, names: Iterable[str], operation: str, timeout_seconds: float, **arguments: object
    ) -> dict[str, Any]:
        """Call several nodes at once. The result of one that fails is its Problem."""
        futures = {
            name: self._pool.submit(self._clients[name].call, operation, timeout_seconds, **arguments) for name in names
        }
        return {name: future.exception() or future.result() for name, future in futures.items()}

    def call(self, names: Iterable[str], operation: str, timeout_seconds: float, **arguments: object) -> dict[str, Any]:
        """The same, and all have to succeed."""
        results = self.attempt(names, operation, timeout_seconds, **arguments)
        if failures := [str(result) for result in results.values() if isinstance(result, BaseException)]:
            raise Problem(f"{operation} failed. {' '.join(failures)} Fix that, and run this again.")
        return results
