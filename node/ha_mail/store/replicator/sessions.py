"""The files below /run that the hook in Dovecot (replicator.lua of role dovecot) and the service share.

    hook               the port, a secret, the sync timeout, and when the service last ran
    gates/SEAT         while this node serves the seat: its term, and since when it has the address
    opened/MAILBOX     the term for which the mailbox was opened
    sessions/, sieve/  a file for each session, named PID,SEAT,MAILBOX,ID
    ended/SEAT,MAILBOX an IMAP or POP3 session has ended, and may have made changes that have no event

A session creates its file before it checks the gate, and the service closes the gate before it reads the files.
"""

from __future__ import annotations

import contextlib
import os
import signal
import time
from collections.abc import Iterator
from typing import NamedTuple

from ha_mail.store.replicator import disk

PROGRAMS = (b"imap", b"pop3", b"lmtp", b"managesieve", b"doveadm", b"doveadm-server", b"dovecot-lda")
DIRECTORIES = ("sessions", "sieve")
# Time for a delivery to finish, and for a session to say goodbye.
GRACE_SECONDS = 0.4
# The hook reports nothing while the last announcement is older than this.
STALE_SECONDS = 3


class Session(NamedTuple):
    """A Dovecot process that has a mailbox open."""

    path: str
    pid: int
    seat: str
    mailbox: str

    def program(self) -> bytes | None:
        """Its name, if it is still running."""
        try:
            status = disk.read(f"/proc/{self.pid}/stat") or b""
        except ProcessLookupError:
            return None
        name, _, rest = status.partition(b"(")[2].rpartition(b") ")
        return name if name in PROGRAMS and not rest.startswith(b"Z") and os.path.exists(self.path) else None


class Sessions:
    """Of this node."""

    def __init__(self, run: str) -> None:
        self.run = run
        for name in (*DIRECTORIES, "opened", "gates", "ended"):
            os.makedirs(f"{run}/{name}", 0o700, exist_ok=True)
        self._announced_at = int(time.time())

    def is_stale(self) -> bool:
        """Whether the hook takes the service for stopped."""
        return int(time.time()) - self._announced_at > STALE_SECONDS

    def announce(self, port: int, secret: str, timeout_seconds: float) -> bool:
        """Tell the hook that the service runs. False if it may have thought otherwise since the last call."""
        now = int(time.time())
        disk.write(f"{self.run}/hook", f"{port} {secret} {timeout_seconds} {now}\n".encode(), False)
        was_stale, self._announced_at = self.is_stale(), now
        return not was_stale

    def gate(self, seat: str) -> tuple[str, float] | None:
        """``(term, since when the node has the address)`` if the gate is open."""
        fields = (disk.read(f"{self.run}/gates/{seat}") or b"").decode().split()
        return (fields[0], float(fields[1])) if len(fields) == 2 else None

    def set_gate(self, seat: str, gate: tuple[str, float] | None) -> None:
        """Open or close a gate."""
        if gate:
            disk.write(f"{self.run}/gates/{seat}", f"{gate[0]} {gate[1]:.6f}\n".encode(), durable=False)
        else:
            disk.remove(f"{self.run}/gates/{seat}")

    def opened(self, mailbox: str) -> tuple[str, str]:
        """The seat and the term for which a mailbox was opened last."""
        seat, _, term = (disk.read(self._opened_path(mailbox)) or b"").decode().strip().partition(" ")
        return seat, term

    def set_opened(self, mailbox: str, seat: str, term: str) -> None:
        """Let sessions in without asking the service."""
        disk.write(self._opened_path(mailbox), f"{seat} {term}\n".encode(), durable=False)

    def forget_opened(self, mailbox: str) -> None:
        """Make new sessions ask the service."""
        disk.remove(self._opened_path(mailbox))

    def _opened_path(self, mailbox: str) -> str:
        return f"{self.run}/opened/{mailbox.replace('/', ':')}"

    def running(self, directories: tuple[str, ...] = DIRECTORIES) -> list[Session]:
        """All sessions, and those whose process died without removing its file."""
        found = []
        for directory in directories:
            for name in disk.names(f"{self.run}/{directory}"):
                fields = name.split(",")
                if len(fields) == 4 and fields[0].isdecimal():
                    path = f"{self.run}/{directory}/{name}"
                    found.append(Session(path, int(fields[0]), fields[1], fields[2].replace(":", "/")))
        return found

    def take_ended(self) -> Iterator[tuple[str, str]]:
        """``(mailbox, seat)`` wherever a session has ended since the last call."""
        for name in disk.names(f"{self.run}/ended"):
            disk.remove(f"{self.run}/ended/{name}")
            seat, _, mailbox = name.partition(",")
            yield mailbox.replace(":", "/"), seat

    def end_mailbox(self, mailbox: str) -> None:
        """End the sessions of a mailbox, and make new ones ask the service."""
        self.forget_opened(mailbox)
        if not end([session for session in self.running() if session.mailbox == mailbox], 5):
            raise TimeoutError(f"sessions of {mailbox} do not end")


def end(sessions: list[Session], timeout_seconds: float) -> bool:
    """End sessions, and return whether all are gone. A delivery that is killed is repeated by Postfix."""
    started, signalled = time.monotonic(), set()
    while True:
        programs = {session: session.program() for session in sessions}
        for session in [session for session, program in programs.items() if not program]:
            disk.remove(session.path)
        sessions = [session for session, program in programs.items() if program]
        waited = time.monotonic() - started
        if not sessions or waited > timeout_seconds:
            return not sessions
        for session in sessions:
            with contextlib.suppress(ProcessLookupError):
                if waited > GRACE_SECONDS:
                    os.kill(session.pid, signal.SIGKILL)
                elif programs[session] != b"lmtp" and session.pid not in signalled:
                    signalled.add(session.pid)
                    os.kill(session.pid, signal.SIGTERM)
        time.sleep(0.02)
