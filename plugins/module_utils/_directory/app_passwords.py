# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Additional passwords of an account, one for each device (migration 015). Deleting one records a revocation."""

from __future__ import annotations

import base64
import hashlib
import secrets
import string
import unicodedata
from typing import Any

MOST_PER_ACCOUNT, LONGEST_NAME = 20, 60
# 28 letters have 131 bits, so a fast hash is enough.
SELECTOR_LETTERS, SECRET_LETTERS = 8, 28


class Refused(ValueError):
    """With a sentence for the user."""


def _letters(count: int) -> str:
    return ''.join(secrets.choice(string.ascii_lowercase) for _place in range(count))


def _normalized(name: str) -> str:
    return ' '.join(unicodedata.normalize('NFC', name).split())


def listed(cursor: Any, account: str) -> list[dict[str, str]]:
    """``[{name, created}]``, the oldest first."""
    cursor.execute(
        "SELECT name, to_char(created AT TIME ZONE 'UTC', 'YYYY-MM-DD') FROM mail.app_passwords "
        'WHERE account = %s ORDER BY app_passwords.created',
        (account,),
    )
    return [{'name': name, 'created': created} for name, created in cursor.fetchall()]


def add(cursor: Any, account: str, name: str) -> str:
    """Store a new one, and return it.

    :raises Refused: the name is unusable or taken, or the account has too many
    """
    name, names = _normalized(name), [one['name'].casefold() for one in listed(cursor, account)]
    if not 0 < len(name) <= LONGEST_NAME or not name.isprintable():
        raise Refused(f'An app password needs a name of 1 to {LONGEST_NAME} printable characters, such as "Phone".')
    if name.casefold() in names:
        raise Refused(f'There is already an app password "{name}". Revoke it, or choose another name.')
    if len(names) >= MOST_PER_ACCOUNT:
        raise Refused(f'An account can have {MOST_PER_ACCOUNT} app passwords. Revoke one first.')
    selector = f'hm-{_letters(SELECTOR_LETTERS)}-'
    password = selector + _letters(SECRET_LETTERS)
    hashed = '{SHA256}' + base64.b64encode(hashlib.sha256(password.encode()).digest()).decode()
    cursor.execute(
        'INSERT INTO mail.app_passwords (account, selector, name, password) VALUES (%s, %s, %s, %s)',
        (account, selector, name, hashed),
    )
    return password


def delete(cursor: Any, account: str, name: str) -> None:
    """:raises Refused: there is none of this name"""
    names = {one['name'].casefold(): one['name'] for one in listed(cursor, account)}
    if (stored := names.get(_normalized(name).casefold())) is None:
        raise Refused(f'There is no app password "{name}". The account has: {", ".join(names.values()) or "none"}.')
    cursor.execute('DELETE FROM mail.app_passwords WHERE account = %s AND name = %s', (account, stored))


def delete_all(cursor: Any, accounts: list[str]) -> int:
    """For a password reset: a thief may have created some. Returns their number."""
    if not accounts:
        return 0
    cursor.execute('DELETE FROM mail.app_passwords WHERE account = ANY (%s)', (accounts,))
    return int(cursor.rowcount)
