"""Prepares a mailbox for its first session on a new primary."""

from __future__ import annotations

import os
import time
from collections.abc import Container

from ha_mail.store.replicator import disk, index, index_check, index_repair, index_writer, quarantine, uid_blocks
from ha_mail.store.replicator.catalog import ARRIVING, Register
from ha_mail.store.replicator.home import MOVING_PREFIX
from ha_mail.store.replicator.index_repair import AskReplica
from ha_mail.store.replicator.mailbox import Mailbox, sync_token
from ha_mail.store.replicator.observe import FOLDER, UIDVALIDITY, Authority, authority_of, observe
from ha_mail.store.replicator.salvage import Editor, set_uidvalidity_counter
from ha_mail.store.replicator.uid_blocks import Promotion

# The register that names the promotion after which the UIDs last jumped.
FLOOR = "floor"
UIDVALIDITY_GAP = 1000


def set_strays_aside(mailbox: Mailbox, authority: Authority) -> None:
    """Move files that no index lists to the quarantine: a crash left them between the file and its log record."""
    home = mailbox.home
    for guid, folder in mailbox.catalog.folders().items():
        if folder.name in mailbox.unreadable or home.uids(folder.name) <= mailbox.catalog.uids(guid):
            continue
        with index_writer.locked(home.folder(folder.name)) as locked:
            strays = home.uids(folder.name) - locked.index.flags.keys()
            expunged = set() if authority is Authority.REPLICA else locked.index.expunged
            quarantine.keep(mailbox, locked.index.guid, folder.name, strays - expunged)
            for uid in strays:
                disk.remove(home.message(folder.name, uid))


def remove_unfinished_folders(mailbox: Mailbox) -> None:
    """Remove what an interrupted CREATE or sync left: folders with neither an index nor a message. Needs no session."""
    known = {folder.name for folder in mailbox.catalog.folders().values()} | mailbox.unreadable.keys()
    for name in mailbox.listing.folders.keys() - known:
        mailbox.home.remove_folder(name)


def set_unknown_folders_aside(mailbox: Mailbox, names: Container[str]) -> None:
    """Move the messages of those of these folders that have no identity to the quarantine. Needs no session."""
    for name, guid in list(mailbox.unreadable.items()):
        if not guid and name in names:
            uids = mailbox.home.uids(name)
            quarantine.keep(mailbox, "", name, uids)
            for uid in uids:
                disk.remove(mailbox.home.message(name, uid))
            mailbox.home.remove_folder(name)
            del mailbox.unreadable[name]


def _trim_logs(editor: Editor) -> None:
    for folder in editor.catalog.folders().values():
        if folder.stamp and os.path.getsize(f"{editor.home.folder(folder.name)}/{index.LOG}") > folder.position.offset:
            with editor.locked(folder.name) as locked:
                locked.trim()


def repair(editor: Editor, ask_replica: AskReplica) -> None:
    """Make every folder readable, and return what this copy has in its own quarantine."""
    mailbox = editor.mailbox
    if mailbox.unreadable:
        editor.exclude_sessions()
        index_repair.repair(mailbox, ask_replica)
        observe(mailbox, Authority.PRIMARY, full=True)
    _trim_logs(editor)
    index_repair.add_owed_flags(editor, ask_replica)
    set_strays_aside(mailbox, Authority.PRIMARY)
    kept = quarantine.readable_entries(mailbox)
    for entry in kept:
        row = mailbox.catalog.row(entry.folder, entry.uid)
        if (entry.folder, entry.uid) in mailbox.missing and row and row.guid == entry.guid:
            editor.restore_file(entry.folder, entry.uid, quarantine.path_of(mailbox.home, entry.batch, entry.uid))
    editor.salvage(kept, lambda entry: quarantine.path_of(mailbox.home, entry.batch, entry.uid))
    editor.apply_tombstones()


