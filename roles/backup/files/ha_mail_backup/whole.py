"""Restores one whole mailbox: folders, messages, subscriptions and Sieve scripts. What is newer stays."""

from __future__ import annotations

import dataclasses
import datetime
import time
from collections.abc import Callable, Sequence

from ha_mail import Problem

from ha_mail_backup import archive, history, manifest, plan, replace, replicator, store, transfer
from ha_mail_backup.archive import Snapshot
from ha_mail_backup.copies import Copies, Version
from ha_mail_backup.history import Identity
from ha_mail_backup.mailboxes import Mailbox
from ha_mail_backup.pause import Pause
from ha_mail_backup.plan import Plan
from ha_mail_backup.store import Folder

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


def versions(copies: Copies, snapshot: Snapshot, identities: Sequence[Identity], mailbox: Mailbox, work: str, *,
             with_losses: bool = False) -> list[Version]:
    """The copies to restore, the one whose UIDs clients most likely know first.

    :param with_losses: also the last copy from before each time that the mailbox was found lost
    """
    def complete(before: Snapshot | None, number: int) -> Version | None:
        version = before and copies.get(before, identities, mailbox.user, f"{work}/{number}")
        if version and version.manifest and (since := version.manifest.incomplete_since):
            earlier = archive.before(copies.snapshots, since)
            return (earlier and copies.get(earlier, identities, mailbox.user, f"{work}/{number}-complete")) or version
        return version or None

    newest = complete(snapshot, 0)
    if not newest:
        return []
    found = [(newest, newest.copy.folders())]
    for number, lost in enumerate(reversed(newest.manifest.losses) if newest.manifest and with_losses else (), 1):
        if older := complete(archive.before(copies.snapshots, lost), number):
            folders = older.copy.folders()
            if not any(manifest.are_related(folders, theirs) for _version, theirs in found):
                found.insert(0, (older, folders))
    return [version for version, folders in sorted(found, key=lambda pair: -manifest.count(pair[1]))]


