"""The state of a node's automatic remedies."""

import json
import time

from .exceptions import Record
from .lab import Node

STATE = "/var/lib/ha-mail-health"
UNIT = "ha-mail-health"


def reset_limits(node: Node) -> None:
    """Forget earlier attempts, or a series of runs would reach the limit of two an hour."""
    node.run("sh", "-c", f"! rm {STATE}/remedies.json || systemctl try-restart {UNIT}")


def exhaust(node: Node, remedy: str) -> None:
    """Record two attempts, which would otherwise take three minutes."""
    state = {"attempts": {remedy: [time.time()] * 2}, "outcomes": {}, "pending": {}, "drained": False, "damaged_at": 0}
    node.run("sh", "-c", f"cat >{STATE}/remedies.json && systemctl restart {UNIT}", stdin=json.dumps(state))


def acts(node: Node, since: float) -> list[Record]:
    """Restarts and drains that have ended since then."""
    lines = node.run("cat", f"{STATE}/remedies.jsonl", check=False).splitlines()
    return [act for act in map(json.loads, lines) if act["time"] > since and act["remedy"] != "flush_queue"]
