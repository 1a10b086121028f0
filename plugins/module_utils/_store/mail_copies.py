# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What role replicator says of the two copies of each mailbox. Pure functions over its state (ha_mail_replicator.status.collect)."""

from __future__ import annotations

import typing as t
from collections.abc import Iterable, Mapping

State = Mapping[str, t.Any]
# Seconds for which a change may be on one node only before somebody should know.
LATE = 30
SAME = 'the same'


def problems(state: State) -> list[str]:
    """Sentences about copies that are not what they should be; nothing where all is well."""
    told = ['no other node answers this one: it is partitioned.'] if state['cut_off'] else []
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
        if seat.get('refused')
    ]
    if behind := [name for name, seat in seats.items() if seat['copy'] != SAME]:
        told.append(f'its copies of {", ".join(behind)} are behind or new.')
    if degraded := [name for name, seat in seats.items() if seat.get('degraded')]:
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
            if seat['peer'] == host and seat['copy'] != SAME
        }
    )
    if alone:
        told.append(f'the other copies of {", ".join(alone)} are behind or new.')
    degraded = [
        name for name, seat in (own or {}).get('seats', {}).items() if seat.get('degraded') and name not in alone
    ]
    if degraded:
        told.append(f'the replicas of {", ".join(degraded)} are not in sync.')
    return told


def line(states: Iterable[State]) -> str:
    """Their line on the page."""
    peers = [peer for state in states for peer in state['peers'].values()]
    return f'{sum(peer["waiting"] for peer in peers)} changes wait to be copied, the oldest for {max((peer["oldest"] for peer in peers), default=0):.1f} s'
