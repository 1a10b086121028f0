"""Two copies of a mailbox, and a bad sector. A test module that imports `quick` runs without fsync."""

import errno
import io
import os

import pytest
from replicator_copies import Copy

from ha_mail.store.replicator import observe

M1, M2, M3 = ("1" * 32, "2" * 32, "3" * 32)


@pytest.fixture(autouse=True)
def quick(monkeypatch):
    monkeypatch.setattr(observe, "SETTLE_SECONDS", 0)
    monkeypatch.setattr(os, "fsync", lambda _descriptor: None)
    monkeypatch.setattr(os, "fdatasync", lambda _descriptor: None)


@pytest.fixture
def pair(tmp_path):
    """A primary and its replica, in sync, with one message."""
    primary, replica = Copy(tmp_path, "a").open("first"), Copy(tmp_path, "b")
    primary.append("INBOX", M1, flags=8, keywords=["$Label1"])
    primary.sync(replica)
    primary.requests.clear()
    return primary, replica


def give_bad_sector(monkeypatch, path, offset=50_000):
    """Under each of the file's names."""

    class BadSector(io.FileIO):
        def read(self, size=-1):
            if self.tell() <= offset and (size < 0 or self.tell() + size > offset):
                raise OSError(errno.EIO, "Input/output error")
            return super().read(size)

    def opened(name, *rest, **options):
        is_bad = isinstance(name, str) and os.path.isfile(name) and os.stat(name).st_ino == inode
        return BadSector(name) if is_bad else real_open(name, *rest, **options)

    real_open, inode = open, os.stat(path).st_ino
    os.link(path, f"{path.partition('/example.org/')[0]}/bad-sector")  # so that no new file gets the inode
    monkeypatch.setattr("builtins.open", opened)


@pytest.fixture
def trio(pair, tmp_path):
    """The pair, and an additional copy."""
    primary, replica, additional = *pair, Copy(tmp_path, "c")
    primary.others = [replica, additional]
    primary.sync(additional)
    return primary, replica, additional


def overwrite(path, offset, content):
    """As a disk does it: in place, and without a new modification time."""
    status = os.stat(path)
    with open(path, "r+b") as file:
        file.seek(offset)
        file.write(content[: status.st_size - offset])
    os.utime(path, ns=(status.st_atime_ns, status.st_mtime_ns))


def flip(path, offset, bit=0):
    with open(path, "rb") as file:
        overwrite(path, offset, bytes([file.read()[offset] ^ 1 << bit]))
