# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a site may say about client services, and the sentence for what it may not."""

from __future__ import annotations

import pytest

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.services import check_services

OURS = {
    'mail_services': [
        {'name': 'smtp', 'port': 25, 'protocol': 'smtp', 'tls': 'starttls'},
        {'name': 'imaps', 'port': 993, 'protocol': 'imap', 'tls': 'implicit'},
        {'name': 'pop3s', 'port': 995, 'protocol': 'pop3', 'tls': 'implicit'},
    ],
    'mail_cluster_ports': {'lmtp': 2424, 'health_postfix': 10026, 'gluster_bricks': '49152-49251'},
}
GOOD = {'name': 'submissions_2525', 'port': 2525, 'protocol': 'submission', 'tls': 'implicit'}


def sentences(*further, off=()):
    return [
        item['message']
        for item in check_services(
            OURS | {'mail_further_services': list(further), 'mail_services_off': list(off)}, {'monitors': ['ops1']}
        )
    ]


def test_good_ones_are_good():
    assert check_services(OURS, {}) == []
    assert (
        sentences(
            GOOD,
            GOOD
            | {
                'name': 'inside',
                'port': 26,
                'proxied_port': 10027,
                'from': ['admin', 'monitors', '192.0.2.0/24', '2001:db8::1'],
                'idle': '90s',
                'limit': {'per_minute': 1, 'burst': 1},
            },
        )
        == []
    )


def test_the_port_of_a_service_that_is_off_is_free():
    other = GOOD | {'port': 995, 'protocol': 'pop3', 'tls': 'starttls'}
    assert sentences(other, off=['pop3s']) == []
    assert len(sentences(other)) == 1


@pytest.mark.parametrize(
    'changes, sentence',
    [
        (
            {'name': 'imaps'},
            "mail_further_services: the name 'imaps' is taken, expected a name of its own for each service; rename it.",
        ),
        ({'name': 'lmtp'}, "the name 'lmtp' is taken"),
        ({'name': 'status'}, "the name 'status' is taken"),
        ({'name': 'Port 2525'}, "found the name 'Port 2525', expected small letters, digits and underscores"),
        ({'name': 'proxied_x'}, "found the name 'proxied_x'"),
        (
            {'port': 993, 'proxied_port': 11993},
            'mail_further_services (submissions_2525).port: 993 belongs to imaps, expected a port that nothing else has; choose a free one.',
        ),
        ({'port': 22}, '22 belongs to ssh'),
        ({'port': 2424}, '2424 belongs to lmtp'),
        ({'port': 10025, 'proxied_port': 11025}, '10025 belongs to smtp behind the load balancers'),
        ({'port': 26}, '.proxied_port: 10026, the usual one for port 26, belongs to health_postfix'),
        ({'proxied_port': 49200}, '.proxied_port: 49200 belongs to gluster_bricks'),
        ({'proxied_port': 2525}, '.proxied_port: 2525 belongs to submissions_2525'),
        ({'port': 70000}, '.port: found 70000, expected a number from 1 to 65535'),
        (
            {'port': 60000},
            '.proxied_port: found 70000, the usual one for port 60000, expected a number from 1 to 65535',
        ),
        ({'protocol': 'smtp'}, ".tls: found 'implicit' with the protocol smtp, expected starttls"),
        (
            {'from': ['any', 'offices']},
            ".from: found 'offices', expected any, admin, groups of the inventory, addresses and networks",
        ),
        ({'idle': '10 minutes'}, ".idle: found '10 minutes', expected a time such as 30s, 10m or 1h"),
        ({'limit': {'per_minute': 0, 'burst': 5}}, '.limit.per_minute: found 0, expected a number above 0'),
    ],
)
def test_each_mistake_has_one_sentence(changes, sentence):
    (found,) = sentences(GOOD | changes)
    assert sentence in found


def test_what_may_not_be_switched_off_keeps_its_port():
    assert len(sentences(GOOD | {'port': 993, 'proxied_port': 11993}, off=['imaps'])) == 2


def test_further_ones_do_not_clash_with_each_other():
    name, port = sentences(GOOD, GOOD)
    assert "the name 'submissions_2525' is taken" in name and '2525 belongs to submissions_2525' in port


def test_only_what_nothing_needs_can_be_switched_off():
    assert sentences(off=['pop3s']) == []
    assert sentences(off=['imaps', 'pop3', 'http']) == [
        "mail_services_off: found 'imaps', by which the cluster judges its health, expected only pop3s; "
        'leave it on, and deny it to clients in mail_firewall.rules where no client is to use it.',
        "mail_services_off: there is no service 'pop3', expected only pop3s; write 'pop3s', or remove it.",
        "mail_services_off: there is no service 'http', expected only pop3s; remove it.",
    ]


@pytest.mark.parametrize('monitored', [False, True])
def test_the_ports_of_monitoring_are_reserved_only_where_it_is_on(monitored):
    values = {
        'mail_monitoring': monitored,
        'mail_cluster_ports': {'prometheus': 9090},
        'mail_further_services': [{'name': 'own', 'port': 9090, 'protocol': 'submission', 'tls': 'implicit'}],
    }
    assert bool(check_services(OURS | values, {})) == monitored
