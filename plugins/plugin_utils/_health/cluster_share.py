# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What each node carries at this moment, as those see it who use it, and what keeps it from carrying its share. Pure functions.

Shapes are those of cluster_health.py; ``answers`` are reports with useful answers only.
"""

from __future__ import annotations

import typing as t

from ansible_collections.mail.ha.plugins.plugin_utils._firewall import pair as firewall_pair

Reports = dict[str, dict[str, t.Any]]


def _held(answers: Reports, holders: dict[str, str | None], host: str) -> list[str]:
    """Addresses that this node holds, and those that it may hold as far as is known."""
    own = [entry for entry in answers.get(host, {}).get('vrrp', {}).get('instances', []) if entry['state'] == 'MASTER' or entry['address_present']]
    names = list(dict.fromkeys([name for name, holder in holders.items() if holder == host] + [entry['name'] for entry in own]))
    return ['it holds {}.'.format(', '.join(names))] if names else []


def _work(answers: Reports, host: str) -> list[str]:
    """What the loadbalancers send there."""
    told = []
    for balancer, report in answers.items():
        found = report.get('haproxy', {'servers': [], 'services': []})
        servers = [server for server in found['servers'] if server['name'] == host and server['backend'] in found['services']]
        fresh = [server['backend'] for server in servers if server['usable']]
        running = [f"{server['backend']} {server['sessions']}" for server in servers if server['sessions']]
        if fresh:
            told.append('{} sends it new sessions ({}).'.format(balancer, ', '.join(fresh)))
        if running:
            told.append('{} has sessions with it ({}).'.format(balancer, ', '.join(running)))
    return told


def _served(answers: Reports, host: str) -> list[str]:
    """Mailboxes that are open there, also by way of other mailservers."""
    counts = answers.get(host, {}).get('dovecot', {}).get('sessions', {}).get('served', {})
    return ['mailboxes are open there ({}).'.format(', '.join(f'{protocol} {count}' for protocol, count in sorted(counts.items())))] if counts else []


def in_use(answers: Reports, nodes: t.Iterable[str], holders: dict[str, str | None]) -> dict[str, list[str]]:
    """For each of the nodes, who uses it, one sentence each; the empty list means nobody, as far as everybody who answered can tell.

    :param holders: of each address, from the verdict over the cluster
    """
    leaders = {report['patroni']['leader'] for report in answers.values() if 'patroni' in report}
    active = {host for host, report in answers.items() if 'firewall' in report and report['firewall']['facts']['role'] in firewall_pair.PASSES}
    return {host: _held(answers, holders, host) + _work(answers, host) + _served(answers, host)
            + (['it leads the database.'] if host in leaders else []) + (['it is the active firewall.'] if host in active else []) for host in nodes}


def _problems(answers: Reports, host: str) -> list[str]:
    """What this node's checks say and no other node's: where several say the same, it is about something else."""
    return [f'{check} on {host}: {sentence}' for check, found in answers.get(host, {}).items() for sentence in found.get('problems', [])
            if not any(sentence in report.get(check, {}).get('problems', []) for other, report in answers.items() if other != host)]


def _lacking(answers: Reports, addresses: list[dict[str, t.Any]], holders: dict[str, str | None], host: str) -> list[str]:
    """What a node in service should have and does not."""
    elsewhere = [entry['name'] for entry in addresses if entry['holders'][0] == host != holders[entry['name']]]
    told = ['{} does not hold {}.'.format(host, ', '.join(elsewhere))] if elsewhere else []
    for balancer, report in answers.items():
        left_out = [server['backend'] for server in report.get('haproxy', {}).get('servers', [])
                    if server['name'] == host and server['backend'] in report['haproxy']['services'] and not server['usable']]
        if left_out:
            told.append('{} sends it no new sessions ({}).'.format(balancer, ', '.join(left_out)))
    return told


def unwell(answers: Reports, expected: dict[str, t.Any], holders: dict[str, str | None], missing: dict[str, list[str]]) -> dict[str, list[str]]:
    """For each node, what is wrong there, one sentence each. A node in maintenance has no share, and lacks none.

    :param holders: of each address, from the verdict over the cluster
    :param missing: {host: [sentence]} about hosts and checks without an answer
    """
    return {host: missing.get(host, []) + _problems(answers, host)
            + (_lacking(answers, expected['addresses'], holders, host)
               if answers.get(host, {}).get('maintenance', {}).get('old', {}).get('state', 'ready') == 'ready' else [])
            for host in expected['nodes']}
