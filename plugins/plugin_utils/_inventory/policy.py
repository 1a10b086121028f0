# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ask the policy of the firewall pair what it would refuse when the pair is set up, and whether names can be looked up through it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._firewall import policy as firewall_policy
from ansible_collections.mail.ha.plugins.plugin_utils._inventory import sites
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.addresses import parse_address
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import (
    WARNING,
    enumerate_names,
    finding,
    finding_from_sentence,
)

CATALOGUE = 'mail_service_catalogue'
_NAMES = 53


def check_policy(
    hosts: Mapping[str, Mapping[str, Any]], groups: Mapping[str, Sequence[str]], values: Mapping[str, Any]
) -> list[dict[str, Any]]:
    """Build the policy as the wiring does. Only for an inventory that has no error otherwise, for the policy relies on its addresses.

    :param hosts: ``{host: {mail_address, mail_address6, ...}}``. :param groups: ``{group: [host]}``. :param values: of the site
    """
    site = values.get('mail_firewall') or {}
    if not groups.get('firewalls') or not site.get('zones') or CATALOGUE not in values:
        return []
    policy = firewall_policy.build(
        values[CATALOGUE],
        {
            'zones': site['zones'],
            'rules': site.get('rules') or [],
            'nat': site.get('nat') or [],
            'admin_networks': values.get('mail_admin_networks', []),
            'vips': values.get('mail_service_vips', []),
        },
        groups,
        hosts,
    )
    if policy['problems']:
        return [finding_from_sentence('mail_firewall', sentence) for sentence in policy['problems']]
    return _check_names(policy, hosts, groups, values) + _check_nat(policy, hosts, groups, values)


def _check_nat(
    policy: Mapping[str, Any],
    hosts: Mapping[str, Mapping[str, Any]],
    groups: Mapping[str, Sequence[str]],
    values: Mapping[str, Any],
) -> list[dict[str, Any]]:
    """The other site and the witness admit only the nodes' own addresses, so NAT must not replace them."""
    if not values.get(sites.SITES):
        return []
    _own, far = sites.own_and_far(values[sites.SITES], groups)
    targets = [address for key in ('mailservers', 'databases', 'seats') for address in far[key].values()]
    targets += [values[sites.WITNESS]['address']] if values.get(sites.WITNESS) else []
    sources = [hosts[name]['mail_address'] for group in ('mailservers', 'databases') for name in groups[group]]
    translated = {
        entry['name']: flow['name']
        for flow in values[CATALOGUE]
        for target in flow['to']
        if target in targets
        for source in sources
        for port in flow['ports']
        if (entry := firewall_policy.translation(policy, source, target, int(port)))
    }
    return [
        finding(
            f'mail_firewall.nat ({name})',
            f"it also replaces the source address of '{flow}'",
            "no NAT towards the other site and the witness, which admit only the nodes' own addresses",
            'limit it to ports such as 25, or give the link between the sites a zone of its own',
        )
        for name, flow in translated.items()
    ]


def _check_names(
    policy: Mapping[str, Any],
    hosts: Mapping[str, Mapping[str, Any]],
    groups: Mapping[str, Sequence[str]],
    values: Mapping[str, Any],
) -> list[dict[str, Any]]:
    """A resolver is asked over UDP, and again over TCP where its answer is too large for that: without TCP, mail to some domains never leaves."""
    result = []
    addresses = [
        parse_address(hosts[name].get(key))
        for name in groups.get('mailservers', [])
        for key in ('mail_address', 'mail_address6')
    ]
    for server in map(parse_address, values.get('mail_nameservers', [])):
        sources = [
            address
            for address in addresses
            if server is not None and address is not None and address.version == server.version
        ]
        if not sources or firewall_policy.zone_of(policy['zones'], server) == firewall_policy.zone_of(
            policy['zones'], sources[0]
        ):
            continue
        shut = [
            protocol
            for protocol in ('udp', 'tcp')
            if (
                firewall_policy.decide(
                    policy,
                    {'source': str(sources[0]), 'destination': str(server), 'protocol': protocol, 'port': _NAMES},
                )
                or {}
            ).get('action')
            != 'allow'
        ]
        if shut:
            result.append(
                finding(
                    'mail_firewall.rules',
                    f"mailservers cannot ask {server} over {enumerate_names(map(str.upper, shut))}",
                    f'port {_NAMES} open to it over UDP, and over TCP for large answers',
                    'add a rule',
                    severity=WARNING,
                )
            )
    return result
