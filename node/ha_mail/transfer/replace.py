"""Puts a copy in the place of a mailbox that was lost, with its UIDVALIDITY and UIDs, so that clients carry on.

The account is paused. Folders that were created since the loss are renamed out of the way, dsync sends the copy, and
their messages are then moved behind the restored ones. Every step can be repeated.
"""

from __future__ import annotations

import collections
import contextlib
import os
import threading
from collections.abc import Callable, Iterator, Sequence

from ha_mail import Problem
from ha_mail.transfer import collisions, identity, plan, store, transfer
from ha_mail.transfer.store import Folder, Message

# Clients may know UIDs and modification sequences that were given out after the backup. New ones start above them.
UID_GAP, UIDS_PER_SECOND, MAX_UID_GAP, HIGHEST_UID = 100_000, 4, 10_000_000, 2**31 - 50_000_000
MODSEQ_GAP = 1 << 32
# dsync has created the folders by then. A listing before that would create another INBOX.
WATCH_SECONDS = 15


def _top(name: str) -> str:
    return name.partition("/")[0]


def differences(
    folders: Sequence[Folder],
    messages: Sequence[Message],
    live_folders: Sequence[Folder],
    live_messages: Sequence[Message],
) -> list[str]:
    """The names of a copy's folders that clients would not find as they were."""

    def contents(of_folders: Sequence[Folder], of_messages: Sequence[Message]) -> dict[str, tuple[int, list[object]]]:
        by_guid: dict[str, list[object]] = {folder.guid: [] for folder in of_folders}
        for message in sorted(of_messages):
            by_guid.get(message.folder, []).append((*message[1:5], {flag.lower() for flag in message.flags}))
        return {folder.name: (folder.uidvalidity, by_guid[folder.guid]) for folder in of_folders}

    live = contents(live_folders, live_messages)
    return [name for name, content in contents(folders, messages).items() if live.get(name) != content]


def _moved_since(copy: store.Copy, live: store.Live, folders: list[Folder], messages: list[Message]) -> list[Message]:
    """The messages of a copy that an interrupted attempt has sent, and the user has since moved to another folder."""

    def by_place(of_folders: list[Folder], of_messages: list[Message]) -> dict[tuple[str, int, int, str], Message]:
        known = {folder.guid: folder for folder in of_folders if folder.name != live.runner.settings.deleted_folder}
        return {
            (folder.name, folder.uidvalidity, message.uid, message.guid): message
            for message in of_messages
            if (folder := known.get(message.folder))
        }

    live_folders, labels = live.folders(), identity.Labels(live, live.messages())
    then, now = by_place(folders, labels.label(copy, messages)), by_place(live_folders, labels.messages)
    elsewhere, moved = collections.Counter(now[place].guid for place in now.keys() - then.keys()), []
    for place, message in then.items():
        if place not in now and elsewhere[message.guid]:
            elsewhere[message.guid] -= 1
            moved.append(message)
    return moved


def _drop_earlier_attempt(copy: store.Copy, live: store.Live, folders: list[Folder], messages: list[Message]) -> None:
    """Expunge what an interrupted attempt has sent, so that it does not count twice for the quota."""
    names = {folder.guid: (folder.name, folder.uidvalidity) for folder in folders}
    sent = {(names[message.folder], message.uid, message.guid) for message in messages}
    for folder in live.folders():
        if (key := (folder.name, folder.uidvalidity)) in names.values():
            live.expunge(
                folder.guid,
                [
                    message.uid
                    for message in live.messages(live.within(folder.guid))
                    if (key, message.uid, message.guid) in sent
                ],
            )
    # dsync would take the folders that are set aside for the same ones.
    for folder in folders:
        copy.update(folder.name, "-g", folder.guid[:16] + os.urandom(8).hex())


