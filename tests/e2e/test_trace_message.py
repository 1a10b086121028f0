"""trace-message.yml and show-queues.yml on real mailservers: what they say of a message is what became of it.

Runs on the control host of a lab (LAB) that is up, with accounts.
"""

import json
import time
import uuid

import pytest

from tests.support.lab.playbook_reports import report
from tests.support.mail import sendmail
from tests.support.nodes import on
from tests.support.waiting import wait_for_value

ANNA, BEN = "anna@alpha.test", "ben@alpha.test"


def send(node, recipient):
    """Hand in a message at a node; return its Message-ID."""
    message_id = f"<{uuid.uuid4().hex}@trace.test>"
    sendmail(
        node,
        "-f",
        ANNA,
        recipient,
        message=f"From: {ANNA}\nTo: {recipient}\nSubject: trace\nMessage-ID: {message_id}\n\nx\n",
        timeout=60,
    )
    return message_id


def fates(message_id, wanted):
    """What became of a message for each recipient, as soon as it has the wanted state."""

    def read():
        messages = report(
            "trace-message", "-e", f"message_id={message_id}", "-e", "since=-10min", "-e", "trace_message_format=json"
        )["messages"]
        return {fate["recipient"]: fate for message in messages for fate in message["fates"]}

    return wait_for_value(
        read,
        lambda found: wanted in {fate["state"] for fate in found.values()},
        120,
        lambda found: f"{wanted} expected: {found}",
        interval=0,
    )


@pytest.mark.parametrize("node", ["mail1", "mail2", "mail3"])
def test_a_delivery_is_followed_to_its_folder(node):
    """Whichever node takes it, and whichever has the mailbox."""
    assert fates(send(node, BEN), "delivered")[BEN]["text"] == f"in the mailbox of {BEN}, folder INBOX"


def test_what_waits_is_in_both_reports():
    """Nobody listens at that address of the node itself."""
    message_id = send("mail1", "nobody@[127.0.0.9]")
    try:
        fate = fates(message_id, "waiting")["nobody@[127.0.0.9]"]
        assert "Connection refused" in fate["text"] and fate["next_try"] > time.time() - 60
        destinations = report("show-queues", "-e", "show_queues_format=json")["nodes"]["mail1"]["destinations"]
        assert any(
            entry["domain"] == "[127.0.0.9]" and "Connection refused" in entry["reason"] for entry in destinations
        )
    finally:
        for line in on("mail1", "postqueue", "-j", timeout=60).splitlines():
            if "nobody@[127.0.0.9]" in line:
                on("mail1", "postsuper", "-d", json.loads(line)["queue_id"], timeout=60)
