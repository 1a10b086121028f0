"""Two of three machines are lost and the third reboots: one command brings the mail back, and two more the redundancy.

Runs on a lab of three machines and a backup host (LAYOUT=two-sites SITES=1). The tests build on each other, in order.
"""

import json
import os
import re
import signal
import time
from collections.abc import Iterator
from typing import Any

import pytest

from tests.support import ROOT, nodes, playbooks
from tests.support.commands import one_line
from tests.support.lab.clients import fixture_clients  # noqa: F401
from tests.support.lab.cluster import check_health
from tests.support.lab.ledger import ledger, wait_between_outbound_messages
from tests.support.lab.lost_seats import LostSeats
from tests.support.lab.operations import INVENTORY, empty_machine, playbook, timed, wait_until_healthy
from tests.support.waiting import wait_for

LOST, SURVIVOR = ("mail1", "mail2"), "mail3"
ASKED = ("-e", "lost=mail1,mail2")
CONFIRMED = (*ASKED, "-e", "confirm=mail1,mail2")
AIM_SECONDS = 300
# A real control node has CPUs of its own. At nice 0 it gets a ninth of a saturated lab's, and at this value a quarter.
CONTROL_NODE_NICENESS = -5
DAEMONS = ("etcd", "patroni", "keepalived", "haproxy", "postfix", "dovecot", "ha-mail-replicator")


@pytest.fixture(name="mail", scope="module")
def fixture_mail() -> Iterator[LostSeats]:
    mail = LostSeats()
    yield mail
    mail.close()


def sql(node: str, statement: str) -> str:
    return nodes.on(node, "psql", "-XAtU", "postgres", "mail", "-c", statement, check=False, strip=True)


def refusal(name: str, *arguments: str) -> str:
    return one_line(playbook(name, *arguments, code=2))


def recover() -> str:
    os.nice(CONTROL_NODE_NICENESS)
    try:
        return timed("recover-quorum", *CONFIRMED)
    finally:
        os.nice(-CONTROL_NODE_NICENESS)


def kill_recovery_at(task: str) -> None:
    run = playbooks.start(*INVENTORY, "playbooks/recover-quorum.yml", *CONFIRMED)
    assert run.stdout
    for line in run.stdout:
        if task in line:
            os.killpg(run.pid, signal.SIGKILL)
            break
    assert run.wait() == -signal.SIGKILL


def dismiss_interrupted_messages() -> None:
    """The journal reports what was arriving at the power cut. The ledger has accounted for its own messages."""
    journal = "/usr/local/lib/ha-mail/queue-journal"
    for path in re.findall(r"Its own copy is (\S+)", nodes.on(SURVIVOR, journal, "status", check=False)):
        # The survivor is a monitor too. The file is incomplete, so postcat need not read all of it.
        nodes.run(SURVIVOR, "grep", "-qaE", "Subject: (ledger lost-quorum|Availability probe)", path)
        nodes.run(SURVIVOR, journal, "dismiss", os.path.basename(path))


def etcdctl(node: str, arguments: str) -> Any:
    return json.loads(nodes.shell(node, f"set -a; . /etc/ha-mail/etcd.env; etcdctl -w json {arguments}").stdout)


def assert_same_revisions() -> None:
    """Otherwise a write that compares a revision, as Patroni's do, would succeed on some members only."""
    written = etcdctl(SURVIVOR, "put /lost-quorum-test x")["header"]["revision"]
    found = {node: etcdctl(node, "get /lost-quorum-test")["kvs"][0]["mod_revision"] for node in LOST}
    etcdctl(SURVIVOR, "del /lost-quorum-test")
    assert found == dict.fromkeys(LOST, written)


def assert_only_announced_loss(report: dict[str, Any], seats: dict[str, str], cut: float) -> None:
    newest = max((ROOT / ".cache/recoveries").glob("*.json"), key=lambda path: path.stat().st_mtime)
    announced = json.loads(newest.read_text(encoding="utf-8"))["mail"]
    queues_at_risk = any(queue["may_lose"] for queue in announced["queues"].values())
    for message in report["notable"]:
        assert message["state"] not in ("wrongly_refused", "duplicated", "misdelivered", "unexplained"), message
        if message["state"] == "lost":
            assert message["accepted"] < cut, f"accepted after the loss: {message}"
            since = announced["seats"].get(seats.get(message["to"]), {}).get("lost_since")
            was_queued = queues_at_risk and message["seen"] is None
            assert was_queued or (since is not None and message["accepted"] >= since), f"not announced: {message}"


