# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compiled Jinja templates, shared between the processes of one playbook run.

Ansible compiles a template at each use, in a process that ends with its task. Here such a process appends what it has
compiled to a temporary file. The playbook's process reads that file, and the processes of later tasks inherit the code.
"""

from __future__ import annotations

import contextlib
import fcntl
import marshal
import os
import struct
import tempfile
import zlib
from types import CodeType

# The length and the CRC-32 of the record that follows.
HEADER = struct.Struct('=II')
# Limits the memory, because an inventory may have a template for each account.
MAX_TEMPLATES = 10_000


class CompiledTemplates:
    """Create it before the first fork."""

    def __init__(self) -> None:
        self._code: dict[str, CodeType] = {}
        self._file = tempfile.TemporaryFile(buffering=0)  # noqa: SIM115  # pylint: disable=consider-using-with
        fcntl.fcntl(self._file, fcntl.F_SETFL, os.O_APPEND)
        self._offset = 0

    def get(self, key: str) -> CodeType | None:
        """The code that this process has compiled, collected or inherited."""
        return self._code.get(key)

    def add(self, key: str, code: CodeType) -> None:
        """Keep code, and offer it to the other processes. On a full disk they compile it themselves."""
        if len(self._code) < MAX_TEMPLATES:
            self._code[key] = code
            record = marshal.dumps((key, code))
            with contextlib.suppress(OSError):
                self._file.write(HEADER.pack(len(record), zlib.crc32(record)) + record)

    def collect(self) -> None:
        """Read what was added since the last call, up to the first incomplete record."""
        descriptor = self._file.fileno()
        while len(self._code) < MAX_TEMPLATES:
            header = os.pread(descriptor, HEADER.size, self._offset)
            if len(header) < HEADER.size:
                return
            length, checksum = HEADER.unpack(header)
            if self._offset + HEADER.size + length > os.fstat(descriptor).st_size:
                return
            record = os.pread(descriptor, length, self._offset + HEADER.size)
            if zlib.crc32(record) != checksum:
                return
            key, code = marshal.loads(record)
            self._code.setdefault(key, code)
            self._offset += HEADER.size + length
