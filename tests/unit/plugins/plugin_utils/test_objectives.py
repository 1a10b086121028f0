# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Objectives: the defaults, what is refused, and what must hold for any objectives."""

from __future__ import annotations

import itertools

import pytest
from ansible_collections.mail.ha.plugins.plugin_utils._objectives.objectives import RTO, ObjectivesError, complete, derive, predict, refusals, table
from ansible_collections.mail.ha.plugins.plugin_utils._objectives.objectives_failures import FAULTS, REPORTED

# From impossible to loose, with steps that are no round parts of anything.
SCALES = [step * 0.0437 for step in range(1, 60)] + [3.1, 4.9, 7.77, 20, 100]
SERVICES = list(RTO)


def tried(rto):
    """The derivation, or None where the objectives are refused."""
    try:
        return derive({'rto': rto})
    except ObjectivesError:
        return None


def number(value):
    """A timer as a number of its own unit, milliseconds for HAProxy's."""
    if isinstance(value, str) and value[0].isdigit():
        return int(value[:-2]) if value.endswith('ms') else int(value[:-1]) * 1000
    return value


def row(derived, fault, service):
    """The one failure of that name."""
    return next(item for item in derived['failures'] if (item['fault'], item['service']) == (fault, service))


def test_defaults_give_the_timers_that_were_measured():
    assert derive({})['timers'] == {
        'keepalived_advert_interval': 0.2, 'keepalived_down_after_adverts': 6,
        'firewall_pair_advert_interval': 0.2, 'firewall_pair_down_after_adverts': 6, 'firewall_pair_silent_after': 800,
        'keepalived_check_interval': 0.4, 'keepalived_check_timeout': 1,
        # A probe each second was 0.3 s too slow for a store that hangs: 1 + 4 + 0.3 is more than the 5 s of imap.
        'keepalived_mail_store_interval': 0.7, 'keepalived_mail_store_timeout': 4.5,
        'haproxy_check_interval': '500ms', 'haproxy_check_timeout': '900ms', 'haproxy_check_again': '100ms', 'haproxy_check_fall': 2,
        'haproxy_connect_timeout': '400ms', 'haproxy_agent_interval': '1s',
        'dovecot_health_memory': 0.4, 'etcd_heartbeat_interval': 100, 'etcd_election_timeout': 1000,
        'postgresql_patroni_ttl': 20, 'postgresql_patroni_loop_wait': 1, 'postgresql_patroni_retry_timeout': 3,
        'postgresql_patroni_primary_start_timeout': 5, 'postgresql_fence_timeout': 3, 'postgresql_patroni_synchronous_mode': 'quorum',
        'postgresql_patroni_synchronous_node_count': 1, 'postgresql_patroni_synchronous_mode_strict': False,
        'mail_store_probe_deadline': 4, 'mail_store_gluster_ping_timeout': 3, 'replicator_sync_timeout': 2, 'dns_ttl': 300,
        'site_gate_seconds': 20, 'site_takeover_seconds': 30, 'site_max_lag_seconds': 60, 'site_copy_required': False}


@pytest.mark.parametrize('imap, mailbox, seconds', [(5, 0, 2), (10, '0', 4), (600, 0, 10), (5, 0.5, 0), (5, 60, 0)])
def test_clients_wait_for_the_replica_only_where_no_change_may_be_lost(imap, mailbox, seconds):
    assert derive({'rto': {'imap': imap}, 'rpo': {'mailbox': mailbox}})['timers']['replicator_sync_timeout'] == seconds


def test_nothing_given_is_the_defaults():
    assert derive() == derive({}) == derive({'rto': None, 'rpo': {}}) == derive({'rto': dict(RTO), 'rpo': {'queue': 'returns_with_machine'}})
    assert complete({'rto': {'imap': '7'}})['rto']['imap'] == 7.0


def test_without_a_copy_nothing_is_accepted():
    assert row(derive({}), 'two-of-three-cut', 'smtp')['verdict'] == 'met' == row(derive({'rpo': {'queue': 60}}), 'two-of-three-cut', 'smtp')['verdict']
    closed = row(derive({'rpo': {'queue': 0}}), 'two-of-three-cut', 'smtp')
    assert (closed['worst'], closed['verdict']) == (None, 'open') and 'no mail is accepted without a copy' in closed['note']


def test_default_timers_keep_every_budget():
    late = [item for item in derive({})['failures'] if item['worst'] is not None and item['worst'] > item['allowed']]
    assert [(item['fault'], item['service']) for item in late] == [('mailserver-paused', 'imap')]  # known, and reported


