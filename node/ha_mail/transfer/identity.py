"""Decides whether two stored messages are the same one. A GUID or a queue id only nominates them; their texts decide.

Different messages can share a GUID: "doveadm import" takes it from the name of a Maildir file.
"""

from __future__ import annotations

import collections
import hashlib
from collections.abc import Iterable, Iterator, Sequence

from ha_mail.transfer import headers
from ha_mail.transfer.store import Message, Store

Place = tuple[str, int, str]  # folder GUID, UID, message GUID


def checksums(source: Store, messages: Iterable[Message]) -> dict[Message, bytes]:
    """Of the arrival time and text of each message that still exists. dsync drops some carriage returns."""
    return {
        message: hashlib.sha256(b"%d " % message.received + text.replace(b"\r", b"")).digest()
        for message, text in source.texts(messages)
    }


def repeated(messages: Sequence[Message]) -> list[Message]:
    """The messages that share their GUID with another one in their folder. dsync takes these for copies."""
    counts = collections.Counter((message.folder, message.guid) for message in messages)
    return [message for message in messages if counts[message.folder, message.guid] > 1]


class Labels:
    """Gives the messages of a mailbox and of its backups GUIDs that are equal only if their texts are.

    The first text of a GUID keeps it. Any other gets one that is derived from both, and is restored with that.

    :ivar messages: those given to the constructor, labelled
    :ivar ambiguous: the stored GUIDs that were found with several texts
    """

    def __init__(self, mailbox: Store, messages: Sequence[Message]) -> None:
        """Reads a message only when its GUID is found in a second place, so the mailbox must stay open."""
        counts = collections.Counter(message.guid for message in messages)
        self.ambiguous: set[str] = set()
        self._mailbox, self._guids = mailbox, set(counts)
        self._unread = {message.guid: message for message in messages if counts[message.guid] == 1}
        self._labels: dict[Place, str] = {message[:3]: guid for guid, message in self._unread.items()}
        self._first_checksums: dict[str, bytes] = {}
        self.messages = self.label(mailbox, messages)

    def _learn(self, source: Store, messages: Iterable[Message]) -> None:
        new = [message for message in messages if message[:3] not in self._labels]
        rivals = [self._unread.pop(message.guid) for message in new if message.guid in self._unread]
        self._first_checksums.update((one.guid, checksum) for one, checksum in checksums(self._mailbox, rivals).items())
        for message, checksum in checksums(source, new).items():
            label, derived = message.guid, hashlib.sha256(message.guid.encode() + checksum).hexdigest()[:32]
            if derived in self._guids or self._first_checksums.setdefault(message.guid, checksum) != checksum:
                label = derived
                self.ambiguous.add(message.guid)
            self._labels[message[:3]] = label
            self._guids.add(label)

    def _labelled(self, message: Message) -> Message:
        label = self._labels.get(message[:3], message.guid)
        return message if label == message.guid else message._replace(guid=label, stored_guid=message.guid)

    def label(self, source: Store, messages: Sequence[Message]) -> list[Message]:
        """The messages of a listing, labelled."""
        self._learn(source, messages)
        return list(map(self._labelled, messages))

    def relabel(self, messages: Sequence[Message]) -> list[Message]:
        """For a listing of the mailbox after a restore: reads only the messages whose GUID is ambiguous."""
        self._learn(self._mailbox, (message for message in messages if message.guid in self.ambiguous))
        return list(map(self._labelled, messages))


def replays(
    first: Store, first_deliveries: dict[Message, str], second: Store, second_deliveries: dict[Message, str]
) -> Iterator[tuple[Message, Message]]:
    """The pairs, from two results of :meth:`Store.deliveries`, that are deliveries of one accepted message."""
    common = set(first_deliveries.values()) & set(second_deliveries.values())

    def evidence(source: Store, deliveries: dict[Message, str]) -> Iterator[tuple[tuple[str, bytes], Message]]:
        for message, text in source.texts(one for one, delivery in deliveries.items() if delivery in common):
            accepted = b"\n".join([*headers.accepted_fields(text), b"", headers.body(text)])
            yield (deliveries[message], hashlib.sha256(accepted).digest()), message

    originals = dict(evidence(second, second_deliveries))
    return ((message, originals[key]) for key, message in evidence(first, first_deliveries) if key in originals)
