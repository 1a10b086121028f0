"""Carries out a plan on a mailbox that is in use.

dsync fills a new staging folder, so it can neither renumber nor delete anything. The primary then moves the messages
to their folder, with their GUIDs, flags and dates. A repeated restore takes up what an interrupted one has staged.
"""

from __future__ import annotations

import collections
import os
from collections.abc import Callable, Iterable, Iterator, Sequence

from ha_mail import Problem
from ha_mail.transfer import collisions, doveadm, identity, plan, store
from ha_mail.transfer.plan import Plan, Step
from ha_mail.transfer.store import Message

BATCH_MESSAGES, BATCH_BYTES = 1000, 200 << 20
DELETED_FLAG = "\\Deleted"


def batches(messages: Sequence[Message]) -> Iterator[list[Message]]:
    """Small enough to show progress, and to hold a folder's lock only briefly."""
    batch: list[Message] = []
    size = 0
    for message in messages:
        if batch and (len(batch) >= BATCH_MESSAGES or size + message.size > BATCH_BYTES):
            yield batch
            batch, size = [], 0
        batch.append(message)
        size += message.size
    if batch:
        yield batch


def find_replays(wanted: Plan, live: store.Live, source: store.Store, messages: Sequence[Message]) -> None:
    """Tell a plan which of a source's messages the queue journal has delivered again, under other GUIDs."""
    counts = collections.Counter(message.guid for message in messages)
    others = [message for message in wanted.messages if message.guid not in counts and wanted.places.get(message.guid)]
    short = [message for message in messages if len(wanted.places.get(message.guid, ())) < counts[message.guid]]
    if not others or not (absent := source.deliveries(short)):
        return
    unknown = [message for message in others if message not in wanted.deliveries]
    wanted.deliveries |= dict.fromkeys(unknown, "") | live.deliveries(unknown)
    present = {message: wanted.deliveries[message] for message in others}
    for replay, message in identity.replays(live, present, source, absent):
        wanted.alias(message.guid, replay.guid)


def create_folders(live: store.Live, names: Iterable[str], subscribe: Callable[[str], bool]) -> None:
    """Those that are not there, parents first."""
    for name in sorted(set(names) - {folder.name for folder in live.folders()}):
        # First, so that an interruption leaves no folder that clients do not show.
        if subscribe(name):
            live.subscribe(name)
        try:
            live.create(name)
        except doveadm.Refused:
            if name not in {folder.name for folder in live.folders()}:
                raise


def send(copy: store.Copy, live: store.Live, *options: str) -> None:
    """A one-way dsync of a temporary copy.

    :raises Problem: it fails
    """
    copy.forget_changes()
    done = copy.dsync(live, "sync", "-1", *options)
    if done.returncode:
        raise doveadm.Unreachable(f"dsync failed: {doveadm.one_line(done.stderr)}")


def _bring(copy: store.Copy, live: store.Live, batch: list[Message], target: str, undelete: bool) -> None:
    name, guid = plan.STAGING_PREFIX + os.urandom(6).hex(), os.urandom(16).hex()
    copy.runner.rows(0, "mailbox create", name, options=["-g", guid])
    copy.copy(batch[0].folder, [message.uid for message in batch], name)
    copy.names[guid] = name
    collisions.store_labels(copy, (message._replace(folder=guid, uid=uid) for uid, message in enumerate(batch, 1)))
    if undelete and any(DELETED_FLAG in message.flags for message in batch):
        copy.runner.rows(0, "flags remove", DELETED_FLAG, "mailbox-guid", guid)
    live.allow_for(len(batch) * 10)
    send(copy, live, "-m", name)
    live.names[guid] = name
    live.move(guid, range(1, len(batch) + 1), target)
    live.delete_empty(name)


def _tidy(live: store.Live, places: Plan, leftover_folder: str) -> None:
    """Remove the staging folders of interrupted restores. A staged message goes only if another folder has it."""
    for folder in live.folders():
        if not plan.STAGING.fullmatch(folder.name):
            continue
        staged = [message for message in places.messages if message.folder == folder.guid]
        live.expunge(folder.guid, [message.uid for message in staged if places.places.get(message.guid)])
        if rest := [message.uid for message in staged if not places.places.get(message.guid)]:
            create_folders(live, [leftover_folder], lambda _name: True)
            live.move(folder.guid, rest, leftover_folder)
        live.delete_empty(folder.name)


def carry_out(
    wanted: Plan,
    live: store.Live,
    open_copy: Callable[[int], store.Copy],
    undelete: bool,
    on_progress: Callable[[int], None],
) -> None:
    """Bring the messages of a plan into their folders, which exist, and count them there.

    :param undelete: without the flag that would have the next expunge delete them again
    :param on_progress: called with the bytes that are done
    :raises Problem: not all of them arrived
    """

    def key(step: Step) -> tuple[int, str, str]:
        return -1 if step.source is None else step.source, step.message.folder, step.target

    groups, done = collections.defaultdict[tuple[int, str, str], list[Message]](list), 0
    for step in wanted.steps:
        groups[key(step)].append(step.message)
    for (source, folder, target), messages in sorted(groups.items()):
        for batch in batches(sorted(messages)):
            if source < 0:
                live.allow_for(len(batch) * 10)
                live.move(folder, [message.uid for message in batch], target)
            else:
                _bring(open_copy(source), live, batch, target, undelete)
            done += sum(message.size for message in batch)
            on_progress(done)
    if not wanted.steps and not any(plan.STAGING.fullmatch(folder.name) for folder in wanted.folders):
        return
    folders, messages = live.folders(), wanted.relabel(live.messages())
    if lacking := wanted.lacking(folders, messages):
        raise Problem(
            f"{lacking} of {len(wanted.steps)} messages are not in the mailbox after the restore, expected "
            "all. Run this again."
        )
    _tidy(live, Plan(folders, messages, wanted.deleted_folder), "Restored")
