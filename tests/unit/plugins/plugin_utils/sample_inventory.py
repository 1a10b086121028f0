# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""A valid inventory as the inventory check gets it, and functions that change it."""

from __future__ import annotations

import copy
import datetime

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.rules import check_inventory

VIP_OPTIONS = {
    'name': {'type': 'str', 'required': True},
    'address': {'type': 'str', 'required': True},
    'vrid': {'type': 'int', 'required': True, 'description': ['The VRRP number. More words.']},
    'prefers': {'type': 'str', 'required': True},
}
SEAT_OPTIONS = {
    **{name: VIP_OPTIONS[name] for name in ('name', 'address', 'vrid')},
    'holders': {'type': 'list', 'elements': 'str'},
    'further_copies': {'type': 'list', 'elements': 'str'},
}
NETWORK_OPTIONS = {'name': {'type': 'str', 'required': True}, 'cidr': {'type': 'str', 'required': True}}
SITE_OPTIONS = {
    'mail_service_name': {
        'type': 'str',
        'required': True,
        'description': 'Name of the service, as in mail.example.org.',
    },
    'mail_service_alternative_names': {'type': 'list', 'elements': 'str'},
    'mail_internal_domain': {'type': 'str', 'required': True},
    'mail_secrets_dir': {'type': 'path', 'required': True},
    'mail_networks': {'type': 'list', 'elements': 'dict', 'options': NETWORK_OPTIONS, 'required': True},
    'mail_admin_networks': {'type': 'list', 'elements': 'str', 'required': True},
    'mail_service_vips': {'type': 'list', 'elements': 'dict', 'options': VIP_OPTIONS, 'required': True},
    'mail_seats': {'type': 'list', 'elements': 'dict', 'options': SEAT_OPTIONS, 'required': True},
    'mail_nameservers': {'type': 'list', 'elements': 'str'},
    'mail_ntp_servers': {'type': 'list', 'elements': 'str'},
    'mail_domains': {'type': 'list', 'elements': 'dict'},
    'mail_accounts': {'type': 'list', 'elements': 'dict'},
    'mail_aliases': {'type': 'list', 'elements': 'dict'},
    'mail_allow_single_points': {'type': 'bool'},
    'mail_objectives': {
        'type': 'dict',
        'options': {
            'rto': {'type': 'dict', 'options': {'smtp': {'type': 'float'}, 'directory_write': {'type': 'float'}}},
            'rpo': {'type': 'dict', 'options': {'queue': {'type': 'str'}}},
        },
    },
    'mail_service_certificate_file': {'type': 'path'},
    'mail_service_certificate_key_file': {'type': 'path'},
    'mail_postmaster': {'type': 'str'},
    'mail_expected_accounts': {'type': 'int'},
    'mail_address': {'type': 'str', 'required': True},
    'mail_address6': {'type': 'str'},
}
ROLE_OPTIONS = {
    'postfix_message_size_limit': {'type': 'int'},
    'postfix_relay_password': {'type': 'int', 'no_log': True},
    'dovecot_level': {'type': 'str', 'choices': ['low', 'high']},
    'base_upgrades': {'type': 'bool'},
}
GROUPS = {
    'site_a': ['lb1', 'lb2', 'mail1', 'mail2', 'mail3', 'ops1'],
    'loadbalancers': ['lb1', 'lb2'],
    'mailservers': ['mail1', 'mail2', 'mail3'],
    'databases': ['mail1', 'mail2', 'mail3'],
    'monitors': ['ops1'],
    'backups': ['ops1'],
    'lab_infrastructure': ['outside'],
}
HASH = '{ARGON2ID}$argon2id$v=19$m=65536,t=3,p=1$c29tZXNhbHQ$RdescudvJCsgt3ub+b0dWRWJTmaaJObG'


