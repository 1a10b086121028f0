"""Base classes for a daemon's HTTP API: persistent connections, a thread for each, and JSON responses."""

import http.server
import json
import socket


class Handler(http.server.BaseHTTPRequestHandler):
    """One connection. Subclasses add do_GET and the like."""

    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def respond(self, code: int, content: object = None) -> None:
        """Send a response, with the content as JSON unless it is None."""
        body = b"" if content is None else json.dumps(content).encode()
        self.send_response(code)
        if code != 204:
            self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *args: object) -> None:
        """No access log: it would have a line for each mail."""


class Server(http.server.ThreadingHTTPServer):
    """Listens on an IPv4 or IPv6 address."""

    request_queue_size = 1024

    def __init__(self, address: tuple[str, int], handler: type[Handler]) -> None:
        self.address_family = socket.AF_INET6 if ":" in address[0] else socket.AF_INET
        super().__init__(address, handler)
