# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rules for a site whose machines have no common network: overlay network, public and floating addresses."""

from __future__ import annotations

import collections
import ipaddress
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.addresses import network_problem, parse_address
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import enumerate_names, finding, show
from ansible_collections.mail.ha.plugins.plugin_utils._topology import overlay, topology

PUBLIC_ADDRESSES = ("mail_public_address", "mail_public_address6", "mail_bind_address")
NETWORK, FLOATING = "mail_overlay_network", "mail_floating_addresses"

Hosts = Mapping[str, Mapping[str, Any]]
Findings = Iterator[dict[str, Any]]


def check_overlay(hosts: Hosts, groups: Mapping[str, Sequence[str]], values: Mapping[str, Any]) -> list[dict[str, Any]]:
    """All findings about the overlay network, or about variables that have no effect without one."""
    nodes = {name: host for name, host in sorted(hosts.items()) if set(host["groups"]) & set(topology.OF_THE_CLUSTER)}
    if not values.get(NETWORK):
        unused = [
            (variable, name) for name, host in nodes.items() for variable in PUBLIC_ADDRESSES if host.get(variable)
        ]
        return [
            finding(
                variable,
                f"it is set, but {NETWORK} is not",
                "both or neither",
                f"set {NETWORK} if the machines have no common network, or remove this",
                host=name,
            )
            for variable, name in unused + [(FLOATING, "")] * bool(values.get(FLOATING))
        ]
    problem = network_problem(NETWORK, values[NETWORK])
    if problem:
        return [problem]
    network = ipaddress.ip_network(values[NETWORK])
    if network.version != 4 or network.prefixlen != overlay.PREFIX_LENGTH or network.is_global or network.is_link_local:
        return [finding(NETWORK, f"found {network}", "a private IPv4 /24", "write one such as 10.250.0.0/24")]
    return [
        *_layout(groups, values),
        *_nodes(nodes, network),
        *_floating(nodes, values, network),
        *_duplicates(nodes, values),
    ]


def _layout(groups: Mapping[str, Sequence[str]], values: Mapping[str, Any]) -> Findings:
    if groups.get("firewalls"):
        yield finding(
            "group firewalls",
            f"it has hosts, and {NETWORK} is set",
            "one of the two",
            "remove the group: machines without a common network are not behind one firewall pair",
        )
    if values.get("mail_service_vips"):
        yield finding(
            "mail_service_vips",
            "it has addresses, but clients cannot reach the overlay network",
            "an empty list",
            f"write [], and name addresses that the hoster can move in {FLOATING}",
        )


def _nodes(nodes: Hosts, network: ipaddress.IPv4Network) -> Findings:
    for name, host in nodes.items():
        own = parse_address(host.get("mail_address"))
        if own and own not in network:
            yield finding(
                "mail_address",
                f"{own} is outside {NETWORK}",
                f"an address in {network}",
                "choose one there, and put the machine's own address into mail_public_address",
                host=name,
            )
        if host.get("mail_address6"):
            yield finding(
                "mail_address6",
                "it is set, but the overlay network has IPv4 only",
                "none",
                "put a public IPv6 address into mail_public_address6",
                host=name,
            )
        if not host.get("mail_public_address"):
            yield finding(
                "mail_public_address",
                "it is not set",
                "the address at which the other machines reach it",
                "set it beside the host in the hosts file",
                host=name,
            )
        for variable in filter(host.get, PUBLIC_ADDRESSES):
            yield from _outside(variable, host[variable], network, name)
        if own and parse_address(host.get("ansible_host")) == own:
            yield finding(
                "ansible_host",
                f"{own} exists only after mail.ha.site has run",
                "an address outside the overlay",
                'write "{{ mail_public_address }}"',
                host=name,
            )
    versions = {
        address.version for host in nodes.values() if (address := parse_address(host.get("mail_public_address")))
    }
    if len(versions) > 1:
        yield finding(
            "mail_public_address",
            "some are IPv4 and some IPv6",
            "one family, so that all reach each other",
            "use IPv4 here, and IPv6 in mail_public_address6",
        )


def _outside(variable: str, value: object, network: ipaddress.IPv4Network, host: str = "") -> Findings:
    address = parse_address(value)
    if address is None or (variable.endswith("6") and address.version != 6):
        family = "an IPv6" if variable.endswith("6") else "an IPv4 or IPv6"
        yield finding(
            variable,
            f"found {show(value)}",
            f"{family} address without prefix length",
            "write the address alone",
            host=host,
        )
    elif address in network:
        yield finding(
            variable,
            f"{address} is in {NETWORK}",
            "an overlay network that is used for nothing else",
            f"choose another {NETWORK}, with mail_address and mail_seats in it",
            host=host,
        )


def _floating(nodes: Hosts, values: Mapping[str, Any], network: ipaddress.IPv4Network) -> Findings:
    addresses = values.get(FLOATING) or []
    if len(addresses) > overlay.MAX_FLOATING:
        yield finding(FLOATING, f"found {len(addresses)}", f"at most {overlay.MAX_FLOATING}", "remove some")
        return
    if addresses and not values.get("mail_floating_commands"):
        yield finding(
            "mail_floating_commands",
            "it is not set",
            f"the commands that move {FLOATING}",
            "set who_has and bring_here; roles/floating_address/README.md has examples",
        )
    for name in values.get("mail_floating_secrets") or {}:
        if not re.fullmatch(r"\w[\w.-]*", str(name), re.ASCII):
            yield finding(
                "mail_floating_secrets", "a key is no plain file name", "letters, digits and ._-", "rename it"
            )
    taken = {str(host.get("mail_address")): f"host {name}" for name, host in nodes.items()}
    taken |= {str(seat["address"]): f"seat {seat['name']}" for seat in values.get("mail_seats", [])}
    vrids = {int(seat["vrid"]): seat["name"] for seat in values.get("mail_seats", [])}
    for vrid, entry in enumerate(overlay.floating_addresses(addresses, str(network)), topology.VIP_VRIDS):
        yield from _outside(FLOATING, entry["address"], network)
        if entry["marker"] in taken:
            yield finding(
                FLOATING,
                f"{entry['address']} needs {entry['marker']}, which {taken[entry['marker']]} has",
                "that address free",
                f"give {taken[entry['marker']]} another one",
            )
        if vrid in vrids:
            yield finding(
                FLOATING,
                f"{entry['address']} needs vrid {vrid}, which seat {vrids[vrid]} has",
                "that vrid free",
                f"give seat {vrids[vrid]} another one",
            )


def _duplicates(nodes: Hosts, values: Mapping[str, Any]) -> Findings:
    owners = collections.defaultdict(list)
    for name, host in nodes.items():
        for variable in PUBLIC_ADDRESSES[:2]:
            owners[parse_address(host.get(variable))].append(f"host {name}")
    for number, address in enumerate(values.get(FLOATING) or []):
        owners[parse_address(address)].append(f"{FLOATING}[{number}]")
    for address, names in owners.items():
        if address and len(names) > 1:
            yield finding(
                "mail_public_address",
                f"{address} belongs to {enumerate_names(names)}",
                "an address of its own for each",
                f"give {names[-1]} another address",
            )
