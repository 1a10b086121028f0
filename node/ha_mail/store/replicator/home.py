"""The files of one mailbox, as Dovecot lays them out."""

from __future__ import annotations

import errno
import hashlib
import os
import re
import stat
import struct
import time
from typing import NamedTuple

from ha_mail.store.replicator import disk, index

STATE = ".replication"
SUBSCRIPTIONS, SUBSCRIPTIONS_HEADER = "mail/subscriptions", b"V\t2\n\n"
FOLDERS, MESSAGES = "mail/mailboxes", "dbox-Mails"
# Where the small files are: Sieve scripts, the link to the active one, subscriptions, vacation replies that were sent.
FILE_DIRECTORIES = ("", "mail/", "sieve/")
# Locks, temporary files, and what Dovecot derives again.
LOCAL_FILES = re.compile(
    r"\.?temp\..*|.*\.(lock|svbin|tmp|log)|.*\.svbin\.[^/]*|\.dovecot\.sieve\..+|"
    r"dovecot(\.list\.index|\.mailbox\.log|-uidvalidity|-acl-list).*|subscriptions\..+",
    re.DOTALL,
)
MESSAGE_FILE = re.compile(r"u\.([1-9][0-9]{0,9})")
FOLDER_DELETED = 1
# A RENAME of a parent can push a folder past PATH_MAX, where Dovecot cannot use it either. It counts as lost, so its
# messages return under the former name.
MAX_PATH_BYTES = 4060
# With up to four bytes each, and a time before them, they fit in a file name.
MAX_KEPT_NAME_CHARACTERS = 50
# Starts the name of a folder that a sync has moved out of the way for a moment.
MOVING_PREFIX = "ha-mail-moving-"
LINK = b"\0link\0"

# The folders, as (name, UIDVALIDITY), that have all the changes that were reported. None: any part may have changed.
Named = frozenset[tuple[str, int]] | None


class Listing(NamedTuple):
    """A stamp for each folder and small file, which changes whenever that does."""

    folders: dict[str, str]
    files: dict[str, str]

    def digest(self) -> str:
        """One stamp for the mailbox. Backups store it."""
        text = ascii((sorted(self.folders.items()), sorted(self.files.items())))
        return hashlib.blake2b(text.encode(), digest_size=12).hexdigest()

    def fingerprint(self) -> str:
        """Like the digest, but :func:`restamp` can follow the change of one folder without a scan."""
        value = 0
        for kind, stamps in (("folder", self.folders), ("file", self.files)):
            for name, stamp in stamps.items():
                value ^= _hash(kind, name, stamp)
        return f"{value:024x}"

    def matches(self, recorded: str | None) -> bool:
        """Whether nothing has changed since a sync. The previous release recorded the digest."""
        return recorded == self.fingerprint() or recorded == self.digest()


def _hash(kind: str, name: str, stamp: str) -> int:
    return int.from_bytes(hashlib.blake2b(os.fsencode(f"{kind}\0{name}\0{stamp}"), digest_size=12).digest())


def restamp(fingerprint: str, folder: str, old: str, new: str) -> str:
    """The fingerprint of a listing after the stamp of one folder has changed."""
    return f"{int(fingerprint, 16) ^ _hash('folder', folder, old) ^ _hash('folder', folder, new):024x}"


def _folder_stamp(directory: str) -> str:
    return " ".join(_stamp(directory + name) for name in ("", f"/{index.LOG}", f"/{index.INDEX}"))


def has_same_index_file(stamp: str, other: str) -> bool:
    """Whether two stamps of a folder differ at most in its directory and its log."""
    return stamp.rpartition(" ")[2] == other.rpartition(" ")[2]


def _stamp(path: str) -> str:
    try:
        status = os.lstat(path)
    except (FileNotFoundError, NotADirectoryError):
        return "-"
    return f"{status.st_ino}.{status.st_size}.{status.st_mtime_ns}"


def _entries(directory: str) -> list[os.DirEntry[str]]:
    try:
        with os.scandir(directory) as entries:
            return list(entries)
    except (FileNotFoundError, NotADirectoryError):
        return []


def check_folder_name(name: str) -> str:
    """A name from another node must stay below the mailbox."""
    if {"", ".", "..", MESSAGES} & set(name.split("/")):
        raise ValueError(f"found {name!r}, expected the name of a folder")
    return name


