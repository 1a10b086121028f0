"""The file to which Dovecot's stats process appends a line for each move."""

import os
from collections.abc import Iterator

MAX_BYTES = 4 << 20


class SpoolFull(Exception):
    """The spool was too large, and has been emptied."""


def enforce_limit(path: str) -> None:
    """Empty a spool that is too large. Dovecot keeps the file open, so it can only be truncated.

    :raises SpoolFull: it was
    """
    if os.stat(path).st_size > MAX_BYTES:
        os.truncate(path, 0)
        raise SpoolFull(f"{path} exceeded {MAX_BYTES} bytes; its moves are not learnt")


def drain(path: str) -> Iterator[bytes]:
    """Yield each line, also those that arrive meanwhile, and empty the spool when the caller has handled the last.

    After a crash all lines come again. That is harmless, because rspamd recognizes what it has learnt.
    """
    with open(path, "r+b") as file:
        for line in file:
            enforce_limit(path)
            yield line
        file.truncate(0)
