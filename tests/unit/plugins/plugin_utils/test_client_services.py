# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What follows from the entry of a client service."""

from __future__ import annotations

import pytest

from ansible_collections.mail.ha.plugins.plugin_utils._topology import client_services

IMAPS = {'name': 'imaps', 'port': 993, 'protocol': 'imap', 'tls': 'implicit'}
POP3S = {'name': 'pop3s', 'port': 995, 'protocol': 'pop3', 'tls': 'implicit'}
OFFICE = {
    'name': 'office',
    'port': '143',
    'proxied_port': 11143,
    'protocol': 'imap',
    'tls': 'starttls',
    'from': ['admin'],
    'check_certificate': False,
}


def test_the_usual_is_filled_in_and_what_is_said_wins():
    imaps, office = client_services.client_services([IMAPS, POP3S], [OFFICE], ['pop3s'])
    assert imaps == IMAPS | {
        'proxied_port': 10993,
        'daemon': 'dovecot',
        'check': 'dovecot',
        'from': ['any'],
        'limit': {'per_minute': 240, 'burst': 400},
        'check_certificate': True,
    }
    assert (office['proxied_port'], office['from'], office['check_certificate']) == (11143, ['admin'], False)


def test_an_office_behind_one_address_comes_back_at_once():
    """Forty people, whose programs have four connections each."""
    assert all(service['limit']['burst'] >= 40 * 4 for service in client_services.client_services([IMAPS, POP3S]))


def test_a_name_stays_known_when_its_service_is_off():
    assert client_services.service_ports([IMAPS], [OFFICE]) == {
        'imaps': 993,
        'proxied_imaps': 10993,
        'office': 143,
        'proxied_office': 11143,
    }


@pytest.mark.parametrize(
    'further', [None, 'imaps', [None], ['imaps'], [{'name': 'x'}], [{'port': 1}], [{'name': 'x', 'port': 'many'}]]
)
def test_names_can_be_read_while_an_inventory_is_wrong(further):
    assert client_services.service_ports([IMAPS], further) == {'imaps': 993, 'proxied_imaps': 10993}


def test_ours_cannot_be_moved_by_a_further_one_of_the_same_name():
    assert client_services.service_ports([IMAPS], [IMAPS | {'port': 1993}])['imaps'] == 993


def test_a_service_with_other_clients_or_another_limit_has_a_flow_of_its_own():
    services = client_services.client_services(
        [IMAPS, POP3S], [OFFICE, POP3S | {'name': 'slow', 'port': 1995, 'limit': {'per_minute': 1, 'burst': 1}}]
    )
    flows = client_services.client_flows(services)
    assert [(flow['name'], flow['from'], flow['limit']['burst'], flow['ports']) for flow in flows] == [
        ('mail for clients', ['any'], 400, [993, 995]),
        ('office for clients', ['admin'], 400, [143]),
        ('slow for clients', ['any'], 1, [1995]),
    ]
    assert all(flow['at'] == 'service_vips' and flow['to'] == ['loadbalancers'] for flow in flows)


def test_certificates_are_asked_for_behind_the_balancers_and_at_the_seats():
    services = client_services.client_services(
        [IMAPS, OFFICE | {'check_certificate': True}, POP3S | {'check_certificate': False}]
    )
    assert client_services.service_endpoints(services) == [
        {'port': 10993, 'proxy': True},
        {'port': 11143, 'starttls': 'imap', 'proxy': True},
    ]
    ports = {'imaps': 993, 'pop3s': 995, 'sieve': 4190}
    assert client_services.seat_endpoints(services, ports) == [{'port': 993}, {'port': 995}]
    assert client_services.seat_endpoints([{'protocol': 'sieve'}], ports) == [{'port': 4190, 'starttls': 'sieve'}]


def test_keys_that_are_not_there_are_not_made():
    assert client_services.only_keys([IMAPS], 'name', 'idle') == [{'name': 'imaps'}]


def test_check_postfix_is_told_of_every_port():
    services = [
        {'name': 'smtp', 'protocol': 'smtp', 'tls': 'starttls'},
        {'name': 'submission', 'protocol': 'submission', 'tls': 'starttls'},
        {'name': 'more', 'protocol': 'submission', 'tls': 'implicit'},
    ]
    assert client_services.port_options(services, {'proxied_smtp': 1, 'proxied_submission': 2, 'proxied_more': 3}) == [
        '--smtp=1',
        '--submission=2',
        '--submissions=3',
    ]
