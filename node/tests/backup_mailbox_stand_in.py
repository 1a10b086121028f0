"""One mailbox with folders in memory and an archive of directory copies, for tests of backups and restores together."""

import copy
import datetime
import itertools
import json
import os
import pathlib
import shutil
import subprocess
import time
from unittest import mock

from backup_stand_in import Site

from ha_mail import Problem
from ha_mail.backup import archive, fetch, restore, run
from ha_mail.transfer import replicator, store, transfer
from ha_mail.transfer.store import Folder, Message

UIDVALIDITIES = itertools.count(1)


def new_folder():
    guid = os.urandom(4) + int(time.time()).to_bytes(4, "little") + os.urandom(8)
    return {"guid": guid.hex(), "uidvalidity": next(UIDVALIDITIES), "next": 1, "messages": []}


def append(folder, guids):
    for guid in guids:
        folder["messages"].append([folder["next"], guid])
        folder["next"] += 1


class Account:
    """`during_dsync` is called once, while the next dsync runs."""

    def __init__(self, patch, root):
        self.patch, self.root, self.snapshots = patch, root, []
        self.during_dsync, self.has_replica = None, True
        self.lose()
        self.new_backup_host()

    def lose(self):
        self.folders = {"INBOX": new_folder()}

    def add(self, name, *guids):
        append(self.folders.setdefault(name, new_folder()), guids)

    def contents(self):
        return {name: [guid for _uid, guid in folder["messages"]] for name, folder in self.folders.items()}

    def back_up(self):
        return run.snapshot(self.site.settings)[0]

    def restore_all(self):
        return restore.site(self.site.settings, None, {})

    def new_backup_host(self):
        patch = self.patch
        self.site = Site(patch, self.root / f"host{len(self.snapshots)}", 1)
        for kind in (store.Live, store.Copy):
            for name in ("folders", "messages", "expunge", "copy", "move", "update", "create"):
                patch(kind, name, lambda *arguments, name=name: getattr(self, f"_{name}")(*arguments))
            patch(kind, "deliveries", lambda *_: {})
            patch(kind, "subscriptions", lambda _store: set())
        patch(store.Live, "rename", lambda _live, old, new: self.folders.update({new: self.folders.pop(old)}))
        patch(store.Live, "delete_empty", lambda _live, name: self.folders.pop(name))
        patch(store.Live, "subscribe", lambda *_: None)
        patch(store.Copy, "dsync", lambda held, _live, *options: self._dsync(held, options))
        patch(transfer, "_bring", lambda _copy, _live, batch, name, _: self.add(name, *(one.guid for one in batch)))
        patch(replicator, "stamps", self._stamps)
        patch(replicator, "confirm", self._confirm)
        patch(replicator, "replay", lambda *_: None)
        patch(archive, "save", self._save)
        patch(archive, "bring", self._bring)
        patch(archive, "times", lambda *_: list(self.snapshots))
        patch(archive, "read", lambda _settings, snapshot, path: (self.root / snapshot.id / path).read_text())
        patch(restore, "Pause", mock.MagicMock())
        patch(fetch, "SEAT_SECONDS", 0)

    def _of(self, where):
        if isinstance(where, store.Live):
            self.site._reach(where.runner.seat)
            return self.folders
        if not hasattr(where, "loaded"):
            where.loaded = json.loads(pathlib.Path(where.home, "mail/folders").read_text())
        return where.loaded

    def _by_guid(self, where, guid):
        return next(folder for folder in self._of(where).values() if folder["guid"] == guid)

    def _folders(self, where):
        return sorted(
            Folder(name, len(one["messages"]), one["next"], one["uidvalidity"], 1, len(one["messages"]), one["guid"])
            for name, one in self._of(where).items()
        )

    def _messages(self, where, query=()):
        return [
            Message(folder["guid"], uid, guid, 1)
            for folder in self._of(where).values()
            for uid, guid in folder["messages"]
            if not query or folder["guid"] in query
        ]

    def _expunge(self, where, guid, uids):
        folder, uids = self._by_guid(where, guid), set(uids)
        folder["messages"] = [message for message in folder["messages"] if message[0] not in uids]

    def _copy(self, where, guid, uids, target):
        append(self._of(where)[target], [one for uid, one in self._by_guid(where, guid)["messages"] if uid in uids])

    def _move(self, where, guid, uids, target):
        self._copy(where, guid, uids, target)
        self._expunge(where, guid, uids)

    def _update(self, where, name, *options):
        folder, given = self._of(where)[name], dict(zip(options[::2], options[1::2], strict=True))
        folder.update(guid=given.get("-g", folder["guid"]), next=int(given.get("-N", folder["next"])))

    def _create(self, where, name):
        self._of(where).setdefault(name, new_folder())

    def _dsync(self, held, options):
        if options[0] != "backup":
            self.folders.update(
                {
                    name: copy.deepcopy(folder)
                    for name, folder in self._of(held).items()
                    if "-m" not in options or name == options[-1]
                }
            )
        event, self.during_dsync = self.during_dsync, None
        if event:
            event()
        if options[0] == "backup":
            held.loaded = copy.deepcopy(self.folders)
            os.makedirs(f"{held.home}/mail", exist_ok=True)
            pathlib.Path(held.home, "mail/folders").write_text(json.dumps(held.loaded))
        return subprocess.CompletedProcess([], 0, "", "")

    def _stamps(self, _settings, batch):
        self.site._reach(batch[0].seat)
        return self.site.promotion, [[json.dumps(self.folders), "files"]]

    def _confirm(self, *_):
        if not self.has_replica:
            raise Problem("the mail is restored on the primary only")

    def _save(self, settings, _tags=()):
        name = f"snapshot{len(self.snapshots)}"
        shutil.copytree(settings.present, self.root / name)
        self.snapshots.append(archive.Snapshot(datetime.datetime.now(datetime.UTC), name, "", "1"))
        time.sleep(0.01)
        return {"bytes": 1}

    def _bring(self, _settings, snapshot, path, target, **_):
        if not (source := self.root / snapshot.id / path).is_dir():
            return False
        shutil.rmtree(target, ignore_errors=True)
        shutil.copytree(source, target)
        return True
