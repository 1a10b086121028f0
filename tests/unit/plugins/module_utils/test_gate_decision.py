"""From the hosts' variables to the gate's decision, on the recorded reports of test_cluster_health.py."""

from __future__ import annotations

import json
import pathlib
import random

import pytest

from ansible_collections.mail.ha.plugins.plugin_utils._health import cluster_health, cluster_input, gate, group_checks

FIXTURES = pathlib.Path(__file__).parent / 'fixtures/cluster'
GROUPS = {'lb': ['loadbalancers'], 'mail': ['mailservers', 'databases'], 'ops': ['monitors']}
NODES = {
    host: {
        'groups': GROUPS[host[:-1]],
        'address': f'10.77.1.{number}',
        'checks': group_checks.health_checks(GROUPS[host[:-1]]),
    }
    for host, number in {'lb1': 11, 'lb2': 12, 'mail1': 21, 'mail2': 22, 'mail3': 23, 'ops1': 31}.items()
}


def load(name):
    return json.loads((FIXTURES / f'{name}.json').read_text(encoding='utf-8'))


def recorded(case):
    return {host: {'round': 'now', 'checks': checks} for host, checks in load(case).items()}


def verdict_on(reports):
    hostvars = {host: {'__cluster_gate_report': report} for host, report in reports.items()}
    cluster = cluster_input.read_cluster(gate.reports(NODES, {}, hostvars, 'now'), 'now', NODES, load('addresses'))
    return cluster_health.verdict(cluster)


@pytest.mark.parametrize(
    'case, condition',
    [
        ('healthy', {}),
        ('ops1_hangs', {'may_lose': 'ops1'}),
        ('ops1_hangs', {'well': 'mail1'}),
        ('mail3_drained', {'unused': 'mail3'}),
        ('healthy', {'may_lose': 'lb1', 'unused': 'lb1'}),
    ],
)
def test_the_gate_opens(case, condition):
    assert gate.decision(verdict_on(recorded(case)), NODES, **condition) == {'open': True, 'refusal': ''}


@pytest.mark.parametrize(
    'case, condition, refusal',
    [
        ('mail3_drained', {}, 'The cluster is not fully redundant (degraded): '),
        (
            'vip1_twice',
            {'may_lose': 'ops1'},
            'The cluster cannot do without ops1 now: vip1: not exactly one VRRP master.',
        ),
        ('healthy', {'unused': 'lb1'}, 'lb1 is still in use: it holds vip1.'),
        ('ops1_hangs', {'unused': 'ops1'}, 'ops1 is still in use: no answer from ops1.'),
        ('store_lost', {'well': 'mail2'}, 'mail2 is unhealthy: '),
    ],
)
def test_the_gate_refuses(case, condition, refusal):
    decision = gate.decision(verdict_on(recorded(case)), NODES, **condition)
    assert not decision['open'] and decision['refusal'].startswith(refusal)


@pytest.mark.parametrize('seed', range(40))
def test_missing_evidence_blocks_every_other_node(seed):
    rng, reports = random.Random(seed), recorded('healthy')
    damaged = set(rng.sample(list(NODES), rng.randint(1, 2)))
    for host in sorted(damaged):
        report, check = reports[host], rng.choice(NODES[host]['checks'])
        results = [None, {}, {'skipped': True}, {**report['checks'][check], 'failed': True}]
        reports[host] = rng.choice(
            [
                None,
                'text',
                {'unreachable': True, 'msg': 'No route to host'},
                {**report, 'round': 'earlier'},
                {**report, 'checks': {}},
                *({**report, 'checks': {**report['checks'], check: result}} for result in results),
            ]
        )
    verdict = verdict_on(reports)
    assert not gate.decision(verdict, NODES)['open']
    assert not any(gate.decision(verdict, NODES, well=host)['open'] for host in damaged)
    assert not any(gate.decision(verdict, NODES, may_lose=host)['open'] for host in NODES if damaged != {host})


def test_the_result_of_a_firewall_becomes_a_report_of_the_current_round():
    hostvars = {'fw1': {'__cluster_gate_firewall': {'facts': {}}}, 'fw2': {}, 'lb1': {}}
    assert gate.reports(['lb1', 'unknown'], ['fw1', 'fw2'], hostvars, 'now') == {
        'lb1': {},
        'unknown': {},
        'fw1': {'round': 'now', 'checks': {'firewall': {'facts': {}}}, 'placement': {}},
        'fw2': {'round': 'now', 'checks': {'firewall': {}}, 'placement': {}},
    }
