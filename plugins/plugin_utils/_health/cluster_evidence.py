# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The verdict as text: a line of evidence for each check, and one screen. Pure functions."""

from __future__ import annotations

import textwrap

from ansible_collections.mail.ha.plugins.module_utils._health import vrrp
from ansible_collections.mail.ha.plugins.module_utils._health.checks import known
from ansible_collections.mail.ha.plugins.module_utils._health.model import Cluster, Strength, Verdict

WIDTH = 120
MAX_PROBLEMS = 12  # they are ordered, and later ones mostly follow from the first
# Scripts match the words in capitals.
HEADLINES: dict[Strength, str] = {
    'full': 'FULL STRENGTH',
    'degraded': 'DEGRADED: mail is flowing, with reduced redundancy',
    'down': 'DOWN: part of the service is unavailable or unsafe',
}


def _hold_downs(cluster: Cluster) -> str:
    seconds_by_host: dict[str, int] = {}
    for host, seconds in vrrp.held_down(cluster.results_of('vrrp')).values():
        seconds_by_host[host] = max(seconds, seconds_by_host.get(host, 0))
    return ''.join(f'; {host} is held down, failback in {seconds} s' for host, seconds in seconds_by_host.items())


def evidence(cluster: Cluster, verdict: Verdict) -> dict[str, str]:
    """A line for each check that some node must answer, by the name of the check."""
    lines = {}
    for name, check in known().items():
        expected = sum(name in node['checks'] for node in cluster.nodes.values())
        if not expected:
            continue
        results = cluster.results_of(name)
        if name == 'vrrp':
            summary = check.line(verdict['holders']) + _hold_downs(cluster)
        elif results:
            summary = check.line(results)
        else:
            summary = 'nothing is known'
        lines[name] = f'{len(results)} of {expected} answered; {summary}'
    return lines


def _wrap(prefix: str, text: str) -> list[str]:
    return textwrap.wrap(
        text,
        WIDTH,
        initial_indent=prefix,
        subsequent_indent=' ' * len(prefix),
        break_long_words=False,
        break_on_hyphens=False,
    )


def screen(cluster: Cluster, verdict: Verdict) -> str:
    """The headline, the evidence, the problems, and which nodes can be taken out of service."""
    return render(verdict, evidence(cluster, verdict))


def render(verdict: Verdict, evidence_by_check: dict[str, str]) -> str:
    """Lay out the screen."""
    lines = [HEADLINES[verdict['strength']], '']
    for check, text in evidence_by_check.items():
        lines += _wrap(f'  {check:<14} ', text)
    lines += ['', f"Could be taken out now: {', '.join(verdict['can_lose']) or 'none'}"]

    problems = verdict['problems']
    if problems:
        lines += ['', 'Problems:']
    for number, message in enumerate(problems[:MAX_PROBLEMS], 1):
        lines += _wrap(f'{number:3}. ', message)
    if len(problems) > MAX_PROBLEMS:
        lines.append(f'     ... and {len(problems) - MAX_PROBLEMS} more; the JSON output lists all.')

    hosts_by_reason: dict[str, list[str]] = {}
    for host, reasons in verdict['why_not'].items():
        for reason in reasons:
            if reason not in problems:
                hosts_by_reason.setdefault(reason, []).append(host)
    if hosts_by_reason:
        lines += ['', 'Cannot be taken out now:']
    for reason, hosts in hosts_by_reason.items():
        lines += _wrap(f"  {', '.join(hosts)}: ", reason)
    return '\n'.join(lines)
