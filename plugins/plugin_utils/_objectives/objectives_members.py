# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the objectives come to at a site that has too few nodes of a kind: what nobody takes over lasts until it is back. Pure."""

from __future__ import annotations

from ansible_collections.mail.ha.plugins.plugin_utils._objectives import objectives_layout, second_site
from ansible_collections.mail.ha.plugins.plugin_utils._topology.topology import is_one_machine

# {fault: groups that lose a member}. Not among these: planned work, what takes no address away, and what hits all.
LOSES = {
    'firewall-killed': ['firewalls'],
    'firewall-power-off': ['firewalls'],
    'firewall-paused': ['firewalls'],
    'firewall-cut': ['firewalls'],
    'firewall-uplink-cut': ['firewalls'],
    'loadbalancer-killed': ['loadbalancers'],
    'loadbalancer-power-off': ['loadbalancers'],
    'loadbalancer-cut': ['loadbalancers'],
    'haproxy-killed': ['loadbalancers'],
    'haproxy-frozen': ['loadbalancers'],
    # Mailservers are databases too at most sites, and the lost one is the leader.
    'mailserver-killed': ['mailservers', 'databases'],
    'mailserver-power-off': ['mailservers', 'databases'],
    'mailserver-cut': ['mailservers', 'databases'],
    'mailserver-paused': ['mailservers', 'databases'],
    'postfix-killed': ['mailservers'],
    'postfix-frozen': ['mailservers'],
    'queue-journal-frozen': ['mailservers'],
    'rspamd-killed': ['mailservers'],
    'rspamd-frozen': ['mailservers'],
    'dovecot-killed': ['mailservers'],
    'dovecot-frozen': ['mailservers'],
    'store-not-writable': ['mailservers'],
    'postgresql-leader-killed': ['databases'],
    'postgresql-leader-cut': ['mailservers', 'databases'],
}
# Seconds beyond the failure itself that a drill may see: a machine that has to boot.
GRACE = 60.0
INTERNET_FAULTS = ('rspamd-', 'valkey-', 'unbound-', 'postsrsd-')
# A site of one machine has no other disk and no other member of etcd, and some faults need several nodes.
_STOPS_ALONE = (*objectives_layout.MACHINE_FAULTS, 'disk-full', 'disk-hung')
_NEVER_ALONE = ('two-of-three-cut', 'postgresql-switchover', 'mailserver-packet-loss')


def of_site(
    derived: dict,
    groups: dict[str, list[str]],
    public_addresses: bool = False,
    internet: bool = True,
    other_site: dict | None = None,
) -> dict:
    """The objectives as they are at this site.

    :param derived: what ``objectives.derive`` returns
    :param groups: hosts of each group of the inventory
    :param public_addresses: whether clients use the load balancers' own addresses, which do not move
    :param internet: whether the site has the daemons of Internet mail
    :param other_site: with mail_sites ``{witnessed, ttl}``, see ``second_site.site_lost``
    :returns: the same, where a failure that nobody takes over is ``exceeded`` and has no end by itself (``worst`` None); those of
        firewalls are left out where the inventory has none
    """
    failures, is_alone = [], bool(other_site) and is_one_machine(groups)
    for failure in objectives_layout.of_layout(derived['failures'], groups, public_addresses):
        if failure['fault'].startswith('firewall-') and not groups.get('firewalls'):
            continue
        if failure['fault'].startswith(INTERNET_FAULTS) and not internet:
            continue
        if other_site and failure['fault'] == 'site-lost':
            failures.append(second_site.site_lost(failure, derived['objectives'], **other_site))
            continue
        if is_alone and failure['fault'] in _NEVER_ALONE:
            continue
        loses = LOSES.get(failure['fault'], [])
        is_etcd = (failure['fault'], failure['service']) == ('etcd-member-killed', 'directory_write')
        if is_alone and (is_etcd or failure['fault'] in _STOPS_ALONE):
            loses = ['mailservers', 'databases']
        short = [group for group in loses if len(groups.get(group) or []) < _needed(group, failure['service'])]
        lasting = _lasting(short[0], failure['service'], groups) if short else {}
        if lasting and is_alone and failure['fault'] in objectives_layout.MACHINE_FAULTS:
            lasting['note'] = 'the site is this one machine; see site-lost'
        failures.append({**failure, **lasting})
    return {**derived, 'failures': failures}


def _needed(group: str, service: str) -> int:
    """How many nodes of a group it takes so that the service gets over the loss of one."""
    if service == 'directory_write':
        # etcd elects nobody without a majority, and two are none without each other. Who has no database loses no leader.
        return 3 if group == 'databases' else 0
    return 2


def _lasting(group: str, service: str, groups: dict[str, list[str]]) -> dict:
    """What such a failure is."""
    found = len(groups.get(group) or [])
    return {
        'worst': None,
        'terms': [],
        'verdict': 'exceeded',
        'grace': GRACE,
        'note': f'no node takes over until it is back; found {found} in {group}, expected {_needed(group, service)} or more',
    }
