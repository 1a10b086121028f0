"""Messages that leave a copy without a tombstone. They stay here until the primary has them or a tombstone comes.

.replication/kept/BATCH/folder.json    where the messages were, and their ids, flags and checksums
.replication/kept/BATCH/u.UID          hard links to their files
.replication/removed/BATCH.unreadable  a batch whose files could not be read, or have changed
.replication/removed/u.UID.INODE.torn  a file that the catalog never had, and that is no complete message
"""

from __future__ import annotations

import contextlib
import itertools
import os
import re
import shutil
import time
from collections.abc import Iterable
from typing import NamedTuple

from ha_mail import log
from ha_mail.store.replicator import disk, index, message
from ha_mail.store.replicator.catalog import ARRIVING, FILED, Register, Row
from ha_mail.store.replicator.home import MESSAGE_FILE, MOVING_PREFIX, Home
from ha_mail.store.replicator.mailbox import Mailbox
from ha_mail.store.replicator.observe import FOLDER

UNKNOWN_FOLDER = "0" * 32
UNREADABLE, TORN = "unreadable", "torn"


class Kept(NamedTuple):
    """One message in the quarantine."""

    batch: str
    folder_name: str
    folder: str
    uid: int
    guid: str
    id: str
    flags: int
    keywords: list[str]
    siblings: list[int]  # UIDs of other copies of the same message that the folder had at the time

    @property
    def row(self) -> Row:
        """As it was in the catalog."""
        return Row(self.folder, self.uid, self.guid, self.id, None)


def path_of(home: Home, batch: str, uid: int) -> str:
    """The file of a kept message."""
    if not re.fullmatch(r"[0-9]+(\.[0-9a-f]{32})?", batch):
        raise ValueError(f"found {batch!r}, expected the name of a batch")
    return f"{home.state}/kept/{batch}/u.{int(uid)}"


def entries(home: Home, only_folder: str = "") -> list[Kept]:
    """The kept messages, of all folders or of one GUID, in the order in which they were in their folders."""
    found = []
    for batch in sorted(disk.names(f"{home.state}/kept")):
        if only_folder and batch.partition(".")[2] not in ("", only_folder):
            continue
        about = disk.read_json(f"{home.state}/kept/{batch}/folder.json") or {}
        files = map(MESSAGE_FILE.fullmatch, disk.names(f"{home.state}/kept/{batch}"))
        for uid in sorted(int(file[1]) for file in files if file):
            details = about.get("messages", {}).get(str(uid))
            with contextlib.suppress(message.Damaged):
                guid = message.read(path_of(home, batch, uid), checksum=False).guid
                folder = about.get("folder", UNKNOWN_FOLDER)
                details = details or [f"{folder}.{uid}.{guid}", 0, [], []]
                found.append(Kept(batch, about.get("name", "INBOX"), folder, uid, guid, *details))
    return found


def _checksums(directory: str) -> dict[str, int | None]:
    """By UID, what the catalog had for the files of a batch. The previous release recorded none."""
    return dict((disk.read_json(f"{directory}/folder.json") or {}).get("checksums", {}))


def _set_aside(mailbox: Mailbox, row: Row, name: str, path: str, details: list[object] | None) -> None:
    """Link a file that is not intact into a batch of its own, from which a scrub can return it."""
    uid = row.uid
    directory = mailbox.home.removed_path(f"{row.folder}.{UNREADABLE}")
    disk.make_directory(directory)
    about = {
        "folder": row.folder,
        "name": name,
        "messages": {uid: details},
        "guids": {uid: row.guid},
        "checksums": {uid: row.checksum},
    }
    disk.write_json(f"{directory}/folder.json", about)
    os.link(path, f"{directory}/u.{uid}")
    disk.sync(directory)
    log.error(
        f"{mailbox.name}: UID {uid} of {name!r} cannot be read intact for a salvage. Each scrub tries {directory} "
        "again; otherwise restore a backup"
    )


