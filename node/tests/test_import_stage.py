"""Folder names, and the stage against a simulated server that changes and fails."""

import contextlib
import datetime
import imaplib
import random

import pytest

from ha_mail import Problem
from ha_mail.importer import names, source, stage

SPECIAL = {"Sent": "Sent", "Trash": "Deleted"}


def assigned(*paths, uses=None):
    listed = [names.Listed(path, tuple(path.split("|")), frozenset((uses or {}).get(path, ()))) for path in paths]
    found = names.assign(listed, SPECIAL, ["Recently deleted"])
    return [found[path] for path in paths]


def test_special_folders_get_our_names_unless_those_are_taken():
    assert assigned("Sent Items", "Sent Items|2020", "Bin", "Trash", uses={"Bin": ["trash"]}) == [
        "Sent",
        "Sent/2020",
        "Deleted",
        "Trash",
    ]
    assert assigned("Sent", "Sent Items", uses={"Sent Items": ["sent"]}) == ["Sent", "Sent Items"]
    assert assigned("a/b", "a_b", "inbox", "INBOX", "Recently deleted|x") == [
        "a_b (2)",
        "a_b",
        "INBOX (2)",
        "INBOX",
        "Recently deleted (imported)/x",
    ]


@pytest.mark.parametrize("seed", range(30))
def test_any_names_become_distinct_and_stay_inside_the_mailbox(seed):
    draw, parts = (
        random.Random(seed),
        ["", ".", "..", "a/../b", "~x", "dbox-Mails", "ü" * 200, "\0", "Inbox", "a", "a (2)", "sent"],
    )
    paths = {"|".join(draw.choices(parts, k=draw.randint(1, 3))) for _number in range(40)}
    found = assigned(*paths)
    assert len(set(found)) == len(paths)
    for part in (part for name in found for part in name.split("/")):
        assert part not in ("", ".", "..", "dbox-Mails") and part.isprintable() and len(part.encode()) < 255


def test_flags():
    assert names.flags(["\\SEEN", "\\Recent", "$Work", "a*", "x" * 51]) == ("$Work \\Seen", ["a*", "x" * 51])


class Server:
    """What Source uses of imapclient. Like Dovecot, it closes the connection at a damaged message."""

    def __init__(self):
        self.messages, self.damaged, self.uidvalidity, self.hidden, self.fetched = {}, set(), 1, 0, 0

    def shutdown(self):
        pass

    noop = shutdown

    def select_folder(self, _name, readonly):
        assert readonly
        return {b"UIDVALIDITY": self.uidvalidity, b"EXISTS": len(self.messages)}

    def search(self, criteria):
        uids = sorted(self.messages)[self.hidden :]
        if isinstance(criteria, list):
            return uids[criteria[0] - 1 : criteria[0]]
        first, _colon, last = criteria.removeprefix("UID ").partition(":")
        if not last:
            return [uid for uid in uids if str(uid) in first.split(",")]
        return [uid for uid in uids if int(first) <= uid <= (2**32 if last == "*" else int(last))] + uids[-1:] * (
            last == "*"
        )

    def fetch(self, uids, items):
        if items == ["BODY.PEEK[]"]:
            if self.damaged & set(uids):
                raise imaplib.IMAP4.abort("closed")
            self.fetched += len(uids)
        date = datetime.datetime(2020, 1, 1, tzinfo=datetime.UTC)
        return {
            uid: {
                b"BODY[]": self.messages[uid][0],
                b"RFC822.SIZE": 1,
                b"FLAGS": self.messages[uid][1],
                b"INTERNALDATE": date,
            }
            for uid in uids
        }


def pull(copy, server):
    return copy.pull(
        source.Source(lambda: server), [names.Listed("INBOX", ("INBOX",))], {"INBOX": "INBOX"}, lambda _count: None
    )


def staged(copy):
    return {
        uid: (copy.path(guid).read_bytes(), flags.split())
        for uid, guid, flags in copy.database.execute("SELECT uid, guid, flags FROM messages")
    }


@pytest.fixture(name="copy")
def fixture_copy(tmp_path, monkeypatch):
    monkeypatch.setattr(source, "UIDS_PER_SEARCH", 4)
    monkeypatch.setattr(source, "UIDS_PER_FETCH", 3)
    monkeypatch.setattr(stage, "RESERVE_BYTES", 0)
    with contextlib.closing(stage.Stage(tmp_path)) as copy:
        copy.database.execute("PRAGMA synchronous = OFF")
        copy.use_for("one")
        yield copy


@pytest.mark.parametrize("seed", range(6))
def test_the_stage_follows_any_changes_and_names_what_it_lacks(copy, seed):
    draw, server, uid = random.Random(seed), Server(), 0
    for _round in range(8):
        known = set(staged(copy))
        if draw.random() < 0.2:
            server.uidvalidity, known = server.uidvalidity + 1, set()
        server.messages = {
            one: (text, draw.choice([[], ["\\Seen"]]))
            for one, (text, _flags) in server.messages.items()
            if draw.random() < 0.8
        }
        for _number in range(draw.randrange(12)):
            server.messages[uid := uid + draw.choice([1, 1, 10**6])] = draw.randbytes(8).hex().encode(), []
        server.damaged = {one for one in server.messages.keys() - known if draw.random() < 0.15}
        pulled = pull(copy, server)
        assert staged(copy) == {one: message for one, message in server.messages.items() if one not in server.damaged}
        assert (pulled.messages, len(pulled.problems())) == (len(server.messages), len(server.damaged))
        assert len(list(copy.path("x").parent.iterdir())) == copy.count()
    server.fetched = 0
    assert not pull(copy, server).has_changes and not server.fetched


@pytest.mark.parametrize("hidden", [2, 12])
def test_an_incomplete_listing_removes_nothing(copy, hidden):
    server = Server()
    server.messages = {uid: (b"x", []) for uid in range(1, 13)}
    pull(copy, server)
    server.hidden = hidden
    assert f"lists {12 - hidden} of its 12" in pull(copy, server).folder_problems[0] and copy.count() == 12


def test_guids_are_recognized_by_their_own_import_alone_and_a_second_run_is_refused(copy):
    guid = copy.guid("x")
    assert copy.is_imported(guid) and not copy.is_imported("0" * 32) and stage.is_locked(copy.directory)
    with pytest.raises(Problem, match="another run"):
        stage.Stage(copy.directory)
    copy.use_for("two")
    assert not copy.is_imported(guid)
