# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Objectives of a site where no node takes over."""

from __future__ import annotations

import pytest

from ansible_collections.mail.ha.plugins.plugin_utils._objectives.objectives import derive
from ansible_collections.mail.ha.plugins.plugin_utils._objectives.objectives_failures import FAULTS
from ansible_collections.mail.ha.plugins.plugin_utils._objectives.objectives_members import LOSES, of_site

FULL = {
    'firewalls': ['fw1', 'fw2'],
    'loadbalancers': ['lb1', 'lb2'],
    'mailservers': ['m1', 'm2', 'm3'],
    'databases': ['m1', 'm2', 'm3'],
}
CLIENTS = {'smtp', 'submission', 'imap'}


def lasting(**groups):
    """{fault: services} of what no node takes over, and it alone is changed."""
    found = {}
    for item in of_site(derive({}), FULL | groups)['failures']:
        if item['note'].startswith('no node takes over'):
            assert item['worst'] is None and item['verdict'] == 'exceeded' and item['grace'] and not item['terms']
            found.setdefault(item['fault'], set()).add(item['service'])
        else:
            assert item in derive({})['failures']
    return found


def test_a_site_with_enough_nodes_is_what_was_derived():
    assert of_site(derive({}), FULL) == derive({})
    assert set(LOSES) <= set(FAULTS)


def test_one_balancer():
    found = lasting(loadbalancers=['lb1'])
    assert found == dict.fromkeys(
        ('loadbalancer-killed', 'loadbalancer-power-off', 'loadbalancer-cut', 'haproxy-killed', 'haproxy-frozen'),
        CLIENTS,
    )
    (note,) = {
        item['note']
        for item in of_site(derive({}), FULL | {'loadbalancers': ['lb1']})['failures']
        if item['fault'] in found
    }
    assert note == 'no node takes over until it is back; found 1 in loadbalancers, expected 2 or more'


def test_one_firewall_and_none():
    assert all(fault.startswith('firewall-') for fault in lasting(firewalls=['fw1']))
    assert lasting(firewalls=['fw1'])['firewall-killed'] == CLIENTS
    derived = derive({'rpo': {'queue': 0}})
    faults = {
        item['fault']
        for item in of_site(derived, {name: hosts for name, hosts in FULL.items() if name != 'firewalls'})['failures']
    }
    assert faults == {fault for fault in FAULTS if not fault.startswith('firewall-')}


def test_one_mailserver():
    found = lasting(mailservers=['m1'])
    assert found['mailserver-killed'] == CLIENTS, 'the directory has two more'
    assert found['postfix-killed'] == {'smtp', 'submission'} and 'postgresql-leader-killed' not in found


@pytest.mark.parametrize(
    'databases, services', [(['m1'], CLIENTS | {'directory_write'}), (['m1', 'm2'], {'directory_write'})]
)
def test_fewer_databases_than_a_majority_takes(databases, services):
    found = lasting(databases=databases)
    assert found['postgresql-leader-killed'] == found['mailserver-cut'] == services
    assert 'loadbalancer-killed' not in found