class Home:
    """The directory of one mailbox."""

    def __init__(self, path: str) -> None:
        self.path = path
        self.state = f"{path}/{STATE}"

    def folder(self, name: str) -> str:
        """The directory with the messages and the index of a folder."""
        return f"{self.path}/{FOLDERS}/{check_folder_name(name)}/{MESSAGES}"

    def message(self, folder: str, uid: int) -> str:
        """The file of a message."""
        return f"{self.folder(folder)}/u.{uid}"

    def uids(self, folder: str) -> set[int]:
        """The UIDs of the message files in a folder."""
        return {int(found[1]) for found in map(MESSAGE_FILE.fullmatch, disk.names(self.folder(folder))) if found}

    def stamp(self, folder: str) -> str:
        """What a scan would list for one folder."""
        return _folder_stamp(self.folder(folder))

    def scan(self) -> Listing:
        """List folders and small files. The cost does not depend on the number of messages."""
        listing, parents = Listing({}, {}), [""]
        while parents:
            parent = parents.pop()
            for entry in _entries(f"{self.path}/{FOLDERS}/{parent}"):
                if len(os.fsencode(entry.path)) > MAX_PATH_BYTES:
                    continue
                if entry.name == MESSAGES and parent:
                    listing.folders[parent[:-1]] = _folder_stamp(entry.path)
                elif entry.name != MESSAGES and entry.is_dir(follow_symlinks=False):
                    parents.append(f"{parent}{entry.name}/")
        for parent in FILE_DIRECTORIES:
            for entry in _entries(f"{self.path}/{parent}"):
                is_script = parent == "sieve/" and entry.name.endswith(".sieve")
                if (is_script or not LOCAL_FILES.fullmatch(entry.name)) and not entry.is_dir(follow_symlinks=False):
                    listing.files[parent + entry.name] = _stamp(entry.path)
        return listing

    def _file(self, name: str) -> str:
        parent, separator, base = name.rpartition("/")
        if parent + separator not in FILE_DIRECTORIES or base in ("", ".", ".."):
            raise ValueError(f"found {name!r}, expected the name of a file in a mailbox")
        return f"{self.path}/{name}"

    def read_file(self, name: str) -> bytes | None:
        """The content of a small file. That of a symbolic link is LINK and its target."""
        path = self._file(name)
        try:
            is_link = stat.S_ISLNK(os.lstat(path).st_mode)
            return LINK + os.fsencode(os.readlink(path)) if is_link else disk.read(path)
        except (FileNotFoundError, NotADirectoryError):
            return None

    def write_file(self, name: str, content: bytes | None) -> None:
        """Replace or remove a small file. A Sieve script that is replaced stays among the removed files."""
        path, previous = self._file(name), self.read_file(name)
        if content == previous:
            return
        if previous is not None and name.endswith(".sieve") and not previous.startswith(LINK):
            disk.write(self.removed_path(name.rpartition("/")[2][-MAX_KEPT_NAME_CHARACTERS:]), previous)
        disk.make_directory(os.path.dirname(path))
        if content is not None and not content.startswith(LINK):
            disk.write(path, content)
            return
        if content is None:
            disk.remove(path)
        else:
            temporary = f"{self.path}/.temp.ha-mail.link"
            disk.remove(temporary)
            os.symlink(os.fsdecode(content[len(LINK) :]), temporary)
            os.replace(temporary, path)
        disk.sync(os.path.dirname(path))

    def removed_path(self, name: str) -> str:
        """A new path for something that left the mailbox by our decision, and is kept for an administrator."""
        disk.make_directory(f"{self.state}/removed")
        return f"{self.state}/removed/{time.time_ns()}.{name}"

    def subscriptions(self) -> list[str] | None:
        """The lines of the subscription file, or None if there is none."""
        content = self.read_file(SUBSCRIPTIONS)
        if content is None:
            return None
        return [os.fsdecode(line) for line in content.removeprefix(SUBSCRIPTIONS_HEADER).split(b"\n") if line]

    def deleted_folders(self) -> dict[str, int]:
        """``{GUID: time}`` from Dovecot's own record of the last 170 or more changes of the folder list."""
        found = {}
        for name in ("dovecot.mailbox.log.2", "dovecot.mailbox.log"):
            content = disk.read(f"{self.path}/mail/{name}") or b""
            for kind, guid, at in struct.iter_unpack(">B3x16sI", content[: len(content) - len(content) % 24]):
                if kind == FOLDER_DELETED:
                    found[guid.hex()] = at
        return found

    def drop_list_index(self) -> None:
        """Make Dovecot read the folders from the disk again."""
        for suffix in ("", ".log", ".log.2"):
            disk.remove(f"{self.path}/mail/dovecot.list.index{suffix}")

    def rename_folder(self, old: str, new: str) -> None:
        """Rename one folder without its children."""
        target = self.folder(new)
        disk.make_directory(os.path.dirname(target))
        os.rename(self.folder(old), target)
        disk.sync(os.path.dirname(target))
        self._prune(old)

    def remove_folder(self, name: str) -> None:
        """Remove a folder that has no message file."""
        directory = self.folder(name)
        # One listing, so that a message that is saved meanwhile stays, and makes rmdir fail.
        entries = disk.names(directory)
        if any(map(MESSAGE_FILE.fullmatch, entries)):
            raise OSError(errno.ENOTEMPTY, f"the folder {name!r} still has messages")
        # The log goes last: a folder with a log and no index is empty or unreadable, never a different one.
        for entry in sorted(entries, key=lambda entry: entry == index.LOG):
            disk.remove(f"{directory}/{entry}")
        os.rmdir(directory)
        self._prune(name)

    def _prune(self, name: str) -> None:
        while name and not disk.names(f"{self.path}/{FOLDERS}/{name}"):
            os.rmdir(f"{self.path}/{FOLDERS}/{name}")
            name = name.rpartition("/")[0]
        disk.sync(f"{self.path}/{FOLDERS}/{name}")
