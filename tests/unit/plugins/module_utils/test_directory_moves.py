# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

import copy
import time

import pytest

from ansible_collections.mail.ha.plugins.module_utils._directory import addresses, directory, directory_moves


def account(mailbox, **more):
    return {'password': '{X}x', 'quota_bytes': 5, 'seat': 'seat01', 'enabled': True, 'mailbox': mailbox, **more}


CURRENT = {
    'seats': ['seat01', 'seat02'],
    'domains': {'a.test': {'catch_all': None, 'enabled': True}, 'b.test': {'catch_all': None, 'enabled': True}},
    'accounts': {
        'anna@a.test': account('a.test/anna', forward=['x@elsewhere.example']),
        'ben@a.test': account('a.test/ben+2'),
    },
    'aliases': {'info@a.test': {'destinations': ['anna@a.test']}, 'smith@a.test': {'destinations': ['anna@a.test']}},
    'mailboxes': {
        'a.test/ben+3': {'address': 'ben@a.test', 'kept': True},
        'a.test/ben': {'address': 'ben@a.test', 'kept': True},
        'a.test/dora': {'address': 'dora@a.test', 'kept': True},
    },
}
RENAME = {'address': 'smith@a.test', 'renamed_from': 'anna@a.test'}


def plan(accounts, current=None, **lists):
    """Changes and errors; and whom the changes disturb."""
    before = copy.deepcopy(current or CURRENT)
    changes, errors = directory.plan(before, {'accounts': accounts, **lists})
    assert before == (current or CURRENT), 'plan() changed its input'
    return changes, errors, [] if errors else directory_moves.disturbed(before, changes)


def after(changes, kind='account'):
    return {change['name']: change['after'] for change in changes if change['kind'] == kind}


# ---- another address -----------------------------------------------------------------------------------------------------


def test_all_stays_when_an_account_is_renamed_and_the_old_address_leads_to_it():
    changes, errors, disturbed = plan([RENAME])
    assert errors == []
    # The alias that had the new address led to the old one; a trigger refuses an account beside it.
    assert [(change['kind'], change['name'], change['after']) for change in changes] == [
        ('alias', 'smith@a.test', None),
        ('account', 'smith@a.test', {'address': 'smith@a.test'}),
        ('alias', 'anna@a.test', {'destinations': ['smith@a.test'], 'login': True}),
    ]
    assert directory.statements(changes[1]) == [
        ('UPDATE mail.accounts SET address = %s WHERE address = %s', ('smith@a.test', 'anna@a.test'))
    ]
    assert disturbed == [
        {'address': 'anna@a.test', 'mailbox': 'a.test/anna', 'new_address': 'smith@a.test', 'seat': 'seat01'}
    ]


def renamed(current=None):
    """The directory after RENAME."""
    state = copy.deepcopy(current or CURRENT)
    state['accounts']['smith@a.test'] = state['accounts'].pop('anna@a.test')
    state['aliases'] = {
        'info@a.test': {'destinations': ['anna@a.test']},
        'anna@a.test': {'destinations': ['smith@a.test'], 'login': True},
    }
    return state


def test_a_list_keeps_the_entry_and_a_second_run_changes_nothing():
    assert plan([RENAME], renamed()) == ([], [], [])
    # Also where somebody new has the old address.
    state = renamed()
    del state['aliases']['anna@a.test']
    state['accounts']['anna@a.test'] = account('a.test/anna+2')
    assert plan([RENAME], state) == ([], [], [])


def test_the_old_address_goes_to_somebody_else_at_once():
    changes, errors, disturbed = plan([RENAME, {'address': 'anna@a.test', 'password_hash': '{SSHA512}' + 'a' * 96}])
    assert errors == []
    assert 'mailbox' not in after(changes)['anna@a.test'], 'the database gives a new one'
    assert [change['before'] for change in changes if change['name'] == 'anna@a.test'] == [None]
    assert after(changes, 'alias') == {'smith@a.test': None}
    assert [entry['new_address'] for entry in disturbed] == ['smith@a.test']


