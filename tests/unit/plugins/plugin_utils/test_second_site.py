# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Objectives and the DNS check with a second site. tests/playbooks/test_two_sites.py has the wiring."""

from __future__ import annotations

import types
from typing import Any

import pytest

from ansible_collections.mail.ha.plugins.module_utils._dns import check, records
from ansible_collections.mail.ha.plugins.module_utils._dns.resolver import Answer
from ansible_collections.mail.ha.plugins.plugin_utils._dns.site import describe
from ansible_collections.mail.ha.plugins.plugin_utils._objectives import second_site
from ansible_collections.mail.ha.plugins.plugin_utils._objectives.objectives import complete, derive
from ansible_collections.mail.ha.plugins.plugin_utils._objectives.objectives_members import of_site

ONE_MACHINE = {group: ['far1'] for group in ('site_b', 'loadbalancers', 'mailservers', 'databases')}
SERVICE = 'mail.example.org'
SITES = [
    {'name': 'site_a', 'mx_name': 'mx-a.example.org', 'client_addresses': ['192.0.2.101', '192.0.2.102']},
    {'name': 'site_b', 'mx_name': 'mx-b.example.org', 'client_addresses': ['203.0.113.101']},
]


def failures(**other_site: Any) -> dict[tuple[str, str], dict[str, Any]]:
    found = of_site(derive({}, shared=False), ONE_MACHINE, other_site=other_site)['failures']
    return {(item['fault'], item['service']): item for item in found}


def test_the_wait_outlasts_the_gate_for_any_objective() -> None:
    for seconds in [*range(1, 200), 900, 604800]:
        timers = derive({'rto': {'site': seconds}})['timers']
        assert timers['site_takeover_seconds'] >= 1.5 * timers['site_gate_seconds'] >= 15


@pytest.mark.parametrize(('rpo', 'lag', 'required'), [('0', 60, True), (30, 10, False), (300, 280, False)])
def test_the_lag_limit_leaves_time_for_the_gate(rpo: Any, lag: int, required: bool) -> None:
    timers = derive({'rpo': {'site': rpo}})['timers']
    assert (timers['site_max_lag_seconds'], timers['site_copy_required']) == (lag, required)


@pytest.mark.parametrize(('ttl', 'least'), [(None, 32), (5, 42), (60, 97), (61, 113), (300, 352)])
def test_the_refusal_names_the_least_objective(ttl: int | None, least: int) -> None:
    found = {rto: second_site.refusals(complete({'rto': {'site': rto}}), True, ttl) for rto in range(1, 400)}
    assert [rto for rto, refusals in found.items() if refusals] == list(range(1, least))
    assert {item['expected'] for refusals in found.values() for item in refusals} == {f'{least} s or more'}


def test_a_lost_site_is_met_only_without_an_operator() -> None:
    lost = failures(witnessed=True, ttl=60)['site-lost', 'site']
    assert (lost['verdict'], lost['worst'], lost['note']) == ('met', 112, '')
    assert sum(term['seconds'] for term in lost['terms']) == 112
    for witnessed, ttl in ((True, None), (False, 60), (False, None)):
        lost = failures(witnessed=witnessed, ttl=ttl)['site-lost', 'site']
        assert (lost['verdict'], lost['worst']) == ('open', None) and 'an operator' in lost['note']
        assert ('switch_site' in lost['note'], 'DNS records' in lost['note']) == (not witnessed, ttl is None)
    assert failures()['site-lost', 'site']['note'].startswith('not covered')


def test_one_machine_promises_no_failover_of_its_own() -> None:
    found = failures(witnessed=True, ttl=60)
    assert found['mailserver-power-off', 'imap']['note'].endswith('see site-lost')
    assert [key for key, item in found.items() if item['worst']] == [('site-lost', 'site')]


def described(**facts: Any) -> records.Site:
    facts = {
        'service': SERVICE,
        'aliases': [],
        'domains': ['example.org'],
        'client_addresses': ['203.0.113.101'],
        'sites': SITES,
        'service_ttl': 60,
        **{key: {} for key in ('firewall', 'settings', 'dkim_keys')},
        **{key: [] for key in ('services', 'tlsa')},
        **dict.fromkeys(('mta_sts_id', 'acme_directory'), ''),
        **facts,
    }
    host = {'mail_outgoing_addresses': ['203.0.113.101'], 'postfix_helo_name': 'mx-b.example.org'}
    return describe(facts, ONE_MACHINE, {'far1': host})


def report(name: str, kind: str, *values: str, ttl: int = 60) -> check.Report:
    site = described()
    expected = [record for record in records.of_site(site) if (record.name, record.kind) == (name, kind)]
    resolver = types.SimpleNamespace(lookup=lambda _name, kind: Answer(() if kind == 'AAAA' else values, ttl=ttl))
    return check.check(site, expected, resolver)


def test_the_service_has_the_addresses_of_either_site() -> None:
    assert report(SERVICE, 'address', '192.0.2.101', '192.0.2.102').healthy
    assert report(SERVICE, 'address', '203.0.113.101').healthy
    (mixed,) = report(SERVICE, 'address', '192.0.2.101', '192.0.2.102', '203.0.113.101').differences
    assert mixed.fix.startswith('remove 203.0.113.101,')
    assert not report('mx-a.example.org', 'address', '203.0.113.101').healthy


@pytest.mark.parametrize(('ttl', 'notes', 'differences'), [(60, 0, 0), (300, 1, 0), (3600, 0, 1)])
def test_only_the_service_needs_a_short_ttl(ttl: int, notes: int, differences: int) -> None:
    found = report(SERVICE, 'address', '203.0.113.101', ttl=ttl)
    assert (len(found.notes), len(found.differences)) == (notes, differences)
    assert report('mx-b.example.org', 'address', '203.0.113.101', ttl=ttl) == check.Report(1)


def test_both_sites_need_an_mx_record() -> None:
    assert report('example.org', 'mx', '5 mx-b.example.org.', '7 mx-a.example.org.').healthy
    (found,) = report('example.org', 'mx', '10 mx-a.example.org.', f'30 {SERVICE}.').differences
    assert found.fix == f'add 20 mx-b.example.org., remove 30 {SERVICE}.'


def test_a_name_that_cannot_follow_a_switch_gets_a_warning() -> None:
    (warning,) = described(aliases=['example.org', 'imap.example.org']).warnings
    assert warning.startswith('example.org cannot be a CNAME')
