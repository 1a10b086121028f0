"""Strategy `replicated` of the mail store: what was delivered is on two mailservers, whichever of them go one after the other.

Runs on the control host of a lab (LAB) that is up, with accounts.
"""

import time

import pytest

from tests.support import nodes, playbooks
from tests.support.lab import MAILSERVERS
from tests.support.lab.clients import (
    carry,
    fixture_clients,  # noqa: F401
)
from tests.support.lab.cluster import FAILOVER_SECONDS, stopped, wait_for_health
from tests.support.lab.replication import (
    HERE,
    SERVICE,
    TAKEOVER_SECONDS,
    TUNNEL,
    all_same,
    holders,
    mails,
    seat_of,
    seat_state,
    settled,
    until,
)
from tests.support.mail import EX_TEMPFAIL, deliver_on, sendmail
from tests.support.nodes import on

ANNA = "anna@alpha.test"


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
    carry("deliver", "before.json")
    for node in MAILSERVERS:
        nodes.power_off(node)
        try:
            print(carry("survive", "before.json", str(FAILOVER_SECONDS)).stdout)
            # What comes now is on one node only, until the other one is back.
            carry("deliver", "before.json")
        finally:
            nodes.power_on(node)
        until(all_same, 180, f"{node} has all that came meanwhile")
        wait_for_health(180)
        print(carry("survive", "before.json", str(FAILOVER_SECONDS)).stdout)


def test_changes_while_nobody_copies_them_are_found():
    """The replicator is killed, and does not come back for a while."""
    first, second = holders(ANNA)
    # Without the replicator only those mailboxes can be used that it has opened on this primary.
    carry("deliver", "unheard.json")
    with stopped(SERVICE, first):
        carry("deliver", "unheard.json")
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
    carry("deliver", "disk.json")
    first, second = holders(ANNA)
    nodes.power_off(first)
    nodes.power_on(first)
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
    assert "is the disk of the mailboxes mounted" in on(first, "/usr/local/lib/ha-mail/mail-store-probe", check=False)
    playbooks.run(
        "playbooks/site.yml", "--tags", "mail_store,dovecot,replicator,keepalived", "--limit", first, timeout=600
    )
    until(settled, 120, "filled")
    assert mails(first, ANNA) == mails(second, ANNA) != []
    print(carry("survive", "disk.json", str(FAILOVER_SECONDS)).stdout)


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
        sendmail(node, "-i", ANNA, message=f"Subject: {subject}\n\ntext\n", timeout=None)
    until(lambda: found(first) == 2, 30, "both are stored")
    time.sleep(3)  # and have left the queues
    assert found(second) == 0
    nodes.remove(first)
    time.sleep(21)  # until then it may be back
    playbooks.run("playbooks/replay-journal.yml", "-e", f"node={first}", "-e", "gone=true", timeout=120)
    until(lambda: found(second) == 2, 60, "both are there again")
    playbooks.run("playbooks/lab-up.yml", "-e", f"lab_only={first}", timeout=120)
    playbooks.run("playbooks/rebuild-node.yml", "-e", f"node={first}", timeout=1200)
    until(all_same, 120, "both have all")
    assert found(first) == found(second) == 2
