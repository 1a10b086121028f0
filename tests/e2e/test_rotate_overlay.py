"""The WireGuard keys are rotated under the ledger. Needs a healthy lab of LAYOUT=hoster."""

import pytest

from tests.support import nodes
from tests.support.lab.hoster import NODES
from tests.support.lab.ledger import ledger
from tests.support.lab.operations import playbook, timed, wait_until_healthy

CHECK = "/usr/local/lib/ha-mail/overlay check"
CONFIGURATION = "/etc/ha-mail/overlay/wireguard.conf"


def public_keys():
    """The keys that the nodes use or accept."""
    script = "wg show hamail-wg public-key; wg show hamail-wg peers"
    return {key for node in NODES for key in nodes.shell(node, script).stdout.split()}


@pytest.fixture(scope="module")
def old_keys():
    nodes.on("mail3", "cp", "-p", CONFIGURATION, "/root/old-wireguard.conf")
    yield public_keys()
    nodes.on("mail3", "rm", "/root/old-wireguard.conf")


def test_all_keys_are_replaced_while_mail_flows(old_keys):
    with ledger("overlay"):
        timed("rotate-secrets", "-e", "secrets=overlay")
    assert len(public_keys() - old_keys) == len(public_keys()) == len(NODES)


def test_a_node_with_the_old_key_is_refused_until_the_next_run(old_keys):
    """As after a rotation that was killed before this node had the new key."""
    nodes.shell("mail3", f"cp /root/old-wireguard.conf {CONFIGURATION}; systemctl restart ha-mail-overlay")
    try:
        assert "mail3 does not answer" in nodes.shell("mail1", CHECK, check=False).stdout
        assert "mail1 does not answer" in nodes.shell("mail3", CHECK, check=False).stdout
    finally:
        playbook("site")
    assert not public_keys() & old_keys
    wait_until_healthy()
