"""A mailserver burns and is rebuilt, a fourth one comes and goes: no mail is lost or doubled, and people hardly notice.

Runs on the control host of a lab (LAB) that is up, with accounts, under the loss ledger. Each step is one command, as a user gives it.
"""

import functools
import os
import signal
import time

import pytest

from tests.support import nodes, playbooks
from tests.support.lab import secrets
from tests.support.lab.alerts import received
from tests.support.lab.ledger import ledger, wait_between_outbound_messages
from tests.support.lab.operations import INVENTORY, empty_machine, playbook, timed, wait_until_healthy
from tests.support.nodes import kill, remove

# Each mailbox lies on two mailservers, not on all.
REPLICATED = os.environ.get("LAYOUT") != "shared"
HAS_ACME_AND_MONITORING = os.environ.get("LAYOUT") not in ("shared", "hoster")
GROWN = [*INVENTORY, "-i", f"{os.path.dirname(INVENTORY[-1])}/files/fourth-mailserver.yml"]
# A fault among the databases that stay, its repair, and why a resumed removal refuses in between.
DEGRADED_DATABASES = [
    ("patronictl pause --wait", "patronictl resume --wait", "the cluster is paused"),
    ("systemctl stop etcd", "systemctl start etcd", "etcd on mail3 is unhealthy"),
]

on = functools.partial(nodes.on, timeout=3600)


def cut_short(name, *words, inventory):
    """The control node dies at the first change that a playbook makes."""
    half = playbooks.start(*inventory, f"playbooks/{name}.yml", *words, stderr=None)
    output = []
    for line in half.stdout:
        output.append(line)
        if "changed: " in line:
            os.killpg(half.pid, signal.SIGKILL)
            break
    assert half.wait() == -signal.SIGKILL, f"{name}.yml ended before its first change:\n{''.join(output)[-5000:]}"


def test_a_mailserver_that_burnt_is_rebuilt():
    with ledger("rebuild"):
        wait_between_outbound_messages("rebuild")
        # What it has just accepted is nowhere else but in the copies that others have of its queue.
        kill("mail3", timeout=3600)
        empty_machine("mail3")
        assert "mail3 is in sync and in service again" in timed("rebuild-node", "-e", "node=mail3")


def assert_no_page(since):
    assert received(since, alertname="Heartbeat")
    assert received(since, severity="page") == []


@pytest.fixture(name="fourth")
def fixture_fourth():
    """An empty machine for a fourth mailserver, which is gone afterwards, also from what the others know."""
    empty_machine("mail4", GROWN)
    # Its certificate needs a name of its own in DNS.
    playbook("lab-up", "-e", "lab_only=outside", inventory=GROWN)
    yield "mail4"
    playbook("lab-up", "-e", "lab_only=outside")
    remove("mail4", missing_ok=True, timeout=3600)
    known = [line.split()[0] for line in on("mail1", "cat", "/etc/hosts").splitlines() if "mail4" in line.split()]
    if known:  # the test did not come to its end
        if not REPLICATED:
            on("mail1", "gluster", "--mode=script", "peer", "detach", known[0], "force")
        playbook("site")


def test_a_fourth_mailserver_comes_and_goes(fourth):
    started = time.time()
    with ledger("grow"):
        assert "mail4 in service" in timed("add-node", inventory=GROWN)
        assert "mail4" in wait_until_healthy(inventory=GROWN)
        if HAS_ACME_AND_MONITORING:
            chain = "/etc/ha-mail/tls/service.crt"
            on(fourth, "openssl", "verify", "-untrusted", chain, chain)
        said = playbook("remove-node", "-e", f"node=mail1,{fourth}", inventory=GROWN, code=2)
        assert (
            "expected one mailserver at a time" if REPLICATED else "mail1 has one of the three copies of the mail"
        ) in said
        assert secrets.copies_on(fourth, secrets.files())
        cut_short("remove-node", "-e", f"node={fourth}", inventory=GROWN)
        timed("remove-node", "-e", f"node={fourth}", inventory=GROWN)
        assert secrets.copies_on(fourth, secrets.files()) == []
        assert not on(fourth, "sh", "-c", "grep -rlsE 'PRIVATE KEY|^PrivateKey' /etc/ha-mail /var/lib/ha-mail-*; true")
        timed("site")
        wait_until_healthy()
    if HAS_ACME_AND_MONITORING:
        assert_no_page(started)


@pytest.mark.parametrize("grown, nodes", [("third-loadbalancer", ["lb3"]), ("five-databases", ["db4", "db5"])])
def test_others_come_and_go(grown, nodes):
    inventory = [*INVENTORY, "-i", f"inventories/lab/files/{grown}.yml"]
    leaving = ["-e", f"node={','.join(nodes)}"]
    started = time.time()
    try:
        for node in nodes:
            empty_machine(node, inventory)
        with ledger("others"):
            said = timed("add-node", inventory=inventory)
            assert all(node in said for node in nodes)
            assert "FULL STRENGTH" in wait_until_healthy(inventory=inventory)
            cut_short("remove-node", *leaving, inventory=inventory)
            timed("remove-node", *leaving, inventory=inventory)
            assert_no_page(started)
            if grown == "five-databases":  # as after an interruption at the last step
                assert "has left the cluster" in playbook("remove-node", *leaving, inventory=inventory)
                for fault, repair, refusal in DEGRADED_DATABASES:
                    on("mail3", "bash", "-lc", fault)
                    assert refusal in playbook("remove-node", *leaving, inventory=inventory, code=2)
                    on("mail3", "bash", "-lc", repair)
            timed("site")
            assert "FULL STRENGTH" in wait_until_healthy()
    finally:
        for node in nodes:
            remove(node, missing_ok=True, timeout=3600)