def test_the_old_address_ends_if_that_is_wanted():
    changes, errors, _disturbed = plan(
        [{**RENAME, 'keep_old_address': False}], aliases=[{'address': 'info@a.test', 'destinations': ['smith@a.test']}]
    )
    assert errors == []
    assert 'anna@a.test' not in after(changes, 'alias')
    _changes, errors, _disturbed = plan([{**RENAME, 'keep_old_address': False}])
    assert "alias info@a.test delivers to 'anna@a.test', which is neither" in errors[0]


def test_who_is_renamed_twice_logs_in_with_the_first_name_too():
    changes, errors, _disturbed = plan([{'address': 'jones@b.test', 'renamed_from': 'smith@a.test'}], renamed())
    assert errors == []
    assert after(changes, 'alias') == {
        name: {'destinations': ['jones@b.test'], 'login': True} for name in ('anna@a.test', 'smith@a.test')
    }


def test_nobody_logs_in_with_an_alias_that_leads_elsewhere_now():
    changes, _errors, _disturbed = plan(
        [], renamed(), aliases=[{'address': 'anna@a.test', 'destinations': ['ben@a.test']}]
    )
    assert after(changes, 'alias') == {'anna@a.test': {'destinations': ['ben@a.test']}}
    assert plan([], renamed(), aliases=[{'address': 'anna@a.test', 'destinations': ['smith@a.test']}]) == ([], [], [])


def test_a_chain_is_done_from_its_end_and_only_once():
    chain = [
        {'address': 'ben@a.test', 'renamed_from': 'anna@a.test'},
        {'address': 'carl@a.test', 'renamed_from': 'ben@a.test'},
    ]
    changes, errors, disturbed = plan(chain)
    assert errors == []
    assert [(change['renamed_from'], change['name']) for change in changes if change.get('renamed_from')] == [
        ('ben@a.test', 'carl@a.test'),
        ('anna@a.test', 'ben@a.test'),
    ]
    assert [(entry['address'], entry['mailbox']) for entry in disturbed] == [
        ('ben@a.test', 'a.test/ben+2'),
        ('anna@a.test', 'a.test/anna'),
    ]
    state = copy.deepcopy(CURRENT)
    state['accounts'] = {
        'ben@a.test': account('a.test/anna', forward=['x@elsewhere.example']),
        'carl@a.test': account('a.test/ben+2'),
    }
    state['aliases'] = {}
    assert plan(chain, state) == ([], [], [])


@pytest.mark.parametrize(
    ('accounts', 'part'),
    [
        (
            [{'address': 'smith@b.test', 'renamed_from': 'ana@a.test'}],
            'there is no account ana@a.test that could be renamed',
        ),
        ([{'address': 'ben@a.test', 'renamed_from': 'anna@a.test', 'password_hash': '{X}x'}], 'ben@a.test: '),
        (
            [
                {'address': 'ben@a.test', 'renamed_from': 'anna@a.test'},
                {'address': 'anna@a.test', 'renamed_from': 'ben@a.test'},
            ],
            'are to swap addresses',
        ),
        ([{'address': 'smith@c.test', 'renamed_from': 'anna@a.test'}], "the domain 'c.test' does not exist"),
        ([{'address': 'info@a.test', 'renamed_from': 'ben@a.test'}], 'there is an alias of that address'),
    ],
)
def test_what_cannot_be_renamed(accounts, part):
    _changes, errors, _disturbed = plan(accounts)
    assert any(part in sentence for sentence in errors), errors


def test_two_people_are_not_one():
    state = copy.deepcopy(CURRENT)
    state['accounts']['smith@b.test'] = account('b.test/smith')
    _changes, errors, _disturbed = plan([{'address': 'smith@b.test', 'renamed_from': 'anna@a.test'}], state)
    assert errors == [
        'account smith@b.test: it exists, and so does anna@a.test, whose new address it is to be; remove one of the two, '
        'or take renamed_from out'
    ]


