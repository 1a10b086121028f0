"""Waits for the mail store to recover."""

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
    """Fully redundant, and each seat on its preferred holder."""

    def is_at_home(node):
        states = (node.status(node.replicator_settings()["port"]) or {}).get("seats", {})
        preferred = [seat for seat, holders in lab.seats.items() if holders[0] == node.name]
        return all(states.get(seat, {}).get("role") == "primary" for seat in preferred)

    wait_until_redundant(lab)
    wait_until(lambda: all(map(is_at_home, lab.mailservers)), 600, "each seat is on its preferred holder")
    wait_until_redundant(lab)
