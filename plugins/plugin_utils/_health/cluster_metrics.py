# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The cluster and its verdict as metrics. Pure functions.

Format: Prometheus documentation, "Exposition formats", text format 0.0.4. An unknown value has no sample: a missing
sample can be alerted on, a made-up 0 cannot.
"""

from __future__ import annotations

import typing as t
from collections.abc import Callable, Iterable, Iterator

from ansible_collections.mail.ha.plugins.module_utils._health import patroni, vrrp
from ansible_collections.mail.ha.plugins.module_utils._health.model import CheckResult, Cluster, Strength, Verdict
from ansible_collections.mail.ha.plugins.plugin_utils._firewall import pair as firewall_pair
from ansible_collections.mail.ha.plugins.plugin_utils._health import cluster_spare

Sample = tuple[dict[str, object], float | None]  # labels and value


def _escape(value: object) -> str:
    return str(value).replace('\\', '\\\\').replace('"', '\\"').replace('\n', '\\n')


class Gauge(t.NamedTuple):
    """One metric family. Its name lacks the prefix ``ha_mail_``."""

    name: str
    description: str
    samples: list[Sample]

    def lines(self) -> list[str]:
        """The gauge in the text format; nothing if no value is known."""
        name, lines = f'ha_mail_{self.name}', []
        for labels, value in self.samples:
            if value is not None:
                pairs = ','.join(f'{key}="{_escape(label)}"' for key, label in labels.items())
                series = f'{name}{{{pairs}}}' if pairs else name
                lines.append(f'{series} {int(value) if isinstance(value, bool) else value}')
        return [f'# HELP {name} {self.description}', f'# TYPE {name} gauge', *lines] if lines else []


def _per_node(results: dict[str, CheckResult], value: Callable[[CheckResult], float | None]) -> list[Sample]:
    return [({'node': host}, value(result)) for host, result in results.items()]


def _overview(cluster: Cluster, verdict: Verdict) -> Iterator[Gauge]:
    yield Gauge('healthy', 'Whether the cluster is at full strength.', [({}, verdict['healthy'])])
    yield Gauge(
        'strength',
        'Strength of the cluster; one of them is 1.',
        [({'strength': strength}, strength == verdict['strength']) for strength in t.get_args(Strength)],
    )
    yield Gauge('problems', 'Number of things that are not as they should be.', [({}, len(verdict['problems']))])
    yield Gauge(
        'node_answered',
        'Whether the node gave a report.',
        [({'node': host}, host in verdict['answered']) for host in cluster.nodes],
    )
    yield Gauge(
        'node_can_be_lost',
        'Whether the others would carry on without the node.',
        [({'node': host}, host in verdict['can_lose']) for host in cluster.nodes],
    )
    yield Gauge(
        'node_ready',
        'Whether the node is in service, that is, not in maintenance.',
        [({'node': host}, state == 'ready') for host, state in cluster.maintenance_states().items()],
    )
    yield Gauge(
        'address_holder',
        'Holder of a service VIP or seat; 0 and no node where there is not exactly one.',
        [({'address': name, 'node': host or ''}, bool(host)) for name, host in verdict['holders'].items()],
    )


def _redundancy(cluster: Cluster) -> Iterator[Gauge]:
    results = cluster.results_of('vrrp')
    yield Gauge(
        'address_masters',
        'VRRP masters of a service VIP or seat.',
        [({'address': entry['name']}, vrrp.holders_seen(results, entry)) for entry in cluster.addresses if results],
    )
    critical = cluster_spare.critical(cluster)
    yield Gauge(
        'node_critical',
        'Whether the node answers and its loss would now lose mail or service.',
        [({'node': host}, host in critical) for host in cluster.nodes],
    )


def _mail(cluster: Cluster) -> Iterator[Gauge]:
    yield Gauge(
        'service_servers',
        'Servers that a loadbalancer can send new sessions of a service to.',
        [
            (
                {'node': host, 'service': service},
                sum(server['usable'] for server in result['servers'] if server['backend'] == service),
            )
            for host, result in cluster.results_of('haproxy').items()
            for service in result['services']
        ],
    )
    stores = cluster.results_of('mail_store')
    yield Gauge(
        'store_writable',
        'Whether the node can write to the mail store.',
        _per_node(stores, lambda result: result['writable']),
    )
    yield Gauge(
        'store_write_seconds',
        'Time that a write to the mail store took.',
        _per_node(stores, lambda result: result['write_seconds']),
    )
    yield Gauge(
        'store_heal_pending',
        'Files of the mail store that wait to be healed.',
        _per_node(stores, lambda result: result.get('pending')),
    )
    queues = [
        (host, name, queue)
        for host, result in cluster.results_of('postfix_queue').items()
        for name, queue in result['queues'].items()
    ]
    yield Gauge(
        'queue_messages',
        'Messages in the queue.',
        [({'node': host, 'queue': name}, queue['messages']) for host, name, queue in queues],
    )
    yield Gauge(
        'queue_oldest_seconds',
        'Age of the oldest message in the queue.',
        [({'node': host, 'queue': name}, queue['oldest']) for host, name, queue in queues],
    )
    yield Gauge(
        'sessions',
        'Sessions of mailbox users, served by the node or passed on by it.',
        [
            ({'node': host, 'kind': kind}, sum(result['sessions'][kind].values()))
            for host, result in cluster.results_of('dovecot').items()
            for kind in ('served', 'proxied')
        ],
    )


def _databases(cluster: Cluster) -> Iterator[Gauge]:
    results = cluster.results_of('patroni')
    members = {member['name']: member for result in results.values() for member in result['members']}
    yield Gauge(
        'database_leader',
        'Whether the database says of itself that it takes writes, or leads the standby cluster of a passive site.',
        _per_node(results, lambda result: patroni.leads(result['this'])),
    )
    yield Gauge(
        'database_lag_bytes',
        'How far the database is behind the leader.',
        [({'node': name}, member['lag']) for name, member in members.items()],
    )
    yield Gauge(
        'database_replay_seconds',
        'How old the last change is that the replica replayed; 0 where it replayed all that it received.',
        _per_node(results, lambda result: result['this']['replay_delay']),
    )
    yield Gauge(
        'etcd_members_healthy',
        'Members of etcd at work, as seen by the node.',
        _per_node(cluster.results_of('etcd'), lambda result: result['healthy']),
    )


def _certificates(cluster: Cluster) -> Iterator[Gauge]:
    yield Gauge(
        'certificate_days_left',
        'Days until the certificate that is served ends.',
        [
            ({'node': host, 'endpoint': served['name'], 'port': served['port']}, served.get('days_left'))
            for host, result in cluster.results_of('certificates').items()
            for served in result['certificates']
        ],
    )


def _firewalls(cluster: Cluster, now: float) -> Iterator[Gauge]:
    results = cluster.results_of('firewall')
    yield Gauge(
        'firewall_check_time_seconds',
        'When the firewalls were checked, in seconds since 1970.',
        [({}, round(now) if cluster.hosts_in('firewalls') else None)],
    )
    yield Gauge(
        'firewall_answered',
        'Whether the firewall gave a report.',
        [({'node': host}, host in results) for host in cluster.hosts_in('firewalls')],
    )
    yield Gauge(
        'firewall_active',
        'Whether the traffic goes through the firewall.',
        _per_node(results, lambda result: result['facts']['role'] in firewall_pair.PASSES),
    )
    yield Gauge(
        'firewall_in_sync',
        'Whether the firewall has what the other one has.',
        _per_node(results, lambda result: result['facts']['in_sync']),
    )
    yield Gauge(
        'firewall_sessions',
        'Sessions in the table of the firewall.',
        _per_node(results, lambda result: result['facts']['sessions']),
    )
    yield Gauge(
        'firewall_uplink_up',
        'Whether an interface that the firewall watches is up.',
        [
            ({'node': host, 'uplink': uplink['name']}, uplink['up'])
            for host, result in results.items()
            for uplink in result['facts']['uplinks']
        ],
    )
    yield Gauge(
        'firewall_provider_alive',
        'Whether something behind an uplink of the firewall answers it.',
        [
            ({'node': host, 'provider': provider['name'], 'version': provider['version']}, provider['alive'])
            for host, result in results.items()
            for provider in result['facts']['providers']
        ],
    )


def metrics(cluster: Cluster, verdict: Verdict, now: float, additional: Iterable[Gauge] = ()) -> str:
    """All gauges in the text format. ``now`` is in seconds since the epoch."""
    gauges = [
        Gauge('check_time_seconds', 'When the cluster was asked, in seconds since 1970.', [({}, round(now))]),
        *_overview(cluster, verdict),
        *_redundancy(cluster.members_only()),
        *_mail(cluster),
        *_databases(cluster),
        *_certificates(cluster),
        *_firewalls(cluster, now),
        *additional,
    ]
    return ''.join(f'{line}\n' for gauge in gauges for line in gauge.lines())
