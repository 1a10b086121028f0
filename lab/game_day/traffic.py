"""Real mail during a game: the loss ledger on `outside`, at a low rate."""

import json
from typing import Any

from .cluster import Cluster
from .injector import uninterrupted

NAME = "game-day"
DIRECTORY = f"/var/lib/ha-mail-ledger/{NAME}"
SETTINGS = {
    "rate": 0.5,
    "give_up": 60,  # limits the retries that pile up in a long game
    "poll_interval": 5,
    "probe_interval": {"smtp": 30, "submission": 30, "imap": 30},  # the monitors probe already
}


def _ledger(cluster: Cluster, command: str) -> dict[str, Any]:
    program = ["env", "-C", "/opt/ha-mail-ledger", "python3", "-m", "ledger"]
    return json.loads(cluster.outside.run(*program, command, "--dir", DIRECTORY, timeout=300))


def exists(cluster: Cluster) -> bool:
    """Whether a game has started a ledger and not finished it."""
    return not cluster.outside.failure_of("test", "-e", f"{DIRECTORY}/ledger.jsonl")


def start(cluster: Cluster) -> None:
    """Fails if another ledger is running, as during a drill."""
    with uninterrupted():
        cluster.run_playbook("ledger-start", ledger_name=NAME, ledger_overrides=SETTINGS)


def finish(cluster: Cluster) -> dict[str, int]:
    """Count the messages by their fate (ledger/reconcile.py), and remove them. Empty if none was sent."""
    messages = {}
    with uninterrupted():
        if exists(cluster):
            status = _ledger(cluster, "status")
            if status["running"]:
                status = _ledger(cluster, "stop")
            if status["sent"]:
                messages = _ledger(cluster, "report")["messages"]
        cluster.outside.run("rm", "-rf", DIRECTORY)
    return messages
