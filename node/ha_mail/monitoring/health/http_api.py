"""The daemon's read-only HTTPS API, and its client for peers and local metrics."""

import contextlib
import http.client
import urllib.parse
from collections.abc import Callable, Mapping
from typing import Any

from ha_mail import Problem, http_server, tls
from ha_mail.tls import Contexts

# Seconds. An idle connection outlasts the scrape interval, because a handshake costs more than a response.
HANDSHAKE_TIMEOUT, IDLE_TIMEOUT, FETCH_TIMEOUT = 5, 120, 5
JSON, METRICS = "application/json", "text/plain; version=0.0.4; charset=utf-8"
# Content type and body.
Response = tuple[str, bytes]


def fetch(url: str, contexts: Contexts) -> Response:
    """GET a URL, without proxies or redirects. Raises Problem unless the status is 200."""
    parts = urllib.parse.urlsplit(url)
    try:
        connection = (
            http.client.HTTPSConnection(parts.netloc, timeout=FETCH_TIMEOUT, context=contexts.get())
            if parts.scheme == "https"
            else http.client.HTTPConnection(parts.netloc, timeout=FETCH_TIMEOUT)
        )
        with contextlib.closing(connection):
            connection.request("GET", parts._replace(scheme="", netloc="").geturl())
            with connection.getresponse() as response:
                if response.status == 200:
                    return response.getheader("Content-Type", METRICS), response.read()
                found = f"status {response.status}"
    except (OSError, http.client.HTTPException) as error:
        found = repr(error)
    raise Problem(f"{url}: found {found}, expected status 200. Check the daemon that listens there.")


class Handler(http_server.Handler):
    """One authenticated connection."""

    server: "Server"
    timeout = IDLE_TIMEOUT

    def do_GET(self) -> None:
        """Answer from the server's routes."""
        route = self.server.routes.get(self.path.partition("?")[0])
        if route is None:
            self.respond(404, {"error": f"unknown path, expected one of {', '.join(self.server.routes)}."})
            return
        try:
            content_type, body = route()
        except Problem as problem:
            self.respond(502, {"error": str(problem)})
            return
        self.send_response(200)
        self.send_header("Content-Type", content_type)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class Server(http_server.Server):
    """Serves nodes and monitors."""

    def __init__(
        self, address: tuple[str, int], contexts: Contexts, routes: Mapping[str, Callable[[], Response]]
    ) -> None:
        self.contexts, self.routes = contexts, routes
        contexts.get(server=True)  # without a certificate, fail now and not at each connection
        super().__init__(address, Handler)

    def finish_request(self, request: Any, client_address: Any) -> None:
        """Do the handshake in the connection's own thread, so that a stalled client delays no other."""
        request.settimeout(HANDSHAKE_TIMEOUT)
        context = self.contexts.get(server=True)
        with contextlib.suppress(OSError), context.wrap_socket(request, server_side=True) as connection:
            if tls.peer_names(connection) & tls.STATUS_READERS:
                super().finish_request(connection, client_address)
