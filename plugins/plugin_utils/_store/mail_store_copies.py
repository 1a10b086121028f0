# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Do all copies of the mail hold the same? From what mail-store-compare says of each, look after look. Pure functions.

Shapes::

    look   {entries: int, bytes: int, parts: {part: sum}, names: {part: {path: what it is}} or None}    one copy, see mail-store-compare
    state  {same: bool, stuck: int, waited: int, bytes: int, text: str, differences: [sentence], arguments: [str], and what the next look needs}
           same: all copies hold the same. stuck: so many looks found them no nearer to it, over so many seconds (waited). arguments: of the next look

Mail goes on between two looks. A part that was the same everywhere in one look has been compared, for what is written after that goes to all copies. Where
mail is deleted all the time, copies are never the same when one is looked at after the other. There a part has been compared when no difference lasts from
one look to the next.
"""

from __future__ import annotations

import collections
import typing as t

YOUNG = 60  # seconds for which a file is left out after it was written
PARTS = 4096  # as in mail-store-compare
# Names are asked for where so few parts differ, or where a copy has so few names in all.
FEW_PARTS, FEW_NAMES = 32, 5000


def differences(copies: dict[str, dict[str, str]]) -> dict[str, dict[str, str]]:
    """What is not the same in all lists.

    :param copies: {copy: {path: what it is}}, two or more.
    :returns: {path: {copy: what it is there, empty where it is missing}}
    """
    found = {
        path: {copy: names.get(path, '') for copy, names in copies.items()}
        for path in sorted(set().union(*copies.values()))
    }
    return {path: states for path, states in found.items() if len(set(states.values())) > 1}


def sentence(path: str, states: dict[str, str]) -> str:
    """Which copy is wrong about a path, and how; where no two of them agree, each is named."""
    usual, count = collections.Counter(states.values()).most_common(1)[0]
    odd = {copy: what for copy, what in states.items() if what != usual} if count > 1 else states
    missing = [copy for copy, what in odd.items() if not what]
    if missing:
        return f"{path} is missing on {' and '.join(missing)}"
    if not usual:
        return f"{path} is on {' and '.join(odd)} alone"
    return f"{path} differs: {'; '.join(f'{copy} has a {what}' for copy, what in states.items())}"


def compared(looks: dict[str, dict[str, t.Any]], before: dict[str, t.Any], read: str, now: float) -> dict[str, t.Any]:
    """Judge one more look at all copies.

    :param looks: {copy: look}; empty at the beginning, when only ``arguments`` for the first look are wanted.
    :param before: the state after the look before this one; empty at the beginning.
    :param read: ``names``, ``ends`` or ``all``: what has to be the same in the end. Names and sizes are always compared first.
    :param now: seconds since 1970.
    """
    if not looks:
        return _asked('names', [], False, now) | {
            'same': False,
            'stuck': 0,
            'since': now,
            'waited': 0,
            'bytes': 0,
            'text': '',
            'differences': [],
        }
    reads = before['reads']
    # Only the parts that were asked for are in it.
    parts = sorted(set().union(*(look['parts'] for look in looks.values())), key=int)
    apart = [part for part in parts if len({look['parts'].get(part) for look in looks.values()}) > 1]

    named = all(look['names'] is not None for look in looks.values())
    found = (
        {part: differences({copy: look['names'].get(part, {}) for copy, look in looks.items()}) for part in apart}
        if named
        else {}
    )
    earlier = before.get('found', {})
    lasting = {
        part: {path: states for path, states in found[part].items() if earlier[part].get(path) == states}
        for part in found
        if part in earlier
    }
    apart = [part for part in apart if lasting.get(part, True)]

    counts = {copy: look['entries'] for copy, look in looks.items()}
    distance = [len(apart), max(counts.values()) - min(counts.values())]
    least = before.get('least') or [PARTS + 1, distance[1]]
    moved = any(one < other for one, other in zip(distance, least, strict=True))
    state = {
        'same': not apart and reads == read,
        'stuck': 0 if moved else before['stuck'] + 1,
        'since': now if moved else before['since'],
        'waited': 0 if moved else int(now - before['since']),
        'bytes': max(before['bytes'], *(look['bytes'] for look in looks.values())),
        'text': _text(counts, len(apart), reads),
        'differences': [
            sentence(path, states)
            for path, states in sorted(item for paths in lasting.values() for item in paths.items())
        ],
    }
    if not apart:
        # Names and sizes are the same. What is in the files takes longer, so it is read at the end.
        return state | _asked(read, [], False, now)
    names = len(apart) <= FEW_PARTS or max(counts.values()) <= FEW_NAMES
    return (
        state
        | _asked(reads, apart, names, now)
        | {'found': found, 'least': [min(pair) for pair in zip(distance, least, strict=True)]}
    )


def _asked(reads: str, parts: list[str], names: bool, now: float) -> dict[str, t.Any]:
    """What the next look is asked."""
    chosen = [f"--parts={','.join(parts)}"] if parts else []
    return {
        'reads': reads,
        'arguments': [f'--before={int(now) - YOUNG}', f'--read={reads}', *chosen, *['--names'] * names],
    }


def _text(counts: dict[str, int], apart: int, reads: str) -> str:
    """How far it is, on one line."""
    by = {'names': 'Names and sizes', 'ends': 'Both ends of all files', 'all': 'All that is in the files'}[reads]
    have = ', '.join(f'{copy} has {count}' for copy, count in counts.items())
    return f"{have} files and folders. {by}: {f'{apart} of {PARTS} parts differ' if apart else 'the same everywhere'}."
