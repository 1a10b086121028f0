"""Gets different messages with one GUID past dsync, which transfers one text for each GUID in a folder.

Both directions edit the sdbox files of a copy on this host, because doveadm cannot change a stored message.
"""

from __future__ import annotations

import pathlib
import re
import time
from collections.abc import Iterable, Sequence

from ha_mail.transfer import identity, store
from ha_mail.transfer.store import Folder, Message

METADATA_MAGIC = b"\n\x01\x03\n"


def _directory(copy: store.Copy, name: str) -> pathlib.Path:
    return pathlib.Path(copy.runner.rows(1, "mailbox path", name)[0][0])


def _write(path: pathlib.Path, *parts: bytes) -> None:
    path.unlink(missing_ok=True)  # it may be a hard link
    path.touch(0o600)
    with path.open("wb") as file:
        file.writelines(parts)


def _write_message(directory: pathlib.Path, message: Message, text: bytes) -> None:
    head = b"2 M1e C%x\n\x01\x02N %8s %016X\n" % (int(time.time()), b"", len(text))
    metadata = b"R%x\nV%x\nG%s\n\n" % (message.received, message.size, message.guid.encode())
    _write(directory / f"u.{message.uid}", head, text, METADATA_MAGIC, metadata)


def miscopied(copy: store.Copy, live: store.Live, verified: Sequence[Folder]) -> list[Message]:
    """The live messages for which a copy has the text or date of another one.

    :param verified: the folders as they were when the copy was last checked in this way
    """
    next_uids = {folder.guid: folder.next_uid for folder in verified}
    listed = copy.messages()
    shared = set(identity.repeated(listed))
    new = {message[:3]: message for message in listed if message.uid >= next_uids.get(message.folder, 0)}
    if verified and shared.isdisjoint(new.values()):
        return []
    pairs = {message: new[message[:3]] for message in live.messages() if message[:3] in new}
    # In a copy of an earlier release, the message that gave its text may have been expunged since.
    wrong = {one for one, ours in pairs.items() if (ours.size, ours.received) != (one.size, one.received)}
    suspects = {one: ours for one, ours in pairs.items() if ours in shared and one not in wrong}
    copied, originals = identity.checksums(copy, suspects.values()), identity.checksums(live, suspects)
    return sorted(wrong.union(one for one, checksum in originals.items() if checksum != copied.get(suspects[one])))


def repair(copy: store.Copy, live: store.Live, messages: Iterable[Message]) -> None:
    """Store the live texts of these messages under their UIDs. They have no flags until the next dsync."""
    copy.folders()  # for their names
    for folder, by_uid in store.by_folder(messages).items():
        directory = _directory(copy, copy.names[folder])
        # Otherwise the rebuilt index would keep the sizes of the wrong texts.
        copy.expunge(folder, by_uid)
        (directory / "dovecot.index.backup").unlink(missing_ok=True)
        for message, text in live.texts(by_uid.values()):
            _write_message(directory, message, text)
        copy.runner.rows(0, "force-resync", copy.names[folder])


def store_labels(copy: store.Copy, messages: Iterable[Message]) -> None:
    """In a temporary copy, make the labels of :class:`identity.Labels` the GUIDs of their messages."""
    for folder, by_uid in store.by_folder(message for message in messages if message.stored_guid).items():
        directory = _directory(copy, copy.names[folder])
        for uid, message in by_uid.items():
            content, magic, metadata = (directory / f"u.{uid}").read_bytes().rpartition(METADATA_MAGIC)
            _write(directory / f"u.{uid}", content, magic, re.sub(rb"(?m)^G.*", b"G" + message.guid.encode(), metadata))
        (directory / "dovecot.index.cache").unlink(missing_ok=True)


def separate(copy: store.Copy) -> list[Message]:
    """Give different messages in one folder of a temporary copy different GUIDs; return all its messages."""
    messages = copy.messages()
    labels = identity.Labels(copy, identity.repeated(messages))
    store_labels(copy, labels.messages)
    return copy.messages() if labels.ambiguous else messages
