"""Tell a split brain from results of different ages. No I/O.

After a failover, the old master's last result and the new master's first one both claim the address. So a conflict
counts only if it is still there after every node has repeated the check. Until then the previous results are used.
"""

import dataclasses
from collections.abc import Callable

from ansible_collections.mail.ha.plugins.module_utils._health import dovecot, vrrp
from ansible_collections.mail.ha.plugins.module_utils._health.model import CheckResult, Cluster
from ansible_collections.mail.ha.plugins.plugin_utils._health import cluster_spare
from ha_mail.monitoring.verdict.collect import Ages

# Neither a check that hangs nor conflicts that keep changing may hide the current state for longer.
MAX_DELAY_SECONDS = 90


def _addresses(cluster: Cluster) -> set[str]:
    results = cluster.results_of("vrrp")
    return {entry["name"] for entry in cluster.addresses if vrrp.holders_seen(results, entry) != 1}


def _leader(cluster: Cluster) -> set[str]:
    return {"leader"} if cluster_spare.leader_problems(cluster) else set()


def _mailboxes(cluster: Cluster) -> set[str]:
    """Each message begins with the account or seat."""
    return {message.split()[0] for message in dovecot.verdict(cluster.results_of("dovecot"))}


# By check: the subjects on which its results conflict.
CONFLICTS: dict[str, Callable[[Cluster], set[str]]] = {"vrrp": _addresses, "patroni": _leader, "dovecot": _mailboxes}


class ConflictFilter:
    """Delays the conflicts of one check until they are confirmed."""

    def __init__(self, check: str) -> None:
        self._check = check
        self._consistent: dict[str, CheckResult] = {}
        self._consistent_at = 0.0
        self._first_seen: dict[str, float] = {}

    def apply(self, cluster: Cluster, ages: Ages, now: float) -> Cluster:
        """The cluster to evaluate. A missing result stays missing. ``now`` is monotonic, in seconds."""
        current = cluster.results_of(self._check)
        self._first_seen = {subject: self._first_seen.get(subject, now) for subject in CONFLICTS[self._check](cluster)}
        if not self._first_seen:
            self._consistent, self._consistent_at = current, now
            return cluster
        oldest = now - max((ages[host].get(self._check) or 0 for host in current), default=0)
        if oldest > min(self._first_seen.values()) or now - self._consistent_at > MAX_DELAY_SECONDS:
            self._consistent = {}
        if not self._consistent:
            return cluster
        results = {host: dict(checks) for host, checks in cluster.results.items()}
        for host in current:
            if host in self._consistent:
                results[host][self._check] = self._consistent[host]
            else:  # it has just returned, and its claims would conflict with the others' previous ones
                del results[host][self._check]
        return dataclasses.replace(cluster, results=results)
