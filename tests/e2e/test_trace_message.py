"""trace-message.yml and show-queues.yml on real mailservers: what they say of a message is what became of it.

Runs on the control host of a lab (LAB) that is up, with accounts.
"""

import json
import os
import pathlib
import subprocess
import time
import uuid

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[2]
LAB = os.environ["LAB"]
ANNA, BEN = "anna@alpha.test", "ben@alpha.test"


def on(node, *command, **kwargs):
    """Run a command on a node; return what it prints."""
    return subprocess.run(
        ["podman", "exec", "-i", f"{LAB}-{node}", *command],
        capture_output=True,
        text=True,
        timeout=60,
        check=True,
        **kwargs,
    ).stdout


def send(node, recipient):
    """Hand in a message at a node; return its Message-ID."""
    message_id = f"<{uuid.uuid4().hex}@trace.test>"
    on(
        node,
        "/usr/sbin/sendmail",
        "-f",
        ANNA,
        recipient,
        input=f"From: {ANNA}\nTo: {recipient}\nSubject: trace\nMessage-ID: {message_id}\n\nx\n",
    )
    return message_id


def report(playbook, *arguments):
    """The JSON that a playbook shows, whatever else is printed around it."""
    run = subprocess.run(
        ["ansible-playbook", f"playbooks/{playbook}.yml", *arguments],
        capture_output=True,
        text=True,
        timeout=300,
        check=False,
        cwd=ROOT,
    )
    assert run.returncode == 0, run.stdout[-3000:] + run.stderr[-3000:]
    return json.JSONDecoder().raw_decode(
        run.stdout[run.stdout.index("\n{\n" if not run.stdout.startswith("{") else "{") :].lstrip()
    )[0]


def fates(message_id, wanted):
    """What became of a message for each recipient, as soon as it has the wanted state."""
    deadline = time.monotonic() + 120
    while True:
        messages = report(
            "trace-message", "-e", f"message_id={message_id}", "-e", "since=-10min", "-e", "trace_message_format=json"
        )["messages"]
        found = {fate["recipient"]: fate for message in messages for fate in message["fates"]}
        if wanted in {fate["state"] for fate in found.values()}:
            return found
        assert time.monotonic() < deadline, f"{wanted} expected: {messages}"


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
        for line in on("mail1", "postqueue", "-j").splitlines():
            if "nobody@[127.0.0.9]" in line:
                on("mail1", "postsuper", "-d", json.loads(line)["queue_id"])
