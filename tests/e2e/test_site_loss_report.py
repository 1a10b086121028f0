"""What a switch says about lost mail, on the lab two-sites. Nothing is switched, and site_a stays active."""

import json
import re
import time
import uuid

from tests.support import nodes
from tests.support.lab.two_sites import USER, is_on_far_disk, link, status, wait_for_modes
from tests.support.mail import count_stored
from tests.support.waiting import wait_for, wait_for_value

MESSAGES = 5
REPLICATOR = "ha-mail-replicator"
# How far the promise may stay behind while the standby gets every message.
MAX_AGE_SECONDS = 30
STORED_AGE_SECONDS = 10
# Long enough for the queue journals to find each other again.
LINE_UP_SECONDS = 15
SEND = """
import smtplib, sys
with smtplib.SMTP("mail.ha.test", 25, "mx.foreign.test", 90) as client:
    for _ in range(int(sys.argv[3])):
        client.sendmail("sender@foreign.test", sys.argv[1], f"Subject: {sys.argv[2]}\\r\\n\\r\\ntext\\r\\n")
"""


def promised_until() -> float:
    """The time until which, by the report at site_b, all accepted mail is there."""
    report = nodes.on("far1", "/usr/local/lib/ha-mail/site", "switch", "site_b", "--check", "--confirmed", "--force")
    found = re.search(r"accepted until .*? \((\d+) s ago\) is delivered here", report)
    assert found, report
    return time.time() - int(found[1])


def stored_until() -> float:
    """What the replicator of far1 would know of its copies after a restart. It stores that every 30 s."""
    seats = json.loads(nodes.on("far1", "cat", "/srv/mail/.replication/seats.json"))["seats"]
    return min(seat["complete_until"] for seat in seats.values())


def uncopied() -> int:
    return sum(status(name)["mail"]["uncopied"]["messages"] for name in ("mail1", "mail2", "mail3"))


def test_mail_from_a_cut_line_is_not_promised_until_the_mailboxes_have_it() -> None:
    subject = uuid.uuid4().hex
    wait_for_modes(site_a="active", site_b="passive")
    wait_for(lambda: promised_until() > time.time() - MAX_AGE_SECONDS, 60, "a recent promise", interval=2)
    wait_for(lambda: stored_until() > time.time() - STORED_AGE_SECONDS, 90, "a recent stored state", interval=1)
    try:
        link("cut")
        cut_at = time.time()
        nodes.run("outside", "python3", "-c", SEND, USER, subject, str(MESSAGES))
        sent_at = time.time()
        wait_for(lambda: count_stored(USER, subject) == MESSAGES, 60, "the delivery at site_a")
        wait_for_value(uncopied, lambda count: count >= MESSAGES, 30)
        # The sites hear from each other again, and site_a is lost before the mailboxes have caught up.
        nodes.run("far1", "systemctl", "stop", REPLICATOR)
        link("restore")
        time.sleep(LINE_UP_SECONDS)
        link("cut")
        assert status("far1")["mail"]["journal_answered_at"] > sent_at
        nodes.run("far1", "systemctl", "start", REPLICATOR)
        assert not is_on_far_disk(subject)
        assert cut_at - MAX_AGE_SECONDS < promised_until() < sent_at
    finally:
        link("restore")
        nodes.run("far1", "systemctl", "start", REPLICATOR)
    wait_for(lambda: promised_until() > sent_at + LINE_UP_SECONDS, 120, "a promise after the catch-up", interval=2)
    assert is_on_far_disk(subject)
    wait_for_value(uncopied, lambda count: count == 0, 60)