def test_a_directory_that_is_made_anew_takes_the_list_as_it_is():
    empty = {**CURRENT, 'accounts': {}, 'aliases': {}, 'mailboxes': {}}
    changes, errors, disturbed = plan([{**RENAME, 'password_hash': '{SSHA512}' + 'a' * 96}], empty)
    assert errors == [] and disturbed == []
    assert list(after(changes)) == ['smith@a.test']


# ---- a mailbox that comes back -------------------------------------------------------------------------------------------


def test_the_last_mailbox_of_an_address_comes_back_once():
    changes, errors, disturbed = plan([{'address': 'ben@a.test', 'mailbox': 'previous'}])
    assert errors == []
    assert after(changes)['ben@a.test']['mailbox'] == 'a.test/ben+3'
    assert disturbed[0]['mailbox'] == 'a.test/ben+2'
    state = copy.deepcopy(CURRENT)
    state['accounts']['ben@a.test']['mailbox'] = 'a.test/ben+3'
    state['mailboxes'] = {
        'a.test/ben+2': {'address': 'ben@a.test', 'kept': True},
        'a.test/ben+3': {'address': 'ben@a.test', 'kept': False},
    }
    assert plan([{'address': 'ben@a.test', 'mailbox': 'previous'}], state) == ([], [], [])


def test_the_mailbox_that_comes_back_is_named_for_the_replicator():
    _changes, _errors, disturbed = plan([{'address': 'ben@a.test', 'mailbox': 'previous'}])
    assert disturbed[0]['new_mailbox'] == 'a.test/ben+3'


@pytest.mark.parametrize('was_enabled', [True, False])
def test_the_mail_of_a_disabled_account_moves_with_its_seat(was_enabled):
    state = copy.deepcopy(CURRENT)
    state['accounts']['ben@a.test'].update(seat='seat01', enabled=was_enabled)
    _changes, _errors, disturbed = plan([{'address': 'ben@a.test', 'seat': 'seat02', 'enabled': False}], state)
    assert (disturbed[0]['seat'], disturbed[0]['storage_seat']) == (None, 'seat02')


def test_a_new_account_gets_the_seat_that_has_its_mailbox():
    state = copy.deepcopy(CURRENT)
    state['mailboxes']['a.test/dora']['seat'] = 'seat01'
    entry = {'address': 'dora@a.test', 'mailbox': 'previous', 'password_hash': '{SSHA512}' + 'a' * 96}
    assert after(plan([entry], state)[0])['dora@a.test']['seat'] == 'seat01'
    assert directory_moves.misplaced(state, plan([entry], state)[0]) == []
    [error] = directory_moves.misplaced(state, plan([{**entry, 'seat': 'seat02'}], state)[0])
    assert 'found seat seat02, expected seat01' in error


def test_any_removed_mailbox_can_be_named():
    changes, errors, disturbed = plan(
        [{'address': 'eve@b.test', 'mailbox': 'a.test/dora', 'password_hash': '{SSHA512}' + 'a' * 96}]
    )
    assert errors == [] and disturbed == [], 'nobody uses it'
    assert after(changes)['eve@b.test']['mailbox'] == 'a.test/dora'
    assert directory.describe(changes[0])['after']['mailbox'] == 'a.test/dora'
    assert plan([{'address': 'ben@a.test', 'mailbox': 'a.test/ben+2'}]) == ([], [], [])


@pytest.mark.parametrize(
    ('accounts', 'part'),
    [
        (
            [{'address': 'anna@a.test', 'mailbox': 'previous'}],
            'there is no earlier mailbox of this address to be given back. See mail.removed_mailboxes',
        ),
        (
            [{'address': 'ben@a.test', 'mailbox': 'a.test/anna'}],
            "there is no removed mailbox 'a.test/anna' to be given back; there is a.test/ben+3, a.test/ben.",
        ),
        (
            [{'address': address, 'mailbox': 'a.test/dora'} for address in ('anna@a.test', 'ben@a.test')],
            "there is no removed mailbox 'a.test/dora'",
        ),
    ],
)
def test_what_cannot_come_back(accounts, part):
    _changes, errors, _disturbed = plan(accounts)
    assert len(errors) == 1 and part in errors[0]