@pytest.mark.parametrize("run", ["uninterrupted", "killed"])
def test_mail_flows_again(mail: LostSeats, run: str) -> None:
    assert "Found mail1, mail2 running" in refusal("recover-quorum", *CONFIRMED)
    seats = dict(row.split("|") for row in sql(SURVIVOR, "SELECT address, seat FROM mail.accounts").splitlines())
    assert seats
    playbook("backup")
    mail.after_backup()
    name = ("-e", "ledger_name=lost-quorum")
    nodes.run("outside", "rm", "-rf", "/var/lib/ha-mail-ledger/lost-quorum")
    playbook("ledger-start", *name)
    try:
        mail.before_cut()
        wait_between_outbound_messages("lost-quorum")
        for node in (*LOST, SURVIVOR):
            nodes.power_off(node)
        cut = time.time()
        nodes.power_on(SURVIVOR)
        wait_for(lambda: sql(SURVIVOR, "SELECT 1") == "1", 120, "the survivor's directory", interval=2)

        preview = refusal("recover-quorum", *ASKED)
        assert "mail3 becomes the leader" in preview and "add -e confirm=mail1,mail2" in preview
        assert sql(SURVIVOR, "SELECT pg_is_in_recovery()") == "t"
        if run == "killed":
            kill_recovery_at("Wait until the cluster of one commits")
        began = time.monotonic()
        output = recover()
        assert time.monotonic() - began < AIM_SECONDS
        assert "DEGRADED: mail is accepted and users log in" in output
        assert sql(SURVIVOR, "SELECT pg_is_in_recovery()") == "f"
        assert check_health().stdout.startswith("DEGRADED: mail is flowing")
        assert "not rebuilt yet: mail1, mail2" in nodes.on(SURVIVOR, "/usr/local/lib/ha-mail/lost-nodes", "status")
    finally:
        playbook("ledger-stop", *name)
    playbook("ledger-report", *name, "-e", "ledger_judge=false")
    report = json.loads((ROOT / ".cache/ledger/lost-quorum/report.json").read_text(encoding="utf-8"))
    print(f"\nlost-quorum: {report['messages']}")
    assert report["messages"]["accepted"] > 30
    assert_only_announced_loss(report, seats, cut)


def test_lost_seats_are_restored(mail: LostSeats) -> None:
    mail.check_recovered()


def test_lone_survivor_reboots(mail: LostSeats) -> None:
    mail.check_reboot()
    wait_for(lambda: sql(SURVIVOR, "SELECT pg_is_in_recovery()") == "f", 60, "a database leader", interval=2)


def test_returning_majority_stays_closed() -> None:
    with ledger("returning"):
        for node in LOST:
            nodes.power_on(node)
        for node in LOST:
            nodes.shell(
                node, "until systemctl is-system-running --wait | grep -qE 'running|degraded'; do sleep 1; done"
            )
            assert "is fenced" in nodes.on(node, "cat", "/etc/ha-mail/fenced")
            nodes.run(node, "systemctl", "start", *DAEMONS)
            started = nodes.on(node, "systemctl", "show", "--value", "-p", "ExecMainStartTimestampMonotonic", *DAEMONS)
            assert set(started.split()) == {"0"}, f"{node} has run a daemon since its boot"
            assert "/32" not in nodes.on(node, "ip", "-4", "address", "show", "dmz0")
        # As a node that returns from a partition, without a boot.
        nodes.shell("mail2", "rm /etc/ha-mail/fenced; systemctl start haproxy || true")
        fenced = "test -e /etc/ha-mail/fenced; ! systemctl is-active haproxy"
        wait_for(lambda: nodes.shell("mail2", fenced, check=False).returncode == 0, 20, "the fence without a boot")
        assert "Add -e salvage=true" in refusal("rebuild-node", "-e", "node=mail2")


def test_first_rebuild(mail: LostSeats) -> None:
    empty_machine("mail1")
    with ledger("first-rebuild"):
        assert "mail.ha.rebuild_node -e node=mail2" in one_line(timed("rebuild-node", "-e", "node=mail1"))
    mail.check_first_rebuild()


@pytest.mark.parametrize("disk", ["empty", "salvaged"])
def test_second_rebuild(mail: LostSeats, disk: str) -> None:
    dismiss_interrupted_messages()
    if disk == "empty":
        empty_machine("mail2")
    with ledger("second-rebuild"):
        timed("rebuild-node", "-e", "node=mail2", "-e", f"salvage={disk == 'salvaged'}")
    assert "FULL STRENGTH" in wait_until_healthy()
    # A rebuilt node must not take itself for the lost one.
    for node in LOST:
        nodes.run(node, "systemctl", "start", "ha-mail-fence-check")
        assert nodes.on(node, "/usr/local/lib/ha-mail/lost-nodes", "status", strip=True) == "healthy"
    assert "ha_mail_lost_nodes" not in nodes.on(SURVIVOR, "nft", "list", "tables")
    mail.check_redundant(disk == "salvaged")
    assert_same_revisions()
    assert nodes.on("ops1", "find", "/srv/mail-backup", "-path", "*/directory/replaced/*/base/*/backup_label")
    playbook("backup")
