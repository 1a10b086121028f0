# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Domains and addresses in upper case, with a final dot or in Unicode."""

from __future__ import annotations

import random

import pytest

from ansible_collections.mail.ha.plugins.filter import directory, probe
from ansible_collections.mail.ha.plugins.filter.spelling import domain_names
from ansible_collections.mail.ha.plugins.module_utils._directory import addresses, spelling
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.rules import check_inventory
from tests.unit.plugins.plugin_utils.sample_inventory import good

DOMAINS = [{'name': 'B\xdcCHER.example.', 'catch_all': 'Info@b\xfccher.example'}]
ACCOUNTS = [{'address': 'Anna@B\xfccher.Example', 'password': 'Keep This.', 'send_as': ['B@XN--BCHER-KVA.example']}]
ALIASES = [{'address': 'INFO@bu\u0308cher.example', 'destinations': ['anna@xn--bcher-kva.example.']}]
ANNA = 'anna@xn--bcher-kva.example'


@pytest.mark.parametrize(
    ('name', 'expected'),
    [
        ('Example.ORG.', 'example.org'),
        ('Fa\xdf.de', 'xn--fa-hia.de'),
        ('\u4f8b\u3048\u3002\uff2a\uff30\u3002', 'xn--r8jz45g.jp'),
        ('\u0392\u038c\u039b\u039f\u03a3-1.gr', '\u03b2\u03cc\u03bb\u03bf\u03c3-1.gr'.encode('idna').decode()),
    ],
)
def test_domain_name(name, expected):
    assert spelling.domain_name(name) == expected


@pytest.mark.parametrize('name', ['a.org..', '.', '-\xfc.org', '\xfc b.org', 'a\u200b.org', '\u0308a.org', 7, None])
def test_an_invalid_name_stays_invalid(name):
    assert addresses.check_domain(spelling.domain_name(name))


def test_respelling_twice_changes_nothing():
    rng = random.Random(1)
    for _case in range(3000):
        once = spelling.address(''.join(rng.choices('aZ9-..@ \xdf\xdc\u0308\u0130\u3002\u03a3', k=rng.randrange(9))))
        assert spelling.address(once) == once


def test_only_names_and_addresses_change():
    assert spelling.canonical(ACCOUNTS)[0]['password'] == 'Keep This.'
    rule = {'sender': '.Example.COM.', 'reason': 'No Offers.'}
    assert spelling.canonical({'senders': [rule]}) == {'senders': [rule | {'sender': '.example.com'}]}


def findings(domains):
    data = good()
    data['values'].update(
        mail_domains=domains, mail_accounts=ACCOUNTS, mail_aliases=ALIASES, mail_postmaster='Info@B\xfccher.example.'
    )
    return [item['message'] for item in check_inventory(data)]


def test_an_inventory_may_mix_spellings():
    assert findings(DOMAINS) == []
    assert directory.directory_errors({'domains': DOMAINS, 'accounts': ACCOUNTS, 'aliases': ALIASES}) == []
    assert probe.probe_accounts(ACCOUNTS, DOMAINS)[0] == ANNA


def test_two_spellings_of_one_domain_are_a_duplicate():
    [message] = findings([*DOMAINS, {'name': 'xn--bcher-kva.example'}])
    assert 'is there twice' in message


def test_only_domains_that_take_mail_are_listed():
    others = [{'name': 'a.org', 'state': 'absent'}, {'name': 'b.org', 'enabled': False}, {'name': 'C.org'}, 'd.org']
    assert domain_names(DOMAINS + others) == ['c.org', 'xn--bcher-kva.example']
