# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which node is upgraded when, from what there is to do on each and from who carries what at this moment. Pure functions.

Shapes::

    found  {host: {packages: [package], kept_back: [name], restart: [unit], reboot: [sentence],    as node_upgrades_info says
                   outdated: bool,        its configuration is not that of this checkout
                   begun: bool,           an earlier run took it out of service and did not get to its end
                   seconds: int | None}}  the last upgrade of this node took so long
    turn   {node, packages: [name], configure: bool, restart: bool, reboot: bool, begun: bool, seconds: int}
"""

from __future__ import annotations

import datetime
import re
import textwrap
import typing as t

WIDTH = 120
# Those that users do not notice come first, so a bad package is found there.
RANKS = (('databases', 2), ('mailservers', 3), ('loadbalancers', 1))
REBOOT = ('auto', 'always', 'never')
# A node that was never upgraded is taken for an average one of the lab (docs/measurements.md).
USUAL_SECONDS = 120
WINDOW = re.compile(r'([0-9]{1,2})(?:[:.]([0-5][0-9]))?\s*[-\u2013]\s*([0-9]{1,2})(?:[:.]([0-5][0-9]))?')


def rank(groups: t.Collection[str]) -> int:
    """Place of a node among the others, by its groups. One with several parts has one turn for all of them."""
    return next((number for group, number in RANKS if group in groups), 0)


def plan(
    found: dict[str, dict[str, t.Any]],
    groups: dict[str, t.Collection[str]],
    verdict: dict[str, t.Any],
    *,
    reboot: str = 'auto',
    only: t.Collection[str] = (),
    most: int = 0,
) -> list[dict[str, t.Any]]:
    """The turns, in order: what was begun first, then monitors, balancers, databases and mailservers; of each kind those that carry least, leaders last.

    :param groups: of each host
    :param verdict: that of the whole cluster (cluster_health.py), of this moment
    :param reboot: one of REBOOT
    :param only: no other hosts than these; empty for all
    :param most: turns for each kind of node; 0 for all
    """

    def order(host: str) -> tuple[t.Any, ...]:
        held = sum(holder == host for holder in verdict['holders'].values())
        # Of several that were begun, one that is broken keeps the others from being touched, so it has to come first.
        waits = found[host]['begun'] and host not in verdict['can_lose']
        return not found[host]['begun'], waits, rank(groups[host]), host == verdict['database_leader'], held, host

    turns: list[dict[str, t.Any]] = []
    for host in sorted(found, key=order):
        state = found[host]
        turn = {
            'node': host,
            'packages': [package['name'] for package in state['packages']],
            'configure': state['outdated'],
            'restart': bool(state['restart']),
            'reboot': reboot == 'always' or (reboot == 'auto' and bool(state['reboot'])),
            'begun': state['begun'],
            'seconds': state['seconds'] or USUAL_SECONDS,
        }
        kind = sum(rank(groups[earlier['node']]) == rank(groups[host]) for earlier in turns)
        if (
            any(turn[key] for key in turn if key not in ('node', 'seconds'))
            and (not only or host in only)
            and (not most or kind < most)
        ):
            turns.append(turn)
    return turns


def work(turn: dict[str, t.Any], state: dict[str, t.Any]) -> str:
    """What is done to one node."""
    changes = [
        '{} {} -> {}'.format(package['name'], package['old'] or '(new)', package['new'])
        for package in state['packages']
    ]
    parts = ['go on where an earlier run stopped'] if turn['begun'] else []
    if changes:
        listed = ', '.join(changes[:8] + ['...'] * bool(changes[8:]))
        parts.append(f"{len(changes)} package{'s' * (len(changes) > 1)} ({listed})")
    if turn['configure']:
        parts.append('the configuration of this checkout')
    if turn['restart']:
        parts.append('restart of {}'.format(', '.join(name.removesuffix('.service') for name in state['restart'])))
    if turn['reboot']:
        parts.append('reboot, for %s' % (' '.join(state['reboot']).rstrip('.') or 'it is asked for'))
    return '; '.join(parts)


def minutes(turns: t.Iterable[dict[str, t.Any]]) -> int:
    """How long they take together."""
    return -(-sum(turn['seconds'] for turn in turns) // 60)


def seconds_left(window: str, now: datetime.datetime) -> int:
    """Seconds until a window of every day ends; 0 outside of it.

    :param window: such as 22:00-05:00
    :raises ValueError: it is none, or empty
    """
    found = WINDOW.fullmatch(window.strip())
    begin, end = ((int(found[at]) * 60 + int(found[at + 1] or 0)) * 60 for at in (1, 3)) if found else (0, 0)
    if not found or max(begin, end) > 86400 or begin == end:
        raise ValueError(f"window: found '{window}', expected two different times of the day, such as 22:00-05:00.")
    second = (now.hour * 60 + now.minute) * 60 + now.second
    left = (end - second) % 86400 or 86400
    return left if left <= ((end - begin) % 86400 or 86400) else 0


def screen(turns: list[dict[str, t.Any]], found: dict[str, dict[str, t.Any]]) -> str:
    """The plan for people."""
    lines = ['There is nothing to upgrade.']
    if turns:
        lines = [
            f"Upgrade of {len(turns)} node{'s' * (len(turns) != 1)}, one after the other, about {minutes(turns)} min:"
        ]
    for number, turn in enumerate(turns, 1):
        first = f"{number:3}. {turn['node']:8} {minutes([turn]):2} min  "
        lines += textwrap.wrap(
            work(turn, found[turn['node']]),
            WIDTH,
            initial_indent=first,
            subsequent_indent=' ' * len(first),
            break_long_words=False,
            break_on_hyphens=False,
        )
    planned = {turn['node'] for turn in turns}
    later = [
        host
        for host, state in found.items()
        if host not in planned and (state['packages'] or state['outdated'] or state['restart'])
    ]
    if later:
        lines.append('Not in this run, though there is something to do: {}.'.format(', '.join(later)))
    waiting = [
        host
        for host, state in found.items()
        if state['reboot'] and not any(turn['node'] == host and turn['reboot'] for turn in turns)
    ]
    if waiting:
        lines.append('They wait for a reboot: {}.'.format(', '.join(waiting)))
    kept = sorted({name for state in found.values() for name in state['kept_back']})
    if kept:
        lines.append('Kept back by apt, so not upgraded: {}.'.format(', '.join(kept)))
    return '\n'.join(lines)
