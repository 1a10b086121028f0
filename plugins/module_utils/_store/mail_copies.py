# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What role replicator says of the two copies of each mailbox. Pure functions over its state (ha_mail.store.replicator.status.collect)."""

from __future__ import annotations

import typing as t
from collections.abc import Iterable, Mapping

State = Mapping[str, t.Any]
# Seconds for which a change may be on one node only before somebody should know.
LATE = 30
SAME, NEW = 'the same', 'new'
# Values of "site", the mode of the node, at which it serves mailboxes. It is empty or absent on a single site.
SERVING = ('', 'active')


def mode(state: State) -> str:
    """The mode of a node at one of two sites; empty on a single site."""
    return str(state.get('site', ''))


def lacks_primary(state: State) -> bool:
    """Whether mail has to wait because this site is not active, and is closed or does not reach the active one."""
    return mode(state) == 'closed' or (
        mode(state) not in SERVING and not all(seat['primary'] for seat in state['seats'].values())
    )


def _is_deficient(seat: Mapping[str, t.Any], site_mode: str) -> bool:
    """How far a site that is not active lags behind depends on the other site. It only has to be filled."""
    return bool(seat['copy'] != SAME if site_mode in SERVING else site_mode == 'passive' and seat['copy'] == NEW)


def problems(state: State) -> list[str]:
    """Sentences about copies that are not what they should be; nothing where all is well."""
    is_serving = mode(state) in SERVING
    is_partitioned = state['cut_off'] and (is_serving or state['peers'])
    told = ['no other node answers this one: it is partitioned.'] if is_partitioned else []
    for name, peer in state['peers'].items():
        if not peer['there']:
            told.append(
                f'{name} does not answer, and {peer["waiting"]} mailboxes have changes that are on this node only.'
            )
        elif peer['oldest'] > LATE:
            told.append(
                f'{peer["waiting"]} mailboxes have changes that are on this node only, the oldest for {peer["oldest"]:.0f} s, '
                f'expected less than {LATE}; look at "journalctl -u ha-mail-replicator".'
            )
    seats = state['seats']
    told += [
        f'{name} is not served here: {seat["refused"]}; see promote-seat.yml.'
        for name, seat in seats.items()
        if seat.get('refused') and is_serving
    ]
    if behind := [name for name, seat in seats.items() if _is_deficient(seat, mode(state))]:
        fault = 'are behind or new' if is_serving else 'were never filled from the active site; see show-sites.yml'
        told.append(f'its copies of {", ".join(behind)} {fault}.')
    if degraded := [name for name, seat in seats.items() if seat.get('degraded') and is_serving]:
        done, of = (sum(seats[name][key] for name in degraded) for key in ('done', 'of'))
        told.append(
            f'degraded: it serves {", ".join(degraded)} without a replica that is in sync; {done} of {of} mailboxes are compared so far.'
        )
    told += [
        f'{mailbox} is not replicated ({"; ".join(reasons)}); see roles/replicator/README.md.'
        for mailbox, reasons in state['different'].items()
    ]
    # A node that waits for its upgrade says nothing of them.
    for name, peer in state.get('further', {}).items():
        if peer['last']:
            told.append(
                f'the additional replica of {", ".join(peer["last"])} on {name} has mail that both primary and replica have lost; '
                'bring it back as roles/replicator/README.md says.'
            )
        elif not peer['there']:
            told.append(f'{name} does not answer, and {peer["waiting"]} mailboxes wait for their additional replica.')
        elif peer['oldest'] > LATE:
            told.append(
                f'{peer["waiting"]} mailboxes wait for their additional replica on {name}, the oldest for {peer["oldest"]:.0f} s, '
                f'expected less than {LATE}; look at "journalctl -u ha-mail-replicator".'
            )
    return told


def only_here(host: str, reports: Mapping[str, State]) -> list[str]:
    """What would be missing without a node: sentences.

    :param reports: ``{host: state}`` of all that gave an answer
    """
    told = []
    own = reports.get(host)
    # A single node of the active site is closed for a moment after its boot, and its copies count all the same.
    is_serving = any(mode(state) in SERVING for state in reports.values())
    if own:
        waiting = sum(peer['waiting'] for peer in own['peers'].values() if peer['oldest'] > 1)
        if waiting:
            told.append(f'{waiting} mailboxes have changes that are on this node only.')
    alone = sorted(
        {
            name
            for other, state in reports.items()
            if other != host
            for name, seat in state['seats'].items()
            if seat['peer'] == host and _is_deficient(seat, '' if is_serving else mode(state))
        }
    )
    if alone:
        told.append(f'the other copies of {", ".join(alone)} are behind or new.')
    degraded = [
        name for name, seat in (own or {}).get('seats', {}).items() if seat.get('degraded') and name not in alone
    ]
    if degraded and is_serving:
        told.append(f'the replicas of {", ".join(degraded)} are not in sync.')
    return told


def line(states: Iterable[State]) -> str:
    """Their line on the page."""
    states = list(states)
    modes = ' or '.join(sorted({mode(state) for state in states} - {''}))
    peers = [peer for state in states for peer in state['peers'].values()]
    waiting, oldest = sum(peer['waiting'] for peer in peers), max((peer['oldest'] for peer in peers), default=0)
    text = f'{waiting} changes wait to be copied, the oldest for {oldest:.1f} s'
    return f'{text}; this site is {modes}' if modes else text
