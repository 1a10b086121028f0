"""Strategy `replicated` of the mail store: what was delivered is on two mailservers, whichever of them go one after the other.

Runs on the control host of a lab (LAB) that is up, with accounts.
"""

import contextlib
import json
import subprocess
import time

import pytest
from test_node_loss import BUDGET, LAB, fixture_clients, healthy, outside, power_off, run  # noqa: F401 - a fixture that all tests here use

MAILSERVERS = ("mail1", "mail2", "mail3")
ANNA = "anna@alpha.test"
REPLICATOR = "/usr/local/lib/ha-mail/replicator"
SERVICE, TUNNEL = "ha-mail-replicator", "ha-mail-replicator-tunnel"
EX_TEMPFAIL = 75
# A node that has just booted may wait 60 s for a silent peer before it serves.
TAKEOVER_SECONDS = 90


def on(node, *command, **how):
    """Run a command on a node."""
    return run("podman", "exec", f"{LAB}-{node}", *command, **how).stdout


def states():
    """What the replicators say that answer."""
    answers = [
        run("podman", "exec", f"{LAB}-{node}", REPLICATOR, "status", "--json", check=False) for node in MAILSERVERS
    ]
    return [json.loads(answer.stdout) for answer in answers if answer.returncode == 0]


def until(true, seconds, what):
    """Wait until something is so."""
    started = time.monotonic()
    while not true():
        assert time.monotonic() - started < seconds, f"not within {seconds} s: {what}; {json.dumps(states(), indent=1)}"
        time.sleep(0.5)


def all_same():
    """Whether every copy of every mailbox is known to be the same, and nothing waits."""
    found = states()
    return len(found) == len(MAILSERVERS) and not any(
        state["different"]
        or any(seat["copy"] != "the same" or seat["degraded"] for seat in state["seats"].values())
        or any(peer["waiting"] or not peer["there"] for peer in state["peers"].values())
        for state in found
    )


def seats():
    """{seat: [preferred holder, other holder]}"""
    return json.loads(on("mail1", "cat", "/etc/ha-mail/replicator.json"))["seats"]


def seat_state(node, seat):
    """What the replicator of a holder says about a seat; empty if it does not answer."""
    answer = on(node, REPLICATOR, "status", "--json", check=False)
    return json.loads(answer)["seats"][seat] if answer else {}


def settled():
    """Whether each seat is back on its preferred holder, so that none is about to move, and all copies are the same."""
    primaries = {
        name: state["node"] for state in states() for name, seat in state["seats"].items() if seat["role"] == "primary"
    }
    return primaries == {name: pair[0] for name, pair in seats().items()} and all_same()


@contextlib.contextmanager
def stopped(unit, *nodes):
    """A unit does not run meanwhile."""
    try:
        for node in nodes:
            on(node, "systemctl", "stop", unit)
        yield
    finally:
        for node in nodes:
            on(node, "systemctl", "start", unit)


def deliver_on(node, subject, user=ANNA, text="text\n"):
    """Deliver on a node itself -> the exit code."""
    return subprocess.run(
        ["podman", "exec", "-i", f"{LAB}-{node}", "/usr/lib/dovecot/dovecot-lda", "-d", user],
        check=False,
        text=True,
        input=f"Subject: {subject}\n\n{text}",
        timeout=60,
    ).returncode


# doveadm that asks nobody else, whoever serves the mailbox.
HERE = ("doveadm", "-o", "doveadm_port=0")


def seat_of(user):
    """The name of somebody's seat."""
    return on("mail1", REPLICATOR, "status", user).split(": ")[1].split(",")[0]


def holders(user):
    """The two mailservers that have somebody's mailbox, first who serves it."""
    told = on("mail1", REPLICATOR, "status", user)
    names = [name for name in MAILSERVERS if name in told.split(";")[0]]
    seat = told.split(": ")[1].split(",")[0]
    return sorted(
        names,
        key=lambda name: (
            "MASTER"
            not in run("podman", "exec", f"{LAB}-{name}", "cat", f"/run/ha-mail/vrrp/{seat}", check=False).stdout
        ),
    )


def mails(node, user):
    """The numbers of somebody's messages, as they lie on a node."""
    return sorted(on(node, *HERE, "fetch", "-u", user, "guid", "all").split())


@pytest.fixture(autouse=True)
def fixture_whole():
    """Each test begins with two good copies."""
    until(settled, 180, "all seats at home, and all copies the same")


def test_a_large_message_comes_whole_through_the_tunnel():
    """It is sent in several pieces."""
    first, second = holders(ANNA)
    subject, numbers = f"large-{time.time_ns()}", [str(number) for number in range(800_000)]
    assert deliver_on(first, subject, text="\n".join(numbers) + "\n") == 0
    until(all_same, 30, "replicated")
    received = on(second, *HERE, "fetch", "-u", ANNA, "body", "mailbox", "INBOX", "subject", subject).split()
    on(first, *HERE, "expunge", "-u", ANNA, "mailbox", "INBOX", "subject", subject)
    is_whole = received == ["body:", *numbers]  # pytest would take minutes to show the difference
    assert is_whole, f"found {len(received) - 1} of {len(numbers)} lines"


