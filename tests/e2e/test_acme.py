"""Certificates are renewed while a mail server and a load balancer are down, and no client notices.

Runs on the control host of a healthy lab (LAB) with mail_internet and accounts.
"""

import json
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.support import ROOT, nodes, playbooks
from tests.support.lab import MAILSERVERS
from tests.support.lab.clients import fixture_clients  # noqa: F401
from tests.support.lab.cluster import FAILOVER_SECONDS, REJOIN_SECONDS, wait_for_health
from tests.support.nodes import on

USER, DOMAIN = "anna@alpha.test", "alpha.test"
DOWN = ("mail2", "lb1")
RENEWED = {"mail1": "service", "mail3": "service", "lb2": DOMAIN}
# If Dovecot closes sessions at a reload, it does so within 30 seconds.
SETTLE_SECONDS = 35


def field(node, option):
    file = "service.crt" if node in MAILSERVERS else f"web/{DOMAIN}.pem"
    return on(node, "openssl", "x509", "-noout", option, "-in", f"/etc/ha-mail/tls/{file}", timeout=60, strip=True)


def serials(nodes):
    return {field(node, "-serial").removeprefix("serial=") for node in nodes}


def renew(node):
    command = ["/usr/local/lib/ha-mail/acme", "renew", "--force", RENEWED[node]]
    result = nodes.run(node, *command, timeout=300, check=False)
    assert f"installed {RENEWED[node]}" in result.stdout and result.returncode in (0, 3), result


@pytest.fixture(name="nodes_down")
def fixture_nodes_down():
    try:
        for node in DOWN:
            nodes.power_off(node)
        time.sleep(FAILOVER_SECONDS)  # the failover has its own tests
        yield
    finally:
        for node in DOWN:
            nodes.power_on(node)
        wait_for_health(2 * REJOIN_SECONDS, interval=3)


def test_each_mail_server_has_its_own_public_certificate_for_one_key():
    assert all("Pebble" in field(node, "-issuer") for node in MAILSERVERS)
    assert len(serials(MAILSERVERS)) == len(MAILSERVERS) and len({field(node, "-pubkey") for node in MAILSERVERS}) == 1


def test_playbooks_keep_the_public_certificate():
    before = serials(["mail1"])
    playbooks.run("playbooks/site.yml", "--tags=certificates", "--limit=mail1", timeout=400)
    playbooks.run("playbooks/renew-certificates.yml", "--limit=mail1", timeout=400)
    playbooks.run("playbooks/check-certificates.yml", timeout=400)
    assert serials(["mail1"]) == before


@pytest.mark.usefixtures("nodes_down")
def test_a_renewal_with_nodes_down_fails_no_handshake_and_closes_no_session():
    site = json.loads(on("outside", "cat", "/root/e2e/site.json", timeout=60, strip=True))
    settings = {
        "addresses": site["vips"],
        "name": site["service_name"],
        "web_name": f"mta-sts.{DOMAIN}",
        "user": USER,
        "password": site["passwords"][USER],
    }
    program = (ROOT / "tests/e2e/renewal_client.py").read_text()
    old = serials(RENEWED)
    with nodes.start("outside", "python3", "-c", program, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as client:
        print(json.dumps(settings), file=client.stdin, flush=True)
        assert client.stdout.readline() == "ready\n"
        with ThreadPoolExecutor() as pool:
            list(pool.map(renew, RENEWED))
        time.sleep(SETTLE_SECONDS)
        output, _ = client.communicate(timeout=120)
    assert client.returncode == 0, "a session was closed; see the captured standard error"
    result, new = json.loads(output), serials(RENEWED)
    print({port: len(seen) for port, seen in result["serials"].items()}, "handshakes")
    assert result["failures"] == [] and len(result["serials"]) == 3 and old.isdisjoint(new)
    for port, seen in result["serials"].items():
        assert seen[0] in old and set(seen[-10:]) <= new, port
