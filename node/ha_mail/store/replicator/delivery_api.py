"""Tells once.sieve of role dovecot whether a message was delivered before, without starting a process.

Sieve's "execute" speaks the protocol of Dovecot's script service (src/lib-program-client/program-client-remote.c).
The answer is "yes", "no" (it may be stored now), "later" (defer it), or "search" (ask delivered-already instead).
"""

from __future__ import annotations

import contextlib
import io
import os
import re
import socket
import socketserver

from ha_mail import delivery, duplicates, log
from ha_mail.dovecot import reservations
from ha_mail.mailboxes import NAME
from ha_mail.store.replicator import disk, earlier_delivery
from ha_mail.store.replicator.earlier_delivery import Unknown
from ha_mail.store.replicator.election import SERVING
from ha_mail.store.replicator.observe import Authority, Busy, observe
from ha_mail.store.replicator.primary import Primary

YES, NO, LATER, SEARCH = "yes", "no", "later", "search"
SOCKET = "deliveries"
MAX_LINE_BYTES, MAX_LINES = 8192, 50
IDLE_SECONDS = 30
# With the 15 s of a search, this has to stay below sieve_execute_exec_timeout.
LOCK_SECONDS = 5
ESCAPES = {b"0": b"\0", b"1": b"\1", b"t": b"\t", b"r": b"\r", b"n": b"\n"}


def _read_request(stream: io.BufferedIOBase) -> tuple[dict[str, str], bytes]:
    """The environment, and the beginning of the message."""
    is_known, environment = stream.readline(MAX_LINE_BYTES).startswith(b"VERSION\tscript\t4\t"), {}
    for _line in range(MAX_LINES):
        line = stream.readline(MAX_LINE_BYTES).removesuffix(b"\n")
        if not line:
            break
        if is_known and line.startswith(b"env_"):
            plain = re.sub(b"\1(.)", lambda found: ESCAPES.get(found[1], found[1]), line.removeprefix(b"env_"))
            name, _, value = os.fsdecode(plain).partition("=")
            environment[name] = value
    return environment, delivery.read_head(stream)


def _find(primary: Primary, name: str, wanted: delivery.Delivery, since: int) -> str:
    with primary.store.use(name) as mailbox, contextlib.ExitStack() as stack:
        if not mailbox.lock.acquire(timeout=LOCK_SECONDS):
            raise Unknown(f"the mailbox was locked for {LOCK_SECONDS} s")
        stack.callback(mailbox.lock.release)
        stack.enter_context(mailbox.locked())
        # The hook has opened the mailbox for this session. Opening it here would repair it under that session.
        seat, term = primary.sessions.opened(name)
        state = primary.table.states.get(seat)
        if not (state and state.role in SERVING and state.term == term and mailbox.served):
            raise Unknown("this node has not opened the mailbox as its primary")
        observe(mailbox, Authority.PRIMARY)
        return earlier_delivery.find(mailbox, wanted, since)


def answer(primary: Primary, user: str, home: str, head: bytes) -> str:
    """For the beginning of a message that Dovecot is about to store in a home directory."""
    name = os.path.normpath(home).removeprefix(f"{os.path.normpath(primary.settings.root)}/")
    if not (os.path.isabs(home) and NAME.fullmatch(name)):
        return SEARCH  # it is on a shared store
    wanted = delivery.of_repeated(head)
    if not wanted:
        return NO
    arrived = delivery.time_of(wanted.received)
    if arrived is None or wanted.replayed_for not in ("", name):
        return SEARCH  # which defers it, and says why
    try:
        evidence = reservations.find_or_reserve(
            home,
            wanted.queue_id,
            delivery.subaddress(wanted.recipient),
            lambda: _find(primary, name, wanted, arrived - delivery.CLOCK_SLACK_SECONDS),
        )
    except reservations.Reserved as reason:
        duplicates.report_deferral(user, reason)
        return LATER
    except Exception as error:  # one bad mailbox must not stop the others
        record = log.info if isinstance(error, Unknown | Busy) else log.warning
        record(f"{name}: Dovecot has to search for {wanted.queue_id}: {type(error).__name__}: {error}")
        return SEARCH
    if evidence:
        duplicates.report(duplicates.DELIVERY, user, wanted.queue_id, evidence, duplicates.BY_REPLICATOR)
    return YES if evidence else NO


def server(primary: Primary) -> socketserver.UnixStreamServer:
    """A server that is ready to run."""

    class Handler(socketserver.StreamRequestHandler):
        timeout = IDLE_SECONDS

        def handle(self) -> None:
            with contextlib.suppress(OSError):
                environment, head = _read_request(self.rfile)
                word = answer(primary, environment.get("USER", ""), environment.get("HOME", ""), head)
                self.wfile.write(f"{word}+\n".encode())

    class Server(socketserver.ThreadingUnixStreamServer):
        daemon_threads = True
        request_queue_size = socket.SOMAXCONN

    path = f"{primary.settings.run}/{SOCKET}"
    disk.remove(path)
    return Server(path, Handler)
