# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Addresses of the overlay network and of floating addresses, derived from the inventory. Pure functions."""

from __future__ import annotations

import ipaddress
from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._topology import topology

PREFIX_LENGTH = 24
# The ends of the WireGuard tunnels. Link-local, so no network of a site overlaps it; cloud metadata is elsewhere.
TUNNEL_NETWORK = ipaddress.ip_network("169.254.64.0/24")
FIRST_MARKER, MAX_FLOATING = 101, 10


def members(groups: Mapping[str, Sequence[str]], hostvars: Mapping[str, Mapping[str, Any]]) -> list[dict[str, str]]:
    """All nodes as ``{name, address, public_address, tunnel_address, mac}``.

    The last two follow from the node's address alone, so they survive a rebuild and any change of the other nodes.
    """
    result = []
    for name in dict.fromkeys(name for group in topology.OF_THE_CLUSTER for name in sorted(groups.get(group, []))):
        variables = hostvars[name]
        try:
            address = ipaddress.IPv4Address(str(variables["mail_address"]))
            public = ipaddress.ip_address(str(variables["mail_public_address"]))
        except (KeyError, ValueError):
            continue  # check-inventory.yml reports it, and has to read the variables that depend on this list
        result.append(
            {
                "name": name,
                "address": str(address),
                "public_address": str(public),
                "tunnel_address": str(TUNNEL_NETWORK[address.packed[3]]),
                "mac": "02:00:" + address.packed.hex(":"),
            }
        )
    return result


def floating_addresses(addresses: Sequence[str], network: str) -> list[dict[str, str]]:
    """``{address, marker}`` of each floating address; VRRP moves the marker within the overlay network."""
    first = ipaddress.ip_network(network, strict=False).network_address + FIRST_MARKER
    return [{"address": str(address), "marker": str(first + number)} for number, address in enumerate(addresses)]


def floating_vips(floating: Sequence[Mapping[str, str]], loadbalancers: Sequence[str]) -> list[dict[str, Any]]:
    """The markers as entries like those of ``mail_service_vips``."""
    if not floating:
        return []
    vips = topology.vips_at([entry["marker"] for entry in floating], loadbalancers)
    return [{**vip, "name": f"floating{number}"} for number, vip in enumerate(vips, 1)]
