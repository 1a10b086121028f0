"""Which messages a returning node deletes from its Postfix queue, because a peer has delivered them in its place."""

import pytest
from journal_fixtures import ANNA, BEN, NAME, QUEUE, fixture_nodes, fixture_site, message_file  # noqa: F401 - fixtures

from ha_mail.postfix.journal import replay, tending
from ha_mail.postfix.journal.peers import Away, Peer

EXTERNAL = "x@c.test"
EVERY_RECIPIENT = dict.fromkeys((ANNA, BEN, EXTERNAL), replay.STORED)


@pytest.fixture(name="compare")
def fixture_compare(site, stand_ins, monkeypatch):
    """A function that compares the queue, which has one message, and returns the calls of postsuper."""
    stand_ins.put("postsuper")
    monkeypatch.setenv("PATH", str(stand_ins.folder))
    site.accept()

    def compare():
        tending.compare(site.ours)
        return stand_ins.asked()

    return compare


@pytest.mark.parametrize(
    ("delivered_here", "replayed", "option"),
    [([], [ANNA, BEN, EXTERNAL], "-d"), ([ANNA], [BEN, EXTERNAL], "-d"), ([], [ANNA, BEN], "-h")],
    ids=["all replayed", "the rest replayed", "one recipient is left"],
)
def test_a_message_is_deleted_only_if_no_recipient_is_left(site, compare, delivered_here, replayed, option):
    site.path.write_bytes(message_file(delivered_here))
    site.peer_kept.note(site.queue, NAME, dict.fromkeys(replayed, replay.STORED))
    assert compare() == [f"postsuper {option} {NAME}"]


def test_the_replay_of_another_message_or_another_queue_deletes_nothing(site, compare):
    site.peer_kept.note(site.queue, "4dBBBBBB", EVERY_RECIPIENT)
    site.peer_kept.note(QUEUE, NAME, EVERY_RECIPIENT)
    assert compare() == []


def test_a_peer_that_is_down_deletes_nothing(site, compare, monkeypatch, capsys):
    def ask(*_arguments):
        raise Away("it is down")

    site.peer_kept.note(site.queue, NAME, EVERY_RECIPIENT)
    monkeypatch.setattr(Peer, "ask", ask)
    monkeypatch.setattr(tending, "PATIENCE", 0.1)
    assert compare() == []
    assert "mail2 did not say whether they have delivered" in capsys.readouterr().out
