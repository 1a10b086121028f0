# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Single cells: addresses, sizes and switches. Each function raises ValueError with a sentence."""

from __future__ import annotations

import decimal
import re

from ansible_collections.mail.ha.plugins.module_utils._directory import addresses, spelling

UNITS = {'B': 1, 'KB': 1 << 10, 'MB': 1 << 20, 'GB': 1 << 30, 'TB': 1 << 40}
_SIZE = re.compile(r"([0-9][0-9.,' ]*?) *(?:(bytes?|b)|([kmgt])(?:i?b|o|bytes?)?)?", re.IGNORECASE)
_NO_LIMIT = ('0', '-1', 'unlimited', 'none', 'no limit')
_TRUE = ('1', 't', 'true', 'y', 'yes', 'on', 'x', 'active', 'enabled', 'ja', 'wahr', 'oui', 'vrai')
_FALSE = ('0', 'f', 'false', 'n', 'no', 'off', 'inactive', 'disabled', 'nein', 'falsch', 'non', 'faux')
# What PostfixAdmin and mailcow put into their tables for functions that are no addresses.
_VACATION = re.compile(r'.*#.*@autoreply\..*')
_SPECIAL = ('null@localhost', 'spam@localhost', 'ham@localhost')


def clean(cell: str) -> str:
    """Without the invisible characters of a pasted text. A database's NULL is empty."""
    text = re.sub('[\u200b\u200e\u200f\ufeff]', '', cell).strip()
    return '' if text in ('NULL', r'\N') else text


def _bare(text: str, domain: str) -> str:
    found = re.fullmatch(r'[^<>]*<([^<>]+)>', text)
    text = (found[1] if found else text).strip().removeprefix('mailto:')
    if '@' not in text and not domain:
        raise ValueError('found a name without a domain, expected an address; give the domain with -e domain=...')
    return str(spelling.address(text if '@' in text else f'{text}@{domain}'))


def address(text: str, domain: str = '') -> str:
    """Of an account or an alias, or ``@domain`` for a catch-all."""
    found = _bare(text, domain)
    if addresses.check_domain(found[1:]) if found.startswith('@') else addresses.check_address(found):
        raise ValueError("found no valid address, expected letters, digits, '.', '-' and '_' before one @ and a domain")
    return found


def destinations(text: str, domain: str = '') -> list[str]:
    """Separated by commas, semicolons or white space."""
    parts = re.split(r'[\s,;]+', re.sub(r'(?:"[^"]*"|[^<>,;@"])*<([^<>]+)>', r' \1 ', text) if '<' in text else text)
    found = list[str]()
    for number, part in enumerate(filter(None, parts), 1):
        if part.lower() in _SPECIAL or part.startswith(('|', '"|', '/', '@', ':include:')):
            raise ValueError(f'entry {number} is a command, a file, a whole domain or a trap, expected an address')
        if addresses.check_destination(one := _bare(part, domain)):
            raise ValueError(f'entry {number} is no valid address')
        found += [] if _VACATION.fullmatch(one) else [one]
    return list(dict.fromkeys(found))


def _number(text: str) -> decimal.Decimal:
    text = re.sub("[ ']", '', text)
    if re.fullmatch(r'[1-9]\d{0,2}[.,]\d{3}', text):
        raise ValueError('found three digits after a separator, which may mark thousands or decimals; remove it')
    if re.fullmatch(r'\d{1,3}(?:(?:,\d{3}){2,}|(?:\.\d{3}){2,})', text):
        return decimal.Decimal(re.sub('[.,]', '', text))
    if not re.fullmatch(r'\d{1,19}([.,]\d+)?', text):
        raise ValueError('found no size, expected one such as 500 MB or 1.5 GB')
    return decimal.Decimal(text.replace(',', '.'))


def unit(text: str) -> str:
    """A key of UNITS for a spelling such as MiB or bytes; empty for anything else."""
    found = _SIZE.fullmatch(f'1{text.strip()}') if text.strip().isalpha() else None
    return '' if not found else 'B' if found[2] else f'{found[3].upper()}B'


def quota(text: str, default_unit: str) -> int:
    """In bytes; 0 for no limit."""
    text = ' '.join(text.split())
    if text.lower() in _NO_LIMIT:
        return 0
    if not (found := _SIZE.fullmatch(text)):
        raise ValueError('found no size, expected one such as 500 MB or 1.5 GB')
    number, name = _number(found[1]), unit(found[2] or found[3] or '') or default_unit
    if number and not name:
        raise ValueError('found a number without a unit; add one, also in the header, or give -e quota_unit=MB')
    size = int(number * UNITS[name or 'B'])
    if number and not UNITS['MB'] // 10 <= size < 2**60:
        raise ValueError(f'found {size} bytes, expected a size of 100 kB or more; name the unit with -e quota_unit=MB')
    return size


def switch(text: str) -> bool:
    """Of a column such as "active"."""
    if text.lower() not in _TRUE + _FALSE:
        also = "; mailcow's 2 (mail without login) has no equivalent" if text == '2' else ''
        raise ValueError(f'found neither yes nor no, expected one of these, or 1 or 0{also}')
    return text.lower() in _TRUE
