"""Which messages of a live mailbox the importer expunges."""

import contextlib
import types

import pytest

from ha_mail import Problem
from ha_mail.importer import mirror
from ha_mail.importer.stage import Stage
from ha_mail.transfer import replace, store
from ha_mail.transfer.doveadm import Refused

UIDVALIDITY, DELIVERED_GUID = 7, "d" * 32


class Mailbox:
    """As store.Live. `contents` is {folder: {UID: GUID}}, and a folder's GUID is its name."""

    def __init__(self, stage):
        self.stage, self.contents = stage, {}
        self.runner = types.SimpleNamespace(values=self._fetch, rows=lambda *_arguments: [])

    def imported(self, folder, *uids):
        """A folder that an earlier pass has staged and filled."""
        self.contents[folder] = {uid: self.stage.guid(folder, uid) for uid in uids}
        execute = self.stage.database.execute
        execute("INSERT INTO folders VALUES (?, ?, ?, 100, 1, 0)", (folder, folder, UIDVALIDITY))
        execute("INSERT INTO names VALUES (?)", (folder,))
        for uid, guid in self.contents[folder].items():
            execute("INSERT INTO messages VALUES (?, ?, '', '', 0, 1, ?, '')", (folder, uid, guid))

    def unstage(self, folder, *uids):
        """The old server no longer lists these messages, or, without UIDs, the folder."""
        for uid in uids or self.contents[folder]:
            self.stage.database.execute("DELETE FROM messages WHERE folder = ? AND uid = ?", (folder, uid))
        if not uids:
            self.stage.database.execute("DELETE FROM folders WHERE id = ?", (folder,))

    def catch_up(self, may_shrink=False, may_remove=True):
        assert mirror.Mirror(self.stage, self).run(may_shrink, may_remove) == []

    def uids(self):
        return {folder: list(messages) for folder, messages in self.contents.items()}

    def _fetch(self, *_arguments):
        for folder, messages in self.contents.items():
            for uid, guid in messages.items():
                yield from (str(value).encode() for value in (folder, uid, guid, 1, 0, ""))

    def folders(self):
        return [
            store.Folder(name, len(messages), 100, UIDVALIDITY, replace.MODSEQ_GAP, len(messages), name)
            for name, messages in self.contents.items()
        ]

    def subscriptions(self):
        return set()

    def expunge(self, folder, uids):
        for uid in uids:
            del self.contents[folder][uid]

    def delete_empty(self, name):
        if self.contents[name]:
            raise Refused("it is not empty", code="65")
        del self.contents[name]


@pytest.fixture(name="mailbox")
def fixture_mailbox(tmp_path):
    with contextlib.closing(Stage(tmp_path)) as stage:
        stage.use_for("run")
        mailbox = Mailbox(stage)
        mailbox.imported("INBOX", 1, 2, 3)
        mailbox.imported("Work", 1, 2)
        yield mailbox


def test_what_was_deleted_on_the_old_server_is_expunged_only_after_a_complete_pull(mailbox):
    mailbox.unstage("INBOX", 2)
    mailbox.unstage("Work")
    mailbox.catch_up(may_remove=False)
    assert mailbox.uids() == {"INBOX": [1, 2, 3], "Work": [1, 2]}
    mailbox.catch_up()
    assert mailbox.uids() == {"INBOX": [1, 3]}


def test_mail_and_folders_that_the_import_has_not_made_stay(mailbox):
    mailbox.unstage("Work")
    mailbox.contents["Work"][3] = DELIVERED_GUID
    mailbox.contents |= {"Own": {1: DELIVERED_GUID}, "Empty": {}}
    mailbox.catch_up()
    assert mailbox.uids() == {"INBOX": [1, 2, 3], "Work": [3], "Own": [1], "Empty": []}


def test_the_mail_of_another_import_stays(mailbox):
    mailbox.stage.database.commit()
    mailbox.stage.use_for("another run")
    mailbox.catch_up(may_shrink=True)
    assert mailbox.uids() == {"INBOX": [1, 2, 3], "Work": [1, 2]}


@pytest.mark.parametrize("remaining", [0, 14], ids=["emptied", "less than half"])
def test_a_mailbox_that_has_shrunk_on_the_old_server_is_followed_only_with_consent(mailbox, remaining):
    mailbox.imported("Archive", *range(1, 26))
    mailbox.unstage("INBOX", 1, 2, 3)
    mailbox.unstage("Work")
    mailbox.unstage("Archive", *range(remaining + 1, 26))
    before = mailbox.uids()
    with pytest.raises(Problem, match=f"the old server has {remaining} messages, expected about the 30"):
        mailbox.catch_up()
    assert mailbox.uids() == before
    mailbox.catch_up(may_shrink=True)
    assert mailbox.uids() == {"INBOX": [], "Archive": list(range(1, remaining + 1))}


def test_a_small_mailbox_is_not_emptied_without_consent(mailbox):
    mailbox.unstage("INBOX", 1, 2, 3)
    mailbox.unstage("Work")
    with pytest.raises(Problem, match="accept=shrunk"):
        mailbox.catch_up()
    assert mailbox.uids() == {"INBOX": [1, 2, 3], "Work": [1, 2]}
