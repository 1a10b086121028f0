# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What roles register is put together for each node, and refused where nobody would understand it."""

from __future__ import annotations

import pytest

from ansible_collections.mail.ha.plugins.plugin_utils._health import registers

REGISTERS = {
    '__tls_registers': [
        {
            'groups': ['nodes'],
            'commands': [{'name': 'certificates', 'argv': ['check']}],
            'drift': {'subjects': ['kernel'], 'packages': ['openssl']},
        },
        {'groups': ['loadbalancers', 'databases'], 'checks': {'certificates': {'endpoints': ['a'], 'timeout': 3}}},
    ],
    '__calendar_registers': [
        {
            'groups': ['monitors'],
            'commands': [{'name': 'calendar', 'argv': ['ask']}],
            'checks': {'certificates': {'endpoints': ['b']}, 'vrrp': {}},
            'drift': {'packages': ['calendar'], 'map_keys': []},
        },
    ],
}
GROUPS = {'monitors': ['ops1'], 'loadbalancers': ['lb1', 'ops1'], 'all': ['lb1', 'ops1', 'outside']}


def test_a_node_is_asked_what_is_registered_for_its_groups():
    nodes = {
        'lb1': {'groups': ['loadbalancers']},
        'ops1': {'groups': ['monitors']},
        'mail1': {'groups': ['mailservers']},
    }
    assert {host: node['checks'] for host, node in registers.with_checks(nodes, REGISTERS).items()} == {
        'lb1': ['node', 'certificates'],
        'ops1': ['node', 'vrrp', 'certificates'],
        'mail1': ['node'],
    }
    assert registers.registered(REGISTERS, 'commands', ['nodes', 'site_a']) == [
        {'name': 'certificates', 'argv': ['check']}
    ]
    assert registers.registered(REGISTERS, 'checks', ['nodes', 'mailservers']) == {}


def test_what_several_roles_register_for_a_node_is_put_together():
    checks = registers.registered(REGISTERS, 'checks', ['nodes', 'monitors', 'databases'])
    assert checks == {'certificates': {'endpoints': ['a', 'b'], 'timeout': 3}, 'vrrp': {}}
    assert [command['name'] for command in registers.registered(REGISTERS, 'commands', ['nodes', 'monitors'])] == [
        'certificates',
        'calendar',
    ]


def test_drift_compares_those_for_whom_something_is_registered():
    assert registers.drift_groups(REGISTERS, GROUPS) == {'nodes': ['lb1', 'ops1'], 'monitors': ['ops1']}
    assert registers.registered(REGISTERS, 'drift', ['nodes']) == {
        'subjects': ['kernel', 'packages'],
        'packages': ['openssl'],
    }
    assert registers.registered(REGISTERS, 'drift', ['monitors']) == {
        'subjects': ['packages', 'maps'],
        'packages': ['calendar'],
        'map_keys': [],
    }


@pytest.mark.parametrize(
    'entry, sentence',
    [
        (
            {'groups': ['monitor']},
            "__x_registers: found the group 'monitor', expected only nodes, loadbalancers, mailservers, databases, monitors and backups; "
            "rename it to 'monitors', or remove it.",
        ),
        (
            {'checks': {}},
            "__x_registers: found {'checks': {}}, expected an entry with groups; say which nodes it is about.",
        ),
        ('nodes', "__x_registers: found 'nodes', expected an entry with groups; say which nodes it is about."),
        (
            {'groups': ['nodes'], 'drifts': {}},
            "__x_registers: found the key 'drifts', expected only groups, enabled, checks, commands, drift, scrape and alerts; "
            "rename it to 'drift', or remove it.",
        ),
        (
            {'groups': ['nodes'], 'checks': {'haproxy': {'sockt': ''}}},
            "__x_registers, haproxy: found the option 'sockt', expected only socket; rename it to 'socket', or remove it.",
        ),
        (
            {'groups': ['nodes'], 'commands': [{'name': 'x', 'argv': [], 'expect': ''}]},
            "__x_registers, commands: found the key 'expect', expected only name, argv, expected, remedy and "
            "environment; rename it to 'expected', or remove it.",
        ),
        (
            {'groups': ['nodes'], 'commands': [{'name': 'x'}]},
            "__x_registers, commands: found a command without 'argv', expected name and argv; add it.",
        ),
        (
            {'groups': ['nodes'], 'drift': {'package': []}},
            "__x_registers, drift: found the option 'package', expected only subjects, packages, sysctl_files, map_keys, "
            "endpoints and own_certificates; rename it to 'packages', or remove it.",
        ),
        (
            {'groups': ['nodes'], 'checks': {'certificates': {'timeout': 5}}},
            "__x_registers, certificates: found the option 'timeout', expected it in __tls_registers alone; leave it out of one of them.",
        ),
    ],
    ids=lambda value: None if isinstance(value, str) else str(value)[:40],
)
def test_a_bad_registration_has_one_sentence(entry, sentence):
    assert registers.problems({**REGISTERS, '__x_registers': [entry]}) == [sentence]


@pytest.mark.parametrize('check', ['node', 'firewall', 'patrono'])
def test_checks_that_cannot_be_registered(check):
    (sentence,) = registers.problems({'__x_registers': [{'groups': ['nodes'], 'checks': {check: {}}}]})
    assert sentence.startswith(f"__x_registers: found the check '{check}', expected only maintenance, vrrp, ")


def test_a_subject_that_nobody_knows():
    (sentence,) = registers.problems({'__x_registers': [{'groups': ['nodes'], 'drift': {'subjects': ['kernal']}}]})
    assert (
        sentence.startswith("__x_registers, drift: found the subject 'kernal', expected only ")
        and "; rename it to 'kernel'" in sentence
    )


def test_scrape_jobs_name_each_host_once_and_omit_jobs_without_hosts():
    entries = [
        {'groups': ['nodes'], 'scrape': [{'job': 'everywhere'}]},
        {'groups': ['databases'], 'scrape': [{'job': 'etcd'}]},
        {'groups': ['backups'], 'scrape': [{'job': 'unused'}]},
    ]
    groups = {'mailservers': ['b', 'a'], 'databases': ['b'], 'firewalls': ['f']}
    assert registers.scrape_jobs({'__x_registers': entries}, groups) == {'etcd': ['b'], 'everywhere': ['a', 'b']}
