# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the policy of the firewall pair would refuse is said with the inventory, and so is a resolver that cannot be asked."""

from __future__ import annotations

import pytest
from sample_firewalls import good

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.policy import CATALOGUE, check_policy

UDP = {'name': 'names', 'from': ['dmz'], 'to': ['any'], 'protocol': 'udp', 'ports': ['53']}
TCP = {'name': 'long answers about names', 'from': ['dmz'], 'to': ['any'], 'ports': ['53']}


def told(*rules, members=('fw1', 'fw2'), **changes):
    """Sentences about a pair with these rules, two mailservers behind it and a resolver on the Internet."""
    hosts, groups, values = good()
    hosts['mail1'] = {'groups': ['mailservers'], 'mail_address': '192.0.2.21'}
    groups.update(mailservers=['mail1'], firewalls=list(members))
    values['mail_firewall']['rules'] = list(rules)
    values.update(
        {
            'mail_nameservers': ['198.18.5.53'],
            'mail_admin_networks': ['198.51.100.0/24'],
            CATALOGUE: [{'name': 'outbound mail', 'from': ['mailservers'], 'to': ['any'], 'ports': [25]}],
        },
        **changes,
    )
    return [item['message'] for item in check_policy(hosts, groups, values)]


@pytest.mark.parametrize(
    'rules, changes',
    [
        ([UDP, TCP], {}),
        ([], {'mail_nameservers': []}),
        ([], {'mail_nameservers': ['192.0.2.53']}),  # in the same zone
        ([], {'members': []}),
        ([UDP], {'mail_nameservers': ['2001:db8::53']}),  # nobody has an address from which to ask it
    ],
)
def test_right(rules, changes):
    assert told(*rules, **changes) == []


@pytest.mark.parametrize(
    'rules, sentence',
    [
        (
            [UDP],
            'mail_firewall.rules: mailservers cannot ask 198.18.5.53 over TCP, expected port 53 open to it over UDP, and over TCP for large answers; '
            'add a rule.',
        ),
        (
            [],
            'mail_firewall.rules: mailservers cannot ask 198.18.5.53 over UDP and TCP, expected port 53 open to it over UDP, and over TCP for large answers; '
            'add a rule.',
        ),
        (
            [{**UDP, 'from': ['moon']}],
            "rule 'names': found 'moon' in \"from\", expected a zone (dmz, management, wan), a group of the inventory, an address or "
            'network, any, admin or all.',
        ),
    ],
)
def test_wrong(rules, sentence):
    assert told(*rules) == [sentence]
