# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The verdict on a cluster. Pure functions.

A check reports what is wrong on its own node. What shows only when nodes are compared is found here.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator

from ansible_collections.mail.ha.plugins.module_utils._health import dovecot, haproxy, postfix_queue, vrrp
from ansible_collections.mail.ha.plugins.module_utils._health.checks import known
from ansible_collections.mail.ha.plugins.module_utils._health.model import Cluster, Holders, Verdict
from ansible_collections.mail.ha.plugins.module_utils._store import mail_copies
from ansible_collections.mail.ha.plugins.plugin_utils._firewall import pair as firewall_pair
from ansible_collections.mail.ha.plugins.plugin_utils._health import cluster_share, cluster_spare
from ansible_collections.mail.ha.plugins.plugin_utils._store import mail_store_samples


def _address_outages(cluster: Cluster) -> Iterator[str]:
    names_by_count: dict[int, list[str]] = {}
    for address in cluster.addresses:
        count = vrrp.holders_seen(cluster.results_of('vrrp'), address)
        if count != 1:
            names_by_count.setdefault(count, []).append(address['name'])
    for count, names in names_by_count.items():
        masters = f'{count} VRRP masters' if count else 'no known VRRP master'
        yield f"{', '.join(names)}: {masters}, expected one: its clients are not served, or not safely."


def _service_outages(cluster: Cluster) -> Iterator[str]:
    results = cluster.results_of('haproxy').values()
    services = {service for result in results for service in result['services']}
    usable = {server['backend'] for result in results for server in result['servers'] if server['usable']}
    if not services:
        yield 'no load balancer reports its services.'
    for service in sorted(services - usable):
        yield f'service {service}: no load balancer has a server for it.'


def find_outages(cluster: Cluster) -> Iterator[str]:
    """The problems that users notice. Any of them makes the cluster "down"."""
    if cluster_share.is_closed(cluster):
        yield (
            'this site is closed, expected active or passive: it accepts no mail and serves no mailbox. '
            'mail.ha.show_sites says why; if the other site has taken over, run mail.ha.rejoin_site.'
        )
    yield from _address_outages(cluster)
    if cluster.hosts_in('firewalls') and len(cluster_share.active_firewalls(cluster)) != 1:
        yield 'firewalls: not exactly one is known to be active, and all external traffic depends on them.'
    if cluster.hosts_in('loadbalancers'):
        yield from _service_outages(cluster)
    stores = cluster.results_of('mail_store').values()
    if cluster.hosts_in('mailservers') and not any(result['writable'] for result in stores):
        yield 'no mail server can write to the mail store: mail waits in the queues, and mailboxes cannot be opened.'
    databases = cluster.results_of('patroni').values()
    if cluster.hosts_in('databases') and not any(result['this']['state'] == 'running' for result in databases):
        yield 'no database is known to run: recipients and logins cannot be looked up.'


def _closed_nodes(cluster: Cluster) -> Iterator[str]:
    for host, state in cluster_share.copies(cluster).items():
        if mail_copies.mode(state) == 'closed' and not cluster_share.is_closed(cluster):
            yield f'{host} is closed, expected the mode of its site. Look at "journalctl -u ha-mail-site" there.'


def _without_waiting_mail(cluster: Cluster) -> Cluster:
    """Mail that waits for the other site is no fault of this one, and must not hold up its upgrade or repair."""
    states = cluster_share.copies(cluster).values()
    is_serving = any(mail_copies.mode(state) in mail_copies.SERVING for state in states)
    if is_serving or not any(map(mail_copies.lacks_primary, states)):
        return cluster
    results = {host: dict(checks) for host, checks in cluster.results.items()}
    for host, queue in cluster.results_of('postfix_queue').items():
        problems = [message for message in queue['problems'] if not postfix_queue.is_about_delivery(message)]
        results[host]['postfix_queue'] = {**queue, 'problems': problems}
    return dataclasses.replace(cluster, results=results)