def test_sums_by_hand():
    derived = derive({})
    assert row(derived, 'loadbalancer-cut', 'smtp')['worst'] == 1.5  # 6 x 0.2 + 0.2 + 0.1
    assert row(derived, 'haproxy-killed', 'imap')['worst'] == 1.9  # 0.4 + 6 x 0.2 + 0.2 + 0.1
    assert row(derived, 'haproxy-frozen', 'imap')['worst'] == 2.9  # 0.4 + 1 + 1.2 + 0.2 + 0.1
    assert row(derived, 'firewall-cut', 'smtp')['worst'] == 1.3  # 0.8 + 0.2 + 0.2 + 0.1
    assert row(derived, 'postfix-frozen', 'smtp')['worst'] == 2.4  # 0.5 + 0.1 + 2 x 0.9
    assert row(derived, 'mailserver-cut', 'imap')['worst'] == 3.5  # the store; the seats take 1.5 meanwhile
    assert row(derived, 'postgresql-leader-cut', 'directory_write')['worst'] == 8.5  # 3 + 1.5 + 1 + 2 + 1


@pytest.mark.parametrize('smtp, adverts', [(30, 6), (3, 6), (1.5, 6), (1.3, 5), (1.2, 4), (1.1, 3), (1, 3)])
def test_addresses_are_as_calm_as_the_objectives_allow(smtp, adverts):
    derived = derive({'rto': {'smtp': smtp}})
    assert derived['timers']['keepalived_down_after_adverts'] == derived['timers']['firewall_pair_down_after_adverts'] == adverts
    assert row(derived, 'haproxy-frozen', 'smtp')['worst'] <= smtp


def test_an_objective_that_adverts_have_no_part_in_leaves_them_alone():
    assert derive({'rto': {'site': 400}})['timers']['keepalived_down_after_adverts'] == 6


def test_a_drill_is_allowed_what_the_timers_need():
    for scale in (0.4, 0.7, 1, 3):
        for item in derive({'rto': {'smtp': 3 * scale}})['failures']:
            assert item['verdict'] != 'met' or item['worst'] <= item['allowed'] <= max(item['objective'], 30 * scale), item


def test_terms_add_up_and_say_where_they_come_from():
    for item in derive({})['failures']:
        assert sum(term['seconds'] for term in item['terms']) == pytest.approx(item['worst'] or 0)
        assert all(term['name'] and term['source'] for term in item['terms'])


def test_where_each_mailbox_lies_on_two_mailservers_nobody_waits_for_a_store():
    derived = derive({}, shared=False)
    assert derived['timers'] == derive({})['timers']
    for fault in ('mailserver-killed', 'mailserver-power-off', 'mailserver-cut', 'postgresql-leader-cut'):
        assert row(derived, fault, 'imap')['worst'] == 1.5, fault
    assert not [item for item in derived['failures'] if 'Gluster' in str(item['terms']) or item['fault'].startswith('store-')]
    assert row(derived, 'disk-hung', 'imap')['worst'] == 5.0, 'the seats of a disk that hangs go when a write has not come back'
    assert row(derived, 'disk-full', 'imap')['worst'] == 1.0


def test_what_is_not_met_says_why_and_how_long_at_most():
    for item in derive({})['failures']:
        assert (item['verdict'] == 'met') == (item['note'] == '') == (item['grace'] is None)
        assert item['grace'] is None or item['grace'] > 0 or item['fault'] == 'site-lost'
    assert row(derive({}), 'mailserver-paused', 'imap')['grace'] == 11.0
    assert row(derive({'rto': {'imap': 40}}), 'mailserver-paused', 'imap')['grace'] is None, 'met, so the budget counts'
    assert {(fault, service) for fault, services in FAULTS.items() for service, (_budget, chains) in services.items() if chains is None} <= set(REPORTED)


@pytest.mark.parametrize('seconds', [100, 900, 86400])
def test_a_lost_site_is_not_covered_whatever_is_asked(seconds):
    lost = row(derive({'rto': {'site': seconds}}), 'site-lost', 'site')
    assert (lost['verdict'], lost['worst']) == ('open', None) and lost['note'].startswith('not covered')


def test_the_default_timers_bring_directory_writes_back_within_ten_seconds():
    assert max(item['worst'] or 0 for item in derive({})['failures'] if item['service'] == 'directory_write') <= 10
    assert refusals({'rto': {'directory_write': 10}}) == []


@pytest.mark.parametrize('service', [service for service in SERVICES if service != 'site'])
def test_objectives_are_met_or_refused(service):
    results = [(RTO[service] * scale, tried({service: RTO[service] * scale})) for scale in SCALES]
    assert any(derived is None for _rto, derived in results) and any(derived for _rto, derived in results)
    for _rto, derived in results:
        for item in derived['failures'] if derived else []:
            assert item['worst'] is None or (item['fault'], item['service']) in REPORTED or item['worst'] <= round(item['objective'], 3)


@pytest.mark.parametrize('service', [service for service in SERVICES if service != 'site'])
def test_the_refusal_names_what_would_be_enough(service):
    found, = refusals({'rto': {service: 0.2}})
    enough = float(found['expected'].split(' ', maxsplit=1)[0])
    assert tried({service: enough}) is not None
    assert tried({service: enough - 0.001}) is None


