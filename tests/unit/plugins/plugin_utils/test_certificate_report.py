# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The list of served certificates, from what the module finds at real TLS servers on loopback."""

from __future__ import annotations

import datetime
import socket

import pytest

from ansible_collections.mail.ha.plugins.module_utils._health.checks import certificates as check
from ansible_collections.mail.ha.plugins.plugin_utils._reports import certificate_report

served = pytest.importorskip('test_served_certificate')
NOW = datetime.datetime.now(datetime.UTC)


def closed_port():
    with socket.create_server(('127.0.0.1', 0)) as listener:
        return listener.getsockname()[1]


def ask(directory, *servers):
    """What the module says of servers ``(node, certificate or None where nobody listens)``, and the ports: ``(answer, {service: port})``."""
    endpoints, ports = [], {}
    for number, (node, certificate) in enumerate(servers):
        port = served.serve([], *certificate, directory) if certificate else closed_port()
        ports[f'proxied_service{number}'] = port
        endpoints.append(
            {
                'name': node,
                'address': '127.0.0.1',
                'port': port,
                'starttls': 'none',
                'proxy': False,
                'server_name': 'mail.test',
            }
        )
    return check.answer({'endpoints': endpoints, 'ca_file': None, 'min_days': 14, 'files': [], 'timeout': 5}), ports


def test_the_one_that_ends_first_comes_first(tmp_path):
    late, soon, wrong = (
        served.make_certificate(name, days)
        for name, days in (('mail.test', 300), ('mail.test', 20), ('other.test', 30))
    )
    answer, ports = ask(tmp_path, ('mail1', late), ('mail1', late), ('mail2', soon), ('mail3', wrong))
    authority = {'not_after': '20991231235959Z', 'subject': {'commonName': 'our own'}}
    report = certificate_report.report(
        {'lb1': [answer], 'lb2': [answer]}, ports, certificate_report.signer(authority, NOW)
    )
    assert [found['days_left'] for found in report['certificates']] == [20, 30, 300]
    assert report['certificates'][2]['served'] == {'mail1': ['service0', 'service1']}
    assert report['problems'] == [
        'mail3 (service3): valid for other.test, expected mail.test. Run mail.ha.site to issue and reload.'
    ], 'once, though two have seen it'
    lines = [line.split() for line in report['text'].splitlines()]
    day = (NOW + datetime.timedelta(days=20, hours=1)).strftime('%Y-%m-%d')
    assert lines[1][:2] == ['20', day] and lines[1][3:] == ['mail.test', 'mail2', '(service2)']
    assert lines[3][:2] == ['WRONG:', 'valid']
    assert lines[5][1:5] == ['2099-12-31', '23:59', 'our', 'own']


def test_what_could_not_be_seen_is_named(tmp_path):
    answer, ports = ask(tmp_path, ('mail1', served.make_certificate('mail.test', 300)), ('mail2', None))
    report = certificate_report.report(
        {'lb1': [answer], 'lb2': [{'unreachable': True, 'msg': 'no route'}], 'db1': [None]}, ports
    )
    assert len(report['certificates']) == 1 and len(report['problems']) == 3
    below = report['text'].partition('NOT SEEN:\n')[2].splitlines()
    assert below[0].startswith('  - mail2 service1, asked by lb1: no certificate could be read: ')
    assert below[1:] == ['  - lb2 could not ask: no route', '  - db1 could not ask: it gave no answer']


def test_nodes_that_serve_the_same_are_told_together():
    entry = {
        'port': 993,
        'fingerprint': 'ab',
        'names': ['a.test', 'b.test'],
        'not_after': '2030-01-01T00:00:00+00:00',
        'days_left': 9,
        'error': '',
    }
    answer = {
        'certificates': [dict(entry, name=name) for name in ('seat01', 'seat02')]
        + [dict(entry, name='seat02', port=4242)],
        'problems': [],
    }
    text = certificate_report.report({'mail1': [answer]}, {'imaps': 993})['text']
    assert (
        text.splitlines()[1] == '   9  2030-01-01 00:00  a.test and 1 more  seat01 (imaps); seat02 (imaps, port 4242)'
    )
