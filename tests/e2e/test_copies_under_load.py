"""What is hardest for two copies of a mailbox, while the loss ledger sends mail: nothing is lost or doubled, and both copies are the same at the end.

Runs on the control host of a lab (LAB) that is up, with accounts. RUNS says how often each thing happens, to one mailserver after the other.
"""

import contextlib
import os
import time

import pytest

from tests.support import nodes
from tests.support.lab import MAILSERVERS
from tests.support.lab.directory import users
from tests.support.lab.ledger import ledger, wait_between_outbound_messages
from tests.support.lab.operations import empty_machine, playbook
from tests.support.lab.replication import SERVICE, TUNNEL, has_failed_back, holders, mails, settled, states, until
from tests.support.mail import count_stored, deliver_on, new_mark
from tests.support.nodes import on

RUNS = int(os.environ.get("RUNS") or 1)
# Seconds for which a fault lasts.
LASTS = 8
# For a node: starts the replicator, and cuts the network at the first transfer of its catch-up.
CUT_WHILE_CATCHING_UP = f"""
import contextlib, json, subprocess, time, urllib.request
port = json.load(open("/etc/ha-mail/replicator.json"))["port"]
subprocess.run(["systemctl", "start", "--no-block", "{SERVICE}"], check=True)
while True:
    with contextlib.suppress(OSError):
        if json.load(urllib.request.urlopen(f"http://127.0.0.1:{{port}}/"))["counters"]["catch_up_requests"]:
            break
    time.sleep(0.02)
subprocess.run(["ip", "link", "set", "dmz0", "down"], check=True)
"""


def caught_up():
    """Whether all copies follow within a moment: some change is always on its way."""
    found = states()
    return len(found) == len(MAILSERVERS) and all(
        all(seat["copy"] == "the same" and not seat["degraded"] for seat in state["seats"].values())
        and all(peer["there"] and peer["oldest"] < 2 for peer in state["peers"].values())
        for state in found
    )


def recovered():
    """The failback happens under load too, and the next fault hits a node that serves its seats."""
    return has_failed_back() and caught_up()


def after(node):
    return MAILSERVERS[(MAILSERVERS.index(node) + 1) % len(MAILSERVERS)]


@contextlib.contextmanager
def frozen(node, unit):
    on(node, "systemctl", "kill", "--signal=STOP", unit)
    try:
        yield
    finally:
        on(node, "systemctl", "kill", "--signal=CONT", unit, check=False)


def lose(node):
    """The others take mail for its mailboxes, and then it is back."""
    nodes.power_off(node)
    time.sleep(LASTS)
    nodes.power_on(node)


def replicator_killed(node):
    on(node, "systemctl", "kill", "--signal=KILL", SERVICE)
    time.sleep(LASTS)


def replicator_frozen(node):
    with frozen(node, SERVICE):
        time.sleep(LASTS)


def peer_frozen(node):
    """For the others it takes connections and says nothing, also in the middle of a copy."""
    with frozen(node, TUNNEL):
        time.sleep(LASTS)


def cut_with_mail_on_both_sides(node):
    """It tries to deliver from its queue, while the others serve the same mailboxes."""
    on(node, "pkill", "-STOP", "-x", "qmgr")
    time.sleep(LASTS)
    on(
        node,
        "nft",
        "table netdev cut { "
        + "".join(
            f"chain {way}_all {{ type filter hook {way} device dmz0 priority 0; policy drop; }}; "
            for way in ("ingress", "egress")
        )
        + "}",
    )
    on(node, "pkill", "-CONT", "-x", "qmgr")
    time.sleep(LASTS)
    on(node, "nft", "delete table netdev cut")


def lost_while_comparing(node):
    """It has mail that the other holders lack, and they take more before it is back."""
    until(settled, 240, f"{node} is the primary of its seats")
    user = next(user for user in users() if holders(user)[0] == node)
    subject = new_mark()
    # Without the replicator only an opened mailbox takes mail, and the ledger may not have opened one since a handover.
    assert deliver_on(node, new_mark(), user) == 0
    on(node, "systemctl", "stop", SERVICE)
    # Above 1 MiB a message needs a transfer of its own, at which the network is cut.
    assert deliver_on(node, subject, user, ("x" * 76 + "\n") * 30_000) == 0
    time.sleep(LASTS)
    wait_between_outbound_messages("copies")
    on(node, "timeout", "30", "python3", "-c", CUT_WHILE_CATCHING_UP)
    lose(node)
    until(recovered, 240, f"{node} is back")
    assert count_stored(user, subject) == 1


def one_holder_after_the_other(node):
    wait_between_outbound_messages("copies")
    lose(node)
    until(recovered, 240, f"{node} has all that came meanwhile")
    wait_between_outbound_messages("copies")
    lose(after(node))


def lost_for_good(node):
    """With mail that is in its mailboxes alone, mail in its queue, and mail that is just coming."""
    on(node, "systemctl", "stop", SERVICE)
    time.sleep(LASTS)
    on(node, "pkill", "-STOP", "-x", "qmgr")
    until(lambda: len(on(node, "ls", "/var/spool/postfix/incoming").split()) >= 3, 60, "mail waits in its queue")
    nodes.power_off(node)
    time.sleep(21)  # until then it may be back
    playbook("replay-journal", "-e", f"node={node}", "-e", "gone=true")
    # The others replay once more when they meet the new machine.
    empty_machine(node)
    playbook("rebuild-node", "-e", f"node={node}")


@pytest.fixture(autouse=True)
def fixture_without_old_copies():
    """The next replay would hand all of a ledger's mail to Dovecot again, which takes minutes to find that it was deleted."""
    yield
    for node in MAILSERVERS:
        on(node, "find", "/var/lib/ha-mail-queue-journal/delivered", "-type", "f", "-delete", check=False)


@pytest.mark.parametrize(
    "faults",
    [
        (peer_frozen, replicator_killed, replicator_frozen),
        (cut_with_mail_on_both_sides, lost_while_comparing),
        (one_holder_after_the_other,),
        (lost_for_good,),
    ],
    ids=["copying", "behind", "both", "burnt"],
)
def test_each_message_is_stored_once_on_both(faults):
    with ledger("copies"):
        for fault in faults:
            for number in range(RUNS):
                node, began = MAILSERVERS[-1 - number % len(MAILSERVERS)], time.monotonic()
                until(recovered, 240, f"{node} serves mailboxes")
                fault(node)
                until(recovered, 240, f"caught up after {fault.__name__} of {node}")
                print(f"{fault.__name__}, {node}: {time.monotonic() - began:.0f} s", flush=True)
    until(settled, 120, "nothing waits")
    for user in users():
        first, second = holders(user)
        assert mails(first, user) == mails(second, user), user
