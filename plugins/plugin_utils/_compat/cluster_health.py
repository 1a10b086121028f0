# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The earlier interface of module_utils.cluster_health."""

from __future__ import annotations

import dataclasses

from ansible_collections.mail.ha.plugins.module_utils._health.checks import known
from ansible_collections.mail.ha.plugins.module_utils._health.model import Cluster, MessagesByHost, Verdict
from ansible_collections.mail.ha.plugins.plugin_utils._compat import Data, inherit, unless_given
from ansible_collections.mail.ha.plugins.plugin_utils._health import cluster_health as current
from ansible_collections.mail.ha.plugins.plugin_utils._health import cluster_input, cluster_share, group_checks

ANSWERS = {name: check.ANSWER for name, check in known().items()}
FIREWALLS = 'firewalls'
OF_EVERY_NODE = ('node',)
OF_GROUPS = group_checks.CHECKS_BY_GROUP
checks = group_checks.health_checks


def _read(reports: Data, expected: Data) -> Cluster:
    nodes = {host: {'checks': checks(node.get('groups', ())), **node} for host, node in expected['nodes'].items()}
    wrapped = {host: {'round': '', 'checks': report} for host, report in reports.items()}
    return cluster_input.read_cluster(wrapped, '', nodes, expected.get('addresses', []))


def as_cluster(answers: Data, expected: Data, missing: MessagesByHost | None = None) -> Cluster:
    """Convert ``{host: {check: result}}`` and ``{nodes, addresses}``."""
    return dataclasses.replace(_read({}, expected), results=answers, missing=missing or {})


def useful(reports: Data) -> Data:
    """The reports without the checks that gave no answer."""
    return _read(reports, {'nodes': {}}).results


def by_check(reports: Data, check: str) -> Data:
    """The results of one check by host."""
    return as_cluster(reports, {'nodes': {}}).results_of(check)


def silent(reports: Data, answers: Data, expected: Data) -> MessagesByHost:
    """A message for each missing report or result."""
    return _read({host: reports[host] for host in answers}, expected).missing


def active_firewall(answers: Data) -> str | None:
    """The active firewall, if there is exactly one."""
    active = cluster_share.active_firewalls(as_cluster(answers, {'nodes': {}}))
    return active[0] if len(active) == 1 else None


def down(answers: Data, expected: Data) -> list[str]:
    """The problems that users notice."""
    return list(current.find_outages(as_cluster(answers, expected)))


@unless_given(Cluster, current.verdict)
def verdict(reports: Data, expected: Data) -> Verdict:
    """Evaluate the cluster."""
    return current.verdict(_read(reports, expected))


inherit(globals(), current)
