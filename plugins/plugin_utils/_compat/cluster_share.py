# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The earlier interface of module_utils.cluster_share."""

from __future__ import annotations

from collections.abc import Iterable

from ansible_collections.mail.ha.plugins.module_utils._health.model import Cluster, Holders, MessagesByHost
from ansible_collections.mail.ha.plugins.plugin_utils._compat import Data, inherit, unless_given
from ansible_collections.mail.ha.plugins.plugin_utils._compat.cluster_health import as_cluster
from ansible_collections.mail.ha.plugins.plugin_utils._health import cluster_share as current

Reports = dict[str, Data]


@unless_given(Cluster, current.in_use)
def in_use(answers: Reports, nodes: Iterable[str], holders: Holders) -> MessagesByHost:
    """For every node, what uses it."""
    return current.in_use(as_cluster(answers, {'nodes': {host: {} for host in nodes}}), holders)


@unless_given(Cluster, current.unwell)
def unwell(answers: Reports, expected: Data, holders: Holders, missing: MessagesByHost) -> MessagesByHost:
    """For every node, what is wrong with it."""
    return current.unwell(as_cluster(answers, expected, missing), holders)


inherit(globals(), current)
