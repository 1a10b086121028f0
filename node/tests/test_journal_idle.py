"""What the journal leaves out while nothing happens, and what it must not."""

from journal_fixtures import settings

from ha_mail.postfix.journal import following
from ha_mail.postfix.journal.peers import Copies
from ha_mail.postfix.journal.settings import Member


class CountingPeer:
    """Has no copies."""

    far, there, room = False, True, True

    def __init__(self, name):
        self.member, self.questions = Member(name, "", ""), 0

    def ask(self, *_request):
        self.questions += 1
        return b"[]"

    def announce(self, *_request):
        pass


def test_only_a_peer_without_a_part_in_the_queue_is_asked_less_often(tmp_path, monkeypatch):
    peers = [CountingPeer("mail2"), CountingPeer("mail3")]
    copies = Copies(settings(tmp_path), peers, dict)
    step = following.Following(copies).step

    def asked():
        before = [peer.questions for peer in peers]
        step()
        return [peer.questions - count for peer, count in zip(peers, before, strict=True)]

    assert [asked(), asked()] == [[1, 1], [1, 0]]
    copies.sent["4dAAAAAA"] = (0, 1)
    assert [asked(), asked()] == [[1, 1], [1, 0]], "a message came and went between two rounds"
    peers[0].there = False
    assert asked() == [1, 1], "the second one gets the next copy"
    peers[0].there = True
    monkeypatch.setattr(following, "IDLE_SECONDS", 0)
    assert asked() == [1, 1]
