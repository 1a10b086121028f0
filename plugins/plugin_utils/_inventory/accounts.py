# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rules for the domains, accounts and aliases of an inventory. What the modules check as well is in addresses.py; here is what only an inventory has:
entries as other products export them, values that are read otherwise than they are meant, and settings that are none of the directory.
"""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._directory import addresses, spelling
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import (
    WARNING,
    finding,
    finding_from_sentence,
    show,
)
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.senders import check_senders
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.variables import as_bool, check_values, well_formed

Entry = dict[str, Any]
Finding = dict[str, Any]

LISTS = ('mail_domains', 'mail_accounts', 'mail_aliases')
POSTMASTER, EXPECTED = 'mail_postmaster', 'mail_expected_accounts'
_KNOWN = dict(zip(LISTS, (addresses.DOMAIN_KEYS, addresses.ACCOUNT_KEYS, addresses.ALIAS_KEYS), strict=True))
# Keys with an address, or a list of them.
_ADDRESSES = ('address', 'catch_all', 'destinations', 'send_as', 'forward', 'renamed_from', 'writers')

# "Anna Meier <anna@example.org>" and "mailto:anna@example.org", as programs copy them.
_WRAPPED = re.compile(r'(?:[^<>]*<)?\s*(?:mailto:)?([^<>\s,;]+@[^<>\s,;]+?)\s*>?', re.IGNORECASE)
# 5.000MB, where the point is meant to part thousands.
_THOUSANDS = re.compile(r'\d{1,3}\.\d{3}(?!\d)')
_LITTLE, _LEAST = 10 * 1024**2, 1024**2


def check_accounts(given: Mapping[str, Any], options: Mapping[str, Any], seats: list[str] | None) -> list[Finding]:
    """Check mail_domains, mail_accounts and mail_aliases, and what depends on them.

    :param given: ``{variable: value}`` as the site has it, of any shape
    :param options: argument specs of these variables
    :param seats: names of the seats, or None if they are not known
    """
    result: list[Finding] = []
    lists = {name: _unwrapped(name, [] if given.get(name) is None else given[name], result) for name in LISTS}
    lists = {name: spelling.canonical(entries) for name, entries in lists.items()}
    for name in LISTS:
        result += _check_further(name, lists[name], (options.get(name) or {}).get('options') or {})
    told = _exported(lists, result)
    domains, accounts, aliases = (
        [{**entry, 'state': 'absent'} if place in told else entry for place, entry in _places(name, lists[name])]
        if isinstance(lists[name], list)
        else lists[name]
        for name in LISTS
    )
    sentences = [('mail_domains', sentence) for sentence in addresses.check_domains(domains)]
    sentences += [('mail_accounts', sentence) for sentence in addresses.check_accounts(accounts, domains, seats)]
    sentences += [('mail_aliases', sentence) for sentence in addresses.check_aliases(aliases, accounts, domains)]
    result += [
        finding_from_sentence(name, sentence) for name, sentence in sentences if not sentence.startswith(tuple(told))
    ]
    for place, account in _present('mail_accounts', lists['mail_accounts']):
        result += _check_password(place, account) + _check_quota(place, account)
    address = spelling.address(_bare(POSTMASTER, given.get(POSTMASTER), result))
    return result + _check_postmaster(address, lists) + _check_expected(given.get(EXPECTED), lists)


def usual_postmaster(lists: Mapping[str, Any]) -> str:
    """Who gets the mail to postmaster@ and abuse@ where nobody is named: the first account of the first domain, or ''."""
    lists = {name: spelling.canonical(entries) for name, entries in lists.items()}
    first = list(_working(lists, 'mail_domains'))[:1]
    return next((address for address in _working(lists, 'mail_accounts') if addresses.domain_of(address) in first), '')


def _working(lists: Mapping[str, Any], name: str) -> dict[str, Entry]:
    """``{name or address: entry}`` of those that are to exist and are not switched off."""
    key = 'name' if name == 'mail_domains' else 'address'
    return {
        entry[key]: entry
        for _place, entry in _present(name, lists[name])
        if isinstance(entry.get(key), str) and as_bool(entry.get('enabled', True))
    }


def _places(name: str, entries: Any) -> Iterator[tuple[str, Any]]:
    """``(place, entry)`` of a list, the place as addresses.py says it."""
    for index, entry in enumerate(entries if isinstance(entries, list) else []):
        key = entry.get('name' if name == 'mail_domains' else 'address') if isinstance(entry, dict) else None
        yield f'{name}[{index}]' + (f' ({key})' if isinstance(key, str) else ''), entry


def _present(name: str, entries: Any) -> Iterator[tuple[str, Entry]]:
    """Those that are to exist."""
    return (
        (place, entry)
        for place, entry in _places(name, entries)
        if isinstance(entry, dict) and entry.get('state', 'present') == 'present'
    )


def _unwrapped(name: str, entries: Any, result: list[Finding]) -> Any:
    """The list with nothing around its addresses."""
    if not isinstance(entries, list):
        return entries
    return [
        {
            key: _bare(f'{name}[{index}].{key}', value, result) if key in _ADDRESSES else value
            for key, value in entry.items()
        }
        if isinstance(entry, dict)
        else entry
        for index, entry in enumerate(entries)
    ]


def _bare(place: str, value: Any, result: list[Finding]) -> Any:
    """An address, or a list of them, without what is around it; that is told once."""
    if isinstance(value, list):
        return [_bare(place, item, result) for item in value]
    match = _WRAPPED.fullmatch(value) if isinstance(value, str) else None
    if match is None or match[1] == value:
        return value
    result.append(finding(place, f'found {show(value)}', 'the address alone', f'write {match[1].lower()}'))
    return match[1].lower()


def _check_further(name: str, entries: Any, options: Mapping[str, Any]) -> list[Finding]:
    """Check the keys that are none of the directory by their spec, and take them out."""
    result: list[Finding] = []
    for place, entry in _places(name, entries):
        for key in (
            [key for key in entry if key == 'senders' or (key in options and key not in _KNOWN[name])]
            if isinstance(entry, dict)
            else []
        ):
            value, spec = {f'{place}.{key}': entry.pop(key)}, {f'{place}.{key}': options.get(key, {'type': 'raw'})}
            result += check_values(spec, value)
            for senders in well_formed(spec, value).values() if key == 'senders' else ():
                result += check_senders(f'{place}.senders', senders)
    return result


def _exported(lists: Mapping[str, Any], result: list[Finding]) -> list[str]:
    """Rows of Postfixadmin's table of aliases, which has one for each mailbox and some for whole domains.

    :returns: beginnings of what addresses.py would say of them
    """
    accounts = {account.get('address') for _place, account in _present('mail_accounts', lists['mail_accounts'])}
    told = []
    for place, alias in _present('mail_aliases', lists['mail_aliases']):
        address, destinations = alias.get('address'), alias.get('destinations')
        if not isinstance(address, str) or not isinstance(destinations, list):
            continue
        others = [str(destination) for destination in destinations if destination != address]
        if address.startswith('@'):
            way = (
                f"set catch_all: {others[0]} at {address[1:]} in mail_domains"
                if len(others) == 1 and not others[0].startswith('@')
                else 'write one for each address of the domain'
            )
            result.append(finding(place, 'found a whole domain', 'an alias for one address', f'remove it, and {way}'))
        elif address in accounts:
            keeps = '' if address in destinations else ' and keep: false'
            result.append(
                finding(
                    place,
                    'found the address of an account',
                    'an address of its own, because an account gets its mail without an alias',
                    f"remove it, and set forward: [{', '.join(others)}]{keeps} at the account"
                    if others
                    else 'remove it',
                )
            )
        else:
            continue
        told.append(place)
    return told


def _check_password(place: str, account: Entry) -> list[Finding]:
    """A password that no client can send, or that differs from what its user will type. No finding quotes it."""
    password, place = str(account.get('password') or ''), f'{place}.password'
    if re.search(r'[\r\n\0]', password):
        return [
            finding(
                place,
                'found a text with a line end',
                'a text of one line, because no mail client can send another one',
                'write it without | and >, and encrypt it with `printf %s`, for `echo` adds a line end',
            )
        ]
    doubts = [
        (
            account.get('password', '') is None and account.get('password_hash') is None,
            'it has no value, so mail.ha.accounts generates one',
            'a password',
            'write one, or remove the key',
        ),
        (
            not password.isprintable(),
            'it has an invisible character, such as a no-break space or a tab',
            'characters that its user can type',
            'type it again instead of pasting it',
        ),
        (
            password != password.strip(' '),
            'it begins or ends with a space',
            'none there, because many clients drop it',
            'remove the space',
        ),
        (
            not unicodedata.is_normalized('NFC', password),
            'it has an accent that is stored apart from its letter',
            'composed characters (NFC), as keyboards send them',
            'type it again instead of pasting it',
        ),
    ]
    return [
        finding(place, found, expected, remedy, severity=WARNING)
        for applies, found, expected, remedy in doubts
        if applies
    ]


def _check_quota(place: str, account: Entry) -> list[Finding]:
    """A quota that is probably another one than was meant. That it is a size at all is checked in addresses.py."""
    quota = account.get('quota')
    if quota is None or addresses.check_quota(quota):
        return []
    size, text = addresses.parse_quota(quota), str(quota).strip()
    number = text.rstrip('BbiIKkMmGgTt ')
    if _THOUSANDS.match(text):
        return [
            finding(
                f'{place}.quota',
                f'{text} is read as {float(number):g}{text[len(number) :]}',
                'a size without a point between thousands',
                f"write {text.replace('.', '', 1)}, or {round(size / _LEAST)}MB if that is meant",
                severity=WARNING,
            )
        ]
    if size == 0 and float(number) > 0:
        return [
            finding(
                f'{place}.quota',
                f'{text} without a unit is less than a byte, which counts as no limit',
                'a size such as 5GB',
                f'write {text}GB if that is meant',
                severity=WARNING,
            )
        ]
    if 0 < size < (_LITTLE if number == text else _LEAST):
        return [
            finding(
                f'{place}.quota',
                f"{text} {'without a unit is a number of bytes, and' if number == text else 'is'} too little for ordinary mail",
                'a size such as 5GB',
                f'write {text}MB or {text}GB if that is meant' if number == text else 'correct it',
                severity=WARNING,
            )
        ]
    return []


def _check_postmaster(address: Any, lists: Mapping[str, Any]) -> list[Finding]:
    """Somebody reads what comes to postmaster@ (RFC 5321 section 4.5.1) and abuse@ (RFC 2142)."""
    if not address:
        return (
            []
            if usual_postmaster(lists)
            else [
                finding(
                    POSTMASTER,
                    'it is not set, and the first of mail_domains has no account',
                    'a recipient for the mail to postmaster@ and abuse@',
                    'set it to an address, or list an account',
                    severity=WARNING,
                )
            ]
        )
    problems = addresses.check_destination(address)
    if not problems:
        # As if an alias led to it.
        domains = {name: domain.get('catch_all') for name, domain in _working(lists, 'mail_domains').items()}
        if addresses.check_routes(
            domains, {*_working(lists, 'mail_accounts'), *_working(lists, 'mail_aliases')}, {'': [address]}
        ):
            problems = [f'{show(address)} is neither an account nor an alias']
    return [
        finding(POSTMASTER, problem, 'an address that receives mail', 'correct it, or list it') for problem in problems
    ]


def _check_expected(expected: Any, lists: Mapping[str, Any]) -> list[Finding]:
    """What is sized by the number of accounts has to carry at least those that are listed."""
    least = max(1, len(list(_present('mail_accounts', lists['mail_accounts']))))
    if expected is None or not str(expected).lstrip('-').isdigit() or int(expected) >= least:
        return []
    return [
        finding(
            EXPECTED,
            f'found {expected}',
            f'{least} or more, because so many are in mail_accounts' if least > 1 else '1 or more',
            'raise it',
        )
    ]
