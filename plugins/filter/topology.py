"""Filters over plugin_utils/_topology/topology.py for the wiring."""

from __future__ import annotations

from ansible_collections.mail.ha.plugins.plugin_utils._store import seat_pairs
from ansible_collections.mail.ha.plugins.plugin_utils._topology import topology


class FilterModule:
    """Expose the topology functions to templates."""

    def filters(self):
        """Return the filters by name."""
        return {
            "members": topology.members,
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
