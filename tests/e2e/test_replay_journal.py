"""What a mailserver had in its queue when it was lost is delivered by the others, once, and not again by itself when it comes back.

Runs on the control host of a lab (LAB) that is up, with accounts.
"""

import functools
import json
import time

import pytest

from tests.support import nodes, playbooks, waiting
from tests.support.commands import one_line
from tests.support.lab import MAILSERVERS
from tests.support.lab.cluster import REJOIN_SECONDS, fail_back, wait_for_health
from tests.support.lab.directory import is_probe
from tests.support.mail import count_stored, sendmail

ANNA, BEN = "anna@alpha.test", "ben@alpha.test"
SINK, MAILDIR = "ledger-sink@foreign.test", "/var/mail/foreign"
PROGRAM = "/usr/local/lib/ha-mail/queue-journal"
REPLICATOR, JOURNAL = "/usr/local/lib/ha-mail/replicator", "/var/lib/ha-mail-queue-journal"

on = functools.partial(nodes.on, timeout=600)
wait_for = functools.partial(waiting.wait_for, interval=0.5)


def replay(*words, check=True):
    result = playbooks.run("playbooks/replay-journal.yml", "-e", "node=mail2", *words, timeout=600, check=check)
    return result, one_line(result.stdout)


def send(subject, *recipients, sender="someone@foreign.test"):
    """A message that begins its way on mail2 -> its queue id."""
    sendmail(
        "mail2",
        "-i",
        "-f",
        sender,
        "--",
        *recipients,
        message=f"From: {sender}\nSubject: {subject}\n\n{'long ' * 300}\n.\nend\n",
        timeout=600,
    )

    def queue_id():
        for line in on("mail2", "postqueue", "-j").splitlines():
            if f'"{recipients[-1]}"' in line:
                return json.loads(line)["queue_id"]
        return None

    return wait_for(queue_id, 20, "it is not in the queue", interval=0.2)


def at_the_sink(subject):
    return on("outside", "sh", "-c", f"grep -rl 'Subject: {subject}' {MAILDIR} | wc -l").strip()


@pytest.fixture(name="stuck")
def fixture_stuck():
    """mail2 accepts, and delivers nothing to other servers; then nothing at all."""
    # A forward would get a new queue ID in its second pass through Postfix.
    on("mail2", "sh", "-c", "postconf defer_transports=forward,smtp && postfix reload")
    yield
    nodes.power_on("mail2", timeout=600, check=False)
    on("mail2", "sh", "-c", "postconf -X defer_transports; systemctl reload postfix || true")
    wait_for_health(2 * REJOIN_SECONDS, timeout=600, interval=2)


@pytest.mark.usefixtures("stuck")
def test_the_queue_of_a_lost_mailserver():
    mark = f"lost-{time.time_ns()}"
    half = send(f"{mark}-half", ANNA, SINK)
    wait_for(lambda: count_stored(ANNA, f"{mark}-half") == 1, 30)
    on("mail2", "sh", "-c", "postconf defer_transports=forward,smtp,lmtp && postfix reload")
    none = send(f"{mark}-none", BEN)
    result, said = replay(check=False)
    assert result.returncode == 2 and "mail2 is alive, and delivers by itself what it has" in said, said[-2000:]
    nodes.power_off("mail2")
    time.sleep(21)
    _result, said = replay("--check")
    assert half in said and none in said and count_stored(BEN, f"{mark}-none") == 0
    _result, said = replay()
    assert f"to <{BEN}>: stored" in said and f"to <{SINK}>: queued" in said, said[-3000:]
    wait_for(lambda: at_the_sink(f"{mark}-half") == "1", 30)
    _result, said = replay()
    assert "stored" not in said and "queued" not in said, "it is done once"
    nodes.power_on("mail2", timeout=600)
    wait_for(
        lambda: nodes.run("mail2", "systemctl", "is-active", "postfix", timeout=600, check=False).returncode == 0, 60
    )
    queued = [line for line in on("mail2", "postqueue", "-j").splitlines() if not is_probe(json.loads(line)["sender"])]
    assert queued == [], "others have delivered it"
    assert "others have delivered it" in on("mail2", "journalctl", "-b", "-u", "postfix", "-o", "cat")
    for user, subject in ((ANNA, "half"), (BEN, "none")):
        assert count_stored(user, f"{mark}-{subject}") == 1
    assert at_the_sink(f"{mark}-half") == "1"


