"""Restores one whole mailbox: folders, messages, subscriptions and Sieve scripts. What is newer stays."""

from __future__ import annotations

import dataclasses
import datetime
import itertools
import time
from collections.abc import Callable, Sequence

from ha_mail import Problem
from ha_mail.backup import archive, history, manifest
from ha_mail.backup.archive import Snapshot
from ha_mail.backup.copies import Copies, Version
from ha_mail.backup.history import Identity
from ha_mail.transfer import plan, replace, replicator, store, transfer
from ha_mail.transfer.identity import Labels
from ha_mail.transfer.mailboxes import Mailbox
from ha_mail.transfer.pause import Pause
from ha_mail.transfer.plan import Plan

# The stages of a replacement, as history.last_restore has them.
SENDING, SENT = "sending", "sent"


@dataclasses.dataclass
class Result:
    """Of one mailbox."""

    snapshot: Snapshot | None = None  # None if no backup has it
    folders: dict[str, int] = dataclasses.field(default_factory=dict)
    changes: int = 0  # of folders, subscriptions and scripts
    was_lost: bool = False
    notes: list[str] = dataclasses.field(default_factory=list)


def _clock(seconds: float) -> str:
    return f"{datetime.datetime.fromtimestamp(seconds, datetime.UTC):%Y-%m-%dT%H:%M:%S}"


def versions(
    copies: Copies,
    snapshot: Snapshot,
    identities: Sequence[Identity],
    mailbox: Mailbox,
    work: str,
    *,
    with_losses: bool = False,
) -> list[Version]:
    """The copies to restore, the one whose UIDs clients most likely know first.

    :param with_losses: also the last copy from before each time that the mailbox or the directory was lost
    """
    numbers = itertools.count()

    def complete(wanted: Snapshot | None) -> Version | None:
        version = copies.get(wanted, identities, mailbox.user, f"{work}/{next(numbers)}") if wanted else None
        since = version.manifest.incomplete_since if version and version.manifest else 0
        earlier = archive.before(copies.snapshots, since) if since else None
        return (complete(earlier) if earlier and earlier != wanted else None) or version

    earlier_attempt = history.last_restore(copies.settings, mailbox.name)
    newest = complete(snapshot)
    losses = newest.manifest.losses if newest and newest.manifest else []
    if with_losses and earlier_attempt.get("stage"):
        # A later backup has the half-restored mailbox, so it must not come first. It may have been lost again since.
        sources = earlier_attempt["sources"]
        times = [*sources, *(time for time in losses if time > min(sources))]
        snapshots = dict.fromkeys([*(archive.before(copies.snapshots, time) for time in times), snapshot])
        return list(filter(None, (newest if one == snapshot else complete(one) for one in snapshots)))
    found, before_losses = [(newest, newest.copy.folders())] if newest else [], []
    if with_losses:
        before_losses = [archive.before(copies.snapshots, time) for time in reversed(losses)]
        if earlier_attempt.get("system") != copies.systems.current:
            systems = dict.fromkeys(system for system, _name in identities if system != copies.systems.current)
            before_losses += map(copies.last_of, systems)
    for older in filter(None, (complete(one) for one in before_losses if one != snapshot)):
        folders = older.copy.folders()
        if not any(manifest.are_related(folders, theirs) for _version, theirs in found):
            found.insert(0, (older, folders))
    return [version for version, folders in sorted(found, key=lambda pair: -manifest.count(pair[1]))]


def check_quota(mailbox: Mailbox, source: Version, used: int, added: int, had: int | None) -> None:
    """:param had: the usage in the backup, if it takes the place of a lost mailbox"""
    # It may come back as full as it was, unless the quota has been lowered since.
    if had is not None and used + added <= had and source.manifest and 0 < source.manifest.quota <= mailbox.quota:
        return
    if refusal := plan.quota_refusal(mailbox.quota, used, added, leave_room=had is None):
        raise Problem(refusal)