def _moved_addresses(cluster: Cluster, holders: Holders) -> Iterator[str]:
    moved: dict[tuple[str, str], list[str]] = {}
    held_down = vrrp.held_down(cluster.results_of('vrrp'))
    for address in cluster.addresses:
        holder = holders[address['name']]
        if holder and holder != address['holders'][0] and address['name'] not in held_down:
            moved.setdefault((holder, address['holders'][0]), []).append(address['name'])
    for (holder, preferred), names in moved.items():
        yield (
            f"{', '.join(names)}: held by {holder}, expected {preferred}, which is preferred. Addresses fail back "
            'automatically when that node is healthy; look at "journalctl -u keepalived -u ha-mail-vrrp-checker" there.'
        )


def _maintenance_problems(cluster: Cluster) -> Iterator[str]:
    states = cluster.maintenance_states()
    for host, state in sorted(states.items()):
        if state != 'ready':
            yield (
                f'{host} is in maintenance: its state is {state}, expected ready. '
                'End it with "/usr/local/lib/ha-mail/maintenance exit" there.'
            )
    for balancer, result in sorted(cluster.results_of('haproxy').items()):
        for host, messages in haproxy.held_back(result['servers']).items():
            if states.get(host) == 'ready':  # in maintenance, its servers are meant to be drained
                yield from (f'{balancer}: {message}' for message in messages)


def _firewall_problems(cluster: Cluster) -> list[str]:
    results = cluster.results_of('firewall')
    problems = [f'{host}: {message}' for host, result in results.items() for message in result['problems']]
    if results and len(results) == len(cluster.hosts_in('firewalls')):
        problems += firewall_pair.pair_problems(results)
    problems += firewall_pair.provider_problems(results)
    return list(dict.fromkeys(problems))


def _check_problems(cluster: Cluster) -> Iterator[str]:
    """The problems in the results. One that several nodes report is listed once."""
    for check in known():
        if check in ('vrrp', 'firewall'):  # vrrp.verdict and _firewall_problems include these
            continue
        hosts_by_message: dict[str, list[str]] = {}
        for host, result in cluster.results_of(check).items():
            for message in result.get('problems', []):
                hosts_by_message.setdefault(message, []).append(host)
        for message, hosts in hosts_by_message.items():
            yield f"{check} on {', '.join(hosts)}: {message}"


def verdict(cluster: Cluster) -> Verdict:
    """Evaluate the cluster. A missing report or result is a problem, and results of non-members are ignored."""
    cluster = _without_waiting_mail(cluster.members_only())
    addresses = vrrp.verdict(cluster.results_of('vrrp'), cluster.addresses)
    holders: Holders = addresses['holders']
    outages = list(find_outages(cluster))
    problems = [
        # Wrong credentials come first: the other problems may only follow from them.
        *(message for host in cluster.access_denied for message in cluster.missing[host]),
        *outages,
        *(
            message
            for host, messages in cluster.missing.items()
            if host not in cluster.access_denied
            for message in messages
        ),
        *_closed_nodes(cluster),
        *addresses['problems'],
        *_moved_addresses(cluster, holders),
        *_maintenance_problems(cluster),
        *cluster_spare.leader_problems(cluster),
        *_firewall_problems(cluster),
        *mail_store_samples.verdict(cluster.results_of('mail_store')),
        *dovecot.verdict(cluster.results_of('dovecot')),
        *_check_problems(cluster),
    ]
    why_not = cluster_spare.why_not(cluster)
    firewalls = cluster_share.active_firewalls(cluster)
    leaders = cluster_share.database_leaders(cluster)
    return Verdict(
        healthy=not problems,
        strength='down' if outages else 'degraded' if problems else 'full',
        answered=list(cluster.results),
        can_lose=[host for host in cluster.nodes if host not in why_not],
        why_not=why_not,
        in_use=cluster_share.in_use(cluster, holders),
        unwell=cluster_share.unwell(cluster, holders),
        problems=problems,
        holders=holders,
        active_firewall=firewalls[0] if len(firewalls) == 1 else None,
        database_leader=leaders.pop() if len(leaders) == 1 else None,
    )
