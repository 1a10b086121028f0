# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a verdict over a cluster rests on, in figures: one line for each check, and one screen for people. Pure functions.

Shapes are those of cluster_health.py; ``answers`` are reports with useful answers only. Every line says how many answered, of how many.
"""

from __future__ import annotations

import textwrap

from ansible_collections.mail.ha.plugins.plugin_utils._health import cluster_health
from ansible_collections.mail.ha.plugins.module_utils._health.checks import known

WIDTH = 120
MOST = 12  # problems on the screen; they are ordered, and what follows is mostly a consequence of the first
STRENGTHS = {
    'full': 'FULL STRENGTH',
    'degraded': 'DEGRADED: mail goes on, with less in reserve than there should be',
    'down': 'DOWN: some of the service is not there, or not safe',
}


def evidence(answers, expected, verdict):
    """{check: text} for all checks that some node must answer."""
    told = {}
    for name, check in known().items():
        due = [host for host, node in expected['nodes'].items() if name in node['checks']]
        found = cluster_health.by_check(answers, name)
        if due:
            line = check.line(verdict['holders']) if name == 'vrrp' else check.line(found) if found else 'nothing is known'
            told[name] = '%d of %d answered; %s' % (len(found), len(due), line)
    return told


def _wrapped(first, text):
    return textwrap.wrap(text, WIDTH, initial_indent=first, subsequent_indent=' ' * len(first), break_long_words=False, break_on_hyphens=False)


def screen(verdict, told):
    """The verdict for people (str).

    :param verdict: as cluster_health.verdict returns it.
    :param told: as :func:`evidence` returns it.
    """
    lines = [STRENGTHS[verdict['strength']], '']
    for check, text in told.items():
        lines += _wrapped('  %-14s ' % check, text)
    lines += ['', 'Could be taken out now: %s' % (', '.join(verdict['can_lose']) or 'none')]
    # A reason that keeps several nodes is told once.
    kept = {}
    for host, sentences in verdict['why_not'].items():
        for sentence in sentences:
            kept.setdefault(sentence, []).append(host)
    if verdict['problems']:
        lines += ['', 'Problems:']
        for number, sentence in enumerate(verdict['problems'][:MOST], 1):
            lines += _wrapped('%3d. ' % number, sentence)
        if verdict['problems'][MOST:]:
            lines.append('     ... and %d more, which the verdict as JSON has.' % len(verdict['problems'][MOST:]))
    others = {sentence: hosts for sentence, hosts in kept.items() if sentence not in verdict['problems']}
    if others:
        lines += ['', 'Cannot be taken out now:']
        for sentence, hosts in others.items():
            lines += _wrapped('  %s: ' % ', '.join(hosts), sentence)
    return '\n'.join(lines)
