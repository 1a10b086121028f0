# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The objectives where load balancers are mail servers too, or serve at addresses that do not move. Pure functions."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

Failure = dict[str, Any]

# For the loss of a whole machine: the fault of its load balancer, and that of its mail server.
MACHINE_FAULTS = {
    **{
        f"{role}-{how}": (f"loadbalancer-{how}", f"mailserver-{how}")
        for role in ("loadbalancer", "mailserver")
        for how in ("killed", "power-off", "cut")
    },
    "mailserver-paused": ("loadbalancer-cut", "mailserver-paused"),
    "postgresql-leader-cut": ("loadbalancer-cut", "postgresql-leader-cut"),
}
BALANCER_FAULTS = ("loadbalancer-", "haproxy-")
MACHINE_NOTE = "the machine takes a VIP, seats and the database leader with it"
PUBLIC_NOTE = (
    "at the other public addresses; a client that chose the failed one first waits for its own timeout, "
    "and a floating address for the hoster"
)


def of_layout(failures: Sequence[Failure], groups: Mapping[str, Sequence[str]], public: bool) -> list[Failure]:
    """The failures of a layout; those with ``other_addresses`` do not count the failed machine's own address."""
    is_combined = bool(set(groups.get("loadbalancers") or []) & set(groups.get("mailservers") or []))
    by_fault: dict[str, dict[str, Failure]] = {}
    for failure in failures:
        by_fault.setdefault(failure["fault"], {})[failure["service"]] = failure
    result: list[Failure] = []
    for fault, services in by_fault.items():
        if is_combined and fault in MACHINE_FAULTS:
            balancer, server = (by_fault[name] for name in MACHINE_FAULTS[fault])
            rows = [
                {**(row if public else _in_sequence(balancer.get(service), row)), "fault": fault}
                for service, row in server.items()
            ]
        elif public and fault.startswith(BALANCER_FAULTS):
            rows = [{**row, "worst": 0.0, "terms": []} for row in services.values()]
        else:
            result += services.values()
            continue
        result += [_at_other_addresses(row) for row in rows] if public else rows
    return result


def _in_sequence(balancer: Failure | None, server: Failure) -> Failure:
    """The VIP moves first, and its new holder may then still try the dead mail server."""
    if not balancer:
        return server
    # A frozen server is found by the health checks of all load balancers, which run while the VIP moves.
    is_parallel = server["fault"] == "mailserver-paused"
    parts = [max(balancer, server, key=lambda part: part["worst"])] if is_parallel else [balancer, server]
    worst = round(sum(part["worst"] for part in parts), 3)
    row = {
        **server,
        "worst": worst,
        "terms": [term for part in parts for term in part["terms"]],
        "note": "; ".join(filter(None, [server["note"], MACHINE_NOTE])),
    }
    if worst > server["objective"]:
        return {**row, "verdict": "exceeded", "grace": server["grace"] or 0.0}
    return {**row, "allowed": max(worst, server["allowed"])}


def _at_other_addresses(row: Failure) -> Failure:
    if row["service"] == "directory_write":
        return row
    return {**row, "other_addresses": True, "note": "; ".join(filter(None, [row["note"], PUBLIC_NOTE]))}
