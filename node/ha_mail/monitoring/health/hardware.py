"""Counts the working parts of a device that the inventory lists. A device that is missing or unreadable has none."""

import json
import pathlib
import re
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._health import asking
from ansible_collections.mail.ha.plugins.module_utils._health.model import CheckResult

PROC = pathlib.Path("/proc")
TIMEOUT = 15
# Map, state in the kernel, result of the path checker (multipathd show wildcards).
MULTIPATH = ["multipathd", "show", "paths", "raw", "format", "%m|%t|%T"]


def raid_disks(mdstat: str, name: str) -> int:
    """Disks of an array that are in sync, from /proc/mdstat. Spares and disks that are being rebuilt are not."""
    array = re.search(rf"^{re.escape(name)} : active (.*)\n(.*)", mdstat, re.MULTILINE)
    if not array:
        return 0
    if counts := re.search(r"\[\d+/(\d+)\]", array[2]):
        return int(counts[1])
    # RAID 0 and linear arrays have no counts.
    return len(re.findall(r"\[\d+\](?!\S)", array[1]))


def multipath_paths(output: str, name: str) -> int:
    """Usable paths of a map, from MULTIPATH. "ghost" is the healthy standby path of an active/passive array."""
    usable = ([name, "active", "ready"], [name, "active", "ghost"])
    return sum([field.strip() for field in line.split("|")] in usable for line in output.splitlines())


def bond_links(status: str) -> int:
    """Links that are up, from /proc/net/bonding/NAME. With LACP, only those of the active aggregator carry traffic."""
    bond, *links = status.split("\nSlave Interface: ")
    aggregator = re.compile(r"Aggregator ID: (\d+)")
    return sum("\nMII Status: up\n" in link and aggregator.findall(link) == aggregator.findall(bond) for link in links)


def smart_passed(output: str) -> int:
    """1 if the disk's self-assessment in the output of "smartctl --json --health" is good, else 0."""
    report = json.loads(output)
    if "smart_status" not in report:
        messages = [message["string"] for message in report.get("smartctl", {}).get("messages", [])]
        raise ValueError("; ".join(messages) or "smartctl reports no health status")
    return int(report["smart_status"].get("passed") is True)


def _working(kind: str, name: str) -> int:
    if kind == "raid":
        # /dev/md/NAME is a link to a device whose number may change at each boot.
        return raid_disks((PROC / "mdstat").read_text(), pathlib.Path("/dev", name).resolve().name)
    if kind == "bond":
        return bond_links((PROC / "net/bonding" / name).read_text())
    if kind == "multipath":
        return multipath_paths(asking.ask(asking.run, MULTIPATH, TIMEOUT), name)
    # The exit code is a bit mask that also reports errors of the past.
    argv = ["smartctl", "--json", "--health", str(pathlib.Path("/dev", name))]
    code, output, errors = asking.run(asking.bounded(argv, TIMEOUT))
    if not output:
        raise asking.NoAnswer(asking.reason(argv, code, errors, TIMEOUT))
    return smart_passed(output)


def expected(device: dict[str, Any]) -> int:
    """The number of parts that an entry of node_monitor_hardware must have."""
    return 1 if device["kind"] == "smart" else int(device.get("expected") or 2)


def examine(device: dict[str, Any]) -> CheckResult:
    """Compare a device with its entry of node_monitor_hardware."""
    try:
        working, reason = _working(device["kind"], device["name"]), ""
    except (OSError, ValueError, asking.NoAnswer) as error:
        working, reason = 0, f" ({error})"
    problem = f"found {working} working{reason}, expected {expected(device)}. Repair it, or correct the inventory."
    return {"working": working, "problems": [problem] if working < expected(device) else []}
