# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Accounts that get another address or another mailbox, and whose sessions a change ends: pure functions over the state of directory.py.

An account's mail lies where its ``mailbox`` says, a place below the root of the mail store. It stays there when the account is renamed. A place is given
once; the database chooses it for a new account, which has None there until then.

``mailboxes`` of the state has those that are kept, the newest first, and those that were kept and are in use again::

    {name: {'address': who has it or had it last, 'kept': bool, 'seat': that of its last account}}
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._directory import addresses

State = dict[str, Any]


def usual_mailbox(address: str) -> str:
    """``anna@example.org`` -> ``example.org/anna``, the place of the first who had the address."""
    local, _at, domain = address.rpartition('@')
    return f'{domain}/{local}'


# ---- renaming ------------------------------------------------------------------------------------------------------------


def rename(state: State, coming: Iterable[Mapping[str, Any]]) -> tuple[dict[str, str], list[str]]:
    """Give accounts of the state their new addresses. One that has it already is left alone, so that a list can keep ``renamed_from``.

    :param coming: entries of accounts that are to exist
    :returns: ``({old address: new one} in the order in which it can be done, errors)``
    """
    coming = [entry for entry in coming if not addresses.check_account_move(entry)]
    wanted = {entry['renamed_from']: entry['address'] for entry in coming if entry.get('renamed_from')}
    listed = {entry['address'] for entry in coming}
    accounts = state['accounts']
    fresh = not accounts
    renamed, errors, done = {}, _circles(wanted), set()

    def move(old: str) -> None:
        new = wanted[old]
        done.add(old)
        if new in wanted and new not in done:
            move(new)  # who has the address leaves it first
        if new in accounts:
            own = (accounts[new].get('mailbox') or usual_mailbox(new)).partition('+')[0] == usual_mailbox(new)
            if old in accounts and own and old not in listed:
                errors.append(
                    f'account {new}: it exists, and so does {old}, whose new address it is to be; remove one of the two, or take renamed_from out'
                )
        elif old in accounts:
            accounts[new] = _with_new_address(old, accounts.pop(old))
            renamed[old] = new
        elif not fresh:
            errors.append(
                f'account {new}: there is no account {old} that could be renamed; correct renamed_from, or take it out to get a new account'
            )

    for address in [] if errors else sorted(wanted):
        if address not in done:
            move(address)
    return renamed, errors


def _circles(wanted: Mapping[str, str]) -> list[str]:
    """A sentence about accounts that are to change places, which cannot be told from those that have done so."""
    for start in sorted(wanted):
        path = [start]
        while wanted.get(path[-1]) and wanted[path[-1]] not in path:
            path.append(wanted[path[-1]])
        if wanted.get(path[-1]) == start:
            return [
                f"accounts {', '.join(path)} are to swap addresses by renamed_from; give one of them another address first"
            ]
    return []


def _with_new_address(old: str, account: Mapping[str, Any]) -> dict[str, Any]:
    """An account as it is when it has another address: its mail stays where it is."""
    return {**account, 'mailbox': account.get('mailbox') or usual_mailbox(old)}


def redirect(state: State, renamed: Mapping[str, str], coming: Iterable[Mapping[str, Any]]) -> None:
    """Make aliases of old addresses, with which people can also go on logging in. An alias that led from the new address to the old one goes."""
    coming = list(coming)
    taken = {entry['address'] for entry in coming}
    aliases = state['aliases']
    for old, new in renamed.items():
        if aliases.get(new, {}).get('destinations') == [old]:
            del aliases[new]
        for alias in aliases.values():
            if alias.get('login') and alias['destinations'] == [old]:
                alias['destinations'] = [new]
    for old, new in addresses.old_addresses(coming, taken).items():
        if old in renamed:
            aliases[old] = {'destinations': [new], 'login': True}


# ---- mailboxes -----------------------------------------------------------------------------------------------------------


