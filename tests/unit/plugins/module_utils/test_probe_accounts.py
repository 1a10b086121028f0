# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

from unittest import mock

import pytest

from ansible_collections.mail.ha.plugins.module_utils._directory import directory, passwords, probe_accounts
from ansible_collections.mail.ha.plugins.modules import mail_directory_schema

ADDRESS = 's1@probe.test'
MARKED = probe_accounts.marked_hash(ADDRESS, 'secret')
OF_A_USER = passwords.make_hash('her own', 'SSHA512')
ROLE = directory.as_probes(
    {'domains': [{'name': 'probe.test'}], 'accounts': [{'address': ADDRESS, 'password': 'secret', 'seat': 's1'}]}
)


def state(stored, seat='s1'):
    return {
        'seats': ['s1', 's2'],
        'domains': {'probe.test': {'catch_all': 'anna@elsewhere.example', 'enabled': True}},
        'accounts': {ADDRESS: {'password': stored, 'quota_bytes': 2**30, 'seat': seat, 'enabled': True}}
        if stored
        else {},
        'aliases': {},
    }


def test_the_mark_is_a_valid_hash_and_belongs_to_one_address():
    assert passwords.verify('secret', MARKED) and probe_accounts.is_probe(ADDRESS, MARKED)
    assert not probe_accounts.is_probe('anna@probe.test', MARKED)
    assert not any(probe_accounts.is_probe(ADDRESS, stored) for stored in (OF_A_USER, None, '{SSHA512}x', '{X}x'))


@pytest.mark.parametrize(
    'stored',
    [None, passwords.make_hash('secret', 'SSHA512', salt='unmarked'), probe_accounts.marked_hash(ADDRESS, 'old')],
)
def test_the_role_creates_or_repairs_its_account_and_leaves_the_domain_alone(stored):
    [change], errors = directory.plan(state(stored, 's2'), ROLE)
    assert (change['after']['password'], change['after']['seat'], errors) == (MARKED, 's1', [])
    assert directory.plan(state(MARKED), ROLE) == ([], [])


def test_the_role_does_not_take_over_the_account_of_a_user():
    changes, [error] = directory.plan(state(OF_A_USER), ROLE)
    assert not changes and 'with its own password' in error


def test_a_probe_account_stays_on_its_seat():
    move = {'accounts': [{'address': ADDRESS, 'seat': 's2'}]}
    assert 'leave it on its seat' in directory.plan(state(MARKED), move)[1][0]
    assert not directory.plan(state(OF_A_USER), move)[1]


def test_only_a_marked_account_is_deleted_with_its_seat():
    cursor = mock.MagicMock()
    cursor.fetchall.side_effect = [[], [], [(ADDRESS, MARKED, 's1'), ('s2@probe.test', OF_A_USER, 's2')], []]
    assert mail_directory_schema.present_contents(cursor)[3] == {ADDRESS: 's1'}
