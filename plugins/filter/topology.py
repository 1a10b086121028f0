"""Filters over plugin_utils/_topology/topology.py for the wiring."""

from __future__ import annotations

import multiprocessing

from ansible_collections.mail.ha.plugins.plugin_utils._store import seat_pairs
from ansible_collections.mail.ha.plugins.plugin_utils._topology import topology

# {id of a hostvars: (that object, {host: its variables})}
_KNOWN = {}


def members(names, hostvars, domain, dual_stack=False):
    """topology.members. Ansible collects all variables of a host at each access, and one task asks many times.

    A task has a process of its own, in which hostvars cannot change; in the playbook's process it can.
    """
    if isinstance(hostvars, dict) or not multiprocessing.parent_process():
        return topology.members(names, hostvars, domain, dual_stack)
    names, known = list(names), _KNOWN.setdefault(id(hostvars), (hostvars, {}))[1]
    for name in names:
        if name not in known:
            known[name] = hostvars[name]
    return topology.members(names, known, domain, dual_stack)


class FilterModule:
    """Expose the topology functions to templates."""

    def filters(self):
        """Return the filters by name."""
        return {
            "members": members,
            "cluster_nodes": topology.cluster_nodes,
            "near": topology.near,
            "members_of_seats": topology.members_of_seats,
            "named_addresses": topology.named_addresses,
            "seat_holders": topology.seat_holders,
            "seat_pairs": seat_pairs.seat_pairs,
            "vip_holders": topology.vip_holders,
            "firewall_rules": topology.firewall_rules,
            "endpoints": topology.endpoints,
        }
