# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rules for the layout of a site: groups, sites, what has to be there twice, quorums, who holds a seat."""

from __future__ import annotations

from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import ERROR, WARNING, enumerate_names, finding, nearest, show
from ansible_collections.mail.ha.plugins.plugin_utils._topology.topology import WITNESSES

NEEDED_GROUPS = ('loadbalancers', 'mailservers', 'databases')
WANTED_GROUPS = ('monitors', 'backups')
SERVICE_GROUPS = ('firewalls',) + NEEDED_GROUPS + WANTED_GROUPS
_SITE = 'site_'

# Groups that cannot share a host, and why.
_CONTRADICTIONS = (
    ('firewalls', 'loadbalancers', 'a firewall does nothing else'),
    ('firewalls', 'mailservers', 'a firewall does nothing else'),
    ('firewalls', 'databases', 'a firewall does nothing else'),
    ('firewalls', 'monitors', 'a firewall does nothing else'),
    ('firewalls', 'backups', 'a firewall does nothing else'),
) + tuple(('lab_infrastructure', group, 'the lab infrastructure stands for what is outside of the site') for group in SERVICE_GROUPS)
_CONTRADICTIONS += tuple((WITNESSES, group, 'a witness must not fail together with a site') for group in SERVICE_GROUPS)


def check_groups(groups, two_sites=False):
    """Find groups that are missing or empty.

    :param groups: ``{group: [host, ...]}``
    :param two_sites: whether the inventory has mail_sites
    """
    result = []
    if not any(groups.values()):
        return [finding('inventory', 'it holds no hosts at all', f'the groups {enumerate_names(NEEDED_GROUPS)}',
                        'name an inventory with -i, for instance a copy of inventories/example')]
    for name in NEEDED_GROUPS + WANTED_GROUPS:
        if groups.get(name):
            continue
        close = nearest(name, [other for other in groups if other not in SERVICE_GROUPS + ('all', 'ungrouped')], 0.75)
        if name == 'monitors' and not close:  # only mail_monitoring needs them; see monitoring.py
            continue
        without = {'monitors': 'nothing watches this site', 'backups': 'nothing of this site is backed up'}.get(name, '')
        if name == 'backups' and two_sites:
            without = 'nothing is backed up while this site is the active one (a backup host serves only its own site)'
        result.append(finding(
            f'group {name}', ('it is empty' if name in groups else 'it does not exist') + (f' and so {without}' if without else ''),
            'at least one host' if without else 'at least two hosts',
            f"rename the group '{close}' to it" if close else 'add it to the hosts file with its hosts',
            severity=WARNING if without else ERROR))
    return result


def check_membership(hosts, groups):
    """Find hosts in contradictory groups, in no site or in two, and hosts that have no role at all.

    :param hosts: ``{host: {groups: [...]}}``
    """
    result = []
    for first, second, reason in _CONTRADICTIONS:
        for name in sorted(set(groups.get(first, [])) & set(groups.get(second, []))):
            result.append(finding('groups', f"it is in both '{first}' and '{second}'", f'one of the two, because {reason}',
                                  'take it out of one of them', host=name))
    protected = set(groups.get('mailservers', [])) | set(groups.get('databases', []))
    for name in sorted(set(groups.get('backups', [])) & protected):
        result.append(finding('groups', "it is in 'backups' and holds what is to be backed up, so no backup is made there",
                              'a machine that can be lost or compromised without the others', 'put another machine into backups', host=name, severity=WARNING))
    for name, host in sorted(hosts.items()):
        if 'lab_infrastructure' in host['groups']:
            continue
        sites = sorted(group for group in host['groups'] if group.startswith(_SITE))
        if WITNESSES in host['groups']:
            if sites:
                result.append(finding('groups', f'it is a witness and in {enumerate_names(sites)}', 'a machine in a third place, in no site',
                                      'take it out of the site', host=name))
            continue
        if not sites:
            known = sorted(group for group in groups if group.startswith(_SITE))
            result.append(finding('groups', 'it is in no site', 'exactly one group whose name starts with site_',
                                  f'add it to {known[0]}' if known else 'add a group site_a that holds all hosts', host=name))
        elif len(sites) > 1:
            result.append(finding('groups', f'it is in {enumerate_names(sites)}', 'exactly one site', 'take it out of the others', host=name))
        if not set(host['groups']) & set(SERVICE_GROUPS):
            result.append(finding('groups', f"it is in {enumerate_names(sorted(host['groups'])) or 'no group'}",
                                  f'one of {enumerate_names(SERVICE_GROUPS)} as well, because a host without a role gets the base only',
                                  'add it to the group of its role, or remove it', host=name, severity=WARNING))
    return result


