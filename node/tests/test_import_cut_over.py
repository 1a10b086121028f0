"""The cut-over with the real IMAP client, against a scripted server on the loopback interface. Our side is mocked."""

import base64
import contextlib
import gzip
import itertools
import lzma
import random
import socketserver
import threading
import time
from unittest import mock

import pytest

from ha_mail import Problem
from ha_mail.importer import content, directory, settings, source, stage, steps

COUNT = 60
TEXT = b"Subject: test\r\n\r\n" + b"some text\r\n" * 20
THROTTLED = "BAD Request is throttled. Suggested Backoff Time: 300000 milliseconds"
UNAVAILABLE = "NO [UNAVAILABLE] Try again later"
COMMANDS = ["LOGIN", "LIST", "EXAMINE", "SEARCH", "RFC822.SIZE", "BODY.PEEK"]


class Session(socketserver.StreamRequestHandler):
    def handle(self):
        self.server.logins += 1
        self.wfile.write(b"* OK ready\r\n")
        for line in self.rfile:
            tag, command = line.decode().strip().split(" ", 1)
            if "BODY" in command and self.server.damaged & set(map(int, command.split()[2].split(","))):
                self.wfile.write(f"{tag} {UNAVAILABLE}\r\n".encode())
            elif self.server.refused in command and (refusal := next(self.server.refusals, None)):
                self.wfile.write(f"{tag} {refusal}\r\n".encode())
            elif (answer := self.answer(command)) is not None:
                self.wfile.write(answer + f"{tag} {self.server.done}\r\n".encode())
            else:
                return

    def answer(self, command):
        texts, words = self.server.texts, command.removeprefix("UID ").split()
        if words[0] != "FETCH":
            answers = {
                "CAPABILITY": "* CAPABILITY IMAP4rev1\r\n",
                "LIST": '* LIST () "/" INBOX\r\n',
                "EXAMINE": f"* {len(texts)} EXISTS\r\n* OK [UIDVALIDITY 7] ok\r\n",
                "SEARCH": f"* SEARCH {' '.join(map(str, texts))}\r\n",
            }
            return answers.get(words[0], "").encode()
        uids = list(map(int, words[1].split(",")))
        if "BODY" not in command:
            return b"".join(b"* %d FETCH (UID %d RFC822.SIZE %d)\r\n" % (uid, uid, len(TEXT)) for uid in uids)
        if any(texts[uid] is None for uid in uids):
            return None
        line = b"* %d FETCH (UID %d BODY[] {%d}\r\n%b)\r\n"
        return b"".join(line % (uid, uid, len(texts[uid]), texts[uid]) for uid in uids[self.server.withheld :])


class Server(socketserver.TCPServer):
    """It closes the connection at a message that is None."""

    def __init__(self, copy):
        super().__init__(("127.0.0.1", 0), Session)
        self.copy, self.texts = copy, dict.fromkeys(range(1, COUNT + 1), TEXT)
        self.refused, self.refusals, self.logins, self.pauses, self.report = "", iter(()), 0, [], ""
        self.damaged, self.done, self.withheld = set(), "OK done", 0

    def cut_over(self, *accepted, between_passes=list):
        """Returns whether the account was opened."""
        ours = settings.Settings(str(self.copy.directory), host="127.0.0.1", relays=True)
        run = steps.Run(ours, mock.Mock(), {"u@a.test": {"password": "s3cr3t"}}, frozenset(accepted))
        account = steps.Account(run, mock.Mock(address="u@a.test"), lambda _count: None)
        account.mailbox.name, account.stage = "u", self.copy
        account.state = steps.directory.close.return_value = directory.State("began")
        account._close, account._mirror, account._confirm = list, list, between_passes
        try:
            account.cut_over()
        except Problem as problem:
            account.report.problems.append(str(problem))
        self.report = "\n".join(account.report.problems)
        return steps.directory.open_moved.called


@pytest.fixture(name="server")
def fixture_server(tmp_path, monkeypatch):
    with contextlib.closing(stage.Stage(tmp_path)) as copy, Server(copy) as server:
        client = source._Client
        monkeypatch.setattr(source, "_Client", lambda *_, **__: client(*server.server_address, ssl=False, timeout=20))
        monkeypatch.setattr(source.ssl, "create_default_context", mock.MagicMock())
        monkeypatch.setattr(time, "sleep", server.pauses.append)
        monkeypatch.setattr(stage, "RESERVE_BYTES", 0)
        monkeypatch.setattr(stage.files, "sync", lambda _path: None)
        for name in ("directory", "Mirror", "replace"):
            monkeypatch.setattr(steps, name, mock.Mock())
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server
        server.shutdown()


@pytest.mark.parametrize("command", COMMANDS)
def test_throttling_is_waited_out(server, command):
    refusals = ["NO [UNAVAILABLE] Later", "NO Too many simultaneous connections", THROTTLED, "NO [LIMIT] Wait"]
    server.refused, server.refusals = command, iter(refusals)
    assert server.cut_over()
    assert (server.pauses, server.copy.count(), server.report) == ([1, 1, 300, 4], COUNT, "")


@pytest.mark.parametrize("command", COMMANDS)
def test_lasting_throttling_stops_the_cut_over_after_few_logins(server, command):
    server.refused, server.refusals = command, iter([THROTTLED] * 1000)
    assert not server.cut_over() and "throttled" in server.report
    assert (server.logins, server.pauses) == (4, [300] * 3)