def choose_mailbox(state: State, entry: Mapping[str, Any], old: Mapping[str, Any] | None) -> str | None:
    """The mailbox that an account gets; it is not there for others any more.

    :param entry: the account as it is wanted
    :param old: the account as it is, or None
    :returns: its name; None if the database is to choose a new one
    :raises ValueError: with a sentence
    """
    address, wanted, present = entry['address'], entry.get('mailbox'), old.get('mailbox') if old else None
    boxes: dict[str, Any] = state.get('mailboxes', {})
    if wanted is None or wanted == present or (wanted == addresses.PREVIOUS and present in boxes):
        return present
    kept = [
        name
        for name, box in boxes.items()
        if box['kept'] and (name == wanted or (wanted == addresses.PREVIOUS and box['address'] == address))
    ]
    if not kept:
        others = [name for name, box in boxes.items() if box['kept'] and box['address'] == address]
        what = (
            'no earlier mailbox of this address' if wanted == addresses.PREVIOUS else f'no removed mailbox {wanted!r}'
        )
        raise ValueError(
            f"there is {what} to be given back{'; there is ' + ', '.join(others) if others else ''}. "
            'See mail.removed_mailboxes, or take `mailbox` out'
        )
    boxes[kept[0]]['kept'] = False
    return kept[0]


def misplaced(state: State, changes: Iterable[Mapping[str, Any]]) -> list[str]:
    """An error for each new account that gets a kept mailbox at another seat: nothing would move its mail there."""
    errors = []
    for change in changes:
        if change['kind'] == 'account' and change['before'] is None and (account := change['after']):
            seat = state.get('mailboxes', {}).get(account.get('mailbox'), {}).get('seat')
            if seat in state['seats'] and seat != account['seat']:
                errors.append(
                    f"account {change['name']}: found seat {account['seat']}, expected {seat}, which has the "
                    f"mailbox {account['mailbox']}. Create the account without `seat`, then change its seat"
                )
    return errors


# ---- whose sessions end --------------------------------------------------------------------------------------------------


def _apply(state: State, changes: Iterable[Mapping[str, Any]]) -> tuple[State, dict[str, str]]:
    """The state after the changes of directory.plan, as far as :func:`disturbed` looks at it; and ``{old address: new one}``."""
    after = {'domains': dict(state['domains']), 'accounts': dict(state['accounts'])}
    renamed = {}
    for change in changes:
        kind, name = change['kind'] + 's', change['name']
        if change.get('renamed_from'):
            old = change['renamed_from']
            renamed[old] = name
            after['accounts'][name] = _with_new_address(old, after['accounts'].pop(old))
        elif kind in after and change['after'] is None:
            after[kind].pop(name, None)
        elif kind in after:
            after[kind][name] = change['after']
    return after, renamed


def _seat(state: State, address: str) -> str | None:
    """The seat that serves an account, or None where nobody may log in."""
    account = state['accounts'].get(address)
    works = account and account['enabled'] and state['domains'].get(addresses.domain_of(address), {}).get('enabled')
    return account['seat'] if works else None


def disturbed(state: State, changes: Iterable[Mapping[str, Any]]) -> list[dict[str, Any]]:
    """The accounts that nobody may use while changes are made: another node, another mailbox or another name serves them afterwards, or nobody.

    :param changes: as directory.plan returns them
    :returns: ``[{'address', 'mailbox', 'new_address', 'seat'}]``; new_address is the old one unless it is renamed, seat is None where nobody may log in
        afterwards. Renamed ones come first, in the order in which it can be done.
        One that gets another mailbox has ``new_mailbox`` too, and a disabled one whose mail moves ``storage_seat``.
    """
    after, renamed = _apply(state, changes)
    found = []
    for address in [*renamed, *sorted(set(state['accounts']) - set(renamed))]:
        account, new = state['accounts'][address], renamed.get(address, address)
        later = after['accounts'].get(new) or {'seat': None}
        mailbox = account.get('mailbox') or usual_mailbox(address)
        if (
            new != address
            or later['seat'] != account['seat']
            or (later.get('mailbox') or mailbox) != mailbox
            or (_seat(state, address) and not _seat(after, new))
        ):
            found.append({'address': address, 'mailbox': mailbox, 'new_address': new, 'seat': _seat(after, new)})
            if (later.get('mailbox') or mailbox) != mailbox:
                found[-1]['new_mailbox'] = later['mailbox']
            moves = later['seat'] != account['seat'] or 'new_mailbox' in found[-1]
            if moves and later['seat'] and not found[-1]['seat']:
                found[-1]['storage_seat'] = later['seat']
    return found