def held_mail(node):
    """{recipient: queue id} of what is in the hold queue of a node."""
    entries = map(json.loads, on(node, "postqueue", "-j").splitlines())
    return {one["recipients"][0]["address"]: one["queue_id"] for one in entries if one["queue_name"] == "hold"}


@pytest.mark.usefixtures("stuck")
def test_held_mail_stays_held():
    mark, others = f"held-{time.time_ns()}", [node for node in MAILSERVERS if node != "mail2"]
    local = f"ben+{mark}@alpha.test"
    on("mail2", "sh", "-c", "postconf defer_transports=forward,smtp,lmtp && postfix reload")
    held = {send(f"{mark}-local", local), send(f"{mark}-foreign", SINK)}
    released = send(f"{mark}-released", f"ben+released-{mark}@alpha.test")

    def recorded():
        paths = " ".join(on(node, "find", JOURNAL, "-path", "*/held/*", "-type", "f") for node in others)
        return {name for name in (*held, released) if name in paths}

    for name in (*held, released):
        on("mail2", "postsuper", "-h", name)
    wait_for(lambda: recorded() == {*held, released}, 20)
    on("mail2", "postsuper", "-H", released)
    wait_for(lambda: recorded() == held, 20)
    nodes.power_off("mail2")
    time.sleep(21)
    _result, said = replay("--check")
    assert said.count("on hold: it would not be delivered") >= 2, said[-3000:]
    _result, said = replay("-e", "gone=true")
    assert f"to <{local}>: held" in said and f"to <{SINK}>: held" in said and "stay on hold" in said, said[-3000:]
    wait_for(lambda: {address for node in others for address in held_mail(node)} >= {local, SINK}, 60)
    assert count_stored(BEN, f"{mark}-released") == 1
    nodes.power_on("mail2", timeout=600)
    wait_for(lambda: not nodes.run("mail2", "systemctl", "is-active", "postfix", check=False).returncode, 60)
    assert not held_mail("mail2").keys() & {local, SINK}, "it is held on one node only"
    assert count_stored(BEN, f"{mark}-local") == 0 and at_the_sink(f"{mark}-foreign") == "0"
    for node in others:
        for address, name in held_mail(node).items():
            if address in (local, SINK):
                on(node, "sh", "-c", f"postsuper -H {name} && postqueue -i {name}")
    wait_for(lambda: count_stored(BEN, f"{mark}-local") == 1 and at_the_sink(f"{mark}-foreign") == "1", 60)


@pytest.mark.usefixtures("stuck")
def test_a_rolled_back_queue_is_replayed_but_not_what_was_removed():
    mark = f"rollback-{time.time_ns()}"
    on("mail2", "sh", "-c", "postconf defer_transports=forward,smtp,lmtp && postfix reload")
    lost, removed, removed_offline = (
        send(f"{mark}-{number}", f"ben+{number}@alpha.test", sender='"a,b"@foreign.test') for number in range(3)
    )
    on("mail2", "postsuper", "-d", removed)
    on(
        "mail2",
        "sh",
        "-ec",
        f"""
        systemctl stop postfix ha-mail-queue-journal
        postsuper -d {removed_offline}
        find /var/spool/postfix {JOURNAL} -name {lost} -delete
        postconf -X defer_transports
        systemctl start ha-mail-queue-journal postfix""",
    )
    wait_for(lambda: count_stored(BEN, f"{mark}-0") == 1, 30)
    replay("-e", "gone=true")
    assert [count_stored(BEN, f"{mark}-{number}") for number in range(3)] == [1, 0, 0]


