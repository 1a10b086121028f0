# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tells the accounts of role prober from those of users. Pure.

The mark is the salt of the password hash. It is in every backup of the directory, and needs no secret to check.
An account that gets another address or a user's password loses it.
"""

from __future__ import annotations

import base64
import hashlib
from collections.abc import Iterable, Sequence

# The password is long and random, so a slow hash would only cost CPU time at every probe.
PREFIX = '{SSHA512}'
CANDIDATES = f"""SELECT a.address, l.password, a.mailbox FROM mail.active_accounts a
    JOIN mail.logins l ON l.username = a.address WHERE starts_with(l.password, '{PREFIX}')"""
_DIGEST_BYTES = 64


def _salt(address: str) -> bytes:
    return hashlib.sha256(f'ha-mail probe account {address}'.encode()).digest()[:16]


def marked_hash(address: str, password: str) -> str:
    """The password as the directory stores it for a probe account."""
    salt = _salt(address)
    return PREFIX + base64.b64encode(hashlib.sha512(password.encode() + salt).digest() + salt).decode()


def is_probe(address: str, stored: str | None) -> bool:
    """Whether role prober has written this hash for this address."""
    if not stored or not stored.startswith(PREFIX):
        return False
    try:
        return base64.b64decode(stored.removeprefix(PREFIX))[_DIGEST_BYTES:] == _salt(address)
    except ValueError:
        return False


def mailboxes(candidates: Iterable[Sequence[str]]) -> set[str]:
    """The names of the probe accounts' mailboxes, from the rows of the query CANDIDATES."""
    return {name for address, stored, name in candidates if is_probe(address, stored)}
