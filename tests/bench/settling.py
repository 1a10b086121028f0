"""Waits for the mail store to recover."""

from tests.torture import seats
from tests.torture.lab import REPLICATOR, wait_until

WAIT_SECONDS = 3600


def wait_until_redundant(lab):
    for node in lab.mailservers:
        wait_until(
            lambda node=node: not node.failure_of(REPLICATOR, "wait", "300", timeout=WAIT_SECONDS),
            WAIT_SECONDS,
            f"{node.name} is fully redundant",
        )


def wait_until_settled(lab):
    """Fully redundant, and each seat on its preferred holder, without waiting for a hold-down."""
    wait_until_redundant(lab)
    seats.fail_back(lab, 600)
    wait_until_redundant(lab)
