"""Reasons not to apply a remedy. Pure functions; missing evidence is always a reason."""

import dataclasses
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._health.patroni import leads
from ansible_collections.mail.ha.plugins.module_utils._store import mail_copies
from ha_mail.monitoring.remedies.probes import OK

State = dict[str, Any]  # of one node, see Remedies.state
GROUP_OF = {"patroni": "databases", "haproxy": "loadbalancers", "dovecot": "mailservers", "postfix": "mailservers"}


def facts(results: Mapping[str, Mapping[str, Any]]) -> State:
    """What the guards need from a node's health checks."""
    store, patroni, haproxy, vrrp, node = (
        {} if results.get(name, {}).get("failed") else results.get(name, {})
        for name in ("mail_store", "patroni", "haproxy", "vrrp", "node")
    )
    passed = {command["name"] for command in node.get("results", []) if command["ok"]}
    copies = store.get("copies") or {}
    store_ready = bool(store.get("writable") and store.get("copies", True))
    seats_served = not any(seat.get("refused") for seat in copies.get("seats", {}).values())
    # A passive site delivers to the active one.
    seats_served = seats_served and not mail_copies.lacks_primary(copies)
    return {
        "writable": bool(store.get("writable")),
        "store_ready": store_ready,
        "delivers": store_ready and seats_served and {"Dovecot", "Postfix"} <= passed,
        "copies": {key: copies[key] for key in ("peers", "seats", "site") if key in copies},
        "leads": "this" in patroni
        and leads(patroni["this"])
        and patroni.get("leader") == patroni["this"]["name"]
        and not patroni["paused"],
        "addresses": {instance["name"]: instance["good"] for instance in vrrp.get("instances", [])},
        "backends": {
            name: [server["name"] for server in haproxy["servers"] if server["backend"] == name and server["usable"]]
            for name in haproxy.get("services", [])
        },
    }


@dataclasses.dataclass(frozen=True)
class View:
    """The cluster as ``node`` sees it. Both mappings include it; ``states`` lacks the nodes that did not answer."""

    node: str
    groups: Mapping[str, set[str]]
    states: Mapping[str, State]

    def members(self, group: str) -> list[str]:
        """The nodes of a group."""
        return [name for name, groups in self.groups.items() if group in groups]

    def others(self, group: str) -> dict[str, State]:
        """The states of the other nodes of a group, empty for those that did not answer."""
        return {name: self.states.get(name, {}) for name in self.members(group) if name != self.node}


def common(view: View) -> Iterator[str]:
    """Reasons against any remedy.

    A node publishes its claim before it reads those of its peers, and keeps it until it has finished. Of two nodes,
    the later one therefore sees the other's claim, or gets no answer. This needs neither clocks nor etcd.
    """
    if view.states[view.node]["maintenance"]:
        yield "this node is in maintenance"
    for name, groups in view.groups.items():
        if name not in view.states:
            if groups & view.groups[view.node]:
                yield f"{name} does not answer"
        elif view.states[name]["locked"]:
            yield f"a playbook holds the cluster lock on {name}"
        elif name != view.node and view.states[name]["claim"]:
            yield f"{name} is applying a remedy"
    # A playbook has the lease on a majority of the databases, which overlaps with any half of them.
    lock_nodes = view.members("databases")
    if 2 * sum(name in view.states for name in lock_nodes) < len(lock_nodes):
        yield "too few database nodes answer to rule out a running playbook"


def _good_elsewhere(view: View, service: str) -> Iterator[str]:
    # The optional services all run on the mail servers.
    others = view.others(GROUP_OF.get(service, "mailservers"))
    if not others:
        yield f"no other node runs {service}"
    for name, state in others.items():
        if state.get("probes", {}).get(service) != OK:
            yield f"{service} is not known to work on {name}"


def restart(service: str, view: View) -> Iterator[str]:
    """Reasons not to kill a hung service."""
    yield from _good_elsewhere(view, service)
    if service == "dovecot" and not view.states[view.node]["writable"]:
        yield "the mail store is not known to be writable here"
    # PostgreSQL is killed too, so the failover must be over. A paused Patroni would not start it again.
    if service == "patroni" and not any(state.get("leads") for state in view.others("databases").values()):
        yield "no other database is the leader, or Patroni is paused"


def flush(view: View) -> Iterator[str]:
    """Reasons to expect that deliveries would be deferred again."""
    for name in view.members("mailservers"):
        if not view.states.get(name, {}).get("delivers"):
            yield f"{name} is not known to deliver mail"


def _drain_mailserver(view: View) -> Iterator[str]:
    if not view.states[view.node]["store_ready"]:
        yield "the state of this node's mailboxes is unknown"
    for name, state in view.others("mailservers").items():
        if not state.get("delivers"):
            yield f"{name} is not known to deliver mail"
    copies = {name: state["copies"] for name, state in view.states.items() if state["copies"]}
    yield from mail_copies.only_here(view.node, copies)


def drain(view: View) -> Iterator[str]:
    """Reasons to doubt that the others can do all the work of this node."""
    peers = {name: view.states.get(name, {}) for name in view.groups if name != view.node}
    for name, state in peers.items():
        if state.get("maintenance", True):
            yield f"{name} is not known to be in service"
    for service, group in GROUP_OF.items():
        if group in view.groups[view.node]:
            yield from _good_elsewhere(view, service)
    addresses = view.states[view.node]["addresses"]
    if not addresses:
        yield "the VRRP state of this node is unknown"
    for address in addresses:
        if not any(state.get("addresses", {}).get(address) for state in peers.values()):
            yield f"no other node can hold {address}"
    for name, state in view.others("loadbalancers").items():
        if not state.get("backends") or not all(set(servers) - {view.node} for servers in state["backends"].values()):
            yield f"{name} is not known to have another server for each service"
    if "mailservers" in view.groups[view.node]:
        yield from _drain_mailserver(view)