def test_one_holder_after_the_other_is_lost():
    outside("deliver", "before.json")
    for node in MAILSERVERS:
        power_off(node)
        try:
            print(outside("survive", "before.json", str(BUDGET)).stdout)
            # What comes now is on one node only, until the other one is back.
            outside("deliver", "before.json")
        finally:
            run("podman", "start", f"{LAB}-{node}")
        until(all_same, 180, f"{node} has all that came meanwhile")
        until(lambda: healthy().returncode == 0, 180, "a healthy cluster")
        print(outside("survive", "before.json", str(BUDGET)).stdout)


def test_changes_while_nobody_copies_them_are_found():
    """The replicator is killed, and does not come back for a while."""
    first, second = holders(ANNA)
    # Without the replicator only those mailboxes can be used that it has opened on this primary.
    outside("deliver", "unheard.json")
    with stopped(SERVICE, first):
        outside("deliver", "unheard.json")
        expected = mails(first, ANNA)
        assert expected != mails(second, ANNA)
    until(lambda: mails(first, ANNA) == mails(second, ANNA) == expected, 60, "what was missed")


def test_both_sides_of_a_cut_took_mail():
    """The primary stores mail that it cannot replicate, and then it is isolated."""
    (first, second), seat, mark = holders(ANNA), seat_of(ANNA), f"cut-{time.time_ns()}"
    alone, served = [f"{mark}-alone{number}" for number in range(3)], [f"{mark}-served{number}" for number in range(4)]
    with stopped(TUNNEL, first):
        assert [deliver_on(first, subject) for subject in alone] == [0] * 3
        on(first, "ip", "link", "set", "dmz0", "down")
        try:
            until(lambda: seat_state(second, seat).get("serving"), TAKEOVER_SECONDS, f"{second} takes over")
            assert deliver_on(first, f"{mark}-refused") == EX_TEMPFAIL
            assert [deliver_on(second, subject) for subject in served] == [0] * 4
        finally:
            on(first, "ip", "link", "set", "dmz0", "up")
            on(first, "systemctl", "restart", "lab-routes")
    until(settled, 180, "both have all")
    assert mails(first, ANNA) == mails(second, ANNA)
    subjects = on(first, *HERE, "fetch", "-u", ANNA, "hdr.subject", "subject", mark)
    assert sorted(word for word in subjects.split() if word.startswith(mark)) == alone + served


def test_a_new_disk_is_filled_before_it_serves():
    """The machine comes back without its mailboxes."""
    outside("deliver", "disk.json")
    first, second = holders(ANNA)
    power_off(first)
    run("podman", "start", f"{LAB}-{first}")
    until(
        lambda: on(first, "systemctl", "is-system-running", check=False).strip() in ("running", "degraded"),
        120,
        f"{first} has started",
    )
    on(
        first,
        "sh",
        "-c",
        "systemctl stop keepalived dovecot ha-mail-replicator && rm -rf /srv/mail/*.test /srv/mail/.copy /srv/mail/.replication",
    )
    assert (
        "is the disk of the mailboxes mounted"
        in run("podman", "exec", f"{LAB}-{first}", "/usr/local/lib/ha-mail/mail-store-probe", check=False).stdout
    )
    run(
        "ansible-playbook",
        "playbooks/site.yml",
        "--tags",
        "mail_store,dovecot,replicator,keepalived",
        "--limit",
        first,
        timeout=600,
    )
    until(all_same, 120, "filled")
    assert mails(first, ANNA) == mails(second, ANNA) != []
    print(outside("survive", "disk.json", str(BUDGET)).stdout)


def test_what_only_a_burnt_disk_had_is_delivered_again():
    """A mailserver stores mail while nobody copies it, and burns. Ends with a new machine in its place."""
    first, second = holders(ANNA)
    third = next(node for node in MAILSERVERS if node not in (first, second))
    subject = f"alone-{time.time_ns()}"

    def found(node):
        return len(on(node, *HERE, "search", "-u", ANNA, "mailbox", "INBOX", "subject", subject).splitlines())

    assert deliver_on(first, "opens the mailbox") == 0
    on(first, "systemctl", "stop", SERVICE)
    # One was accepted by the node that stores it, and one by another.
    for node in (first, third):
        subprocess.run(
            ["podman", "exec", "-i", f"{LAB}-{node}", "sendmail", "-i", ANNA],
            input=f"Subject: {subject}\n\ntext\n",
            text=True,
            check=True,
        )
    until(lambda: found(first) == 2, 30, "both are stored")
    time.sleep(3)  # and have left the queues
    assert found(second) == 0
    run("podman", "rm", "--force", "--time", "0", f"{LAB}-{first}")
    time.sleep(21)  # until then it may be back
    run("ansible-playbook", "playbooks/replay-journal.yml", "-e", f"node={first}", "-e", "gone=true")
    until(lambda: found(second) == 2, 60, "both are there again")
    run("ansible-playbook", "playbooks/lab-up.yml", "-e", f"lab_only={first}")
    run("ansible-playbook", "playbooks/rebuild-node.yml", "-e", f"node={first}", timeout=1200)
    until(all_same, 120, "both have all")
    assert found(first) == found(second) == 2
