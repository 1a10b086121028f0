"""Holds ManageSieve's answer to a change until the replica has it.

ManageSieve calls no hook after a command. But after each change, and before its answer, it opens the user's INBOX to
leave a note for dsync. Role dovecot therefore gives these processes a POP3 INBOX at this server. They log in with their
process id, and the login succeeds when the mailbox of that session is replicated. No mail is served here.
"""

from __future__ import annotations

import contextlib
import socket
import socketserver

from ha_mail import Problem, log
from ha_mail.store.replicator.primary import Primary

# The hook has the same port on 127.0.0.1.
ADDRESS = "127.0.0.2"
MAX_LINE_BYTES = 256
IDLE_SECONDS = 30


def _replicate(primary: Primary, pid: bytes) -> None:
    """A session on a shared store has no file, and does not wait."""
    for session in primary.sessions.running(("sieve",)):
        if b"%d" % session.pid == pid and session.seat in primary.table.states:
            try:
                primary.changed(session.mailbox, session.seat, wait=True)
            except Exception as error:  # one bad mailbox must not stop the others
                log.error(f"{session.mailbox}: a Sieve change was not replicated: {type(error).__name__}: {error}")


def server(primary: Primary) -> socketserver.TCPServer:
    """A server that is ready to run.

    :raises Problem: the port is taken
    """

    class Handler(socketserver.StreamRequestHandler):
        timeout = IDLE_SECONDS
        disable_nagle_algorithm = True

        def reply(self, line: bytes) -> bytes:
            """Send a line, and return the argument of the next command."""
            self.wfile.write(line + b"\r\n")
            return self.rfile.readline(MAX_LINE_BYTES).partition(b" ")[2].strip()

        def handle(self) -> None:
            with contextlib.suppress(OSError):
                pid = self.reply(b"+OK ha-mail-replicator")
                self.reply(b"+OK")  # to USER; Dovecot allows more time for the answer to PASS
                _replicate(primary, pid)
                self.reply(b"+OK")
                self.reply(b"-ERR no capabilities")

    class Server(socketserver.ThreadingTCPServer):
        allow_reuse_address = daemon_threads = True
        request_queue_size = socket.SOMAXCONN

    port = primary.settings.port
    try:
        return Server((ADDRESS, port), Handler)
    except OSError as error:
        raise Problem(f"{ADDRESS} port {port}: {error.strerror}, expected it to be free.") from None