class Restore:
    """One attempt."""

    def __init__(self, copies: Copies, mailbox: Mailbox, sources: list[Version], live: store.Live) -> None:
        self.settings, self.mailbox, self.sources, self.live = copies.settings, mailbox, sources, live
        self.deleted_folder = self.settings.deleted_folder
        self.result = Result(sources[0].snapshot)
        self.then = [version.copy.folders() for version in sources]
        self.stage = history.last_restore(self.settings, mailbox.name).get("stage", "")
        self.folders = live.folders()
        self.result.was_lost = bool(self.stage) or not manifest.are_related(self.then[0], self.folders)
        self.replaces = self.stage == SENDING or not manifest.are_related(self.then[0], self.folders)
        for version in sources:
            if version.manifest and version.manifest.shrank > time.time() - history.HOLD_DAYS * 86400:
                self.result.notes.append(f"{mailbox.address} had more mail before {_clock(version.manifest.shrank)} UTC; "
                                         "give that time as at= to get it.")

    def _plan(self, first: int) -> Plan:
        """For the copies from this one on."""
        messages = self.live.messages()
        wanted = Plan(self.folders, messages, self.deleted_folder)
        for number in range(first, len(self.sources)):
            copy = self.sources[number].copy
            ordinary = [folder for folder in self.then[number] if folder.name != self.deleted_folder
                        and not plan.STAGING.fullmatch(folder.name)]
            names = plan.targets(ordinary, self.folders)
            theirs = [message for message in copy.messages() if message.folder in names]
            guids = {message.guid for message in theirs}
            if guids - wanted.places.keys() and wanted.places.keys() - guids:
                # The queue journal may have delivered some of them again.
                again = {key: guid for guid, key in self.live.deliveries().items() if guid not in guids}
                for guid, key in copy.deliveries().items():
                    if key in again and guid not in wanted.places:
                        wanted.alias(guid, again[key])
            wanted.compare(number, theirs, names, lambda _message: True)
        return wanted

    def _check_quota(self, wanted: Plan) -> None:
        used, known = plan.usage(self.folders, [self.deleted_folder]), self.sources[0].manifest
        had = plan.usage(self.then[0], [self.deleted_folder])
        # It comes back as full as it was, if the quota has not been lowered since.
        if self.replaces and used + wanted.size() <= had and (not known or 0 < known.quota <= self.mailbox.quota):
            return
        if refusal := plan.quota_refusal(self.mailbox.quota, used, wanted.size(), leave_room=not self.replaces):
            raise Problem(refusal)

    def _absent_folders(self) -> set[str]:
        names = {name for folders in self.then for name in plan.targets(folders, self.folders).values()
                 if name != self.deleted_folder and not plan.STAGING.fullmatch(name)}
        return names - {folder.name for folder in self.folders}

    def _settings_to_restore(self) -> tuple[set[str], store.Scripts]:
        """A user who has unsubscribed from a folder or deactivated a script since then keeps it that way."""
        absent, present = self._absent_folders(), self.live.scripts()
        subscriptions = {name for version in self.sources for name in version.copy.subscriptions()
                         if self.result.was_lost or name in absent} - self.live.subscriptions()
        texts, active = dict[str, bytes](), ""
        for version in sorted(self.sources, key=lambda version: version.snapshot.time):
            scripts = version.copy.scripts()
            texts, active = texts | scripts.texts, scripts.active or active
        missing = {name: text for name, text in texts.items() if name not in present.texts}
        return subscriptions, store.Scripts(missing, active if active in missing and not present.active else "")

    def run(self, pause: Pause | None, on_progress: Callable[[int], None]) -> Result:
        """Without a pause it only finds out what would come back.

        :raises Problem: it does not fit, or not all of it came back
        """
        wanted = self._plan(0)
        self._check_quota(wanted)
        subscriptions, scripts = self._settings_to_restore()
        self.result.folders = wanted.counts()
        self.result.changes = self.replaces + len(self._absent_folders()) + len(subscriptions) + len(scripts.texts)
        if self.replaces:
            self.result.folders |= {folder.name: folder.messages for folder in self.then[0]
                                    if folder.name == self.deleted_folder and folder.messages}
        if not pause:
            return self.result
        if self.result.was_lost:
            pause.exclude_users(self.mailbox, self.live)
        if self.replaces:
            history.note_restore(self.settings, self.mailbox.name, stage=SENDING)
            replace.send(self.sources[0].copy, self.live, self.stage == SENDING,
                         time.time() - self.sources[0].snapshot.time.timestamp(), on_progress)
            history.note_restore(self.settings, self.mailbox.name, stage=SENT)
        replace.return_set_aside(self.live, self.deleted_folder)
        self.folders = self.live.folders()
        if self.result.was_lost:
            wanted = self._plan(int(self.replaces)) if len(self.sources) > self.replaces else Plan([], [], "")
        for name in sorted(subscriptions - self.live.subscriptions() if subscriptions else ()):
            self.live.subscribe(name)
        transfer.create_folders(self.live, self._absent_folders(), lambda _name: False)
        transfer.carry_out(wanted, self.live, lambda number: self.sources[number].copy, False, on_progress)
        self._put_scripts(scripts)
        replicator.confirm(self.settings, self.mailbox)
        if self.result.was_lost:
            history.note_restore(self.settings, self.mailbox.name, stage="")
        return self.result

    def _put_scripts(self, scripts: store.Scripts) -> None:
        # The active one last: Dovecot checks that the scripts it includes are there.
        for name in sorted(scripts.texts, key=lambda name: name == scripts.active):
            self.live.put_script(name, scripts.texts[name], activate=name == scripts.active)
        now = self.live.scripts() if scripts.texts else scripts
        if any(now.texts.get(name) != text for name, text in scripts.texts.items()) or scripts.active not in ("", now.active):
            raise Problem("its Sieve scripts came back different from the backup's. Run this again.")


def from_backup_alone(sources: list[Version]) -> Result:
    """For a check, of a mailbox that cannot be asked yet."""
    folders: list[Folder] = sources[0].copy.folders()
    return Result(sources[0].snapshot, {folder.name: folder.messages for folder in folders if folder.messages}, 1, True)