def _set_unlisted_aside(mailbox: Mailbox, row: Row, name: str, path: str, error: message.Damaged) -> None:
    """For a file that the catalog never had."""
    if isinstance(error, message.UnknownVersion):
        raise error.refusal(path) from error
    if isinstance(error, message.ReadError):
        _set_aside(mailbox, row, name, path, None)
        return
    directory = f"{mailbox.home.state}/removed"
    disk.make_directory(directory)
    # Named by its inode, so that a repeated sync adds no second link.
    with contextlib.suppress(FileExistsError):
        os.link(path, f"{directory}/{os.path.basename(path)}.{os.stat(path).st_ino}.{TORN}")
    disk.sync(directory)


def _is_readable(path: str, checksum: int | None = None) -> bool:
    try:
        return checksum in (message.read(path).checksum, None)
    except message.Damaged:
        return False


def label_of_replaced(path: str, uid: int, is_known: bool) -> str:
    """The name in removed/ of a file that a sync replaces. An unknown, unreadable one may be the last copy."""
    return f"damaged.u.{uid}" if is_known or _is_readable(path) else f"u.{uid}.{TORN}"


def readable_entries(mailbox: Mailbox) -> list[Kept]:
    """For a salvage. A damaged file is set aside: it would stop the salvage of all others, or get a new checksum."""
    home, found = mailbox.home, []
    for batch, group in itertools.groupby(entries(home), lambda entry: entry.batch):
        checksums = _checksums(f"{home.state}/kept/{batch}")
        for entry in group:
            path, checksum = path_of(home, batch, entry.uid), checksums.get(str(entry.uid))
            if _is_readable(path, checksum):
                found.append(entry)
                continue
            details = [entry.id, entry.flags, entry.keywords, entry.siblings]
            _set_aside(mailbox, entry.row._replace(checksum=checksum), entry.folder_name, path, details)
            disk.remove(path)
    return found


def id_of_unlisted(mailbox: Mailbox, row: Row, delivery: str) -> str:
    """A file that the catalog never had is the delivery itself only if no other copy of it is or was known."""
    catalog = mailbox.catalog
    query = "SELECT 1 FROM tombstones WHERE id LIKE ? LIMIT 1"
    if not delivery or catalog.rows("guid = ?", row.guid):
        return row.key
    return row.key if catalog.database.execute(query, (f"%.{row.guid}",)).fetchone() else delivery


def _with_own_id(mailbox: Mailbox, row: Row) -> Row:
    """Sieve may have stored the delivery in another folder too, and that file has its plain id."""
    is_taken = mailbox.catalog.rows("id = ? AND +folder <> ?", row.id, row.folder)
    return row._replace(id=f"{row.id} {row.folder}") if is_taken else row


