"""A site whose mailservers share a mail store changes to two copies of each mailbox while mail flows: nothing is lost, doubled or left behind.

Runs on the control host of a lab of the layout `shared` that is up, with accounts, under the loss ledger, and leaves its nodes with the other strategy.
"""

import functools
import json
import os

import pytest

from tests.support import nodes
from tests.support.lab import MAILSERVERS
from tests.support.lab.alerts import received
from tests.support.lab.cluster import stopped
from tests.support.lab.ledger import ledger
from tests.support.lab.operations import playbook, timed, wait_until_healthy
from tests.support.lab.replication import TUNNEL
from tests.support.waiting import wait_for

# The layout has no monitoring, so the first run of site.yml also turns it on for a shared store.
MONITORED = ["-e", json.dumps({"mail_monitoring": True})]
MOVING = [*MONITORED, "-e", "mail_store_next_path=/srv/mailboxes"]
MOVED = [*MONITORED, "-e", json.dumps({"mail_store_strategy": "replicated", "mail_store_path": "/srv/mailboxes"})]
DAVE = "dave@beta.test"

on = functools.partial(nodes.on, timeout=3600)


def home(node):
    """Where a mailserver finds his mailbox."""
    return on(node, "doveadm", "user", "-f", "home", DAVE).strip()


@functools.cache
def mailbox():
    """Its id before the migration, which has a suffix if an earlier test has recreated the account."""
    return "/".join(home("mail1").split("/")[-2:])


def has_open_replays(node):
    status = nodes.shell(node, "/usr/local/lib/ha-mail/queue-journal status --json", check=False)
    return json.loads(status.stdout)["requests"]


def contents(nodes):
    """What he has sent, with numbers and flags, on each of these nodes. The ledger writes to his inbox. Recent is what nobody has seen there yet."""
    question = [
        "doveadm",
        "-o",
        "doveadm_port=0",
        "-f",
        "flow",
        "fetch",
        "-u",
        DAVE,
        "uid guid flags size.physical",
        "mailbox",
        "Sent",
    ]
    return [sorted(on(node, *question).replace("\\Recent", "").replace(" ", "").splitlines()) for node in nodes]


def holders():
    """The mailservers that have a copy of his mailbox on their disks."""
    return [node for node in MAILSERVERS if on(node, "sh", "-c", f"ls -d /srv/mailboxes/{mailbox()} || true")]


@pytest.mark.skipif(os.environ.get("LAYOUT") != "shared", reason="nothing is shared there")
def test_a_site_changes_its_strategy_while_mail_flows():
    assert "expected a directory on the mailservers' own disks" in playbook("migrate-store", code=2)
    for number in range(5):
        on(
            "mail1",
            "sh",
            "-c",
            f"printf 'Subject: {number}\\n\\n{number}\\n' | doveadm -o doveadm_port=0 save -u {DAVE} -m Sent",
        )
    on(
        "mail1",
        "doveadm",
        "-o",
        "doveadm_port=0",
        "flags",
        "add",
        "-u",
        DAVE,
        "\\Seen \\Flagged",
        "mailbox",
        "Sent",
        "header",
        "subject",
        "3",
    )
    assert mailbox().startswith("beta.test/dave")
    before = contents(["mail1"])[0]
    assert len(before) >= 5 and any("Flagged" in line for line in before)

    with ledger("migrate"):
        timed("site", *MOVING)
        assert "FULL STRENGTH" in wait_until_healthy(*MOVING)
        assert "expected addresses of accounts" in playbook(
            "migrate-store", *MOVING, "-e", "accounts=nobody@beta.test", code=2
        )

        timed("migrate-store", *MOVING, "-e", f"accounts={DAVE}")
        assert {home(node) for node in MAILSERVERS} == {f"/srv/mailboxes/{mailbox()}"}
        assert len(holders()) == 2 and contents(holders()) == [before, before]
        assert "mailboxes are stored elsewhere" in playbook("site", "--tags", "mail_store", *MOVED, code=2)

        back = ["migrate-store", *MOVING, "-e", f"accounts={DAVE}", "-e", "back=true"]
        assert "would skip the plays on mail3;" in playbook(*back, "--limit", "localhost,mail1,mail2", code=2)
        with stopped(TUNNEL, holders()[0]):
            assert "does not answer" in playbook(*back, code=2)
        assert {home(node) for node in MAILSERVERS} == {f"/srv/mailboxes/{mailbox()}"}
        wait_for(
            lambda: not any(map(has_open_replays, MAILSERVERS)),
            120,
            "the queue journal has no open replay",
            interval=0.2,
        )
        timed(*back)
        assert {home(node) for node in MAILSERVERS} == {f"/srv/mail/{mailbox()}"}
        assert contents(MAILSERVERS) == [before] * 3
        assert "FULL STRENGTH" in wait_until_healthy(*MOVING)

        assert "All mailboxes are on two mailservers each" in timed("migrate-store", *MOVING)
        assert "0 go there now" in playbook("migrate-store", *MOVING, "--check")
        timed("site", *MOVED)
        assert "FULL STRENGTH" in wait_until_healthy(*MOVED)
    assert contents(holders()) == [before, before]
    assert on("mail1", "sh", "-c", "pgrep -l gluster || echo none").strip() == "none"
    assert received(0, alertname="Heartbeat") and not received(0, severity="page")
