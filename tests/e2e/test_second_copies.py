"""Strategy `replicated` of the mail store: what was delivered is on two mailservers, whichever of them go one after the other.

Runs on the control host of a lab (LAB) that is up, with accounts.
"""

import json
import subprocess
import time

import pytest
from test_node_loss import BUDGET, LAB, fixture_clients, healthy, outside, power_off, run  # noqa: F401 - a fixture that all tests here use

MAILSERVERS = ("mail1", "mail2", "mail3")
ANNA = "anna@alpha.test"


def on(node, *command, **how):
    """Run a command on a node."""
    return run("podman", "exec", f"{LAB}-{node}", *command, **how).stdout


def states():
    """What the replicators say that answer."""
    answers = [run("podman", "exec", f"{LAB}-{node}", "/usr/local/lib/ha-mail/replicator", "status", "--json", check=False) for node in MAILSERVERS]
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
        state["different"] or any(seat["copy"] != "the same" for seat in state["seats"].values()) or any(peer["waiting"] for peer in state["peers"].values())
        for state in found)


# doveadm that asks nobody else, whoever serves the mailbox.
HERE = ("doveadm", "-o", "doveadm_port=0")


def holders(user):
    """The two mailservers that have somebody's mailbox, first who serves it."""
    told = on("mail1", "/usr/local/lib/ha-mail/replicator", "status", user)
    names = [name for name in MAILSERVERS if name in told.split(";")[0]]
    seat = told.split(": ")[1].split(",")[0]
    return sorted(names, key=lambda name: "MASTER" not in run("podman", "exec", f"{LAB}-{name}", "cat", f"/run/ha-mail/vrrp/{seat}", check=False).stdout)


def mails(node, user):
    """The numbers of somebody's messages, as they lie on a node."""
    return sorted(on(node, *HERE, "fetch", "-u", user, "guid", "all").split())


@pytest.fixture(autouse=True)
def fixture_whole():
    """Each test begins with two good copies."""
    until(all_same, 120, "all copies the same")


def test_long_answers_come_whole_through_the_tunnel():
    """As long as the list of a folder with some thousand messages, by which copies are compared."""
    first, second = holders(ANNA)
    subject = f"long-{time.time_ns()}"
    on(first, "sh", "-c", f"(printf 'Subject: {subject}\\n\\n'; seq 20000) | /usr/lib/dovecot/dovecot-lda -d {ANNA}")
    asking = f"""
from ha_mail_replicator.dovecot import Dovecot
other = Dovecot("/run/ha-mail-replicator-tunnel/{first}-http")
for _turn in range(30):
    print(other.ask("fetch", 10, user="{ANNA}", field=["body"], query=["subject", "{subject}"])[0]["body"].split()[-1])"""
    assert on(second, "env", "-C", "/usr/local/lib/ha-mail", "python3", "-B", "-c", asking).split() == ["20000"] * 30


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
    on(first, "systemctl", "stop", "ha-mail-replicator")
    outside("deliver", "unheard.json")
    assert mails(first, ANNA) != mails(second, ANNA)
    on(first, "systemctl", "start", "ha-mail-replicator")
    until(lambda: mails(first, ANNA) == mails(second, ANNA), 60, "what was missed")


def test_both_sides_of_a_cut_took_mail():
    first, second = holders(ANNA)

    def store(node, text):
        """A delivery on the node itself, as from its own queue."""
        subprocess.run(["podman", "exec", "-i", f"{LAB}-{node}", "/usr/lib/dovecot/dovecot-lda", "-d", ANNA], check=True, text=True,
                       input=f"Subject: {text}\nMessage-ID: <{text}.{time.time_ns()}@cut.test>\n\n{text}\n")

    on(first, "ip", "link", "set", "dmz0", "down")
    try:
        until(lambda: holders(ANNA)[0] == second, 30, f"{second} takes over")
        time.sleep(3)
        for number in range(3):
            store(first, f"alone{number}")
        for number in range(4):
            store(second, f"served{number}")
    finally:
        on(first, "ip", "link", "set", "dmz0", "up")
        on(first, "systemctl", "restart", "lab-routes")
    until(all_same, 120, "both have all")
    both = mails(first, ANNA)
    assert both == mails(second, ANNA)
    subjects = on(first, "doveadm", "fetch", "-u", ANNA, "hdr.subject", "header", "message-id", "cut.test")
    assert sorted(word for word in subjects.split() if word[-1].isdigit()) == [f"alone{n}" for n in range(3)] + [f"served{n}" for n in range(4)]


def test_a_new_disk_is_filled_before_it_serves():
    """The machine comes back without its mailboxes."""
    outside("deliver", "disk.json")
    first, second = holders(ANNA)
    power_off(first)
    run("podman", "start", f"{LAB}-{first}")
    until(lambda: on(first, "systemctl", "is-system-running", check=False).strip() in ("running", "degraded"), 120, f"{first} has started")
    on(first, "sh", "-c", "systemctl stop keepalived dovecot ha-mail-replicator && rm -rf /srv/mail/*.test /srv/mail/.copy")
    assert "is the disk of the mailboxes mounted" in run("podman", "exec", f"{LAB}-{first}", "/usr/local/lib/ha-mail/mail-store-probe", check=False).stdout
    run("ansible-playbook", "playbooks/site.yml", "--tags", "mail_store,dovecot,replicator,keepalived", "--limit", first, timeout=600)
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

    on(first, "systemctl", "stop", "ha-mail-replicator")
    # One was accepted by the node that stores it, and one by another.
    for node in (first, third):
        subprocess.run(["podman", "exec", "-i", f"{LAB}-{node}", "sendmail", "-i", ANNA], input=f"Subject: {subject}\n\ntext\n", text=True, check=True)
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
