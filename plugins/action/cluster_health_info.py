# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Judge a cluster on the control node, from what its nodes said."""

from __future__ import annotations

import time

from ansible.plugins.action import ActionBase
from ansible_collections.mail.ha.plugins.module_utils._store import seat_placement
from ansible_collections.mail.ha.plugins.plugin_utils._health import (
    cluster_evidence,
    cluster_health,
    cluster_metrics,
    group_checks,
)


class ActionModule(ActionBase):
    """The verdict over a cluster. Touches no host."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp=None, task_vars=None):
        """See the documentation of the module."""
        result = super().run(tmp, task_vars)
        _validation, arguments = self.validate_argument_spec({
            'reports': {'type': 'dict', 'required': True},
            'round': {'type': 'str', 'required': True},
            'nodes': {'type': 'dict', 'required': True},
            'addresses': {'type': 'list', 'elements': 'dict', 'required': True},
        })
        current = {host: report for host, report in arguments['reports'].items()
                   if isinstance(report, dict) and report.get('round') == arguments['round']}
        placements = {host: report.get('placement', {}) for host, report in current.items()}
        expected = {'nodes': arguments['nodes'], 'addresses': seat_placement.with_stored_holders(arguments['addresses'], placements)}
        reports = {host: report['checks'] for host, report in current.items()}
        for host, node in expected['nodes'].items():
            node.setdefault('checks', list(reports.get(host) or group_checks.health_checks(node['groups'])))
        errors = {host: str(report['msg']) for host, report in arguments['reports'].items()
                  if host not in current and isinstance(report, dict) and report.get('msg')}
        verdict = cluster_health.verdict(reports, expected, errors)
        answers = cluster_health.useful(reports)
        evidence = cluster_evidence.evidence(answers, expected, verdict)
        result.update(
            verdict, changed=False, evidence=evidence, text=cluster_evidence.screen(verdict, evidence),
            prometheus=cluster_metrics.metrics(answers, expected, verdict, time.time()))
        return result
