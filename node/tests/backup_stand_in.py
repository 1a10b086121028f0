"""A stand-in for Dovecot, the replicator, the directory and restic, for tests of a backup's bookkeeping."""

import collections
import pathlib
import subprocess

from ha_mail.backup import archive, directory, remotes, run
from ha_mail.transfer import doveadm, mailboxes, replicator, settings, store
from ha_mail.transfer.store import Folder


class Site:
    """Each mailbox is an INBOX with a number of messages. `patch` is setattr, or that of pytest's monkeypatch."""

    def __init__(self, patch, folder, accounts):
        self.settings = settings.Settings(str(folder), 1, "slot", 4, {"daily": 1}, 1, replicator_port=1)
        pathlib.Path(self.settings.work).mkdir(parents=True, exist_ok=True)
        self.accounts, self.messages = accounts, collections.defaultdict(lambda: 20)
        self.dsync_errors, self.down, self.promotion, self.system = {}, set(), "first", "1"
        self.dsyncs = self.pings = self.saves = 0
        patch(mailboxes, "ask", lambda query, *_: self._rows() if query == mailboxes.LIST else iter([]))
        patch(mailboxes, "system", lambda: self.system)
        patch(replicator, "stamps", self._stamps)
        patch(replicator, "deletions", lambda *_: {})
        patch(doveadm.Remote, "ping", lambda remote: self._ping(remote.seat))
        patch(
            store.Live,
            "folders",
            lambda live: self._reach(live.runner.seat) or self._folders(self.messages.get(live.runner.user, 20)),
        )
        patch(store.Live, "messages", lambda live: self._listing(self.messages.get(live.runner.user, 20)))
        patch(store.Store, "texts", lambda _store, messages: [(one, one.guid.encode()) for one in messages])
        patch(store.Live, "scripts", lambda _live: store.Scripts({}, ""))
        patch(store.Copy, "folders", lambda copy: self._folders(self._copied(copy)))
        patch(store.Copy, "messages", lambda copy: self._listing(self._copied(copy)))
        patch(store.Copy, "dsync", lambda copy, live, *_: self._dsync(copy, live.runner.user))
        patch(directory, "refresh", lambda _settings: None)
        patch(run.commands, "output", lambda *_, **__: "")
        patch(remotes, "create_archive", lambda _settings: None)
        patch(archive, "save", self._save)

    def _rows(self):
        for number in range(self.accounts):
            seat = f"seat{number % 12:02}"
            yield f"user{number}@example.org\texample.org/user{number}\t{seat}\t{seat}\t1000000000\tt\tf\tf\tf".split(
                "\t"
            )

    def _reach(self, seat):
        if seat in self.down:
            raise doveadm.Unreachable(f"{seat} does not answer.")

    def _ping(self, seat):
        self.pings += 1
        self._reach(seat)

    def _stamps(self, _settings, batch):
        self._reach(batch[0].seat)
        return self.promotion, [[str(self.messages.get(one.user, 20)), "files"] for one in batch]

    @staticmethod
    def _folders(messages):
        return [
            Folder(name, messages * (name == "INBOX"), 1000, 1, messages, messages * 5000, f"{number:032}")
            for number, name in enumerate(("Archive", "Drafts", "INBOX", "Junk", "Sent", "Trash"))
        ]

    @staticmethod
    def _listing(messages):
        return [store.Message("", uid, str(uid), 1) for uid in range(messages)]

    @staticmethod
    def _copied(copy):
        with open(f"{copy.home}/mail", encoding="ascii") as file:
            return int(file.read())

    def _dsync(self, copy, user):
        self.dsyncs += 1
        if errors := self.dsync_errors.get(user):
            return subprocess.CompletedProcess([], 75, "", errors.pop())
        with open(f"{copy.home}/mail", "w", encoding="ascii") as file:
            file.write(str(self.messages.get(user, 20)))
        return subprocess.CompletedProcess([], 0, "", "")

    def _save(self, *_):
        self.saves += 1
        return {"bytes": 1, "new_bytes": 1, "files": 1}

    def back_up(self):
        """The problems of one run."""
        self.dsyncs = 0
        return run.everything(self.settings)


def user(number):
    return f"user{number}..1.id@example.org"