def check_redundancy(groups, values, single_points, one_machine=False):
    """Find what is there once and has to be there twice, and quorums that cannot work.

    :param single_points: True when the site allows single points of failure: what would be an error is a warning then
    :param one_machine: True for one machine that has another site as its redundancy
    """
    result = []
    severity = WARNING if single_points else ERROR
    way_out = 'or set mail_allow_single_points: true to accept the outage'
    for name in ('firewalls',) if one_machine else ('loadbalancers', 'mailservers', 'firewalls'):
        members = groups.get(name, [])
        if len(members) == 1:
            result.append(finding(f'group {name}', f'{members[0]} is alone in it', 'at least two hosts, so that one can fail',
                                  f'add a second one, {way_out}', severity=severity))
    databases = groups.get('databases', [])
    if len(databases) == 1 and not one_machine:
        result.append(finding('group databases', f'{databases[0]} is alone in it', 'three hosts, so that a majority is left when one fails',
                              f'add two more, {way_out}', severity=severity))
    elif databases and len(databases) % 2 == 0:
        result.append(finding(
            'group databases', f'{len(databases)} members of etcd ({enumerate_names(databases)})', 'an odd number, as in 3 or 5',
            f'add one or take one out: {len(databases)} members survive no more failures than {len(databases) - 1}'))
    vips = values.get('mail_service_vips')
    if vips is not None and len(vips) == 1 and not one_machine:
        result.append(finding('mail_service_vips', f"{vips[0]['name']} is the only one", 'two, one for each load balancer to be the master of',
                              f'add a second one, {way_out}', severity=severity))
    elif vips is not None and not vips and not values.get('mail_overlay_network'):
        result.append(finding('mail_service_vips', 'the list is empty', 'two addresses that clients connect to',
                              'add them, or set mail_overlay_network if the machines have no common network'))
    if len(values.get('mail_nameservers', [])) == 1:
        result.append(finding('mail_nameservers', f"{values['mail_nameservers'][0]} is the only one",
                              'two, because mail waits for the answers of a dead one', 'add a second one', severity=WARNING))
    return result


def check_copies(groups, values, replicated):
    """Check what is asked of copies (mail_objectives.rpo): that mail is accepted with one mailserver lost, and that no machine burns with mail.

    :param replicated: whether each mailbox lies on two mailservers, the second copy a moment behind
    """
    rpo = (values.get('mail_objectives') or {}).get('rpo') or {}
    if str(rpo.get('queue')) not in ('0', '0.0'):
        if not replicated or str(rpo.get('mailbox', 0)) not in ('0', '0.0'):
            return []
        return [finding('mail_objectives.rpo.mailbox', '0 s, but the permanent loss of a machine loses its most recent writes',
                        'copies of accepted mail, from which that comes back', 'set mail_objectives.rpo.queue to 0, or this to 1', severity=WARNING)]
    if len(groups.get('mailservers', [])) != 2:
        return []
    return [finding('mail_objectives.rpo.queue', '0 s asked, but with two mailservers no mail is accepted while one of them is down',
                    'three mailservers, or a number of seconds', 'add one, or write how much mail may be without a copy, such as 3600')]


def check_seats(groups, values, single_points, one_machine=False):
    """Check that every seat has somebody to hold it and every mailserver something to hold.

    ``holders`` of a seat, where given, names its mailservers in order of preference.
    """
    result = []
    severity = WARNING if single_points else ERROR
    seats = values.get('mail_seats')
    mailservers = groups.get('mailservers', [])
    if seats is not None and not seats:
        result.append(finding('mail_seats', 'the list is empty', 'a few seats for each mailserver (four, say)',
                              'add seats, because users are spread over mailservers by them'))
    if seats and not mailservers:
        result.append(finding('mail_seats', f"{enumerate_names([seat['name'] for seat in seats])} have no mail server",
                              'mailservers that can hold them', 'add hosts to the group mailservers'))
    if seats and len(seats) < len(mailservers):
        result.append(finding('mail_seats', f'{len(seats)} seats for {len(mailservers)} mailservers', 'at least one for each mailserver, better four',
                              'add seats, or some mailservers serve no users', severity=WARNING))
    for seat in seats or []:
        place = f"mail_seats ({seat['name']})"
        if 'holders' not in seat or not mailservers:
            continue
        if not seat['holders']:
            result.append(finding(place, 'it has no mail server', 'at least two mailservers', "name them, or leave 'holders' out"))
        if len(seat['holders']) == 1 and not one_machine:
            result.append(finding(place, f"{seat['holders'][0]} is its only mail server", 'at least two, so that one can fail',
                                  'name a second mailserver', severity=severity))
        result += _no_mailservers(place, 'its primary or replica', seat['holders'], mailservers)
    return result


def check_further_copies(groups: dict[str, list[str]], values: dict[str, Any], replicated: bool) -> list[dict[str, Any]]:
    """Check the ``further_copies`` of the seats."""
    seats = [seat for seat in values.get('mail_seats') or [] if seat.get('further_copies')]
    if seats and not replicated:
        return [finding('mail_seats', f"further_copies of {enumerate_names([seat['name'] for seat in seats])}, but the mailservers share one store",
                        'them with mail_store_strategy: replicated only', 'leave them out')]
    return [found for seat in seats
            for found in _no_mailservers(f"mail_seats ({seat['name']})", 'its additional replica', seat['further_copies'], groups.get('mailservers', []))]


def _no_mailservers(place: str, what: str, names: list[str], mailservers: list[str]) -> list[dict[str, Any]]:
    close = {name: nearest(name, mailservers) for name in names if mailservers and name not in mailservers}
    return [finding(place, f'{what} {show(name)} is no mailserver', f'hosts out of {enumerate_names(mailservers)}',
                    f'write {meant}' if meant else 'name one of them') for name, meant in close.items()]
