# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Turn the options of cluster_health_info into a Cluster.

Only this step sees stale, failed or missing reports, and inputs in an older form.
"""

from __future__ import annotations

import textwrap
import typing as t
from collections.abc import Mapping, Sequence

from ansible_collections.mail.ha.plugins.module_utils._health.checks import known
from ansible_collections.mail.ha.plugins.module_utils._health.model import Address, Cluster, Node, NodeReport
from ansible_collections.mail.ha.plugins.module_utils._store import seat_placement
from ansible_collections.mail.ha.plugins.plugin_utils._health import access_errors, group_checks


def _is_current(report: object, current_round: str) -> t.TypeGuard[NodeReport]:
    return isinstance(report, dict) and report.get('round') == current_round


def _is_answer(check: str, result: object) -> bool:
    """Positive evidence only: a skipped or unreachable task leaves a result too, but not the check's ANSWER key."""
    return (
        check in known() and isinstance(result, dict) and not result.get('failed') and known()[check].ANSWER in result
    )


def _node(given: Mapping[str, t.Any], reported: Mapping[str, object] | None) -> Node:
    """Older callers name no checks. Then those of the report are expected, or else those of the node's groups."""
    checks = given['checks'] if 'checks' in given else list(reported or group_checks.health_checks(given['groups']))
    return t.cast(Node, {**given, 'checks': checks})


def _no_report(host: str, error: str) -> str:
    cause = access_errors.explain(error)
    if cause:
        return f'{host} gave no report: {cause} Until then its state is unknown; it may be working.'
    detail = f' ({textwrap.shorten(error, 300)})' if error else ''
    return (
        f'{host} gave no report: it could not be reached, or the connection was lost{detail}. '
        'Check that it is up and reachable by ssh.'
    )


def _no_answer(host: str, check: str, result: t.Any) -> str:
    result = result or {}
    reason = ' '.join(result.get('problems') or []) or result.get('msg') or 'the check was not run'
    return f'{check} on {host} gave no answer: {reason}'


def read_cluster(
    reports: Mapping[str, object],
    current_round: str,
    nodes: Mapping[str, Mapping[str, t.Any]],
    addresses: Sequence[Address],
) -> Cluster:
    """Sort the reports into results and messages about missing ones. The arguments are not modified.

    :param reports: by host, a NodeReport or whatever Ansible left in its place.
    """
    current = {host: report for host, report in reports.items() if _is_current(report, current_round)}
    errors = {
        host: str(report['msg'])
        for host, report in reports.items()
        if host not in current and isinstance(report, dict) and report.get('msg')
    }
    reported = {host: report['checks'] for host, report in current.items() if report['checks']}
    results = {
        host: {check: result for check, result in checks.items() if _is_answer(check, result)}
        for host, checks in reported.items()
    }
    members = {host: _node(node, reported.get(host)) for host, node in nodes.items()}

    missing = {}
    for host, node in members.items():
        if host not in results:
            missing[host] = [_no_report(host, errors.get(host, ''))]
        elif unanswered := [check for check in node['checks'] if check not in results[host]]:
            missing[host] = [_no_answer(host, check, reported[host].get(check)) for check in unanswered]

    placements = {host: report.get('placement', {}) for host, report in current.items()}
    return Cluster(
        nodes=members,
        addresses=t.cast(list[Address], seat_placement.with_stored_holders(addresses, placements)),
        results=results,
        missing=missing,
        access_denied=[host for host in members if access_errors.explain(errors.get(host, ''))],
    )
