"""What comes over HTTP: changes, from Dovecot, and questions about the state."""

from __future__ import annotations

import http.server
import json
import socketserver
from typing import TYPE_CHECKING

from ha_mail import Problem

if TYPE_CHECKING:
    from ha_mail_replicator.service import Replicator

# An event of Dovecot has less than a kilobyte.
LONGEST = 100_000


def metrics(state: dict[str, object]) -> str:
    """The state in Prometheus's text format."""
    lines = []

    def family(name: str, words: str, values: dict[str, object]) -> None:
        lines.extend([f"# HELP ha_mail_replicator_{name} {words}", f"# TYPE ha_mail_replicator_{name} gauge"])
        lines.extend(f"ha_mail_replicator_{name}{labels} {float(value)}" for labels, value in values.items())  # type: ignore[arg-type]

    peers, further, seats = state["peers"], state["further"], state["seats"]
    assert isinstance(peers, dict) and isinstance(further, dict) and isinstance(seats, dict) and isinstance(state["different"], dict)
    for key, words in {"there": "Whether the peer answers.", "waiting": "Mailboxes that wait to be copied.", "oldest": "Seconds that the oldest of them waits.",
                       "copied": "Changes that were copied.", "failed": "Copies that failed."}.items():
        family(f"peer_{key}", words, {f'{{peer="{name}"}}': peer[key] for name, peer in peers.items()})
        family(f"further_{key}", f"Of further copies. {words}", {f'{{peer="{name}"}}': peer[key] for name, peer in further.items()})
    family("peer_copied_within", "Changes that were copied within so many seconds after they were made.",
           {f'{{peer="{name}",seconds="{bound}"}}': count for name, peer in peers.items() for bound, count in peer["within"].items()})
    family("copy_good", "Whether this node may take the seat from the other holder.",
           {f'{{seat="{name}"}}': seat["copy"] == "the same" for name, seat in seats.items()})
    family("compared_timestamp_seconds", "When all mailboxes of the seat were last found the same on both holders; 0 if not since the service started.",
           {f'{{seat="{name}"}}': seat["compared"] for name, seat in seats.items()})
    family("different", "Accounts whose copies differ whatever is done.", {"": len(state["different"])})
    return "\n".join(lines) + "\n"


def server(replicator: Replicator, port: int) -> socketserver.TCPServer:
    """A server on the loopback interface that is ready to run.

    :raises Problem: the port is taken, which also keeps a second service from starting
    """

    class Handler(http.server.BaseHTTPRequestHandler):
        """One connection, which Dovecot keeps for the next change."""

        protocol_version = "HTTP/1.1"
        timeout = 10

        def _answer(self, code: int, kind: str = "text/plain", text: str = "") -> None:
            self.send_response(code)
            self.send_header("Content-Type", kind)
            self.send_header("Content-Length", str(len(text.encode())))
            self.end_headers()
            self.wfile.write(text.encode())

        def do_POST(self) -> None:
            """An event of Dovecot."""
            try:
                length = int(self.headers.get("Content-Length", ""))
                user = json.loads(self.rfile.read(length if 0 <= length <= LONGEST else 0))["fields"]["user"]
            except (ValueError, KeyError, TypeError):
                self.close_connection = True
                self._answer(400, text="expected an event of Dovecot, with a user\n")
                return
            # First, for Dovecot may have hung up.
            replicator.changed(str(user))
            self._answer(200)

        def do_GET(self) -> None:
            """The state."""
            if self.path == "/metrics":
                self._answer(200, "text/plain; version=0.0.4", metrics(replicator.state()))
            elif self.path == "/":
                self._answer(200, "application/json", json.dumps(replicator.state()))
            else:
                self._answer(404, text="there are / and /metrics\n")

        def log_message(self, format: str, *args: object) -> None:
            """Nothing: there is one for each change."""

    class Server(http.server.ThreadingHTTPServer):
        """One that leaves nobody out when many change something at once."""

        request_queue_size = 1024
        daemon_threads = True

    try:
        return Server(("127.0.0.1", port), Handler)
    except OSError as error:
        raise Problem(f'port {port}: {error.strerror}, expected it to be free. Does the service run already? "replicator status" tells.') from None
