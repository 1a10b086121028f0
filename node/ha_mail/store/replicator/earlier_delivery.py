"""Looks in the catalog for an earlier delivery of a message.

Ids only say where to look: a stored message counts if its file has the headers of that delivery. Messages from before
the catalog, copies and restored messages have no delivery id, so those that were stored lately are read too.
"""

from __future__ import annotations

import os
from collections.abc import Iterator

from ha_mail import delivery
from ha_mail.store.replicator import message
from ha_mail.store.replicator.catalog import Row
from ha_mail.store.replicator.mailbox import Mailbox

# From the end of a folder: where the search for a message that is too old begins.
FIRST_OFFSET = 8


class Unknown(Exception):
    """The catalog cannot tell, so Dovecot has to search."""


def _recent_without_id(mailbox: Mailbox, since: int) -> Iterator[Row]:
    """UIDs are given in the order of storing, and a file's ctime is never earlier than that, on any copy."""
    home, catalog = mailbox.home, mailbox.catalog
    for guid, folder in catalog.folders().items():
        if os.stat(home.folder(folder.name)).st_ctime < since:
            continue
        old_uid, offset = 0, FIRST_OFFSET
        while probe := catalog.rows("folder = ? ORDER BY uid DESC LIMIT 1 OFFSET ?", guid, offset):
            if os.stat(home.message(folder.name, probe[0].uid)).st_ctime < since:
                old_uid = probe[0].uid
                break
            offset *= 4
        rows = catalog.rows("folder = ? AND uid > ? AND id NOT GLOB ?", guid, old_uid, f"{message.DELIVERY_PREFIX}*")
        yield from (row for row in rows if delivery.stored_at(row.guid) >= since)


def _is_delivery(path: str, row: Row, wanted: delivery.Delivery) -> bool:
    with open(path, "rb") as file:
        file.readline(message.HEAD_BYTES)  # sdbox's two headers
        file.readline(message.HEAD_BYTES)
        found = delivery.of_message(file.read(delivery.HEAD_BYTES), row.guid)
    if message.read(path, checksum=False).guid != row.guid:
        raise message.Damaged("it is another message")
    return found is not None and found.identity == wanted.identity


def _stored(mailbox: Mailbox, row: Row, wanted: delivery.Delivery) -> str:
    folder = mailbox.catalog.folder(row.folder)
    if not folder:
        raise Unknown(f"the folder {row.folder} is not in the catalog")
    is_wanted = _is_delivery(mailbox.home.message(folder.name, row.uid), row, wanted)
    return f"it is stored as UID {row.uid} in {folder.name}" if is_wanted else ""


def find(mailbox: Mailbox, wanted: delivery.Delivery, since: int) -> str:
    """The evidence, or nothing if the mailbox never had the delivery. Needs the lock, and a current catalog.

    :param since: no copy has stored the delivery before this time
    :raises Unknown: a file or a folder that may have the delivery is damaged, or has just been moved
    """
    ids = f"{message.DELIVERY_PREFIX}{wanted.queue_id}:", f"{message.DELIVERY_PREFIX}{wanted.queue_id};"
    try:
        for row in mailbox.catalog.rows("id > ? AND id < ?", *ids):
            if evidence := _stored(mailbox, row, wanted):
                return evidence
        for (name,) in mailbox.catalog.database.execute(delivery.TOMBSTONES, ids).fetchall():
            if delivery.subaddress(name.split(":", 2)[2]) == delivery.subaddress(wanted.recipient):
                return f"it was deleted, tombstone {name}"
        for row in _recent_without_id(mailbox, since):
            if evidence := _stored(mailbox, row, wanted):
                return evidence
    except (message.Damaged, OSError) as error:
        raise Unknown(f"a message cannot be read: {error}") from error
    if mailbox.missing or mailbox.unreadable:
        raise Unknown("the mailbox has a damaged message or folder")
    return ""
