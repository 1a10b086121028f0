# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""A valid inventory of a firewall pair."""

from __future__ import annotations


def good():
    """Hosts, groups and site variables of a site with two Linux firewalls."""
    hosts = {
        name: {
            'groups': ['firewalls', 'site_a'],
            'ansible_host': f'198.51.100.{number}',
            'mail_firewall_addresses': {
                'wan': f'203.0.113.{number}',
                'dmz': f'192.0.2.{number}',
                'sync': f'172.16.0.{number}',
            },
        }
        for name, number in (('fw1', 3), ('fw2', 4))
    }
    hosts['lb1'] = {
        'groups': ['loadbalancers', 'site_a'],
        'ansible_host': '198.51.100.11',
        'mail_address': '192.0.2.11',
    }
    zones = [
        {
            'name': 'wan',
            'internet': True,
            'interface': 'wan0',
            'vrid': 11,
            'virtual': ['203.0.113.2/24'],
            'neighbours': ['203.0.113.1', '203.0.113.9'],
        },
        {
            'name': 'dmz',
            'networks': ['192.0.2.0/24'],
            'interface': 'dmz0',
            'vrid': 12,
            'virtual': ['192.0.2.2/24'],
            'neighbours': ['192.0.2.11', '192.0.2.12'],
        },
        {'name': 'management', 'networks': ['198.51.100.0/24'], 'interface': 'eth0'},
    ]
    values = {
        'mail_firewall_platform': 'linux',
        'mail_firewall': {'sync_interface': 'sync0', 'zones': zones},
        'mail_service_vips': [{'name': 'vip1', 'address': '192.0.2.101', 'vrid': 51}],
        'mail_seats': [{'name': 'seat01', 'address': '192.0.2.201', 'vrid': 101}],
    }
    return hosts, {'firewalls': ['fw1', 'fw2'], 'loadbalancers': ['lb1']}, values
