"""Long operations, with the inventory on the command line as a user gives it."""

from __future__ import annotations

import os
import time
from collections.abc import Sequence

from .. import nodes, playbooks
from .cluster import wait_for_health

INVENTORY = tuple(
    argument
    for source in os.environ.get("ANSIBLE_INVENTORY", "inventories/lab/hosts.yml").split(",")
    for argument in ("-i", source)
)
TIMEOUT_SECONDS = 3600


def playbook(name: str, *arguments: str, inventory: Sequence[str] = INVENTORY, code: int = 0) -> str:
    """The standard output of a playbook."""
    return playbooks.run(*inventory, f"playbooks/{name}.yml", *arguments, code=code, timeout=TIMEOUT_SECONDS).stdout


def timed(name: str, *arguments: str, inventory: Sequence[str] = INVENTORY) -> str:
    """Like `playbook`, and prints how long it took."""
    began = time.monotonic()
    output = playbook(name, *arguments, inventory=inventory)
    print(f"\n{name}.yml {' '.join(arguments)}: {time.monotonic() - began:.0f} s")
    return output


def wait_until_healthy(*arguments: str, inventory: Sequence[str] = INVENTORY) -> str:
    """The output of the health check. A single run may catch a seat that is moving."""
    return wait_for_health(180, *inventory, *arguments, timeout=TIMEOUT_SECONDS).stdout


def empty_machine(node: str, inventory: Sequence[str] = INVENTORY) -> None:
    """Replace a node by a machine with Debian and nothing else, at the same address."""
    nodes.remove(node, missing_ok=True, timeout=TIMEOUT_SECONDS)
    playbook("lab-up", "-e", f"lab_only={node}", inventory=inventory)
