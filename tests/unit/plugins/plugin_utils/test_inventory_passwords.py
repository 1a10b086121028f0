# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Passwords in mail_accounts that are valid, but probably not what their users will type."""

from __future__ import annotations

import pytest

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.accounts import check_accounts
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import WARNING


def findings(**keys):
    accounts = [{'address': 'anna@example.org', **keys}]
    return check_accounts({'mail_domains': [{'name': 'example.org'}], 'mail_accounts': accounts}, {}, None)


@pytest.mark.parametrize(
    'password, found',
    [
        (None, 'mail.ha.accounts generates one'),
        ('hunter\u00a02', 'invisible'),
        ('hunter\u200b2', 'invisible'),
        ('hunter\t2', 'invisible'),
        ('hunter2 ', 'ends with a space'),
        ('hunter2e\u0301', 'accent'),
    ],
)
def test_a_doubtful_password_gets_one_warning_that_does_not_quote_it(password, found):
    [finding] = findings(password=password)
    assert finding['severity'] == WARNING and found in finding['found'] and 'hunter' not in str(finding)


@pytest.mark.parametrize('keys', [{}, {'password': 'two words'}, {'password': 'caf\u00e9\U0001f511'}])
def test_other_passwords_get_none(keys):
    assert findings(**keys) == []
