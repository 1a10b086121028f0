# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which nodes cannot be taken out of service now: the verdict's ``why_not``. Pure functions.

A node's own faults are no reason to keep it. What counts is whether the others continue without it and lose nothing.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ansible_collections.mail.ha.plugins.module_utils._health import patroni, vrrp
from ansible_collections.mail.ha.plugins.module_utils._health.model import Cluster, MessagesByHost
from ansible_collections.mail.ha.plugins.module_utils._store import mail_copies
from ansible_collections.mail.ha.plugins.plugin_utils._firewall import pair as firewall_pair
from ansible_collections.mail.ha.plugins.plugin_utils._health import cluster_share


def _unique(messages: Iterable[str]) -> list[str]:
    return list(dict.fromkeys(messages))


def _can_hold(cluster: Cluster, host: str, address_name: str) -> bool:
    instances = cluster.result(host, 'vrrp').get('instances', [])
    return cluster.maintenance_states().get(host) == 'ready' and any(
        instance['name'] == address_name and instance['good'] for instance in instances
    )


def _addresses(cluster: Cluster, host: str) -> Iterator[str]:
    names = [
        address['name']
        for address in cluster.addresses
        if host in address['holders']
        and not any(_can_hold(cluster, other, address['name']) for other in address['holders'] if other != host)
    ]
    if names:
        yield f"no other node can hold {', '.join(names)} now."


def _services(cluster: Cluster, host: str) -> Iterator[str]:
    others = cluster.results_of('haproxy', without=host)
    if not others:
        yield 'no other load balancer is known to work.'
    for balancer, result in others.items():
        left = {server['backend'] for server in result['servers'] if server['usable'] and server['name'] != host}
        if unserved := [service for service in result['services'] if service not in left]:
            yield f"{balancer} has no other server for {', '.join(unserved)}."


def _gluster(cluster: Cluster, host: str) -> Iterator[str]:
    prefix = cluster.nodes[host]['address'] + ':'
    for result in cluster.results_of('mail_store', without=host).values():
        online = [brick['name'] for brick in result.get('bricks', []) if brick['online']]
        left = sum(not name.startswith(prefix) for name in online)
        needed = result.get('quorum', {}).get('needed', 0)
        if left < needed:
            yield f'{left} bricks of the mail store would be left online, expected {needed} or more.'
        if result.get('pending') and left < len(online):
            yield f"{result['pending']} files of the mail store wait to be healed, perhaps from its copy."


def _store(cluster: Cluster, host: str) -> Iterator[str]:
    others = cluster.results_of('mail_store', without=host)
    if not any(result['writable'] for result in others.values()):
        yield 'no other mail server can write to the mail store.'
        return
    yield from _unique(_gluster(cluster, host))
    for other, result in others.items():
        if 'copies' in result and not result['copies']:
            yield f'the replicator of {other} does not answer, so it could not take over.'
    yield from mail_copies.only_here(host, cluster_share.copies(cluster))


def _etcd(cluster: Cluster, host: str) -> Iterator[str]:
    others = cluster.results_of('etcd', without=host)
    if not others:
        yield 'no other member of etcd gave an answer.'
    for result in others.values():
        left = sum(member['healthy'] for member in result['members'] if member['name'] != host)
        left += sum(name != host for name in result.get('unexpected_healthy', []))
        if left < result['quorum']:
            yield f"{left} healthy members of etcd would be left, expected {result['quorum']} or more."


def _database(cluster: Cluster, host: str) -> Iterator[str]:
    others = cluster.results_of('patroni', without=host)
    if not others:
        yield 'no other database gave an answer.'
    for result in others.values():
        # A standby cluster has no synchronous replica, and needs none: the other site has every commit.
        is_standby = patroni.is_standby_cluster(result)
        candidates = [
            member
            for member in result['members']
            if member['name'] != host
            and (
                (member['role'] in patroni.LEADERS and member['state'] in patroni.WORKING)
                or ((member['synchronous'] or is_standby) and member['state'] == 'streaming')
            )
        ]
        if not candidates:
            yield f"no other database is the leader or a {'streaming' if is_standby else 'synchronous'} replica."
        if result['paused'] and result['leader'] == host:
            yield 'it is the leader, and Patroni is paused: no replica would take over.'


def _firewall(cluster: Cluster, host: str) -> Iterator[str]:
    """The peer must be active already, or able to take over the open connections."""
    others = cluster.results_of('firewall', without=host)
    if not others:
        yield 'the other firewall gave no answer.'
    if others.keys().isdisjoint(cluster_share.active_firewalls(cluster)):
        for other, result in others.items():
            for message in firewall_pair.spare_problems(result['facts']):
                yield f'{other} could not take over: {message}'


def leader_problems(cluster: Cluster) -> list[str]:
    """Messages unless there is exactly one database leader. None if all name the same one, and it gave no answer."""
    databases = set(cluster.hosts_in('databases'))
    results = cluster.results_of('patroni')
    leaders = cluster_share.database_leaders(cluster)
    primaries = [host for host, result in results.items() if patroni.leads(result['this'])]
    leader_is_silent = not primaries and len(leaders) == 1 and leaders <= databases - set(results)
    return patroni.agreement(results) if databases and not leader_is_silent else []


def _cluster_reasons(cluster: Cluster) -> Iterator[str]:
    """A possible split brain blocks every node."""
    results = cluster.results_of('vrrp')
    if names := [address['name'] for address in cluster.addresses if vrrp.holders_seen(results, address) != 1]:
        yield f"{', '.join(names)}: not exactly one VRRP master."
    yield from leader_problems(cluster)


def _node_reasons(cluster: Cluster, host: str) -> Iterator[str]:
    for other, messages in cluster.missing.items():
        if other != host:
            yield from messages
    yield from _dependants(cluster, host)


def _dependants(cluster: Cluster, host: str) -> Iterator[str]:
    groups = cluster.nodes[host]['groups']
    if 'firewalls' in groups:
        yield from _firewall(cluster, host)
        return
    yield from _addresses(cluster, host)
    if ('loadbalancers' in groups or 'mailservers' in groups) and not cluster_share.is_closed(cluster):
        yield from _services(cluster, host)
    if 'mailservers' in groups:
        yield from _store(cluster, host)
    if 'databases' in groups:
        yield from _unique(_etcd(cluster, host))
        yield from _unique(_database(cluster, host))


def why_not(cluster: Cluster) -> MessagesByHost:
    """The nodes that cannot be taken out of service now, with the reasons."""
    common = list(_cluster_reasons(cluster))
    return {host: reasons for host in cluster.nodes if (reasons := [*common, *_node_reasons(cluster, host)])}


def critical(cluster: Cluster) -> list[str]:
    """The nodes that answer and whose loss would now lose mail or service.

    Unlike in why_not, a missing report is no reason in itself, so a dead monitor or backup host makes no node critical.
    """
    return [host for host in cluster.nodes if host in cluster.results and any(_dependants(cluster, host))]