def test_a_mailbox_that_only_a_lost_disk_had_is_refilled():
    """The primary stores mail while it cannot reach the replica, and comes back without its mail disk."""
    if nodes.run("mail1", "test", "-e", REPLICATOR, timeout=600, check=False).returncode:
        pytest.skip("a shared store needs no refill")
    mark = f"disk-{time.time_ns()}"
    for node in MAILSERVERS:
        on(node, REPLICATOR, "wait", "120")
    seat = on(
        "mail1",
        "env",
        "PGSERVICEFILE=/etc/ha-mail/pg_service.conf",
        "psql",
        "-XAt",
        "service=mail",
        "-c",
        f"SELECT seat_name FROM mail.stored_mailboxes WHERE address = '{BEN}'",
    ).strip()
    primary = next(
        node
        for node in MAILSERVERS
        if json.loads(on(node, REPLICATOR, "status", "--json"))["seats"].get(seat, {}).get("serving")
    )
    others = [node for node in MAILSERVERS if node != primary]

    def copies(node, subject):
        found = nodes.run(
            node, "doveadm", "-o", "doveadm_port=0", "search", "-u", BEN, "subject", subject, timeout=600, check=False
        )
        return len(found.stdout.splitlines())

    def deliver(subject):
        sendmail(others[0], "-i", BEN, message=f"Subject: {subject}\n\ntext\n", timeout=600)

    deliver(f"{mark}-purged")
    wait_for(lambda: copies(primary, f"{mark}-purged") == 1, 30)
    on(primary, "doveadm", "-o", "doveadm_port=0", "expunge", "-u", BEN, "mailbox", "*", "subject", f"{mark}-purged")
    wait_for(lambda: not any(copies(node, f"{mark}-purged") for node in MAILSERVERS), 30)
    on(primary, REPLICATOR, "wait", "120")
    on(primary, "systemctl", "stop", "ha-mail-replicator-tunnel")
    try:
        for number in range(3):
            deliver(f"{mark}-{number}")
        wait_for(lambda: copies(primary, mark) == 3, 60)
        assert not any(copies(node, mark) for node in others)
        # The reserve holds no mail, and its daemon would refill it during the deletion.
        # site.yml would write .directory to a new disk, as it does .copy.
        on(
            primary,
            "sh",
            "-ec",
            r"""
            systemctl stop dovecot ha-mail-replicator
            find /srv/mail -mindepth 1 ! -name .copy ! -name .directory ! -name '.probe-*' \
                ! -path '/srv/mail/.reserve*' -delete
            cat /proc/sys/kernel/random/uuid >/srv/mail/.copy""",
        )
    finally:
        on(primary, "systemctl", "start", "dovecot", "ha-mail-replicator-tunnel", "ha-mail-replicator")
    wait_for(lambda: any(copies(node, mark) >= 3 for node in others), 120)
    for node in MAILSERVERS:
        on(node, REPLICATOR, "wait", "120")
        assert not json.loads(on(node, PROGRAM, "status", "--json"))["requests"], "redundant, but a replay is open"
    fail_back()
    replay("-e", f"node={primary}", "-e", "gone=true")
    for node in MAILSERVERS:
        on(node, REPLICATOR, "wait", "120")
    assert [count_stored(BEN, f"{mark}-{name}") for name in (0, 1, 2, "purged")] == [1, 1, 1, 0]


def test_nothing_is_accepted_without_a_copy():
    """What arrives on a node whose peers are gone waits where it was."""
    before = on("mail3", PROGRAM, "status")
    assert "has copies of" in before
    for node in ("mail1", "mail2"):
        on(node, "systemctl", "stop", "ha-mail-queue-journal.socket", "ha-mail-queue-journal.service")
    try:
        said = nodes.run("mail3", PROGRAM, "status", timeout=600, check=False)
        assert said.returncode == 1 and "so nothing is accepted" in said.stdout
        subject = f"alone-{time.time_ns()}"
        sendmail("mail3", "-i", BEN, message=f"Subject: {subject}\n\ntext\n", timeout=600)
        time.sleep(5)
        assert count_stored(BEN, subject) == 0
    finally:
        for node in ("mail1", "mail2"):
            on(node, "systemctl", "start", "ha-mail-queue-journal.service")
    # What a program of the node itself sends waits, and goes when it can.
    on("mail3", "postfix", "reload")
    wait_for(lambda: count_stored(BEN, subject) == 1, 90)