def good():
    """A small site without a fault, as the action plugin would gather it."""
    groups = copy.deepcopy(GROUPS)
    numbers = {'lb1': 11, 'lb2': 12, 'mail1': 21, 'mail2': 22, 'mail3': 23, 'ops1': 31}
    hosts = {
        name: {
            'ansible_host': f'198.51.100.{number}',
            'mail_address': f'192.0.2.{number}',
            'mail_address6': f'2001:db8::{number}',
        }
        for name, number in numbers.items()
    }
    hosts['outside'] = {'ansible_host': '198.51.100.41'}
    for name, host in hosts.items():
        host['groups'] = [group for group, members in groups.items() if name in members]
    return {
        'hosts': hosts,
        'groups': groups,
        'values': {
            'mail_service_name': 'mail.example.org',
            'mail_service_alternative_names': ['imap.example.org'],
            'mail_internal_domain': 'nodes.example.org',
            'mail_secrets_dir': '/etc/site/secrets',
            'mail_networks': [
                {'name': 'management', 'cidr': '198.51.100.0/24'},
                {'name': 'dmz', 'cidr': '192.0.2.0/24'},
                {'name': 'dmz', 'cidr': '2001:db8::/64'},
            ],
            'mail_admin_networks': ['198.51.100.0/24'],
            'mail_service_vips': [
                {'name': 'vip1', 'address': '192.0.2.101', 'vrid': 51, 'prefers': 'lb1'},
                {'name': 'vip2', 'address': '192.0.2.102', 'vrid': 52, 'prefers': 'lb2'},
                {'name': 'vip1-v6', 'address': '2001:db8::101', 'vrid': 51, 'prefers': 'lb1'},
                {'name': 'vip2-v6', 'address': '2001:db8::102', 'vrid': 52, 'prefers': 'lb2'},
            ],
            'mail_seats': [
                {'name': f'seat{number:02}', 'address': f'192.0.2.{200 + number}', 'vrid': 100 + number}
                for number in range(1, 7)
            ],
            'mail_nameservers': ['192.0.2.53', '2001:db8::53'],
            'mail_ntp_servers': ['192.0.2.123', 'ntp.example.org'],
            'mail_domains': [{'name': 'example.org'}, {'name': 'example.net', 'catch_all': 'anna@example.org'}],
            'mail_accounts': [
                {'address': 'anna@example.org', 'quota': '1GB', 'seat': 'seat01', 'password_hash': HASH},
                {'address': 'ben@example.net'},
            ],
            'mail_aliases': [{'address': 'info@example.org', 'destinations': ['anna@example.org']}],
        },
        'variants': [],
        'defined': {
            'mail_service_name': {'hosts': sorted(hosts), 'origin': 'group_vars/all/site.yml:3'},
            'ansible_user': {'hosts': sorted(hosts), 'origin': ''},
            'rack': {'hosts': ['lb1'], 'origin': ''},
        },
        'differing': {},
        'unreadable': [],
        'exposed': [],
        'site_options': SITE_OPTIONS,
        'role_options': ROLE_OPTIONS,
        'role_values': [],
        'overrides': [],
        'closed_secret': '',
        'precedence': ['all_plugins_play', 'all_inventory'],
        'config_file': '/etc/ansible/ansible.cfg',
        'known': set(SITE_OPTIONS) | set(ROLE_OPTIONS) | {'lab_name', 'mail_ports', 'keepalived_advert_interval'},
        'prefixes': ['base_', 'dovecot_', 'lab_', 'mail_', 'postfix_'],
        'certificate': {},
        'now': datetime.datetime(2026, 1, 1, tzinfo=datetime.UTC),
        'certificate_days': 14,
        'missing_packages': {},
        'state_in_inventory': False,
    }


def change(path, value):
    """A change of one place: ``values.mail_seats.0.vrid``; ``del`` as value removes it, ``add:`` before the path appends."""

    def apply(data):
        *parents, last = [int(part) if part.isdigit() else part for part in path.split('.')]
        target = data
        for part in parents:
            target = target[part]
        if value == 'del':
            del target[last]
        else:
            target[last] = value

    return apply


def add(path, *values):
    """Append to a list."""

    def apply(data):
        target = data
        for part in path.split('.'):
            target = target[part]
        target.extend(copy.deepcopy(values))

    return apply


def both(*spoils):
    """Spoil in several ways at once."""

    def spoil(data):
        for one in spoils:
            one(data)

    return spoil


def regroup(**members):
    """Give groups other members; None removes a group. The groups of the hosts follow."""

    def apply(data):
        for group, names in members.items():
            if names is None:
                del data['groups'][group]
            else:
                data['groups'][group] = names
        for name, host in data['hosts'].items():
            host['groups'] = [group for group, names in data['groups'].items() if name in names]

    return apply


def define(name, hosts, origin=''):
    """Let the inventory define a variable."""
    return change(f'defined.{name}', {'hosts': hosts, 'origin': origin})


ALL = ['lb1', 'lb2', 'mail1', 'mail2', 'mail3', 'ops1', 'outside']


def sentences(data, severity):
    return [item['message'] for item in check_inventory(data) if item['severity'] == severity]
