"""DANE and MTA-STS from Postfix to the lab's foreign domains, also while their daemons or DNS fail.

Runs on the control host of a lab (LAB) with mail_internet. NODES names the mail servers; the first gets the faults.
"""

import contextlib
import functools
import os
import time
import uuid

import pytest

from tests.support import nodes, waiting
from tests.support.lab import internet
from tests.support.mail import sendmail

NODES = os.environ.get("NODES", "mail1 mail2 mail3").split()
NODE = NODES[0]
POLICY_UNIT = "ha-mail-tls-policy"
NO_PERMITTED_HOST = "server unavailable or unable to receive mail"

on = functools.partial(nodes.on, timeout=90, strip=True)
wait_for = functools.partial(waiting.wait_for, interval=0.5)


def invocation(unit):
    return on(NODE, "systemctl", "show", "--value", "--property=InvocationID", unit)


def policy(domain):
    return on(NODE, "postmap", "-q", domain, "socketmap:unix:/run/ha-mail-tls-policy:policy", check=False)


def attempt(domain, node=NODE):
    """Send a message, and return Postfix's log line for the first attempt. A deferred one is deleted."""
    recipient, since = f"tls-{uuid.uuid4().hex}@{domain}", f"--since=@{int(time.time())}"
    message = internet.compose("anna@alpha.test", recipient, "TLS").decode()
    sendmail(node, "-f", "anna@alpha.test", recipient, message=message, timeout=90)
    search = ["journalctl", "--quiet", "--output=cat", since, f"--grep=to=<{recipient}>.*status="]
    line = wait_for(lambda: on(node, *search, check=False), 120).splitlines()[0]
    if "status=sent" not in line:
        on(node, "postsuper", "-d", line.partition(":")[0])
    return line


def assert_deferred(domain, reason, node=NODE):
    line = attempt(domain, node)
    assert "status=deferred" in line
    assert reason in line


@contextlib.contextmanager
def uncached(change):
    """Apply a change of the lab's DNS so that the node sees its beginning and its end at once."""
    try:
        with change:
            on(NODE, "unbound-control", "reload")
            yield
    finally:
        on(NODE, "unbound-control", "reload")


@contextlib.contextmanager
def stopped(unit):
    on(NODE, "systemctl", "stop", f"{unit}.socket", f"{unit}.service")
    try:
        yield
    finally:
        on(NODE, "systemctl", "start", unit)


@pytest.mark.parametrize("domain", ["dane.test", "STS.test", "insecure.test", "plain.test"])
def test_mail_leaves(domain):
    assert "status=sent" in attempt(domain)


@pytest.mark.parametrize("node", NODES)
@pytest.mark.parametrize(
    ("domain", "reason"),
    [
        ("dane-wrong.test", "certificate not verified"),
        ("sts-dane-wrong.test", "certificate not verified"),
        ("sts-wrong.test", NO_PERMITTED_HOST),
        ("bogus.test", "try again"),
    ],
)
def test_mail_to_an_unauthenticated_server_is_deferred(node, domain, reason):
    assert_deferred(domain, reason, node)


def test_right_tlsa_records_override_a_wrong_policy():
    right = internet.published("_25._tcp.mx.dane.test", "TLSA")
    with uncached(internet.records(("_25._tcp.mx.sts-wrong.test", "TLSA", right))):
        assert "status=sent" in attempt("sts-wrong.test")


def test_a_failed_tlsa_lookup_does_not_fall_back_to_the_policy():
    with uncached(internet.failing("_tcp.mx.sts-dane-wrong.test")):
        assert_deferred("sts-dane-wrong.test", "TLS")


def test_a_policy_outlasts_its_record_and_a_restart():
    assert policy("sts-wrong.test").startswith("secure ")
    with uncached(internet.records(("_mta-sts.sts-wrong.test", "TXT", []))):
        on(NODE, "systemctl", "restart", POLICY_UNIT)
        assert_deferred("sts-wrong.test", NO_PERMITTED_HOST)


@pytest.mark.parametrize(
    ("unit", "domain", "reason"), [("unbound", "dane-wrong.test", "try again"), (POLICY_UNIT, "sts-wrong.test", "TLS")]
)
def test_a_stopped_daemon_downgrades_nothing(unit, domain, reason):
    with stopped(unit):
        assert_deferred(domain, reason)


@pytest.mark.parametrize(
    ("unit", "signal", "seconds"),
    [("unbound", "KILL", 5), ("unbound", "STOP", 15), (POLICY_UNIT, "KILL", 5), (POLICY_UNIT, "STOP", 25)],
)
def test_a_killed_or_frozen_daemon_returns(unit, signal, seconds):
    before = invocation(unit)
    on(NODE, "systemctl", "kill", "--kill-whom=main", f"--signal={signal}", unit)
    wait_for(lambda: invocation(unit) not in {before, ""}, seconds)
    assert "status=sent" in attempt("sts.test")


@contextlib.contextmanager
def dns_dropped(match=""):
    chain = f'chain replies {{ type filter hook input priority 0; iif != "lo" th sport 53 {match} drop; }}'
    on(NODE, "nft", f"table inet test_outbound_tls {{ {chain}; }}")
    try:
        yield
    finally:
        on(NODE, "nft", "delete table inet test_outbound_tls")


def test_an_outage_of_dns_defers_mail_and_restarts_nothing():
    before = [invocation("unbound"), invocation(POLICY_UNIT)]
    with dns_dropped():
        on(NODE, "unbound-control", "reload")
        assert_deferred("sts.test", "try again")
        on(NODE, "/usr/local/lib/ha-mail/check-unbound")
        on(NODE, "/usr/local/lib/ha-mail/check-tls-policy")
    wait_for(lambda: policy("sts.test"), 60)
    assert [invocation("unbound"), invocation(POLICY_UNIT)] == before


def test_other_mail_leaves_while_a_domain_times_out():
    queries = """
import socket, time, dns.message
client = socket.socket(type=socket.SOCK_DGRAM)
for number in range(30):
    client.sendto(dns.message.make_query(f"slow.{number}.insecure.test", "A").to_wire(), ("127.0.0.1", 53))
    time.sleep(1)
"""
    # The first label begins at byte 21 of the datagram.
    with dns_dropped(f"@th,168,32 0x{b'slow'.hex()}"):
        on(NODE, "python3", "-c", queries)
        assert "slow." in on(NODE, "unbound-control", "dump_requestlist")
        wait_for(lambda: policy("sts.test"), 10)
        assert "status=sent" in attempt("dane.test")