@contextlib.contextmanager
def _watching(live: store.Live, on_progress: Callable[[int], None]) -> Iterator[None]:
    ended = threading.Event()

    def watch() -> None:
        with store.Live(live.runner.settings, live.runner.seat, live.runner.user) as own:
            while not ended.wait(WATCH_SECONDS):
                with contextlib.suppress(Problem):
                    on_progress(sum(folder.size for folder in own.folders()))

    threading.Thread(target=watch, daemon=True).start()
    try:
        yield
    finally:
        ended.set()


def send(
    copy: store.Copy, live: store.Live, is_repeated: bool, age_seconds: float, on_progress: Callable[[int], None]
) -> None:
    """Give the live mailbox the folders of a temporary copy, and compare them.

    :raises Problem: they differ
    """
    folders, messages = copy.folders(), collisions.separate(copy)
    live.allow_for(len(messages) * 10)
    moved = _moved_since(copy, live, folders, messages) if is_repeated else []
    if is_repeated:
        _drop_earlier_attempt(copy, live, folders, messages)
    copy.set_scripts(store.Scripts({}, ""))  # dsync could replace a newer script
    aside = plan.ASIDE_PREFIX + os.urandom(6).hex()
    in_the_way = {_top(folder.name) for folder in live.folders()} & {_top(folder.name) for folder in folders}
    # INBOX last: any command that opens it creates a new one.
    for name in sorted(in_the_way, key=lambda name: name == "INBOX"):
        live.rename(name, f"{aside}/{name}")
    with _watching(live, on_progress):
        transfer.send(copy, live)
    # dsync makes a folder of each parent that was only a name.
    parents = {folder.name[:index] for folder in folders for index, letter in enumerate(folder.name) if letter == "/"}
    for name in (parents - {folder.name for folder in folders}) & {folder.name for folder in live.folders()}:
        live.delete_empty(name)
    gap = min(UID_GAP + int(UIDS_PER_SECOND * age_seconds), MAX_UID_GAP)
    for folder in folders:
        live.update(
            folder.name,
            "-N",
            str(max(folder.next_uid, min(folder.next_uid + gap, HIGHEST_UID))),
            "-H",
            str(folder.modseq + MODSEQ_GAP),
        )
    if wrong := differences(folders, messages, live.folders(), live.messages()):
        raise Problem(
            f"{', '.join(map(repr, wrong[:5]))} came back with other UIDs, flags or messages than the backup "
            "has. Run this again."
        )
    if moved:
        guids = {folder.name: folder.guid for folder in live.folders()}
        for folder in folders:
            live.expunge(guids[folder.name], [message.uid for message in moved if message.folder == folder.guid])


def return_set_aside(live: store.Live) -> None:
    """Move what was set aside into the folders of the same names, and remove the emptied folders."""
    folders = live.folders()
    aside = {folder.guid: (folder.name, found[1]) for folder in folders if (found := plan.ASIDE.fullmatch(folder.name))}
    if not aside:
        return
    messages, names = identity.Labels(live, live.messages()).messages, {folder.guid: folder.name for folder in folders}
    present = {(message.guid, names.get(message.folder)) for message in messages if message.folder not in aside}
    waiting: dict[str, list[Message]] = {guid: [] for guid in aside}
    for message in messages:
        waiting.get(message.folder, []).append(message)
    guids = {guid for guid, _name in present}
    # The queue journal has delivered these to the empty mailbox again, and the backup has their first delivery.
    new = live.deliveries(message for message in messages if message.folder in aside and message.guid not in guids)
    restored = live.deliveries(message for message in messages if message.folder not in aside) if new else {}
    replayed = {message for message, _first in identity.replays(live, new, live, restored)}
    transfer.create_folders(live, (target for _name, target in aside.values()), lambda _name: False)
    for guid, (_name, target) in aside.items():
        twins = {message.uid for message in waiting[guid] if message in replayed or (message.guid, target) in present}
        live.expunge(guid, twins)
        live.move(guid, {message.uid for message in waiting[guid]} - twins, target)
    for name, _target in sorted(aside.values(), reverse=True):
        live.delete_empty(name)
