"""Places of mailboxes in a store, as the directory names them."""

import contextlib
import os
import re
import shutil

# What is removed with all that is in it has to be a mailbox, whatever a database says.
NAME = re.compile(r"[a-z0-9-]+(?:\.[a-z0-9-]+)+/[a-z0-9_-]+(?:\.[a-z0-9_-]+)*(?:\+[0-9]+)?")


def remove(path: str) -> None:
    """Remove a mailbox if it is there, also one that migrate-store.yml has closed."""
    with contextlib.suppress(FileNotFoundError):
        os.chmod(path, 0o700)
        shutil.rmtree(path)