def _raise_floor(mailbox: Mailbox, promotion: Promotion) -> None:
    registers = mailbox.catalog.registers()
    elapsed_seconds = max(0, int(time.time() - registers[FLOOR].at)) if FLOOR in registers else 0
    highest = registers.get(UIDVALIDITY, Register(0, 0)).value
    set_uidvalidity_counter(mailbox, max(int(time.time()), highest + elapsed_seconds) + UIDVALIDITY_GAP)
    for folder in mailbox.catalog.folders().values():
        if folder.name in mailbox.unreadable:
            continue
        directory = mailbox.home.folder(folder.name)
        with index_writer.locked(directory) as locked:
            next_uid = uid_blocks.jump(locked.index.next_uid, promotion.offset)
            records = (
                index_writer.set_next_uid(next_uid)
                if next_uid < uid_blocks.HIGHEST_JUMP
                else index_writer.set_uidvalidity(set_uidvalidity_counter(mailbox))
            )
            undelete = index_writer.undelete() if locked.index.marked_deleted else b""
            locked.commit(records + index_writer.raise_modseq() + undelete)
            # Dovecot does not sync its cache, so a power cut may have torn it.
            disk.remove(f"{directory}/{index.CACHE}")


def _finish_renames(mailbox: Mailbox) -> None:
    registers, folders = mailbox.catalog.registers(), mailbox.catalog.folders()
    for guid, folder in folders.items():
        name = registers.get(FOLDER + guid, Register(None, 0)).value
        if folder.name.startswith(MOVING_PREFIX) and name and not os.path.isdir(mailbox.home.folder(name)):
            mailbox.home.rename_folder(folder.name, name)


def _is_as_synced(mailbox: Mailbox) -> bool:
    """Whether this copy is as the last sync left it, so that a delta describes what the promotion changes."""
    marks = [name for name in disk.names(mailbox.home.state) if name.startswith("synced.")]
    return bool(marks) and all(sync_token(mailbox.home, name.removeprefix("synced.")) for name in marks)


def _has_damaged_index(mailbox: Mailbox) -> bool:
    """Rot changes no stamp. This is the last moment at which it can be found before Dovecot finds it."""
    try:
        for guid, folder in mailbox.catalog.folders().items():
            directory = mailbox.home.folder(folder.name)
            index_check.verify(mailbox.catalog, guid, folder, directory, index.load(directory, [index.LOG]))
    except index.Unreadable:
        return True
    return False


def open_mailbox(mailbox: Mailbox, promotion: Promotion, ask_replica: AskReplica) -> None:
    """Needs the lock, and that the mailbox has no session. After a handover, little has to be done."""
    catalog, floor = mailbox.catalog, f"{promotion.seat} {promotion.floor}"
    if catalog.get(uid_blocks.OFFSET, 0) != promotion.offset:
        catalog.set(uid_blocks.OFFSET, promotion.offset)
    previous = catalog.registers().get(FLOOR)
    if previous and previous.value == floor and mailbox.served:
        return
    authority = authority_of(mailbox)
    unplanned = not previous or previous.value != floor
    is_intact = not unplanned or _is_as_synced(mailbox)
    observe(mailbox, authority, full=unplanned)
    if not unplanned and _has_damaged_index(mailbox):
        observe(mailbox, authority, full=True)
    if needs_repair := any(mailbox.unreadable.values()):
        index_repair.repair(mailbox, ask_replica, only_known=True)
        observe(mailbox, authority, full=True)
    if unplanned:
        mailbox.home.drop_list_index()
        remove_unfinished_folders(mailbox)
        set_strays_aside(mailbox, authority)
        is_intact = is_intact and not (mailbox.unreadable or disk.names(f"{mailbox.home.state}/kept"))
        _raise_floor(mailbox, promotion)
        _finish_renames(mailbox)
        # A folder that an interrupted sync was creating has no index yet. Its messages are salvaged like any others.
        set_unknown_folders_aside(mailbox, mailbox.catalog.get(ARRIVING, {}).get("folders", {}))
        observe(mailbox, Authority.PRIMARY)
        repair(Editor(mailbox, lambda: None), ask_replica)
    else:
        set_uidvalidity_counter(mailbox)
        if needs_repair:
            mailbox.home.drop_list_index()
            _trim_logs(Editor(mailbox, lambda: None))
    with catalog.transaction():
        catalog.set(ARRIVING, {})
        if unplanned:
            catalog.set_registers({FLOOR: Register(floor, time.time())})
        if not is_intact:
            mailbox.forget_peers()
    catalog.flush()
    mailbox.set_served(True)
