"""Only their texts make two messages the same. tests/e2e/test_backup_contents.py has the cases that need Dovecot."""

import random
from unittest import mock

import pytest

from ha_mail.transfer import identity, plan, replace
from ha_mail.transfer.store import Folder, Message, Store

ASIDE = f"{plan.ASIDE_PREFIX}{'0' * 12}/INBOX"
ACCEPTED = b"Received: from a\n\tby m (Postfix) with ESMTP id Q1\nSubject: s\n\nbody\n"
DELIVERED = b"Return-Path: <>\nDelivered-To: a@b\nReceived: from m\n\tby m with LMTP\n\tid 1\n" + ACCEPTED
REPLAYED = DELIVERED.replace(b"id 1\n", b"id 2\nX-HA-Mail-Repeated: Q1\nX-Original-To: a@b\n")


class Mailbox:
    """From rows of folder, UID, GUID and text."""

    def __init__(self, *rows):
        self.contents = {Message(*row[:3], 1): row[3] for row in rows}
        self.expunged, self.moved, self.reads = set(), set(), 0

    def folders(self):
        return [Folder(name, 1, 1, 1, 1, 1, name) for name in {message.folder for message in self.contents}]

    def messages(self):
        return list(self.contents)

    def texts(self, messages):
        for message in messages:
            self.reads += 1
            yield message, self.contents[Message(*message[:2], message.stored_guid or message.guid, 1)]

    def deliveries(self, messages):
        return dict.fromkeys(messages, "Q1 a@b")

    def expunge(self, _folder, uids):
        self.expunged |= uids

    def move(self, _folder, uids, _target):
        self.moved |= uids

    def delete_empty(self, _name):
        pass


def missing(live, backups):
    labels = identity.Labels(live, live.messages())
    wanted = plan.Plan(live.folders(), labels.messages, "")
    for number, backup in enumerate(backups):
        wanted.compare(number, labels.label(backup, backup.messages()), {"X": "X", "Y": "Y"}, bool)
    return wanted.steps


def test_every_text_comes_back_once_whatever_its_guid():
    draw = random.Random(1)
    for _round in range(500):
        guids = {bytes([number]): draw.choice("gh") for number in range(6)}
        live, *backups = (
            Mailbox(
                *(
                    (draw.choice("XY"), text[0], guids[text], text)
                    for text in draw.sample(list(guids), draw.randint(0, 5))
                )
            )
            for _ in range(draw.randint(2, 4))
        )
        expected = sorted({text for one in (live, *backups) for text in one.contents.values()})
        for share in (draw.random(), 1):
            steps = missing(live, backups)
            for step in draw.sample(steps, round(share * len(steps))):
                [(message, text)] = backups[step.source].texts([step.message])
                live.contents[Message(step.target, 100 + len(live.contents), message.guid, 1)] = text
        assert sorted(live.contents.values()) == expected and not missing(live, backups)


def test_messages_that_have_not_moved_are_not_read():
    live, backup = (Mailbox(("X", 1, "g", b"a"), ("X", 2, "h", b"b")) for _ in range(2))
    assert not missing(live, [backup]) and live.reads == backup.reads == 0


@pytest.mark.parametrize(
    ("guid", "text", "is_same"),
    [
        ("g", DELIVERED, True),
        ("h", REPLAYED, True),
        ("g", DELIVERED.replace(b"body", b"edit"), False),
        ("h", DELIVERED.replace(b"body", b"edit"), False),
        ("h", DELIVERED.replace(b"Subject: s", b"Subject: t"), False),
        ("h", b"X-Note: mine\n" + DELIVERED, False),
        ("h", b"Received: from m by old with esmtp (Exim)\n" + DELIVERED, False),
    ],
)
def test_a_restore_expunges_newer_mail_only_if_it_has_restored_the_same(guid, text, is_same):
    live = Mailbox(("INBOX", 1, "g", DELIVERED), (ASIDE, 7, guid, text))
    replace.return_set_aside(live)
    assert (live.expunged, live.moved) == (({7}, set()) if is_same else (set(), {7}))


def test_a_queue_id_below_another_servers_header_names_no_delivery():
    ours = "from m\n\tby m with LMTP\nfrom a\n\tby m (Postfix) with ESMTP id Q1"
    mailbox = mock.Mock(within=lambda _folder: ())
    mailbox.runner.rows.return_value = [("1", ours, "a@b\nc@d"), ("2", f"by old (Exim)\n{ours}", "a@b"), ("3", "", "")]
    messages = [Message("X", uid, "g", 1) for uid in (1, 2, 3)]
    assert Store.deliveries(mailbox, messages) == {messages[0]: "Q1 a@b"}
