"""A mailserver burns and is rebuilt, a fourth one comes and goes: no mail is lost or doubled, and people hardly notice.

Runs on the control host of a lab (LAB) that is up, with accounts, under the loss ledger. Each step is one command, as a user gives it.
"""

import contextlib
import json
import os
import pathlib
import signal
import subprocess
import time

import pytest
from test_paging import received

ROOT = pathlib.Path(__file__).resolve().parents[2]
LAB = os.environ["LAB"]
USUAL = [
    word
    for source in os.environ.get("ANSIBLE_INVENTORY", "inventories/lab/hosts.yml").split(",")
    for word in ("-i", source)
]
# Each mailbox lies on two mailservers, not on all.
REPLICATED = os.environ.get("LAYOUT") != "shared"
GROWN = [*USUAL, "-i", f"{os.path.dirname(USUAL[-1])}/files/fourth-mailserver.yml"]
SETTINGS = json.loads(os.environ.get("LEDGER", "{}"))
# Generous, because Ansible takes the CPUs from the nodes.
GAP_SECONDS = 30
# A fault among the databases that stay, its repair, and why a resumed removal refuses in between.
DEGRADED_DATABASES = [
    ("patronictl pause --wait", "patronictl resume --wait", "the cluster is paused"),
    ("systemctl stop etcd", "systemctl start etcd", "etcd on mail3 is unhealthy"),
]


def run(*command, code=0):
    """Run a command; its output is in the message when it ends otherwise than expected."""
    done = subprocess.run(command, capture_output=True, text=True, timeout=3600, check=False, cwd=ROOT)
    assert done.returncode == code, f"{' '.join(command)}:\n{done.stdout[-5000:]}\n{done.stderr[-2000:]}"
    return done.stdout


def playbook(name, *words, inventory=USUAL, code=0):
    """Run a playbook as a user does."""
    return run("ansible-playbook", *inventory, f"playbooks/{name}.yml", *words, code=code)


def wait_until_healthy(*arguments, inventory=USUAL):
    """The screen of the health check. A single sample may catch a seat that is moving."""
    deadline = time.monotonic() + 180
    while True:
        try:
            return playbook("check-health", *arguments, inventory=inventory)
        except AssertionError:
            if time.monotonic() > deadline:
                raise


def assert_available(report):
    """The ledger's verdict is about lost and doubled mail only, so it would pass an outage."""
    assert report["messages"]["accepted"] == report["messages"]["sent"] > 30
    gaps = {probe: row["longest_gap"]["seconds"] for probe, row in report["probes"].items()}
    assert max(gaps.values()) < GAP_SECONDS, gaps


@contextlib.contextmanager
def ledger(name, **settings):
    """Everything in here happens while mail flows; then the report, which has to find nothing lost and nothing doubled."""
    words = ("-e", f"ledger_name={name}")
    run("podman", "exec", f"{LAB}-outside", "rm", "-rf", f"/var/lib/ha-mail-ledger/{name}")
    playbook("ledger-start", *words, "-e", json.dumps({"ledger_overrides": SETTINGS | settings}))
    try:
        yield
    finally:
        playbook("ledger-stop", *words)
    playbook("ledger-report", *words)
    report = json.loads((ROOT / f".cache/ledger/{name}/report.json").read_text(encoding="utf-8"))
    print(f"\n{name}: {report['messages']['sent']} messages, {json.dumps(report['verdict'])}")
    assert report["verdict"]["ok"]
    assert_available(report)


def empty_machine(node, inventory=USUAL):
    """A machine with Debian and nothing else, at the address of a node."""
    run("podman", "rm", "--force", "--ignore", "--time", "0", f"{LAB}-{node}")
    playbook("lab-up", "-e", f"lab_only={node}", inventory=inventory)


def timed(name, *words, **kwargs):
    """Run a playbook, and print how long it took."""
    began = time.monotonic()
    said = playbook(name, *words, **kwargs)
    print(f"\n{name}.yml {' '.join(words)}: {time.monotonic() - began:.0f} s")
    return said


def cut_short(name, *words, inventory):
    """The control node dies at the first change that a playbook makes."""
    half = subprocess.Popen(
        ["ansible-playbook", *inventory, f"playbooks/{name}.yml", *words],
        cwd=ROOT,
        stdout=subprocess.PIPE,
        text=True,
        process_group=0,
    )
    output = []
    for line in half.stdout:
        output.append(line)
        if "changed: " in line:
            os.killpg(half.pid, signal.SIGKILL)
            break
    assert half.wait() == -signal.SIGKILL, f"{name}.yml ended before its first change:\n{''.join(output)[-5000:]}"


