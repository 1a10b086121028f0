# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whose password an account has: the administrator's, an import's, its user's, or that of LDAP. Pure.

The latest change wins. The administrator and an import repeat their password at every run, so the directory keeps the
hash that each gave last (migration 011), and a repetition is no change.
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Mapping
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._directory import passwords

Account = dict[str, Any]

ADMINISTRATOR, IMPORTED = KEYS = ('administrator_password', 'imported_password')
# No password matches it. The id of the LDAP entry follows, in hexadecimal digits.
LDAP_PREFIX = '{CRYPT}*ldap*'
# For a hash that is not the inventory's, and an address.
REPLACE = (
    'UPDATE mail.accounts SET password = %s, administrator_password = coalesce(administrator_password, password) '
    'WHERE address = %s'
)


def is_from_ldap(stored: str | None) -> bool:
    """Whether LDAP checks the password of an account."""
    return bool(stored and stored.startswith(LDAP_PREFIX))


def was_given_before(entry: Mapping[str, Any], account: Mapping[str, Any]) -> bool:
    """Whether an administrator's entry repeats a password that was replaced since."""
    given = account.get(ADMINISTRATOR)
    if not given:
        return False
    if entry.get('password_hash') is not None:
        return bool(entry['password_hash'] == given)
    return entry.get('password') is not None and bool(passwords.verify(entry['password'], given))


def follows_ldap(entry: Mapping[str, Any], account: Mapping[str, Any]) -> bool:
    """Whether an administrator's entry is about an account that stays with LDAP."""
    has_password = any(entry.get(key) is not None for key in ('password', 'password_hash'))
    is_taken_over = has_password and not was_given_before(entry, account) if is_from_ldap(account['password']) else True
    return not is_taken_over and not entry.get('ldap_id') and entry.get('password_sources') is None


def compare(entry: Mapping[str, Any], accounts: Mapping[str, Account]) -> dict[str, Any] | None:
    """How an entry's password relates to the administrator's last one, without its hash. None for a new account."""
    account = accounts.get(entry['address']) or accounts.get(entry.get('renamed_from', ''))
    if not account:
        return None
    given, uses_ldap = str(account.get(ADMINISTRATOR, account['password'])), is_from_ldap(account['password'])
    return {
        'awaits_rename': entry['address'] not in accounts,
        'fingerprint': hashlib.sha256(given.encode()).hexdigest()[:16],
        'matches': any(
            passwords.verify(entry.get('password'), one) for one in dict.fromkeys([given, account['password']])
        ),
        'is_from_ldap': uses_ldap,
        'is_external': uses_ldap or not given or IMPORTED in account,
        'is_resettable': bool(given) and not uses_ldap,
    }


def _replaced(account: Account, password: str) -> Account:
    return {**account, 'password': password, ADMINISTRATOR: account.get(ADMINISTRATOR, account['password'] or '')}


def apply(account: Account, entry: Mapping[str, Any], administrators: Callable[[], str]) -> Account:
    """The account with the password that an entry gives it.

    :param administrators: returns the password that results from ``password`` and ``password_hash``
    """
    others = {key: value for key, value in account.items() if key not in KEYS}
    if entry.get('password_sources') is not None and entry.get('password_hash'):
        sources = {
            key: entry['password_sources'][key] for key in KEYS if entry['password_sources'].get(key) is not None
        }
        return {**others, 'password': entry['password_hash'], **sources}
    if entry.get('ldap_id'):
        return _replaced(account, LDAP_PREFIX + entry['ldap_id'])
    if entry.get(IMPORTED) and entry[IMPORTED] != account.get(IMPORTED):
        return {**_replaced(account, entry[IMPORTED]), IMPORTED: entry[IMPORTED]}
    password = administrators()
    is_given = entry.get('password') is not None or entry.get('password_hash') is not None
    # Also if the administrator now gives the password that the account has anyway.
    is_adopted = (
        is_given
        and ADMINISTRATOR in account
        and not was_given_before(entry, account)
        and (entry.get('password_hash') == password or passwords.verify(entry.get('password'), password))
    )
    if password != account['password'] or is_adopted:
        account = {key: value for key, value in account.items() if key != ADMINISTRATOR}
    return {**account, 'password': password}


def statements(address: str, before: Mapping[str, Any], after: Mapping[str, Any]) -> list[tuple[str, tuple[Any, ...]]]:
    """The SQL for a change of these keys."""
    if all(before.get(key) == after.get(key) for key in KEYS):
        return []
    update = 'UPDATE mail.accounts SET administrator_password = %s, imported_password = %s WHERE address = %s'
    return [(update, (after.get(ADMINISTRATOR), after.get(IMPORTED), address))]