class Restore:
    """One attempt."""

    def __init__(self, copies: Copies, mailbox: Mailbox, sources: list[Version], live: store.Live) -> None:
        self.settings, self.mailbox, self.sources, self.live = copies.settings, mailbox, sources, live
        self.deleted_folder, self.system = self.settings.deleted_folder, copies.systems.current
        self.result = Result(sources[0].snapshot)
        self.then = [version.copy.folders() for version in sources]
        self.stage = history.last_restore(self.settings, mailbox.name).get("stage", "")
        self.folders = live.folders()
        self.result.was_lost = bool(self.stage) or not manifest.are_related(self.then[0], self.folders)
        self.replaces = self.stage == SENDING or not manifest.are_related(self.then[0], self.folders)
        for version in sources:
            if version.manifest and version.manifest.shrank > time.time() - history.HOLD_DAYS * 86400:
                self.result.notes.append(
                    f"{mailbox.address} had more mail before {_clock(version.manifest.shrank)} UTC; "
                    "give that time as at= to get it."
                )

    def _plan(self, first: int) -> Plan:
        """For the copies from this one on."""
        labels = Labels(self.live, self.live.messages())
        wanted = Plan(self.folders, labels.messages, self.deleted_folder, labels.relabel)
        for number in range(first, len(self.sources)):
            copy = self.sources[number].copy
            ordinary = [
                folder
                for folder in self.then[number]
                if folder.name != self.deleted_folder and not plan.STAGING.fullmatch(folder.name)
            ]
            names = plan.targets(ordinary, self.folders)
            theirs = labels.label(copy, [message for message in copy.messages() if message.folder in names])
            transfer.find_replays(wanted, self.live, copy, theirs)
            wanted.compare(number, theirs, names, lambda _message: True)
        return wanted

    def _absent_folders(self) -> set[str]:
        names = {
            name
            for folders in self.then
            for name in plan.targets(folders, self.folders).values()
            if name != self.deleted_folder and not plan.STAGING.fullmatch(name)
        }
        return names - {folder.name for folder in self.folders}

    def _settings_to_restore(self) -> tuple[set[str], store.Scripts]:
        """A user who has unsubscribed from a folder or deactivated a script since then keeps it that way."""
        absent, present = self._absent_folders(), self.live.scripts()
        subscriptions = {
            name
            for version in self.sources
            for name in version.copy.subscriptions()
            if self.result.was_lost or name in absent
        } - self.live.subscriptions()
        texts, active = dict[str, bytes](), ""
        for version in sorted(self.sources, key=lambda version: version.snapshot.time):
            scripts = version.copy.scripts()
            texts, active = texts | scripts.texts, scripts.active or active
        missing = {name: text for name, text in texts.items() if name not in present.texts}
        return subscriptions, store.Scripts(missing, active if active in missing and not present.active else "")

    def run(self, pause: Pause | None, on_progress: Callable[[int], None], replay: Callable[[Version], None]) -> Result:
        """Without a pause it only finds out what would come back.

        :param replay: asks for the deliveries that a copy lacks
        :raises Problem: it does not fit, or not all of it came back
        """
        wanted = self._plan(0)
        had = plan.usage(self.then[0], [self.deleted_folder]) if self.replaces else None
        check_quota(self.mailbox, self.sources[0], plan.usage(self.folders, [self.deleted_folder]), wanted.size(), had)
        subscriptions, scripts = self._settings_to_restore()
        self.result.folders = wanted.counts()
        self.result.changes = self.replaces + len(self._absent_folders()) + len(subscriptions) + len(scripts.texts)
        if self.replaces:
            self.result.folders |= {
                folder.name: folder.messages
                for folder in self.then[0]
                if folder.name == self.deleted_folder and folder.messages
            }
        if not pause:
            return self.result
        if self.result.was_lost:
            pause.exclude_users(self.mailbox, self.live)
        if self.replaces:
            times = [version.snapshot.time.timestamp() for version in self.sources]
            history.note_restore(self.settings, self.mailbox.name, stage=SENDING, sources=times)
            replace.send(
                self.sources[0].copy,
                self.live,
                self.stage == SENDING,
                time.time() - self.sources[0].snapshot.time.timestamp(),
                on_progress,
            )
            history.note_restore(self.settings, self.mailbox.name, stage=SENT)
        replace.return_set_aside(self.live)
        self.folders = self.live.folders()
        if self.result.was_lost:
            wanted = self._plan(int(self.replaces)) if len(self.sources) > self.replaces else Plan([], [], "")
        for name in sorted(subscriptions - self.live.subscriptions() if subscriptions else ()):
            self.live.subscribe(name)
        transfer.create_folders(self.live, self._absent_folders(), lambda _name: False)
        transfer.carry_out(wanted, self.live, lambda number: self.sources[number].copy, False, on_progress)
        self._put_scripts(scripts)
        if self.result.was_lost:
            replay(min(self.sources, key=lambda version: version.snapshot.time))
        if self.result.was_lost or self.result.folders:
            history.note_restore(self.settings, self.mailbox.name, stage="", system=self.system)
        replicator.confirm(self.settings, self.mailbox)
        return self.result

    def _put_scripts(self, scripts: store.Scripts) -> None:
        # The active one last: Dovecot checks that the scripts it includes are there.
        for name in sorted(scripts.texts, key=lambda name: name == scripts.active):
            self.live.put_script(name, scripts.texts[name], activate=name == scripts.active)
        now = self.live.scripts() if scripts.texts else scripts
        if any(now.texts.get(name) != text for name, text in scripts.texts.items()) or scripts.active not in (
            "",
            now.active,
        ):
            raise Problem("its Sieve scripts came back different from the backup's. Run this again.")


def from_backup_alone(mailbox: Mailbox, sources: list[Version], deleted_folder: str) -> Result:
    """For a check, of a mailbox that cannot be asked yet."""
    folders = sources[0].copy.folders()
    had = plan.usage(folders, [deleted_folder])
    check_quota(mailbox, sources[0], 0, had, had)
    return Result(sources[0].snapshot, {folder.name: folder.messages for folder in folders if folder.messages}, 1, True)