def keep(mailbox: Mailbox, folder: str, folder_name: str, uids: Iterable[int], verify: bool = False) -> None:
    """Link files of a folder into the quarantine, durably. The caller may remove the originals afterwards.

    :param verify: read each file to its end, and set it aside at once if that fails
    """
    home, uids = mailbox.home, sorted(uids)
    if not uids:
        return
    arriving = mailbox.catalog.get(ARRIVING, {})
    folder = folder or arriving.get("folders", {}).get(folder_name, UNKNOWN_FOLDER)
    try:
        state = index.read(home.folder(folder_name))
    except index.Unreadable:
        state = index.Index()
    name = folder_name
    if name.startswith(MOVING_PREFIX):
        name = mailbox.catalog.registers().get(FOLDER + folder, Register(None, 0)).value or "INBOX"

    def details_of(row: Row) -> list[object]:
        twins = mailbox.catalog.rows("guid = ? AND +folder = ? AND uid <> ?", row.guid, folder, row.uid)
        return [row.id, state.flags.get(row.uid, 0), state.keywords_of(row.uid), [twin.uid for twin in twins]]

    already = {entry.row.key for entry in entries(home, folder)}
    details, checksums, deliveries = {}, {}, set()
    for uid in uids:
        path, row = home.message(folder_name, uid), mailbox.catalog.row(folder, uid)
        try:
            found = message.read(path, checksum=False)
        except message.Damaged as error:
            if row and os.path.exists(path):
                _set_aside(mailbox, row, name, path, details_of(row))
            elif os.path.exists(path):
                _set_unlisted_aside(mailbox, Row(folder, uid, "", "", None), name, path, error)
            continue
        if not row or row.guid != found.guid:
            row = Row(folder, uid, found.guid, "", None)
            # Two files of one delivery are two messages, so only one of them gets its id.
            delivery = "" if found.delivery in deliveries else found.delivery
            row = row._replace(id=arriving.get("ids", {}).get(row.key) or id_of_unlisted(mailbox, row, delivery))
            deliveries.add(found.delivery)
        if verify and not _is_readable(path, row.checksum):
            _set_aside(mailbox, row, name, path, details_of(_with_own_id(mailbox, row)))
        elif row.key not in already:
            details[uid], checksums[uid] = details_of(row), row.checksum
    if not details:
        return
    batch = f"{time.time_ns()}.{folder}"
    directory = f"{home.state}/kept/{batch}"
    disk.make_directory(directory)
    about = {"folder": folder, "name": name, "messages": details, "checksums": checksums}
    disk.write_json(f"{directory}/folder.json", about)
    for uid in details:
        os.link(home.message(folder_name, uid), path_of(home, batch, uid))
    disk.sync(directory)


def is_present(mailbox: Mailbox, entry: Kept, names: dict[str, str]) -> bool:
    """Whether the mailbox has this message in a readable file.

    :param names: of its folders, by GUID
    """

    def is_same(row: Row) -> bool:
        if row.folder not in names:
            return False
        if row.id == entry.id or row.key == entry.row.key:
            return True
        # The folder was rebuilt under another GUID, or an earlier release renumbered the message.
        in_place = row.folder == entry.folder or (entry.folder not in names and names[row.folder] == entry.folder_name)
        if row.guid != entry.guid:
            return in_place  # a replay of the same delivery, which the user filed in the same folder
        salvaged = not row.is_named_by_place and row.id.endswith(row.guid)
        return in_place and not salvaged and not (row.folder == entry.folder and row.uid in entry.siblings)

    filed = mailbox.catalog.filed(entry.row.delivery) if entry.id.startswith(FILED) else []
    for row in mailbox.catalog.rows("id = ? OR guid = ?", entry.id, entry.guid) + filed:
        with contextlib.suppress(message.Damaged):
            if is_same(row) and row.matches(message.read(mailbox.home.message(names[row.folder], row.uid))):
                return True
    return False


def release(mailbox: Mailbox) -> int:
    """Remove what has a tombstone or is in the mailbox again, and return how many messages remain.

    For a copy that has just been made equal to another one, so that two disks have each message.
    """
    home, remaining = mailbox.home, set()
    if not disk.names(f"{home.state}/kept"):
        return 0
    names = {guid: folder.name for guid, folder in mailbox.catalog.folders().items()}
    mailbox.catalog.flush()
    for entry in entries(home):
        if mailbox.catalog.is_deleted(entry.row) or is_present(mailbox, entry, names):
            disk.remove(path_of(home, entry.batch, entry.uid))
        else:
            remaining.add((entry.batch, entry.uid))
    for batch in set(disk.names(f"{home.state}/kept")) - {batch for batch, _uid in remaining}:
        directory = f"{home.state}/kept/{batch}"
        if any(map(MESSAGE_FILE.fullmatch, disk.names(directory))):
            os.rename(directory, home.removed_path(f"{batch.partition('.')[2] or UNKNOWN_FOLDER}.{UNREADABLE}"))
        else:
            shutil.rmtree(directory)
    return len(remaining)
