# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The earlier interface of module_utils.cluster_spare."""

from __future__ import annotations

from ansible_collections.mail.ha.plugins.module_utils._health.model import MessagesByHost
from ansible_collections.mail.ha.plugins.plugin_utils._compat import Data, inherit
from ansible_collections.mail.ha.plugins.plugin_utils._compat.cluster_health import as_cluster
from ansible_collections.mail.ha.plugins.plugin_utils._health import cluster_spare as current


def leader_doubts(answers: Data, expected: Data) -> list[str]:
    """Messages unless there is exactly one database leader."""
    return current.leader_problems(as_cluster(answers, expected))


def reasons(answers: Data, expected: Data, missing: MessagesByHost) -> MessagesByHost:
    """For every node, why it cannot be taken out of service; empty if it can."""
    found = current.why_not(as_cluster(answers, expected, missing))
    return {host: found.get(host, []) for host in expected['nodes']}


inherit(globals(), current)
