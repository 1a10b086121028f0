# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Mailboxes that the ledger can send to."""

from __future__ import annotations

import pytest

from ansible_collections.mail.ha.plugins.plugin_utils._operations import ledger_accounts

DOMAINS = [{'name': 'alpha.test'}, {'name': 'off.test', 'enabled': False}, {'name': 'gone.test', 'state': 'absent'}]
ACCOUNTS = [
    {'address': 'anna@alpha.test', 'state': 'present', 'enabled': True, 'quota': None},
    {'address': 'tiny@alpha.test', 'quota': '1MB'},
    {'address': 'own@alpha.test', 'password': 'secret'},
    {'address': 'left@alpha.test', 'state': 'absent'},
    {'address': 'ill@alpha.test', 'enabled': 'no'},
    {'address': 'ben@off.test'},
    {'address': 'cora@gone.test'},
]


def refusals(chosen, *without_password):
    return ledger_accounts.refusals(chosen, ACCOUNTS, DOMAINS, without_password, '/secrets/accounts')


def test_who_takes_mail():
    assert ledger_accounts.usable(ACCOUNTS, DOMAINS) == ['anna@alpha.test']
    assert refusals(['anna@alpha.test']) == []


@pytest.mark.parametrize(
    'address, reason',
    [
        ('left@alpha.test', 'mail_accounts has it with state: absent'),
        ('ill@alpha.test', 'mail_accounts has it with enabled: false'),
        ('ben@off.test', 'mail_domains has off.test with enabled: false'),
        ('cora@gone.test', 'mail_domains has gone.test with state: absent'),
    ],
)
def test_who_does_not_is_named_once(address, reason):
    assert refusals(['anna@alpha.test', address], address) == [
        f'{address} takes no mail, for {reason}; name other accounts.'
    ]


def test_other_reasons():
    assert refusals(['anna@alpha.test'], 'anna@alpha.test') == [
        'No password is kept for anna@alpha.test in /secrets/accounts; run mail.ha.accounts first, or name other accounts.'
    ]
    assert 'There is no account to send to' in refusals([])[0]
    assert "found 'anna@alpha.test', expected a list of addresses" in refusals('anna@alpha.test')[0]


def test_a_probe_takes_accounts_with_a_quota_or_a_password_last():
    unsuitable = [
        {'address': 'hash@alpha.test', 'password_hash': '{PLAIN}x'},
        {'address': 'away@alpha.test', 'forward': ['anna@alpha.test']},
    ]
    assert ledger_accounts.for_probe(unsuitable + ACCOUNTS[::-1], DOMAINS) == [
        'anna@alpha.test',
        'own@alpha.test',
        'tiny@alpha.test',
    ]
