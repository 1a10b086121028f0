"""Message files that have arrived from another node and are not in a folder yet. An interrupted sync reuses them."""

from __future__ import annotations

import contextlib
import os
import re
import shutil
from collections.abc import Container

from ha_mail.store.replicator import disk, message
from ha_mail.store.replicator.catalog import Row
from ha_mail.store.replicator.home import Home
from ha_mail.store.replicator.transfer import Arguments, Call, DamagedTransfer

CHUNK_BYTES = 4 << 20
CHUNK_FILES = 200

Piece = tuple[str, int, bool]  # name, offset, whether it is the last one


def name_of(row: Row) -> str:
    """Copies of one message share a name, so they travel once and become hard links, as on the primary."""
    return row.key if row.checksum is None else f"{row.guid}.{row.checksum}"


def _verify(path: str, name: str) -> None:
    """Against what :func:`name_of` put into the name."""
    try:
        found = message.read(path)
        if name == f"{found.guid}.{found.checksum}" or name.endswith(f".{found.guid}"):
            return
        reason = f"it has the GUID {found.guid} and the checksum {found.checksum}"
    except message.UnknownVersion as error:
        disk.remove(path)
        raise error.refusal(f"the message {name}") from error
    except message.Damaged as error:
        reason = str(error)
    disk.remove(path)
    raise DamagedTransfer(f"the message {name} was refused: {reason}")


class Incoming:
    """Of one mailbox, from one node."""

    def __init__(self, home: Home, sender: str) -> None:
        self.directory = f"{home.state}/incoming/{sender}"

    def path(self, name: str) -> str:
        """Where a complete file is."""
        if not re.fullmatch(r"[0-9a-f][0-9a-f.]*", name):
            raise ValueError(f"found {name!r}, expected the name of a message file")
        return f"{self.directory}/{name}"

    def has(self, row: Row) -> bool:
        """Whether the message is here and complete."""
        try:
            return message.read(self.path(name_of(row)), checksum=False).guid == row.guid
        except message.Damaged:
            return False

    def store(self, pieces: list[Piece], contents: list[bytes], unverified: Container[str] = ()) -> None:
        """Write pieces of files. A file gets its name when all of it is on the disk and verified.

        :param unverified: names of files that are taken as they are
        """
        os.makedirs(self.directory, 0o700, exist_ok=True)
        for (name, offset, _last), content in zip(pieces, contents, strict=True):
            with open(f"{self.path(name)}.part", "r+b" if offset else "wb") as file:
                if file.seek(0, os.SEEK_END) != offset:
                    raise OSError(f"a piece of {name} is missing")
                file.write(content)
        for name, _offset, last in pieces:
            if last:
                if name not in unverified:
                    _verify(f"{self.path(name)}.part", name)
                disk.sync(f"{self.path(name)}.part")
                os.replace(f"{self.path(name)}.part", self.path(name))

    def fetch(self, call: Call, name: str, source: Arguments) -> str:
        """Download a file of another copy, and return its path. The caller verifies the message."""
        offset, last = 0, False
        while not last:
            last, [content] = call("fetch", {**source, "offset": offset}, [])
            self.store([(name, offset, last)], [content], unverified=[name])
            offset += len(content)
        return self.path(name)

    def link(self, source: str, row: Row, name: str = "") -> bool:
        """Use a local file instead of a transfer, if it is this message and undamaged."""
        path = self.path(name or name_of(row))
        with contextlib.suppress(message.Damaged):
            found = message.read(source)
            # A name that was given identifies the file without a checksum.
            if found.guid == row.guid and (found.checksum == row.checksum or (name and row.checksum is None)):
                os.makedirs(self.directory, 0o700, exist_ok=True)
                disk.remove(path)
                os.link(source, path)
                return True
        return False

    def clear(self) -> None:
        """Remove everything. A stray hard link would keep a deleted message out of "Recently deleted"."""
        names = disk.names(self.directory)
        for name in names:
            disk.remove(f"{self.directory}/{name}")
        if len(names) > CHUNK_FILES:
            shutil.rmtree(self.directory, ignore_errors=True)
