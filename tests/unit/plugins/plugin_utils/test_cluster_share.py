# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which problems keep a node out of service."""

from __future__ import annotations

import pytest

from ansible_collections.mail.ha.plugins.module_utils._health.checks import node
from ansible_collections.mail.ha.plugins.module_utils._health.model import Cluster
from ansible_collections.mail.ha.plugins.plugin_utils._health import cluster_share


@pytest.mark.parametrize(('status', 'count'), [('waiting: mail2 may have newer data', 0), ('unhealthy: no answer', 1)])
def test_a_node_that_only_waits_for_others_can_enter_service(status, count):
    problem = node.judge({'name': 'valkey', 'argv': ['cat'], 'expected': 'healthy', 'remedy': ''}, 0, status, 1)
    cluster = Cluster({'mail1': {}}, [], {'mail1': {'node': {'problems': [problem]}}}, {}, [])
    assert len(cluster_share.unwell(cluster, {})['mail1']) == count
