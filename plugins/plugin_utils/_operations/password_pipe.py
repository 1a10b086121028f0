# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hand a password to a child ansible-playbook without a command line, an environment variable or a file."""

from __future__ import annotations

import contextlib
import os
import pathlib
import tempfile
from collections.abc import Iterator

# One read, because the pipe stays open and has no end.
_READER = '#!/bin/sh\nexec dd if="${0%/*}/pipe" bs=65536 count=1 2>/dev/null\n'


@contextlib.contextmanager
def password_script(password: bytes, parent_directory: str) -> Iterator[str]:
    """The path of a script that prints the password once, for any of Ansible's password file options.

    The password waits in a named pipe, so it is only in the kernel's memory, and is gone when it has been read or this
    process ends. Ansible gets a script and not the pipe, because it strips spaces from what it reads from a file.
    """
    with tempfile.TemporaryDirectory(dir=parent_directory) as directory:
        script, pipe = pathlib.Path(directory, 'password'), pathlib.Path(directory, 'pipe')
        script.write_text(_READER, encoding='ascii')
        script.chmod(0o700)
        os.mkfifo(pipe, 0o600)
        descriptor = os.open(pipe, os.O_RDWR | os.O_NONBLOCK)
        try:
            os.write(descriptor, password)
            yield str(script)
        finally:
            os.close(descriptor)
