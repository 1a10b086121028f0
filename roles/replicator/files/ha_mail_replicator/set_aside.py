"""What the scrub does with the files that the quarantine could not read: retry them, or let them expire."""

from __future__ import annotations

import os
from typing import Any

from ha_mail_replicator import disk, message
from ha_mail_replicator.catalog import Row
from ha_mail_replicator.home import MESSAGE_FILE
from ha_mail_replicator.mailbox import Mailbox
from ha_mail_replicator.quarantine import TORN, UNKNOWN_FOLDER, UNREADABLE, Kept, id_of_unlisted, is_present


def _set_aside_id(about: dict[str, Any], uid: str) -> str:
    details = about.get("messages", {}).get(uid)
    return str(details[0]) if details else f"{about.get('folder', UNKNOWN_FOLDER)}.{uid}"


def _is_present_or_deleted(mailbox: Mailbox, identity: str) -> bool:
    # A key ends with the GUID, which a message from a backup has too.
    return mailbox.catalog.has_tombstone(identity) or bool(
        mailbox.catalog.rows("id = ? OR guid = ?", identity, identity.rpartition(".")[2]))


def may_be_last_copy(name: str) -> bool:
    """Whether an entry of removed/ may be the last copy of a message, so that its age does not justify a deletion."""
    return name.endswith((f".{UNREADABLE}", f".{TORN}"))


def release(mailbox: Mailbox) -> None:
    """Let the unreadable files of messages expire that have a tombstone, or are in the mailbox in a readable file."""
    home, catalog = mailbox.home, mailbox.catalog
    names = {guid: folder.name for guid, folder in catalog.folders().items()}

    def is_redundant(about: dict[str, Any], uid: str) -> bool:
        identity = _set_aside_id(about, uid)
        details = about.get("messages", {}).get(uid) or [identity, 0, [], []]
        entry = Kept("", about.get("name", "INBOX"), about.get("folder", UNKNOWN_FOLDER), int(uid),
                     identity.rpartition(".")[2], *details)
        return catalog.has_tombstone(identity) or is_present(mailbox, entry, names)

    for name in disk.names(f"{home.state}/removed"):
        directory = f"{home.state}/removed/{name}"
        if name.endswith(f".{UNREADABLE}"):
            about = disk.read_json(f"{directory}/folder.json") or {}
            files = filter(None, map(MESSAGE_FILE.fullmatch, disk.names(directory)))
            if all(is_redundant(about, file[1]) for file in files):
                # Not deleted yet: the tombstone may come from a MOVE whose target was lost.
                os.rename(directory, home.removed_path("damaged"))


def _id_of_retried(mailbox: Mailbox, row: Row, delivery: str) -> str:
    """Sieve may have stored the delivery in a second folder too, and that file may have taken its id meanwhile."""
    catalog, identity = mailbox.catalog, id_of_unlisted(mailbox, row, delivery)
    is_taken = catalog.has_tombstone(delivery) or catalog.rows("id = ? AND +folder <> ?", delivery, row.folder)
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
                row = Row(folder, int(file[1]), found.guid, "", None)
                details[file[1]] = details.get(file[1]) or [_id_of_retried(mailbox, row, found.delivery), 0, [], []]
                is_readable = True
            except message.Damaged:
                if not _is_present_or_deleted(mailbox, identity := _set_aside_id(about, file[1])):
                    absent.append(identity)
        if is_readable:
            disk.write_json(f"{directory}/folder.json", about)
            disk.make_directory(f"{home.state}/kept")
            os.rename(directory, f"{home.state}/kept/{batch}")
    return absent
