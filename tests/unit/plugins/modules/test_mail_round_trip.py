"""The round trip may use a mailbox that has other mail, and deletes only its own message."""

import contextlib
from unittest import mock

import pytest

from ansible_collections.mail.ha.plugins.modules import mail_round_trip

OURS, THEIRS = "<1@probe.invalid>", "<2@a.test>"
PARAMS = {
    "imap_address": "imap.invalid",
    "imap_port": 993,
    "imap_user": "anna@a.test",
    "imap_password": "secret",
    "server_name": "imap.invalid",
    "timeout": -1,
}


class Server(contextlib.nullcontext):
    """An IMAP session. ``folders`` is {name: {UID: Message-ID}}; the user has flagged UID 1 of each as deleted."""

    def __init__(self, folders):
        super().__init__(self)
        self.folders, self.flagged = folders, {(name, b"1") for name in folders}
        self.login, self.select = mock.Mock(), mock.Mock()

    def list(self):
        return "OK", [b'() "/" %s' % name.encode() for name in self.folders]

    def uid(self, command, *arguments):
        name = self.select.call_args.args[0]
        folder = self.folders[name]
        if command == "SEARCH":
            return "OK", [b" ".join(uid for uid in folder if arguments == ("HEADER", "Message-ID", folder[uid]))]
        if command == "FETCH":
            return "OK", [(b"", f"Message-ID: {folder[arguments[0]]}\r\n\r\n".encode())]
        if command == "STORE" and r"\Deleted" in arguments[2]:
            self.flagged.add((name, arguments[0]))
        if command == "EXPUNGE":
            for uid in [uid for uid in folder if (name, uid) in self.flagged and arguments[0] in (uid, "1:*")]:
                del folder[uid]
        return "OK", [None]


def fetch(folders):
    with mock.patch.object(mail_round_trip.mail_clients, "IMAPS", return_value=Server(folders)):
        return mail_round_trip.fetch(PARAMS, None, {"Message-ID": OURS})


def test_the_message_leaves_every_folder_and_other_mail_stays():
    folders = {"INBOX": {b"1": THEIRS, b"2": OURS}, "Deleted": {b"1": THEIRS, b"7": OURS}, "Work": {b"2": THEIRS}}
    assert fetch(folders)["Message-ID"] == OURS
    assert folders == {"INBOX": {b"1": THEIRS}, "Deleted": {b"1": THEIRS}, "Work": {b"2": THEIRS}}


def test_nothing_is_deleted_if_the_message_does_not_arrive():
    folders = {"INBOX": {b"1": THEIRS, b"2": THEIRS}}
    with pytest.raises(mail_round_trip.ProbeError, match="is not in the inbox"):
        fetch(folders)
    assert folders == {"INBOX": {b"1": THEIRS, b"2": THEIRS}}
