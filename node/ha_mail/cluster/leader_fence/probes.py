"""Probes that may block, and the time since each last succeeded."""

import contextlib
import os
import socket
import threading
import time
from collections.abc import Callable

from ha_mail import tls
from ha_mail.cluster.leader_fence.settings import Member

TICK_SECONDS = 0.25
_CONTEXT = tls.unverified()


class RunningClock:
    """Counts only the time in which this process ran, so that a pause of its machine makes no probe look late."""

    def __init__(self) -> None:
        self._seconds, self._ticked = 0.0, time.monotonic()
        self._lock = threading.Lock()

    def now(self) -> float:
        """Must be called every TICK_SECONDS."""
        with self._lock:
            previous, self._ticked = self._ticked, time.monotonic()
            self._seconds += min(self._ticked - previous, 2 * TICK_SECONDS)
            return self._seconds


class Silence:
    """The time since the last answer."""

    def __init__(self, clock: Callable[[], float]) -> None:
        self._clock, self._since = clock, clock()
        self.answers = 0

    @property
    def seconds(self) -> float:
        """Since the last answer or reset."""
        return self._clock() - self._since

    def reset(self) -> None:
        """Start counting again."""
        self._since = self._clock()

    def record(self, has_answered: bool) -> None:
        """Take the result of a probe."""
        if has_answered:
            self.reset()
            self.answers += 1


def postgresql_answers(member: Member, port: int, timeout: float) -> bool:
    """Whether the postmaster starts a process for a connection. That closes an empty one, and logs nothing."""
    try:
        with socket.create_connection((member.address, port), timeout) as connection:
            connection.shutdown(socket.SHUT_WR)
            connection.recv(1)
    except OSError:
        return False
    return True


def is_refused(member: Member, port: int, timeout: float) -> bool:
    """Whether the member's kernel says that nothing listens on a port."""
    try:
        socket.create_connection((member.address, port), timeout).close()
    except OSError as error:
        return isinstance(error, ConnectionRefusedError)
    return False


def is_shutting_down(data_dir: str) -> bool:
    """By line 8 of the postmaster's lock file (PostgreSQL's pidfile.h)."""
    try:
        with open(f"{data_dir}/postmaster.pid", "rb") as file:
            return [line.strip() for line in file][7:8] == [b"stopping"]
    except OSError:
        return False


def patroni_answers(member: Member, port: int, path: str, timeout: float) -> bool:
    """Whether the REST API gives any answer. An expired certificate is no hang, so none is verified."""
    try:
        with socket.create_connection((member.address, port), timeout) as plain, _CONTEXT.wrap_socket(plain) as link:
            link.sendall(f"GET {path} HTTP/1.0\r\n\r\n".encode())
            with link.makefile("rb") as response:
                return response.read(65536).startswith(b"HTTP/")
    except OSError:
        return False


def write_to_disk(data_dir: str) -> None:
    """Return when a write beside the log has ended, also with an error: PostgreSQL stops on errors, not on hangs."""
    with contextlib.suppress(OSError):
        descriptor = os.open(f"{data_dir}/pg_wal/ha-mail-probe", os.O_WRONLY | os.O_CREAT | os.O_DSYNC, 0o600)
        try:
            os.write(descriptor, b"\n")
        finally:
            os.close(descriptor)