# ---- whom changes disturb ------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ('lists', 'expected'),
    [
        ({'accounts': [{'address': 'anna@a.test', 'seat': 'seat02'}]}, [('anna@a.test', 'seat02')]),
        ({'accounts': [{'address': 'anna@a.test', 'enabled': False}]}, [('anna@a.test', None)]),
        (
            {
                'accounts': [{'address': 'anna@a.test', 'state': 'absent'}],
                'aliases': [
                    {'address': 'info@a.test', 'state': 'absent'},
                    {'address': 'smith@a.test', 'state': 'absent'},
                ],
            },
            [('anna@a.test', None)],
        ),
        ({'domains': [{'name': 'a.test', 'enabled': False}]}, [('anna@a.test', None), ('ben@a.test', None)]),
        (
            {
                'accounts': [
                    {
                        'address': 'anna@a.test',
                        'quota': '9GB',
                        'forward': [],
                        'send_as': ['x@a.test'],
                        'password_hash': '{SSHA512}' + 'b' * 96,
                    }
                ]
            },
            [],
        ),
        ({'aliases': [{'address': 'new@a.test', 'destinations': ['anna@a.test']}]}, []),
    ],
)
def test_whose_sessions_end(lists, expected):
    _changes, errors, disturbed = plan(lists.pop('accounts', []), **lists)
    assert errors == []
    assert [(entry['address'], entry['seat']) for entry in disturbed] == expected


def test_who_could_not_log_in_is_not_disturbed_by_being_let_in():
    state = copy.deepcopy(CURRENT)
    state['accounts']['ben@a.test']['enabled'] = False
    changes, errors, disturbed = plan([{'address': 'ben@a.test', 'enabled': True}], state)
    assert changes and errors == [] and disturbed == []


def test_thousands_of_unchanged_accounts_cost_little():
    """What is new in each run is looked at once for each account: 2000 take a few hundredths of a second, and a minute would mean a loop in a loop."""
    state = {
        **CURRENT,
        'aliases': {},
        'accounts': {f'u{number}@a.test': account(f'a.test/u{number}') for number in range(2000)},
    }
    wanted = [{'address': address, 'renamed_from': f'old-{address}', 'quota': 5} for address in state['accounts']]
    begun = time.process_time()
    assert plan(wanted, state) == ([], [], [])
    assert time.process_time() - begun < 5


# ---- entries -------------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ('entry', 'part'),
    [
        ({'renamed_from': 'Anna@a.test'}, 'renamed_from '),
        ({'renamed_from': 'x@a.test'}, 'renamed_from is its own address'),
        ({'renamed_from': 'y@a.test', 'keep_old_address': 'no'}, "keep_old_address must be true or false, found 'no'"),
        ({'keep_old_address': False}, 'name it in renamed_from'),
        ({'mailbox': '../../etc'}, "mailbox '../../etc' is none"),
        ({'mailbox': True}, 'mailbox True is none'),
    ],
)
def test_entries_are_checked_before_anything_is_touched(entry, part):
    domains, accounts = [{'name': 'a.test'}], [{'address': 'x@a.test', **entry}]
    told = addresses.check_directory(domains, accounts, [])
    assert len(told) == 1 and part in told[0] and told[0].startswith('mail_accounts[0] (x@a.test)')


def test_aliases_of_a_list_may_lead_to_the_old_address():
    domains = [{'name': 'a.test', 'catch_all': 'anna@a.test'}]
    aliases = [{'address': 'info@a.test', 'destinations': ['anna@a.test']}]
    assert addresses.check_directory(domains, [RENAME], aliases) == []
    assert len(addresses.check_directory(domains, [{**RENAME, 'keep_old_address': False}], aliases)) == 2
    twice = [RENAME, {'address': 'z@a.test', 'renamed_from': 'anna@a.test'}]
    assert addresses.check_directory(domains, twice, aliases) == [
        "mail_accounts: 'anna@a.test' is in renamed_from of two accounts; keep it where it belongs"
    ]
