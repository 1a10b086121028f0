# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which settings of an account or alias come from an import, and so do not get the inventory's defaults. Pure.

A field belongs to the import until an inventory entry names it. From then on it is declarative: deleting it from the
entry restores the default. Domains have no such fields, because an import gives them only a name.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._directory import password_sources

# In the directory's state: the fields, where they differ from the implied ones. In an import's entry: those it sets.
KEY = 'imported_fields'
# In an inventory's entry: the fields that it left out.
DEFAULTED = 'defaulted_fields'
ACCOUNT_FIELDS = frozenset({'quota', 'enabled', 'forward', 'keep', 'send_as'})


def _implied(stored: Mapping[str, Any]) -> set[str]:
    if stored.get(password_sources.IMPORTED):
        return set(ACCOUNT_FIELDS)
    return {'quota'} if password_sources.is_from_ldap(stored.get('password')) else set()


def _fields(stored: Mapping[str, Any]) -> set[str]:
    return set(stored[KEY]) if KEY in stored else _implied(stored)


def without_defaults(entry: Mapping[str, Any], stored: Mapping[str, Any]) -> dict[str, Any]:
    """The entry without the defaults that would overwrite imported values."""
    protected = _fields(stored).intersection(entry.get(DEFAULTED, ()))
    return {key: value for key, value in entry.items() if key not in protected}


def track(entry: Mapping[str, Any], before: Mapping[str, Any], after: Mapping[str, Any]) -> dict[str, Any]:
    """``after`` with the fields that are imported once the entry is applied. ``before`` is empty for a new object."""
    fields = _fields(before or after).union(entry.get(KEY, ()))
    if DEFAULTED in entry:
        fields.intersection_update(entry[DEFAULTED])
    result = {key: value for key, value in after.items() if key != KEY}
    return result if fields == _implied(result) else {**result, KEY: sorted(fields)}


def statements(change: Mapping[str, Any]) -> list[tuple[str, tuple[Any, ...]]]:
    """The SQL that stores the fields, for a change of directory.plan."""
    before, after = ((change[side] or {}).get(KEY) for side in ('before', 'after'))
    if before == after:
        return []
    table = 'mail.accounts' if change['kind'] == 'account' else 'mail.aliases'
    return [(f'UPDATE {table} SET imported_fields = %s WHERE address = %s', (after, change['name']))]