def wait_between_outbound_messages(name):
    """A crash just after a delivery to another system repeats that delivery (docs/architecture.md).

    The ledger fails on that, and would send its first outbound message at the moment of the crash.
    """
    for _ in range(120):
        lines = run("podman", "exec", f"{LAB}-outside", "cat", f"/var/lib/ha-mail-ledger/{name}/ledger.jsonl")
        events = map(json.loads, lines.split("\n")[:-1])
        sent = [event["t"] for event in events if event.get("p") == "outbound"]
        if sent and 5 < time.time() - sent[-1] < 10:
            return
        time.sleep(1)
    pytest.fail("the ledger made no pause of 5 s after an outbound message")


def test_a_mailserver_that_burnt_is_rebuilt():
    with ledger("rebuild"):
        wait_between_outbound_messages("rebuild")
        # What it has just accepted is nowhere else but in the copies that others have of its queue.
        run("podman", "kill", "--signal", "KILL", f"{LAB}-mail3")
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
    run("podman", "rm", "--force", "--ignore", "--time", "0", f"{LAB}-mail4")
    known = [
        line.split()[0]
        for line in run("podman", "exec", f"{LAB}-mail1", "cat", "/etc/hosts").splitlines()
        if "mail4" in line.split()
    ]
    if known:  # the test did not come to its end
        if not REPLICATED:
            run("podman", "exec", f"{LAB}-mail1", "gluster", "--mode=script", "peer", "detach", known[0], "force")
        playbook("site")


def test_a_fourth_mailserver_comes_and_goes(fourth):
    started = time.time()
    with ledger("grow"):
        assert "mail4 in service" in timed("add-node", inventory=GROWN)
        assert "mail4" in wait_until_healthy(inventory=GROWN)
        if REPLICATED:  # the shared layout has no public certificates
            chain = "/etc/ha-mail/tls/service.crt"
            run("podman", "exec", f"{LAB}-{fourth}", "openssl", "verify", "-untrusted", chain, chain)
        said = playbook("remove-node", "-e", f"node=mail1,{fourth}", inventory=GROWN, code=2)
        assert (
            "expected one mailserver at a time" if REPLICATED else "mail1 has one of the three copies of the mail"
        ) in said
        cut_short("remove-node", "-e", f"node={fourth}", inventory=GROWN)
        timed("remove-node", "-e", f"node={fourth}", inventory=GROWN)
        timed("site")
        wait_until_healthy()
    if REPLICATED:  # the shared layout has no monitoring
        assert_no_page(started)


# Thirteen nodes and the ledger are more than two processors can bear, so the databases come and go without it.
@pytest.mark.parametrize(
    "grown, nodes, watched", [("third-loadbalancer", ["lb3"], True), ("five-databases", ["db4", "db5"], False)]
)
def test_others_come_and_go(grown, nodes, watched):
    inventory = [*USUAL, "-i", f"inventories/lab/files/{grown}.yml"]
    leaving = ["-e", f"node={','.join(nodes)}"]
    started = time.time()
    try:
        for node in nodes:
            empty_machine(node, inventory)
        with ledger("others") if watched else contextlib.nullcontext():
            said = timed("add-node", inventory=inventory)
            assert all(node in said for node in nodes)
            assert "FULL STRENGTH" in wait_until_healthy(inventory=inventory)
            cut_short("remove-node", *leaving, inventory=inventory)
            timed("remove-node", *leaving, inventory=inventory)
            assert_no_page(started)
            if grown == "five-databases":  # as after an interruption at the last step
                assert "has left the cluster" in playbook("remove-node", *leaving, inventory=inventory)
                for fault, repair, refusal in DEGRADED_DATABASES:
                    run("podman", "exec", f"{LAB}-mail3", "bash", "-lc", fault)
                    assert refusal in playbook("remove-node", *leaving, inventory=inventory, code=2)
                    run("podman", "exec", f"{LAB}-mail3", "bash", "-lc", repair)
            timed("site")
            assert "FULL STRENGTH" in wait_until_healthy()
    finally:
        for node in nodes:
            run("podman", "rm", "--force", "--ignore", "--time", "0", f"{LAB}-{node}")
