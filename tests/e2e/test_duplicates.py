"""Each accepted message is delivered once, whatever its sender wrote into it.

Runs on the control host of a lab (LAB) with Internet mail. Each test has an account of its own.
"""

import email.utils
import re
import time

import pytest

from tests.support.lab import MAILSERVERS, internet
from tests.support.lab.accounts import (
    DELETED,
    fixture_domain,  # noqa: F401
    fixture_new_account,  # noqa: F401
    fixture_user,  # noqa: F401
)
from tests.support.lab.clients import fixture_clients  # noqa: F401
from tests.support.lab.playbook_reports import report
from tests.support.lab.replication import HERE, until
from tests.support.mail import (
    deliver_over_lmtp,
    fixture_subject,  # noqa: F401
    sendmail,
)
from tests.support.nodes import on

SENDER = "shop@foreign.test"


def compose(user, subject, body=b"Hello\r\n"):
    return internet.compose(SENDER, user.address, subject, body).decode()


def submit(node, user, message):
    sendmail(node, "-f", SENDER, user.address, message=message, timeout=60)


def wait_for_inbox(user, count):
    until(lambda: len(user.view().get("INBOX", [])) >= count, 60, f"INBOX has {count} messages")


def first_message(user):
    """The stored text from Postfix's Received header on, and its queue id."""
    wait_for_inbox(user, 1)
    text = on(user.primary, *HERE, "fetch", "-u", user.address, "text", "mailbox", "INBOX", "1", timeout=60)
    found = re.search(r"^Received: by \S+ \(Postfix[^)]*\)\s+id (\w+)", text, re.MULTILINE)
    return text[found.start() :], found[1]


def purge(user):
    for folder in ("INBOX", f'"{DELETED}"'):
        user.imap("select", folder)
        user.imap("store", "1:*", "+FLAGS", "(\\Deleted)")
        user.imap("expunge")


def received(queue_id):
    return f"Received: by mail1 (Postfix, from userid 0)\n\tid {queue_id}; {email.utils.formatdate()}\n"


def over_lmtp(user, text):
    deliver_over_lmtp(user.replica, user.address, re.sub(r"\r?\n", "\r\n", text).encode())


def suppressed(node, kind):
    return sum(map(int, on(node, "sh", "-c", f"cat /run/lock/ha-mail-duplicates.{kind}* || true", timeout=60).split()))


@pytest.mark.parametrize("is_purged", [False, True])
def test_a_message_that_is_sent_again_arrives_through_every_node(user, subject, is_purged):
    submit(user.primary, user, compose(user, subject))
    text, queue_id = first_message(user)
    if is_purged:
        purge(user)
    for node in MAILSERVERS:
        submit(node, user, f"X-HA-Mail-Repeated: {queue_id}\n{text}")
    # As Postfix marks an earlier pass that is still queued for another recipient.
    over_lmtp(user, f"{received('4NEW')}X-HA-Mail-Repeated: {queue_id}\n{text}")
    count = len(MAILSERVERS) + (1 if is_purged else 2)
    wait_for_inbox(user, count)
    user.expect({"INBOX": [subject] * count})


def test_an_old_delivery_is_stored_once_without_a_mark(user, subject):
    """As from a virtual machine that was paused with its clock, while another node replayed its queue."""
    date = email.utils.formatdate(time.time() - 900)
    header = f"Received: from client\n\tby mail1.lab.test (Postfix) with ESMTP id 4OLD{time.time_ns()}; {date}\n"
    for _attempt in range(2):
        over_lmtp(user, header + compose(user, subject))
    user.expect({"INBOX": [subject]})


def test_a_repeated_delivery_is_suppressed_counted_and_traced(user, subject):
    submit(user.replica, user, compose(user, subject, b"A line of a large message.\r\n" * 100_000))
    text, queue_id = first_message(user)
    before = suppressed(user.primary, "delivery")
    over_lmtp(user, f"X-HA-Mail-Repeated: {queue_id}\n{text}")
    user.expect({"INBOX": [subject]})
    purge(user)
    over_lmtp(user, f"X-HA-Mail-Repeated: {queue_id}\n{text}")
    user.expect({})
    assert suppressed(user.primary, "delivery") == before + 2
    (story,) = report("trace-message", "-e", f"message_id={queue_id}", "-e", "trace_message_format=json")["messages"]
    assert [fate["state"] for fate in story["fates"]] == ["delivered"]
    assert re.search(rf"stored as UID \d+ in INBOX.*tombstone d:{queue_id}:", str(story["events"]))


def test_sieve_redirects_each_delivery_once_whatever_its_message_id(user, subject):
    user.activate_script('redirect "away@foreign.test";')
    message, before = compose(user, subject), suppressed(user.primary, "redirect")
    for queue_id in ("4ONE", "4TWO", "4ONE", "4THREE"):
        over_lmtp(user, received(queue_id) + message)
        time.sleep(1)  # within one second, Pigeonhole stores the message instead
    assert suppressed(user.primary, "redirect") == before + 1
    assert len(internet.arrived(subject, count=3, seconds=60)) == 3
    user.expect({})


def test_a_redirect_loop_ends_in_a_mailbox(user, new_account, subject):
    colleague = new_account("seat02")
    user.activate_script(f'redirect "{colleague.address}";')
    colleague.activate_script(f'redirect "{user.address}";')
    submit(user.primary, user, compose(user, subject))
    wait_for_inbox(user, 1)
    user.expect({"INBOX": [subject]})


def test_an_uploaded_copy_does_not_stand_for_a_delivery(user, subject):
    earlier = email.utils.formatdate(time.time() - 3600)
    top = f"Return-Path: <>\nDelivered-To: {user.address}\nReceived: from x\n\tby mail1 with LMTP; {earlier}\n"
    on(
        user.primary,
        "doveadm",
        "save",
        "-u",
        user.address,
        timeout=60,
        stdin=top + received("4Q") + compose(user, "changed"),
    )
    over_lmtp(user, f"X-HA-Mail-Repeated: 4Q\n{received('4Q')}{compose(user, subject)}")
    user.expect({"INBOX": ["changed", subject]})
