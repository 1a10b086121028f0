"""The health of the cluster, its playbooks, and temporary changes to its nodes."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator

from .. import commands, playbooks
from ..commands import Result, one_line
from ..nodes import on
from ..waiting import wait_for_value

# How long clients may be without service after the loss of a node.
FAILOVER_SECONDS = 30
# How long the cluster may be degraded after that node has started again.
REJOIN_SECONDS = 180


def check_health(*arguments: str, timeout: float | None = 300) -> Result:
    """Run check-health.yml, whatever its verdict."""
    return playbooks.run("playbooks/check-health.yml", *arguments, timeout=timeout, check=False)


def is_healthy(*arguments: str, timeout: float | None = 900) -> bool:
    """Whether the cluster is fully redundant."""
    return check_health(*arguments, timeout=timeout).returncode == 0


def fail_back() -> None:
    """End every hold-down, whose failback would otherwise fall into a later test."""
    commands.run("lab/failback", timeout=600)


def wait_for_health(seconds: float, *arguments: str, timeout: float | None = 300, interval: float = 0) -> Result:
    """The first run of check-health.yml that passes; `timeout` is for each run. Addresses then fail back."""
    result = wait_for_value(
        lambda: check_health(*arguments, timeout=timeout),
        lambda result: result.returncode == 0,
        seconds,
        Result.describe,
        interval,
    )
    fail_back()
    return result


def playbook_output(name: str, code: int = 0, **variables: object) -> str:
    """The standard output of a playbook, on one line."""
    return one_line(playbooks.run(f"playbooks/{name}.yml", variables=variables, code=code, timeout=600).stdout)


@contextlib.contextmanager
def stopped(unit: str, *nodes: str) -> Iterator[None]:
    """Stop a unit on these nodes during the block."""
    try:
        for node in nodes:
            on(node, "systemctl", "stop", unit)
        yield
    finally:
        for node in nodes:
            on(node, "systemctl", "start", unit)


@contextlib.contextmanager
def changed(node: str, change: str, undo: str) -> Iterator[None]:
    """Run one shell script on a node before the block, and another after it."""
    try:
        on(node, "sh", "-ec", change, timeout=600)
        yield
    finally:
        on(node, "sh", "-ec", undo, timeout=600)
