"""The replicated mail store, as the replicators report it."""

from __future__ import annotations

import json
from collections.abc import Callable
from typing import Any

from .. import nodes
from ..nodes import on
from ..waiting import wait_for
from . import MAILSERVERS

REPLICATOR = "/usr/local/lib/ha-mail/replicator"
SERVICE, TUNNEL = "ha-mail-replicator", "ha-mail-replicator-tunnel"
FAILBACK_REQUEST = "/run/ha-mail-checks/failback"
# A node that has just booted may wait 60 s for a silent peer before it serves.
TAKEOVER_SECONDS = 90
# doveadm on the node's own copy, whichever node serves the mailbox.
HERE = ("doveadm", "-o", "doveadm_port=0")


def states() -> list[dict[str, Any]]:
    """The status of each replicator that answers."""
    answers = [nodes.run(node, REPLICATOR, "status", "--json", check=False) for node in MAILSERVERS]
    return [json.loads(answer.stdout) for answer in answers if answer.returncode == 0]


def until(condition: Callable[[], object], seconds: float, expected: str) -> None:
    """`wait_for`, with the status of the replicators in its failure."""
    wait_for(condition, seconds, lambda: f"{expected}; {json.dumps(states(), indent=1)}", interval=0.5)


def all_same() -> bool:
    """Whether all copies of all mailboxes are known to be in sync, and no change is queued."""
    found = states()
    return len(found) == len(MAILSERVERS) and not any(
        state["different"]
        or any(seat["copy"] != "the same" or seat["degraded"] for seat in state["seats"].values())
        or any(peer["waiting"] or not peer["there"] for peer in state["peers"].values())
        for state in found
    )


def seats() -> dict[str, list[str]]:
    """{seat: [preferred primary, replica]}"""
    return json.loads(on("mail1", "cat", "/etc/ha-mail/replicator.json"))["seats"]


def seat_state(node: str, seat: str) -> dict[str, Any]:
    """A seat's status on one of its two nodes; empty if the replicator does not answer."""
    answer = on(node, REPLICATOR, "status", "--json", check=False)
    return json.loads(answer)["seats"][seat] if answer else {}


def has_failed_back() -> bool:
    """Whether each seat is on its preferred primary, so that none is about to move.

    It ends the hold-down of a node whose seats are elsewhere, as an administrator can.
    """
    primaries = {
        name: state["node"] for state in states() for name, seat in state["seats"].items() if seat["role"] == "primary"
    }
    waiting = {pair[0] for name, pair in seats().items() if primaries.get(name) != pair[0]}
    for node in waiting:
        on(node, "touch", FAILBACK_REQUEST, check=False)
    return not waiting


def settled() -> bool:
    """Whether all seats have failed back, for which it ends hold-downs, and all copies are in sync."""
    return has_failed_back() and all_same()


def seat_of(user: str) -> str:
    """The name of a user's seat."""
    return on("mail1", REPLICATOR, "status", user).split(": ")[1].split(",")[0]


def holders(user: str) -> list[str]:
    """The current primary and the replica of a user's mailbox."""
    status = on("mail1", REPLICATOR, "status", user)
    names = [name for name in MAILSERVERS if name in status.split(";")[0]]
    seat = status.split(": ")[1].split(",")[0]
    return sorted(names, key=lambda name: "MASTER" not in on(name, "cat", f"/run/ha-mail/vrrp/{seat}", check=False))


def mails(node: str, user: str) -> list[str]:
    """The GUIDs of a user's messages in the copy on a node, and the label "guid:" once for each."""
    return sorted(on(node, *HERE, "fetch", "-u", user, "guid", "all").split())
