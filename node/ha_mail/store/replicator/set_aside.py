"""What the scrub does with the files that the quarantine could not read: retry them, or let them expire."""

from __future__ import annotations

import contextlib
import os
from typing import Any

from ha_mail.store.replicator import disk, message
from ha_mail.store.replicator.catalog import Row
from ha_mail.store.replicator.home import MESSAGE_FILE
from ha_mail.store.replicator.mailbox import Mailbox
from ha_mail.store.replicator.quarantine import TORN, UNKNOWN_FOLDER, UNREADABLE, id_of_unlisted

# Tombstones are dated in whole seconds, possibly by the other node's clock.
CLOCK_MARGIN_SECONDS = 5


def _id_and_guid(about: dict[str, Any], uid: str) -> tuple[str, str]:
    """For a file that was never readable: ``FOLDER.UID``, and no GUID."""
    details = about.get("messages", {}).get(uid)
    identity = str(details[0]) if details else f"{about.get('folder', UNKNOWN_FOLDER)}.{uid}"
    return identity, about.get("guids", {}).get(uid) or (identity.rpartition(".")[2] if details else "")


def _has_tombstone_like(mailbox: Mailbox, pattern: str, earliest: int = 0) -> bool:
    query = "SELECT 1 FROM tombstones WHERE id LIKE ? AND at >= ? LIMIT 1"
    return mailbox.catalog.database.execute(query, (pattern, earliest)).fetchone() is not None


def _is_present_or_deleted(mailbox: Mailbox, batch: str, identity: str, guid: str) -> bool:
    """A message from a backup has another id, and may be in another folder, but has the same GUID."""
    catalog = mailbox.catalog
    if catalog.has_tombstone(identity):
        return True
    # An earlier tombstone with the GUID is that of a MOVE, or of another copy.
    set_aside_at = int(batch.partition(".")[0]) // 10**9
    if guid and _has_tombstone_like(mailbox, f"%.{guid}", set_aside_at + CLOCK_MARGIN_SECONDS):
        return True
    names = {folder_guid: folder.name for folder_guid, folder in catalog.folders().items()}
    for row in catalog.rows("id = ? OR guid = ?", identity, guid):
        with contextlib.suppress(KeyError, message.Damaged):
            if row.checksum in (None, message.read(mailbox.home.message(names[row.folder], row.uid)).checksum):
                return True
    return False


def _is_replaced(mailbox: Mailbox, folder: str, uid: int) -> bool:
    """Whether the primary has sent a message under this UID. Probably the same one, but that justifies no deletion."""
    return bool(mailbox.catalog.row(folder, uid)) or _has_tombstone_like(mailbox, f"{folder}.{uid}.%")


def may_be_last_copy(name: str) -> bool:
    """Whether an entry of removed/ may be the last copy of a message, so that its age does not justify a deletion."""
    return name.endswith((f".{UNREADABLE}", f".{TORN}"))


def release(mailbox: Mailbox) -> None:
    """Let the unreadable files of messages expire that have a tombstone, or are in the mailbox in a readable file."""
    home = mailbox.home
    for name in disk.names(f"{home.state}/removed"):
        directory = f"{home.state}/removed/{name}"
        if name.endswith(f".{UNREADABLE}"):
            about = disk.read_json(f"{directory}/folder.json") or {}
            files = filter(None, map(MESSAGE_FILE.fullmatch, disk.names(directory)))
            if all(_is_present_or_deleted(mailbox, name, *_id_and_guid(about, file[1])) for file in files):
                # Not deleted yet: the tombstone may come from a MOVE whose target was lost.
                os.rename(directory, home.removed_path("damaged"))


def _id_of_retried(mailbox: Mailbox, row: Row, delivery: str) -> str:
    """Sieve may have stored the delivery in a second folder too, and that file may have taken its id meanwhile."""
    catalog, identity = mailbox.catalog, id_of_unlisted(mailbox, row, delivery)
    is_taken = bool(catalog.rows("id = ? AND +folder <> ?", delivery, row.folder))
    for (deleted_at,) in catalog.database.execute("SELECT at FROM tombstones WHERE id = ?", (delivery,)).fetchall():
        # A deletion leaves a second tombstone with the same time, which starts with the folder. If several folders
        # have one, the deleted message may be the other file, so this one stays.
        keys = catalog.database.execute("SELECT id FROM tombstones WHERE at = ? AND id LIKE '%.%.%'", (deleted_at,))
        is_taken = {key[:32] for (key,) in keys if key[32:33] == "."} != {row.folder}
    return f"{delivery} {row.folder}" if identity == delivery and is_taken else identity


def retry(mailbox: Mailbox) -> list[str]:
    """Put back the batches that can be read again. Return the ids of the others' messages that the mailbox lacks."""
    home, absent = mailbox.home, []
    for name in disk.names(f"{home.state}/removed"):
        batch, _, kind = name.rpartition(".")
        directory = f"{home.state}/removed/{name}"
        if kind != UNREADABLE:
            continue
        about, is_readable = disk.read_json(f"{directory}/folder.json") or {}, False
        folder, details = about.get("folder", UNKNOWN_FOLDER), about.setdefault("messages", {})
        for file in filter(None, map(MESSAGE_FILE.fullmatch, disk.names(directory))):
            try:
                found = message.read(f"{directory}/{file[0]}")
                if about.get("checksums", {}).get(file[1]) not in (None, found.checksum):
                    raise message.Damaged("it has changed")
                row = Row(folder, int(file[1]), found.guid, "", None)
                details[file[1]] = details.get(file[1]) or [_id_of_retried(mailbox, row, found.delivery), 0, [], []]
                is_readable = True
            except message.Damaged:
                identity, guid = _id_and_guid(about, file[1])
                if not (
                    _is_present_or_deleted(mailbox, batch, identity, guid)
                    or (not guid and _is_replaced(mailbox, folder, int(file[1])))
                ):
                    absent.append(identity)
        if is_readable:
            disk.write_json(f"{directory}/folder.json", about)
            disk.make_directory(f"{home.state}/kept")
            os.rename(directory, f"{home.state}/kept/{batch}")
    return absent