@pytest.mark.parametrize("command", COMMANDS[1:])
@pytest.mark.parametrize("answer", [THROTTLED, "NO [LIMIT] Wait", "OK Success [THROTTLED]", UNAVAILABLE])
def test_lasting_throttling_cannot_be_accepted_as_unreadable(server, command, answer):
    server.refused, server.refusals = command, itertools.repeat(answer)
    assert not server.cut_over("unreadable") and "accept=" not in server.report
    assert sum(server.pauses) > 120 and server.logins < COUNT


def test_an_outage_in_the_last_pass_is_not_taken_for_a_damaged_message(server):
    def fail():
        server.texts[99], server.refused, server.refusals = TEXT, "BODY", itertools.repeat(UNAVAILABLE)

    assert not server.cut_over("unreadable", between_passes=fail) and "unavailable" in server.report


@pytest.mark.parametrize("damaged", [{1}, set(range(5, 30))])
def test_damaged_messages_can_be_accepted_and_leave_the_budget_for_throttling(server, damaged):
    server.damaged, server.refused, server.refusals = damaged, "BODY", itertools.cycle([THROTTLED, None])
    assert server.cut_over("unreadable") and server.copy.count() == COUNT - len(damaged)


def test_a_throttled_ok_counts_only_with_all_its_data(server):
    server.done, server.withheld = "OK Success [THROTTLED]", 1
    assert not server.cut_over("unreadable") and len(server.pauses) == 7
    server.withheld = 0
    assert server.cut_over() and len(server.pauses) == 7


@pytest.mark.parametrize("is_repaired", [False, True])
@pytest.mark.parametrize(("text", "cause"), [(content.MAIL_CRYPT + TEXT, "mail_crypt"), (TEXT[:50], "truncated")])
def test_what_an_earlier_release_staged_is_checked(server, text, cause, is_repaired):
    server.texts[1] = text
    with mock.patch.object(content, "why_not_mail", return_value=""):
        assert not server.cut_over("truncated", between_passes=mock.Mock(side_effect=Problem("only the copy")))
    for accepted in (["offline"], [], ["offline"]):
        assert not server.cut_over(*accepted) and server.report.count(f" {cause}") == 1
    server.texts[1] = TEXT
    assert server.cut_over() if is_repaired else server.cut_over("offline", "unreadable")
    sizes = [size for (size,) in server.copy.database.execute("SELECT size FROM messages ORDER BY uid")]
    assert sizes == [len(TEXT if is_repaired else text)] + [len(TEXT)] * (COUNT - 1)


def test_a_temporary_authentication_failure_is_repeated(server):
    server.refused, server.refusals = "LOGIN", iter(["NO [UNAVAILABLE] Temporary authentication failure."])
    assert server.cut_over()


@pytest.mark.parametrize(
    "answer",
    [
        "[AUTHENTICATIONFAILED] Try again",
        "Authentication failed, please try again",
        "LOGIN failed. Try again later",
        "Too many failed logins",
    ],
)
def test_a_wrong_password_is_tried_once(server, answer):
    server.refused, server.refusals = "LOGIN", iter([f"NO {answer}"])
    assert not server.cut_over() and server.logins == 1


@pytest.mark.parametrize("count", [1, COUNT])
@pytest.mark.parametrize(
    ("text", "cause"),
    [
        (None, "EOF"),
        (b"", "empty"),
        (b"\r\n", "empty"),
        (TEXT[:-11], "truncated"),
        (b"CRYPTED\x03\x07" + TEXT, "mail_crypt"),
        (gzip.compress(TEXT), "gzip"),
        (lzma.compress(TEXT), "xz"),
        (random.Random(1).randbytes(500), "binary"),
        (base64.encodebytes(random.Random(1).randbytes(2000)), "base64"),
        (b"\x80" * 500, "binary"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_unreadable_messages_have_to_be_accepted(server, text, cause, count):
    server.texts |= dict.fromkeys(range(1, count + 1), text)
    assert not server.cut_over() and cause in server.report and "accept=unreadable" in server.report
    assert not server.cut_over("offline") and "accept=offline,unreadable" in server.report
    assert server.cut_over("unreadable") and cause in server.report and server.copy.count() == COUNT - count


def test_a_folder_that_keeps_failing_is_given_up_but_its_good_mail_can_be_had(server):
    server.texts |= dict.fromkeys(range(1, COUNT), None)
    assert not server.cut_over() and server.logins - 1 == len(server.pauses) < 50
    assert server.cut_over("unreadable") and server.copy.count() == 1


def test_a_failure_in_the_last_pass_restores_the_relay(server):
    assert not server.cut_over(between_passes=lambda: server.texts.update({99: None}))
    assert steps.directory.close.call_args.args[1] is True


def test_a_server_that_overstates_sizes_can_be_accepted(server):
    server.texts[1] = TEXT[:50]
    assert server.cut_over("truncated") and (server.copy.count(), server.report) == (COUNT, "")


def test_unusual_mail_is_still_mail(server):
    unusual = [TEXT.replace(b"\r", b""), TEXT + bytes(999), "ü".encode() * 200, TEXT + b"-----BEGIN PGP MESSAGE-----"]
    server.texts |= dict(enumerate(unusual, 1))
    assert server.cut_over() and (server.copy.count(), server.report, server.pauses) == (COUNT, "", [])


@pytest.mark.parametrize("seed", range(10))
def test_an_account_opens_only_with_all_its_mail(server, seed):
    draw = random.Random(seed)
    server.refused = draw.choice(["FETCH", "BODY", "UID", "EXAMINE"])
    server.refusals = iter(draw.choices([None, THROTTLED, "NO Failed", "OK Nothing"], k=12))
    assert any(server.cut_over() for _run in range(13)) and server.copy.count() == COUNT
