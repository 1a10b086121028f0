# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The logic of the role cluster_gate before and after the verdict. Pure functions."""

from __future__ import annotations

import typing as t
from collections.abc import Iterable, Mapping

from ansible_collections.mail.ha.plugins.module_utils._health.model import GateDecision, NodeReport, Verdict


def reports(
    nodes: Iterable[str], firewalls: Iterable[str], hostvars: Mapping[str, Mapping[str, t.Any]], current_round: str
) -> dict[str, object]:
    """By host, the latest NodeReport or whatever Ansible left in its place.

    Firewalls are checked once, in an earlier play, so their result belongs to every round.
    """

    def registered(host: str, variable: str) -> t.Any:
        return hostvars[host].get(variable, {}) if host in hostvars else {}

    collected = {host: registered(host, '__cluster_gate_report') for host in nodes}
    for host in firewalls:
        checks = {'firewall': registered(host, '__cluster_gate_firewall')}
        collected[host] = NodeReport(round=current_round, checks=checks, placement={})
    return collected


def decision(
    verdict: Verdict, nodes: Iterable[str], may_lose: str = '', unused: str = '', well: str = ''
) -> GateDecision:
    """Apply the first condition that names a host. Without one, the cluster must be fully redundant."""
    if may_lose:
        headline, reasons = f'The cluster cannot do without {may_lose} now', verdict['why_not'].get(may_lose, [])
    elif unused:
        headline, reasons = f'{unused} is still in use', verdict['in_use'][unused]
    elif well:
        headline, reasons = f'{well} is unhealthy', verdict['unwell'][well]
    else:
        headline, reasons = f"The cluster is not fully redundant ({verdict['strength']})", verdict['problems']
    # The health of one node does not depend on the others; every other condition needs their reports.
    silent = [] if well else [host for host in nodes if host not in verdict['answered'] and host != may_lose]
    if silent and not reasons:
        reasons = [f"no answer from {', '.join(silent)}."]
    return GateDecision(open=not reasons, refusal=f"{headline}: {' '.join(reasons)}" if reasons else '')
