"""Lets one attempt at a time store a delivery, because no lookup can see a delivery that is still running.

The replicator and delivered-already share the directory, so a reservation holds whichever of them is asked next.
Each is a symbolic link, whose target is its end on the monotonic clock.
"""

import contextlib
import fcntl
import hashlib
import os
import time
from collections.abc import Callable, Iterator

# Role dovecot gives it to the replicator's user.
DIRECTORY = "/run/ha-mail-deliveries"
# As long as the LMTP proxy waits.
RESERVED_SECONDS = 30
NEXT_CLEANUP = "next-cleanup"


@contextlib.contextmanager
def _locked() -> Iterator[int]:
    os.makedirs(DIRECTORY, 0o700, exist_ok=True)
    directory = os.open(DIRECTORY, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW)
    try:
        fcntl.flock(directory, fcntl.LOCK_EX)
        yield directory
    finally:
        os.close(directory)


def _is_reserved(directory: int, name: str) -> bool:
    try:
        return float(os.readlink(name, dir_fd=directory)) > time.monotonic()
    except FileNotFoundError:
        return False


def _release(directory: int, name: str) -> None:
    with contextlib.suppress(FileNotFoundError):
        os.unlink(name, dir_fd=directory)


def _reserve(directory: int, name: str) -> None:
    _release(directory, name)
    os.symlink(str(time.monotonic() + RESERVED_SECONDS), name, dir_fd=directory)


def _remove_expired(directory: int) -> None:
    if not _is_reserved(directory, NEXT_CLEANUP):
        for name in os.listdir(directory):
            if not _is_reserved(directory, name):
                _release(directory, name)
        _reserve(directory, NEXT_CLEANUP)


class Reserved(TimeoutError):
    """The message has to be deferred."""


def find_or_reserve(home: str, queue_id: str, subaddress: str, find: Callable[[], str]) -> str:
    """The evidence that ``find`` returns for an earlier delivery. Without any, the caller may store the message.

    :raises Reserved: there is no evidence yet, and another attempt was allowed to store it
    """
    name = hashlib.sha256(repr((os.path.normpath(home), queue_id, subaddress)).encode()).hexdigest()[:32]
    # Before the lookup: a delivery that ends between a lookup and its reservation would be missed.
    with _locked() as directory:
        _remove_expired(directory)
        if is_ours := not _is_reserved(directory, name):
            _reserve(directory, name)
    may_store = False
    try:
        if evidence := find():
            return evidence
        if not is_ours:
            raise Reserved("another attempt at this delivery may still be running")
        may_store = True
        return ""
    finally:
        if is_ours:
            with _locked() as directory:
                (_reserve if may_store else _release)(directory, name)
