"""mail-store-unfinished BRICK: removes what GlusterFS began to make in this copy of the mail and could not finish; says the names, below BRICK.

A process that dies while it makes a file or a folder, because the disk was full or hung or the machine lost its power, leaves it without the mark that
GlusterFS gives to everything. Once the copy is back, lookups of such a name fail on all nodes if the other copies do not have it; if they do, it is never
healed by itself. No client was told that it exists here.
"""

import contextlib
import errno
import os
import sys
import time
from collections.abc import Iterator

MARK = "trusted.gfid"
YOUNG = 5  # seconds in which something may just be being made


def marked(path: str) -> bool:
    """Whether GlusterFS has finished making it."""
    try:
        return bool(os.getxattr(path, MARK, follow_symlinks=False))
    except OSError as error:
        if error.errno != errno.ENODATA:
            raise
        return False


def removed(folder: str) -> Iterator[str]:
    """Remove what has no mark and nothing in it, at any depth, and yield its path. What is not empty without a mark did not come from GlusterFS."""
    with os.scandir(folder) as entries:
        for entry in entries:
            # The copy may be in use: what has gone meanwhile is no longer our business.
            with contextlib.suppress(FileNotFoundError):
                about = entry.stat(follow_symlinks=False)
                old = time.time() - about.st_ctime > YOUNG
                if entry.is_dir(follow_symlinks=False):
                    if marked(entry.path):
                        yield from removed(entry.path)
                    elif old and not os.listdir(entry.path):
                        os.rmdir(entry.path)
                        yield entry.path
                elif old and entry.is_file(follow_symlinks=False) and not about.st_size and not marked(entry.path):
                    os.unlink(entry.path)
                    yield entry.path


def main() -> None:
    """The program."""
    for path in removed(sys.argv[1]):
        print(os.path.relpath(path, sys.argv[1]), flush=True)
