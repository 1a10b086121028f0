# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rules for machines that are reached by an address or a name: name and time servers, and the hosts themselves by ssh."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.addresses import parse_address
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import WARNING, finding, show

Finding = dict[str, Any]

SERVERS = {'mail_nameservers': 'names', 'mail_ntp_servers': 'the time'}
# With underscores, for it may be an alias of ~/.ssh/config.
_HOST = re.compile(r'[A-Za-z0-9_](?:[A-Za-z0-9_.-]*[A-Za-z0-9_])?\.?')


def reachable(value: Any) -> bool:
    """Whether it is an address or may be a name. What ends in a number is no name (RFC 1123 section 2.1), but an address with a slip."""
    text = str(value)
    return parse_address(text) is not None or (
        bool(_HOST.fullmatch(text)) and not text.rstrip('.').rpartition('.')[2].isdigit()
    )


def check_connections(hosts: Mapping[str, Mapping[str, Any]]) -> list[Finding]:
    """Check where ssh goes to.

    :param hosts: ``{host: {ansible_host, ...}}``
    """
    return [
        finding(
            'ansible_host',
            f"found {show(host['ansible_host'])}",
            'an address without prefix length, or a host name',
            f"write {str(host['ansible_host']).partition('/')[0]}"
            if parse_address(str(host['ansible_host']).partition('/')[0])
            else 'correct it',
            host=name,
        )
        for name, host in sorted(hosts.items())
        if host.get('ansible_host') not in (None, '') and not reachable(host['ansible_host'])
    ]


def check_servers(values: Mapping[str, Any]) -> list[Finding]:
    """Check name and time servers as such: addresses (time servers may be names) of other machines, each once."""
    result = []
    for variable in SERVERS:
        for index, value in enumerate(values.get(variable, [])):
            place, address = f'{variable}[{index}]', parse_address(value)
            if address is None and variable == 'mail_nameservers':
                result.append(
                    finding(
                        place,
                        f'found {show(value)}',
                        'an IPv4 or IPv6 address',
                        'write the address, because a name cannot be looked up without a name server',
                    )
                )
            elif address is None and not reachable(value):
                result.append(finding(place, f'found {show(value)}', 'an address or a host name', 'correct it'))
            elif str(value).rstrip('.').lower() == 'localhost' or (
                address and (address.is_loopback or address.is_unspecified)
            ):
                result.append(
                    finding(
                        place,
                        f'found {show(value)}, by which each node would ask itself',
                        'the address of a server in the network',
                        'name the one behind it; `resolvectl dns` shows it where this comes from a resolv.conf'
                        if variable == 'mail_nameservers'
                        else 'name another one',
                    )
                )
            elif address and (address.is_multicast or (address.is_link_local and '%' not in str(value))):
                result.append(
                    finding(
                        place,
                        f'found {show(value)}, which is no address of a single machine in every network',
                        'the address of a server',
                        'name another one',
                    )
                )
        servers = [parse_address(value) or value for value in values.get(variable, [])]
        for value in sorted({str(server) for server in servers if servers.count(server) > 1}):
            result.append(
                finding(variable, f'{show(value)} is there twice', 'each server once', 'remove one of the two')
            )
    return result


def check_taken(
    hosts: Mapping[str, Mapping[str, Any]], values: Mapping[str, Any], members: Sequence[str]
) -> list[Finding]:
    """Find name and time servers that have an address of this cluster, where nothing answers such questions.

    :param hosts: ``{host: {mail_address, mail_address6, ...}}``. :param members: those that are part of the service
    """
    moving = {
        parse_address(entry['address']): f"{word} {entry['name']}"
        for variable, word in (('mail_service_vips', 'VIP'), ('mail_seats', 'seat'))
        for entry in values.get(variable, [])
    }
    # Somebody may have set up a resolver on a node.
    standing = {
        parse_address(hosts[name].get(variable)): f'host {name}'
        for name in members
        for variable in ('mail_address', 'mail_address6')
    }
    return [
        finding(
            variable,
            f'{value} belongs to {owner}, which answers no questions about {subject}',
            'the address of a server that does',
            'name another one' if severity != WARNING else 'name another one, unless you have set one up there',
            severity=severity,
        )
        for variable, subject in SERVERS.items()
        for value in values.get(variable, [])
        for owners, severity in ((moving, 'error'), (standing, WARNING))
        for address, owner in owners.items()
        if address is not None and address == parse_address(value)
    ]
