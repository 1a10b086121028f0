"""Reads message files to find damage that no listing shows, and forgets old deletions."""

from __future__ import annotations

import os
import shutil
import time
from typing import Any

from ha_mail import log
from ha_mail.store.replicator import disk, message, set_aside
from ha_mail.store.replicator.mailbox import Mailbox

# One step holds the lock of the mailbox, so it has to stay well below the timeout of a waiting write.
STEP_BYTES, STEP_FILES = 4 << 20, 200
# Longer than the queue journal keeps mail, and than a snapshot that may be restored.
RETENTION_SECONDS = 35 * 86400
# The setting with the ids of lost messages, and when each was last found lost.
REPLAY_REQUESTED = "replay requested"


def verify(mailbox: Mailbox, after: list[Any], fill_checksums: bool) -> dict[str, Any]:
    """Check the files that follow ``(folder GUID, UID)``. Needs the lock.

    :returns: as such pairs the ``damaged`` files, those of them that are readable but ``changed``, and those whose
        checksum was ``completed``; the ids of ``unreadable`` messages that await a salvage; the ``bytes`` read; and
        ``last``, to continue from, or None at the end
    """
    unreadable = [] if after[0] else set_aside.retry(mailbox)
    catalog, size, last = mailbox.catalog, 0, None
    names = {guid: folder.name for guid, folder in catalog.folders().items()}
    damaged, changed, completed = [], [], []
    for row in catalog.rows("(folder, uid) > (?, ?) ORDER BY folder, uid LIMIT ?", *after, STEP_FILES):
        if size > STEP_BYTES:
            break
        last = row[:2]
        try:
            path = mailbox.home.message(names[row.folder], row.uid)
            found = message.read(path)
            size += os.path.getsize(path)
        except (KeyError, FileNotFoundError, message.Damaged):
            damaged.append(last)
            continue
        if not row.matches(found):
            changed.append(last)
        elif row.checksum is None and fill_checksums:
            completed.append(row._replace(checksum=found.checksum))
    if completed:
        with catalog.transaction():
            catalog.add(completed)
    return {
        "damaged": damaged + changed,
        "changed": changed,
        "completed": [row[:2] for row in completed],
        "unreadable": unreadable,
        "bytes": size,
        "last": last,
    }


def verify_catalog(mailbox: Mailbox) -> None:
    """Set a damaged catalog aside. The files and the other copies refill it. Needs the lock."""
    if not mailbox.catalog.is_intact():
        log.error(f"{mailbox.name}: the catalog is damaged, and is built again")
        mailbox.discard_catalog()


def needs_replay(mailbox: Mailbox, lost: list[str], recurring: set[str]) -> bool:
    """Whether the queue journal has yet to be asked for one of these messages. Needs the lock.

    :param recurring: those that every scrub finds again
    """
    catalog = mailbox.catalog
    requested = catalog.get(REPLAY_REQUESTED, {})
    with catalog.transaction():
        catalog.set(REPLAY_REQUESTED, requested | dict.fromkeys(lost, int(time.time())))
    return any(name not in recurring or name not in requested for name in lost)


def purge(mailbox: Mailbox, before: float) -> None:
    """Forget tombstones and removed files from before a time. Only when every copy is in sync. Needs the lock."""
    set_aside.release(mailbox)  # first, because it needs the tombstones
    with mailbox.catalog.transaction():
        mailbox.catalog.purge(before)
        if requested := mailbox.catalog.get(REPLAY_REQUESTED):
            mailbox.catalog.set(REPLAY_REQUESTED, {name: at for name, at in requested.items() if at >= before})
    for path in _created_before(f"{mailbox.home.state}/removed", before):
        if not set_aside.may_be_last_copy(path):
            (shutil.rmtree if os.path.isdir(path) else os.unlink)(path)


def _created_before(directory: str, before: float) -> list[str]:
    """The entries of a directory whose names start with an earlier time, in nanoseconds."""
    return [
        f"{directory}/{name}"
        for name in disk.names(directory)
        if (created := name.partition(".")[0]).isdecimal() and int(created) < before * 1e9
    ]


def purge_retired(root: str, before: float) -> None:
    """Delete the copies that were retired before a time, except those with a file that no holder could verify."""
    for path in _created_before(f"{root}/.replication/retired", before):
        if not any(map(set_aside.may_be_last_copy, disk.names(f"{path}/.replication/removed"))):
            shutil.rmtree(path)
