"""Abrupt loss of any one node: mail goes on, nothing delivered is lost, and the node rejoins by itself.

Runs on the control host of a lab (LAB) that is up, with accounts. Exact times are another matter; here the bound is 30 s for everything, seen by clients.
"""

import time

import pytest

from tests.support import nodes
from tests.support.lab.clients import (
    carry,
    fixture_clients,  # noqa: F401
)
from tests.support.lab.cluster import FAILOVER_SECONDS, REJOIN_SECONDS, wait_for_health

# One list for each run: between two runs, the quota tests empty a mailbox on purpose.
DELIVERED = f"delivered-{time.time_ns()}.json"


@pytest.mark.parametrize("node", ["lb1", "lb2", "mail1", "mail2", "mail3"])
def test_loss_of(node, capsys):
    carry("deliver", DELIVERED)
    nodes.power_off(node)
    try:
        survived = carry("survive", DELIVERED, str(FAILOVER_SECONDS))
    finally:
        nodes.power_on(node)
        # Also after a failure, or the next case would take away a second node.
        started = time.monotonic()
        wait_for_health(REJOIN_SECONDS)
    with capsys.disabled():
        print(
            f"\n{node}: {survived.stdout.strip()}; whole again {time.monotonic() - started:.0f} s after the return (checks included)"
        )
    carry("survive", DELIVERED, str(FAILOVER_SECONDS))