@pytest.mark.parametrize('service', SERVICES)
@pytest.mark.parametrize('others', [1, 1.7, 4])
def test_a_tighter_objective_never_gives_a_larger_timer(service, others):
    base = {name: seconds * others for name, seconds in RTO.items()}
    derived = [tried(base | {service: RTO[service] * scale}) for scale in SCALES]
    assert all(looser for tighter, looser in itertools.pairwise(derived) if tighter), 'met, and a looser one was refused'
    for tighter, looser in itertools.pairwise([item['timers'] for item in derived if item]):
        for name, value in tighter.items():
            assert name.startswith('postgresql_patroni_synchronous') or number(value) <= number(looser[name]), name


@pytest.mark.parametrize('scale', SCALES)
def test_timers_respect_the_limits_of_their_products(scale):
    derived = tried({name: max(seconds * scale, least) for (name, seconds), least in zip(RTO.items(), (1.2, 2, 4, 29, 400))})
    assert derived
    timers = derived['timers']
    assert 0.05 <= timers['keepalived_advert_interval'] <= 40.95
    # A firewall that is cut off on one side knows it before its peer takes over there.
    assert timers['firewall_pair_silent_after'] < 1000 * timers['firewall_pair_advert_interval'] * timers['firewall_pair_down_after_adverts']
    assert timers['postgresql_patroni_ttl'] >= 20 and timers['postgresql_patroni_loop_wait'] >= 1 and timers['postgresql_patroni_retry_timeout'] >= 3
    assert timers['postgresql_patroni_loop_wait'] + 2 * timers['postgresql_patroni_retry_timeout'] <= timers['postgresql_patroni_ttl']
    # A leader resigns after half of the ttl, which has to be before its lease expires.
    assert 3 + timers['postgresql_patroni_loop_wait'] < timers['postgresql_patroni_ttl'] / 2
    assert timers['mail_store_gluster_ping_timeout'] + 0.5 < timers['mail_store_probe_deadline'] < timers['keepalived_mail_store_timeout']
    assert isinstance(timers['mail_store_gluster_ping_timeout'], int)
    # On an overloaded machine dovecot-health answers after one and a half of these, before balancers and keepalived give up.
    assert 2000 * timers['dovecot_health_memory'] <= min(number(timers['haproxy_check_timeout']), 1000 * timers['keepalived_check_timeout'])
    # etcd refuses less than five heartbeats; an election takes up to two time-outs, in which Patroni must not give up.
    assert 5 * timers['etcd_heartbeat_interval'] <= timers['etcd_election_timeout'] < 500 * timers['postgresql_patroni_retry_timeout']


@pytest.mark.parametrize('objectives,sentence', [
    ({'rto': {'directory_write': 5}},
     'mail_objectives.rto.directory_write: 5 s asked, but postgresql-leader-cut takes 8.5 s with the tightest timers, of which '
     'postgresql_fence_timeout alone is 3 s (the leader answers no replica; no less than 3 s), expected 8.5 s or more; ask for that much.'),
    ({'rpo': {'mailbox': -1}}, "mail_objectives.rpo.mailbox: found '-1', expected seconds, 0 or more, 604800 at most"),
    ({'rpo': {'queue': 'never'}}, "mail_objectives.rpo.queue: found 'never', expected 'returns_with_machine' or seconds, 0 or more"),
    ({'rto': {'smtp': 0}}, "mail_objectives.rto.smtp: found '0', expected seconds, more than 0"),
    ({'rto': {'smtp': 'soon'}}, "mail_objectives.rto.smtp: found 'soon'"),
    ({'rto': {'smtp': float('nan')}}, "mail_objectives.rto.smtp: found 'nan'"),
    ({'rto': {'smtp': True}}, "mail_objectives.rto.smtp: found 'True'"),
    ({'rto': {'smpt': 3}}, 'mail_objectives.rto.smpt: nothing reads a key of this name, expected one of smtp, submission'),
])
def test_refused(objectives, sentence):
    found, = refusals(objectives)
    assert found['message'].startswith(sentence)
    with pytest.raises(ObjectivesError) as error:
        derive(objectives)
    assert str(error.value) == found['message']


def test_predict():
    assert predict()['mailserver-cut'] == {'smtp': 0.4, 'submission': 0.4, 'imap': 3.5, 'directory_write': 8.5}
    assert predict(fault='two-of-three-cut')['imap'] is None
    assert predict(fault='loadbalancer-cut', service='smtp') == 1.5
    assert predict(fault='postfix-frozen', service='imap') == 0.0
    assert set(predict()) == set(FAULTS) - {'queue-journal-frozen'}
    assert set(predict({'rpo': {'queue': 0}})) == set(FAULTS)
    with pytest.raises(ObjectivesError, match="fault: found 'fire', expected one of firewall-killed, "):
        predict(fault='fire')
    with pytest.raises(ObjectivesError, match="service: found 'pop3', expected one of smtp, "):
        predict(fault='postfix-frozen', service='pop3')


def test_table():
    lines = table(derive({}))
    assert ('| loadbalancer-cut | smtp, submission | 1.5 s | 1.2 s keepalived_advert_interval x 6 '
            '+ 0.2 s skew of the backup, at most keepalived_advert_interval + 0.1 s address added and announced | 3 s | met |') in lines
    assert '| `postgresql_patroni_ttl` | 20 |' in lines
