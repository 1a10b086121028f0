# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rules for the client services of a site: those that it adds to ours, and those that it does without."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import enumerate_names, finding, nearest, show
from ansible_collections.mail.ha.plugins.plugin_utils._topology.client_services import proxied_port

Finding = dict[str, Any]

FURTHER, OFF = 'mail_further_services', 'mail_services_off'
# The health of the nodes is judged by these, the way of a mail through the cluster too.
NEEDED = ('smtp', 'submissions', 'submission', 'imaps')
SSH = 22
# Sites without monitoring may use these ports for their own services.
MONITORING_PORTS = (
    'node_exporter',
    'node_monitor',
    'dovecot_metrics',
    'etcd_metrics',
    'prometheus',
    'alertmanager',
    'alertmanager_cluster',
)
# The same for sites without Internet mail, as prefixes of names.
INTERNET_PORTS = ('http', 'valkey', 'srs_')
# It names sections of HAProxy, listeners of Dovecot and lines in the log of Postfix.
_NAME = re.compile(r'^[a-z][a-z0-9_]{0,30}$')
# HAProxy has a section of its own under this name.
_STATUS = 'status'
_TIME = re.compile(r'^[1-9][0-9]*(ms|s|m|h|d)$')


def check_services(values: Mapping[str, Any], groups: Mapping[str, Sequence[str]]) -> list[Finding]:
    """Check what a site says about client services.

    :param values: site variables; of interest are mail_services and mail_cluster_ports (ours), mail_further_services and mail_services_off
    :param groups: ``{group: [host]}``
    """
    ours, off = values.get('mail_services') or [], values.get(OFF) or []
    result = _check_off(off, [service['name'] for service in ours])
    names = {service['name'] for service in ours} | {_STATUS} | set(values.get('mail_cluster_ports') or {})
    owners = {SSH: 'ssh'} | {
        port: name
        for name, ports in (values.get('mail_cluster_ports') or {}).items()
        if values.get('mail_monitoring') or name not in MONITORING_PORTS
        if values.get('mail_internet') or not name.startswith(INTERNET_PORTS)
        for port in _range(ports)
    }
    for service in ours:
        if service['name'] not in off or service['name'] in NEEDED:
            owners |= {
                int(service['port']): service['name'],
                proxied_port(service): f"{service['name']} behind the load balancers",
            }
    for service in values.get(FURTHER) or []:
        result += _check_name(service, names) + _check_traits(service, groups) + _check_ports(service, owners)
        names.add(service['name'])
    return result


def _place(service: Mapping[str, Any], key: str) -> str:
    return f"{FURTHER} ({service['name']}).{key}"


def _range(ports: Any) -> range:
    """A port, or a range such as 49152-49251."""
    first, _dash, last = str(ports).partition('-')
    return range(int(first), int(last or first) + 1)


def _check_off(off: Sequence[str], ours: Sequence[str]) -> list[Finding]:
    result = []
    spare = [name for name in ours if name not in NEEDED]
    wanted = f'only {enumerate_names(spare)}'
    for name in off:
        if name in NEEDED:
            result.append(
                finding(
                    OFF,
                    f"found '{name}', by which the cluster judges its health",
                    wanted,
                    'leave it on, and deny it to clients in mail_firewall.rules where no client is to use it',
                )
            )
        elif name not in ours:
            close = nearest(name, spare)
            result.append(
                finding(
                    OFF,
                    f'there is no service {show(name)}',
                    wanted,
                    f"write '{close}', or remove it" if close else 'remove it',
                )
            )
    return result


def _check_name(service: Mapping[str, Any], taken: set[str]) -> list[Finding]:
    name = str(service['name'])
    if not _NAME.match(name) or name.startswith(('proxied_', 'health_')):
        return [
            finding(
                FURTHER,
                f'found the name {show(name)}',
                'small letters, digits and underscores, at most 31, a letter first, and neither proxied_ nor health_ at the beginning',
                'rename it',
            )
        ]
    if name in taken:
        return [finding(FURTHER, f"the name '{name}' is taken", 'a name of its own for each service', 'rename it')]
    return []


def _check_traits(service: Mapping[str, Any], groups: Mapping[str, Sequence[str]]) -> list[Finding]:
    result = []
    if service['protocol'] == 'smtp' and service['tls'] == 'implicit':
        result.append(
            finding(
                _place(service, 'tls'),
                "found 'implicit' with the protocol smtp",
                'starttls, as other mail servers speak it',
                'write starttls, or protocol: submission where users are to send mail',
            )
        )
    unknown = [
        place
        for place in service.get('from') or []
        if place not in ('any', 'admin') and place not in groups and not _is_network(place)
    ]
    if unknown:
        result.append(
            finding(
                _place(service, 'from'),
                f'found {enumerate_names(map(show, unknown))}',
                'any, admin, groups of the inventory, addresses and networks',
                'correct it',
            )
        )
    if service.get('idle') and not _TIME.match(str(service['idle'])):
        result.append(
            finding(
                _place(service, 'idle'),
                f"found {show(service['idle'])}",
                'a time such as 30s, 10m or 1h',
                'write it so',
            )
        )
    for key, number in (service.get('limit') or {}).items():
        if int(number) < 1:
            result.append(
                finding(
                    _place(service, f'limit.{key}'),
                    f'found {number}',
                    'a number above 0',
                    'correct it, or leave limit out for the usual one',
                )
            )
    return result


def _check_ports(service: Mapping[str, Any], owners: dict[int, str]) -> list[Finding]:
    """Each port has one owner, for one machine may be balancer and mailserver. The usual proxied_port says no more than a bad port."""
    port, behind = int(service['port']), proxied_port(service)
    meant = '' if service.get('proxied_port') else f', the usual one for port {port},'
    for key, number, reason, owner in (
        ('port', port, '', service['name']),
        ('proxied_port', behind, meant, f"{service['name']} behind the load balancers"),
    ):
        if not 1 <= number <= 65535:
            return [
                finding(
                    _place(service, key),
                    f"found {number}{reason.rstrip(',')}",
                    'a number from 1 to 65535',
                    'choose a free one',
                )
            ]
        if number in owners:
            return [
                finding(
                    _place(service, key),
                    f'{number}{reason} belongs to {owners[number]}',
                    'a port that nothing else has',
                    'choose a free one',
                )
            ]
        owners[number] = owner
    return []


def _is_network(text: Any) -> bool:
    try:
        ipaddress.ip_network(str(text), strict=False)
    except ValueError:
        return False
    return True
