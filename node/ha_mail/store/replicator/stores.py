"""Mailboxes that move between the store that all mailservers share and the disks of two of them.

They are copied file by file, so numbers, flags and filters stay as they are. Dovecot never changes a message's file (sdbox), so messages come while people
work. For the pause are left those that came last, the indexes and the filters. No file has its name before it was read again and compared.
"""

from __future__ import annotations

import contextlib
import errno
import filecmp
import os
import re
import shutil

from ha_mail import Problem
from ha_mail.mailboxes import NAME, remove
from ha_mail.store.replicator.home import STATE

MESSAGE = re.compile(r"u\.[0-9]+")
# Where what is not complete lies, below the root of a store; and how the copy of a file is called until it was compared.
COMING, HALF = ".coming", ".half"


def place(store: str, mailbox: str) -> str:
    """Where a mailbox lies.

    :raises Problem: it is no mailbox; what lies there may be removed with all that is in it
    """
    if not NAME.fullmatch(mailbox):
        raise Problem(f"'{mailbox}' is no name of a mailbox; look at mail.mailboxes in the directory.")
    return os.path.join(store, mailbox)


def copy_file(source: str, goal: str) -> None:
    """Copy a file, or a link.

    :raises Problem: the copy is another one
    """
    half = goal + HALF
    with contextlib.suppress(FileNotFoundError):
        os.unlink(half)
    shutil.copy2(source, half, follow_symlinks=False)
    if not os.path.islink(half) and not filecmp.cmp(source, half, shallow=False):
        raise Problem(f"{source} was copied to {half}, and they differ. Look for a disk that fails.")
    os.replace(half, goal)


def _raise(error: OSError) -> None:
    raise error


def _raise_unless_deleted(error: OSError) -> None:
    if not isinstance(error, FileNotFoundError):
        raise error


def _is_copy(source: str, goal: str) -> bool:
    """A folder may have been replaced by one of the same name, whose messages have the same UIDs."""
    ours, theirs = os.stat(goal), os.stat(source)
    return (ours.st_size, ours.st_mtime_ns) == (theirs.st_size, theirs.st_mtime_ns)


def _exists(path: str) -> bool:
    """Unlike os.path.exists, it does not take a store that fails for one without the file."""
    try:
        os.stat(path)
    except FileNotFoundError:
        return False
    return True


def copy_messages(source: str, goal: str) -> None:
    """Copy the messages of a mailbox that are not there yet, while people may read and delete them."""
    for folder, folders, names in os.walk(source, onerror=_raise_unless_deleted):
        if folder == source and STATE in folders:
            folders.remove(STATE)
        messages = [name for name in names if MESSAGE.fullmatch(name)]
        if not messages:
            continue
        there = os.path.normpath(os.path.join(goal, os.path.relpath(folder, source)))
        os.makedirs(there, mode=0o700, exist_ok=True)
        known = set(os.listdir(there))
        for name in messages:
            if name not in known:
                with contextlib.suppress(FileNotFoundError):
                    copy_file(os.path.join(folder, name), os.path.join(there, name))


def make_same(source: str, goal: str) -> None:
    """Make a copy of a mailbox the same in all, while nobody has it open."""
    for folder, folders, names in os.walk(source, onerror=_raise):
        there = os.path.normpath(os.path.join(goal, os.path.relpath(folder, source)))
        os.makedirs(there, mode=0o700, exist_ok=True)
        known = set(os.listdir(there))
        if folder == source and STATE in folders:
            folders.remove(STATE)  # it describes one copy, and would be wrong for any other
        for name in known.difference(folders, names):
            path = os.path.join(there, name)
            if os.path.isdir(path) and not os.path.islink(path):
                shutil.rmtree(path)
            else:
                os.unlink(path)
        for name in names:
            paths = os.path.join(folder, name), os.path.join(there, name)
            if name not in known or not MESSAGE.fullmatch(name) or not _is_copy(*paths):
                copy_file(*paths)


def bring(mailbox: str, source: str, goal: str, last: bool) -> None:
    """Bring a mailbox from one store to another.

    :param last: nobody has it open, and it gets its place
    :raises Problem: it cannot be copied
    """
    old, new, coming = place(source, mailbox), place(goal, mailbox), place(os.path.join(goal, COMING), mailbox)
    try:
        # An account that never had mail has no directory.
        there = _exists(old)
        if there:
            os.makedirs(coming, mode=0o700, exist_ok=True)
            (make_same if last else copy_messages)(old, coming)
        if last:
            remove(new)
        if last and there:
            os.makedirs(os.path.dirname(new), mode=0o700, exist_ok=True)
            os.replace(coming, new)
    except OSError as error:
        if error.errno == errno.ENOSPC:
            raise Problem(
                f"{goal} is full, expected room for all mailboxes that this mailserver gets. Make room, and run this again."
            ) from None
        raise Problem(f"{old} cannot be copied to {goal}: {error}") from error


def close(store: str, mailbox: str) -> None:
    """Let nobody into the old copy: a Dovecot that has not heard of the move puts mail off instead of storing it where nobody looks."""
    with contextlib.suppress(FileNotFoundError):
        os.chmod(place(store, mailbox), 0)


def is_closed(home: str) -> bool:
    """Whether `close` was applied to the mailbox in this directory."""
    return _exists(home) and not os.stat(home).st_mode & 0o777
