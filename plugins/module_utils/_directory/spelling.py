# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The canonical spelling of domains and addresses: lower case, no final dot, A-labels (RFC 5890).

These functions never raise. What they cannot convert stays invalid, so that the checks in addresses.py report it.
"""

from __future__ import annotations

import unicodedata
from collections.abc import Mapping
from typing import Any

ADDRESS_KEYS = ('address', 'catch_all', 'destinations', 'forward', 'renamed_from', 'send_as')


def domain_name(name: Any) -> Any:
    """``Example.ORG.`` -> ``example.org``, with international labels in their ``xn--`` form."""
    if not isinstance(name, str):
        return name
    if name.isascii():
        text = name.lower()
    else:
        # Letter by letter, because str.lower() turns a sigma at the end of a word into another letter than IDNA does.
        text = ''.join(letter.lower() for letter in unicodedata.normalize('NFKC', name))
        text = unicodedata.normalize('NFC', text).replace('\N{IDEOGRAPHIC FULL STOP}', '.')
        text = '.'.join(map(_a_label, text.split('.')))
    return text if text == '.' or text.endswith('..') else text.removesuffix('.')


def _a_label(label: str) -> str:
    # Not Python's idna codec: it implements IDNA 2003, which turns a sharp s into "ss", and so into another domain.
    if label.isascii() or label.strip('-') != label or unicodedata.category(label[0])[0] == 'M':
        return label
    if not all(unicodedata.category(letter)[0] in 'LMN' or letter == '-' for letter in label):
        return label
    return 'xn--' + label.encode('punycode').decode('ascii')


def address(text: Any) -> Any:
    """``Anna@Example.ORG.`` -> ``anna@example.org``. Also takes the ``domain`` and ``.domain`` of a sender list."""
    if not isinstance(text, str):
        return text
    local, at, domain = text.rpartition('@')
    return (local.lower() if local.isascii() else local) + at + domain_name(domain)


def canonical(value: Any) -> Any:
    """Respell an address, an entry of mail_domains, mail_accounts, mail_aliases or mail_senders, or a list of these."""
    if isinstance(value, list):
        return [canonical(item) for item in value]
    if isinstance(value, Mapping):
        respelled = (*ADDRESS_KEYS, 'alias_of', 'members', 'name', 'sender', 'senders', 'writers')
        return {key: canonical(item) if key in respelled else item for key, item in value.items()}
    return address(value)
