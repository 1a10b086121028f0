"""Finds a place in one copy of a mailbox where a bit may flip, and flips it."""

import contextlib
import itertools
import operator
import os
import pathlib
import random
import time

from . import messages
from .lab import LabError

PATTERNS = {"message": "u.*", "index": "dovecot.index", "log": "dovecot.index.log"}
# A younger message may be part of a command in progress.
MIN_AGE_SECONDS = 3


def files(home: pathlib.Path, what: str) -> list[pathlib.Path]:
    """The candidates in a mailbox that is in use, relative to it."""
    return sorted(
        path.relative_to(home)
        for directory, _folders, _names in os.walk(home / "mail/mailboxes")
        if directory.endswith("/dbox-Mails")
        for path in _matching(pathlib.Path(directory), PATTERNS[what])
    )


def _matching(directory: pathlib.Path, pattern: str) -> list[pathlib.Path]:
    with contextlib.suppress(FileNotFoundError):
        return list(directory.glob(pattern))
    return []


def offsets(what: str, content: bytes, other_copy: bytes) -> range:
    """Where a flip damages nothing that only this copy has. An index file follows from the logs."""
    if what == "index":
        return range(len(content))
    if what == "log":
        return range(sum(itertools.takewhile(bool, map(operator.eq, content, other_copy))))
    # In the body, so that the verdict still knows which message it is. Its lines may end with CRLF.
    token = messages.token_in(content)
    if not token or content != other_copy or not messages.is_intact(content):
        return range(0)
    body = messages.body(token).split(b"\n")
    return range(content.index(body[0]), content.rindex(body[-2]))


def flip(path: pathlib.Path, other: pathlib.Path, what: str, device: int, rng: random.Random) -> tuple[int, int] | None:
    """Flip a bit in place, unless the file is gone or unsuitable.

    :param other: the same file of the other copy
    :param device: of the lab's own disk; a file elsewhere is refused
    :returns: the offset and the bit
    """
    with contextlib.suppress(FileNotFoundError), open(path, "r+b", buffering=0) as file:
        before = os.fstat(file.fileno())
        if before.st_dev != device:
            raise LabError(f"{path} is not on the lab's own mail disk; it was not touched")
        content = file.readall()
        places = offsets(what, content, b"" if what == "index" else other.read_bytes())
        if not places or (what == "message" and time.time() - before.st_ctime < MIN_AGE_SECONDS):
            return None
        offset, bit = rng.choice(places), rng.randrange(8)
        flipped = bytes([content[offset] ^ 1 << bit])
        os.pwrite(file.fileno(), flipped, offset)
        # Bit rot changes no time. That of a log is left alone, because Dovecot may be appending to it.
        if what != "log":
            os.utime(file.fileno(), ns=(before.st_atime_ns, before.st_mtime_ns))
        if os.pread(file.fileno(), 1, offset) != flipped:
            raise LabError(f"byte {offset} of {path} is not what was written")
        return offset, bit
    return None
