"""CPU time of nodes by systemd unit, from their control groups."""

import collections
import contextlib
import pathlib
import time
from typing import NamedTuple

# Sessions of sshd, timers' units that have ended, and systemd itself.
OTHER = "other"


class Reading(NamedTuple):
    """Seconds by control group. Each node's own group includes those of its units."""

    time: float
    nodes: dict[pathlib.Path, float]
    units: dict[pathlib.Path, float]


class Usage(NamedTuple):
    """CPU seconds by unit, added over the nodes."""

    wall_seconds: float
    units: dict[str, float]


def _seconds(group: pathlib.Path) -> float:
    fields = dict(line.split() for line in (group / "cpu.stat").read_text(encoding="ascii").splitlines())
    return int(fields["usage_usec"]) / 1e6


def read(nodes: list[pathlib.Path]) -> Reading:
    """:param nodes: the control group of each"""
    units = {}
    for node in nodes:
        for group in node.rglob("*.service"):
            if ".service" not in str(group.parent.relative_to(node)):
                with contextlib.suppress(OSError):  # the unit has ended
                    units[group] = _seconds(group)
    return Reading(time.monotonic(), {node: _seconds(node) for node in nodes}, units)


def between(before: Reading, after: Reading) -> Usage:
    """A unit that was restarted counts from zero; its earlier time is part of OTHER."""
    units = collections.defaultdict[str, float](float)
    for group, seconds in after.units.items():
        earlier = before.units.get(group, 0)
        name = group.name.removesuffix(".service").removeprefix("ha-mail-").partition("@")[0]
        units[name] += seconds - earlier if seconds >= earlier else seconds
    units[OTHER] = sum(after.nodes.values()) - sum(before.nodes.values()) - sum(units.values())
    return Usage(after.time - before.time, dict(units))


def per_second(usage: Usage) -> dict[str, float]:
    """Cores, by unit."""
    return {name: seconds / usage.wall_seconds for name, seconds in usage.units.items()}


def per_operation(usage: Usage, idle_cores: dict[str, float], operations: int) -> dict[str, float]:
    """Milliseconds by unit, without the idle load. Noise can make a small one negative."""
    return {
        name: 1000 * (usage.units.get(name, 0) - idle_cores.get(name, 0) * usage.wall_seconds) / operations
        for name in usage.units.keys() | idle_cores.keys()
    }
