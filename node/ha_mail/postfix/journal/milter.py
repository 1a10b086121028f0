"""Postfix asks here at the end of each message (its milter protocol, version 6), and tells the sender what it is answered.

Only that one question is wanted. The message itself is read where it lies, in the queue.
"""

from __future__ import annotations

import queue
import re
import socket
import socketserver
import struct
import threading
from typing import Any

from ha_mail.postfix.journal.peers import Copies

# Version, what may be done (only hold a message), which steps are left out: connect, HELO, MAIL, RCPT, body, headers, their end, unknown commands, DATA.
OPTIONS = struct.Struct(">III")
VERSION, MAY_HOLD, LEFT_OUT = 6, 0x20, 0x37F
# A message of Postfix: the macros of a client and of a step.
LONGEST = 1_000_000
ID = re.compile(rb"[0-9A-Za-z]{5,40}")
MAX_IDLE_THREADS = 8
ACCEPTED = b"c"
HOLD = b"qreplay of a message that was on hold\0"
NO_COPY = b"y451 4.3.0 No second copy of this message can be stored now, try again in a minute\0"


def queue_id(macros: bytes) -> str:
    """The one that Postfix gives at the end of a message (a letter for the step, then names and values); nothing if there is none."""
    words = macros[1:].split(b"\0")
    found = dict(zip(words[::2], words[1::2], strict=False)).get(b"i", b"")
    return found.decode() if ID.fullmatch(found) else ""


class Conversation(socketserver.StreamRequestHandler):
    """One smtpd or pickup, and all messages that it receives."""

    server: Server

    def _say(self, words: bytes) -> None:
        self.wfile.write(len(words).to_bytes(4) + words)

    def handle(self) -> None:
        """Until it leaves."""
        name = ""
        while len(head := self.rfile.read(4)) == 4:
            length = int.from_bytes(head)
            if not 0 < length <= LONGEST:
                return
            said = self.rfile.read(length)
            command, data = said[:1], said[1:]
            if command == b"O":
                _version, actions, steps = OPTIONS.unpack_from(data)
                self._say(b"O" + OPTIONS.pack(VERSION, actions & MAY_HOLD, steps & LEFT_OUT))
            elif command == b"D":
                name = queue_id(data) or name
            elif command == b"E":
                is_accepted = name and self.server.copies.accept(name)
                if name in self.server.copies.to_hold:
                    self.server.copies.to_hold.discard(name)
                    self._say(HOLD)
                self._say(ACCEPTED if is_accepted else NO_COPY)
                name = ""
            elif command == b"Q":
                return


class Server(socketserver.ThreadingMixIn, socketserver.UnixStreamServer):
    """On the socket that systemd keeps open, so that nobody is refused while this program starts anew."""

    def __init__(self, descriptor: int, copies: Copies) -> None:
        self.copies = copies
        self._idle: queue.LifoQueue[queue.SimpleQueue[Any]] = queue.LifoQueue(MAX_IDLE_THREADS)
        super().__init__("", Conversation, bind_and_activate=False)
        self.socket.close()
        self.socket = socket.socket(fileno=descriptor)

    def process_request(self, request: Any, client_address: Any) -> None:
        """Use an idle thread if there is one: each health check of a load balancer is a connection."""
        try:
            self._idle.get_nowait().put(request)
        except queue.Empty:
            threading.Thread(target=self._work, args=(request,), daemon=True).start()

    def _work(self, request: Any) -> None:
        inbox: queue.SimpleQueue[Any] = queue.SimpleQueue()
        while True:
            self.process_request_thread(request, "")
            try:
                self._idle.put_nowait(inbox)
            except queue.Full:
                return
            request = inbox.get()

    def handle_error(self, request: object, client_address: object) -> None:
        """A smtpd that dies in the middle is no news here."""
