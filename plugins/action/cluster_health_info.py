# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate the reports of a cluster's nodes, on the control node."""

from __future__ import annotations

import time
import typing as t

from ansible.plugins.action import ActionBase

from ansible_collections.mail.ha.plugins.plugin_utils._health import (
    cluster_evidence,
    cluster_health,
    cluster_input,
    cluster_metrics,
)


class ActionModule(ActionBase):
    """The verdict on a cluster. Contacts no host."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        """See the documentation of the module."""
        result = super().run(tmp, task_vars)
        _validation, arguments = self.validate_argument_spec(
            {
                'reports': {'type': 'dict', 'required': True},
                'round': {'type': 'str', 'required': True},
                'nodes': {'type': 'dict', 'required': True},
                'addresses': {'type': 'list', 'elements': 'dict', 'required': True},
            }
        )
        cluster = cluster_input.read_cluster(
            arguments['reports'], arguments['round'], arguments['nodes'], arguments['addresses']
        )
        verdict = cluster_health.verdict(cluster)
        result.update(
            verdict,
            changed=False,
            evidence=cluster_evidence.evidence(cluster, verdict),
            text=cluster_evidence.screen(cluster, verdict),
            prometheus=cluster_metrics.metrics(cluster, verdict, time.time()),
        )
        return result
