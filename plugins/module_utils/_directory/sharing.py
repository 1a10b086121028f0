# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Members of shared mailboxes, restricted lists and alias domains in the directory's state (migration 015).

The state has these keys only where they differ from the default: ``members`` of an account, ``writers`` and
``members_send_as`` of an alias, and ``alias_of`` of a domain.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

State = dict[str, Any]
Entry = Mapping[str, Any]
Statement = tuple[str, tuple[Any, ...]]

DEFAULTS: dict[str, dict[str, Any]] = {
    'domains': {'alias_of': ''},
    'accounts': {'members': []},
    'aliases': {'writers': [], 'members_send_as': True},
}
# The option `members` of modules.
MEMBERS_ARGUMENT = {
    'type': 'list',
    'elements': 'dict',
    'options': {
        'address': {'type': 'str', 'required': True},
        'rights': {'type': 'str', 'default': 'read', 'choices': ['read', 'full']},
        'send': {'type': 'bool', 'default': False},
    },
}
# In the state of a directory without the migration.
UNSUPPORTED = 'lacks_sharing'


def is_supported(cursor: Any) -> bool:
    """Whether the directory has migration 015."""
    cursor.execute("SELECT to_regclass('mail.account_members')")
    return cursor.fetchone()[0] is not None


def _member(address: str, rights: str | None = None, send: bool | None = None) -> dict[str, Any]:
    return {'address': address, 'rights': rights or 'read', 'send': bool(send)}


def _by_address(members: list[dict[str, Any]]) -> list[dict[str, Any]]:
    return sorted(members, key=lambda member: member['address'])


def updated(kind: str, stored: Entry, entry: Entry) -> dict[str, Any]:
    """These keys of an object after a well-formed entry is applied."""
    values = {
        key: stored.get(key, default) if entry.get(key) is None else entry[key]
        for key, default in DEFAULTS[kind].items()
    }
    if 'members' in values:
        values['members'] = _by_address([_member(**member) for member in values['members']])
    if 'writers' in values:
        values['writers'] = sorted(set(values['writers']))
    return {key: value for key, value in values.items() if value != DEFAULTS[kind][key]}


def follow_renames(state: State, renamed: Mapping[str, str]) -> None:
    """Give members their new addresses, as the database does."""
    for account in state['accounts'].values() if renamed else ():
        if members := account.get('members'):
            account['members'] = _by_address(
                [{**one, 'address': renamed.get(one['address'], one['address'])} for one in members]
            )


def drop_removed_members(state: State) -> None:
    """A removed account leaves all shared mailboxes, as in the database."""
    for account in state['accounts'].values():
        if members := [one for one in account.pop('members', ()) if one['address'] in state['accounts']]:
            account['members'] = members


def errors(state: State) -> list[str]:
    """What is wrong with the references in a planned state."""
    if state.get(UNSUPPORTED):
        return [
            f'{name}: found {key}, which the directory of this older release cannot store; run mail.ha.upgrade first'
            for kind, defaults in DEFAULTS.items()
            for name, stored in state[kind].items()
            for key in defaults
            if key in stored
        ]
    found = [
        f"account {address}: the member {member['address']!r} is no account; create it, or correct members"
        for address, account in state['accounts'].items()
        for member in account.get('members', ())
        if member['address'] not in state['accounts']
    ]
    for name, domain in state['domains'].items():
        original = domain.get('alias_of')
        if original and original not in state['domains']:
            found.append(f'domain {name}: alias_of {original!r} does not exist; create it, or correct alias_of')
        elif original and state['domains'][original].get('alias_of'):
            found.append(f'domain {name}: alias_of {original!r} is an alias domain itself; name its original')
    return found


def read(cursor: Any, state: State) -> None:
    """Add the stored values to a state."""
    if not is_supported(cursor):
        state[UNSUPPORTED] = True
        return
    cursor.execute('SELECT name, alias_of FROM mail.domains WHERE alias_of IS NOT NULL')
    for name, original in cursor.fetchall():
        state['domains'].get(name, {})['alias_of'] = original
    cursor.execute('SELECT account, member, rights, send FROM mail.account_members ORDER BY member COLLATE "C"')
    for address, *member in cursor.fetchall():
        state['accounts'].get(address, {}).setdefault('members', []).append(_member(*member))
    cursor.execute(
        "SELECT address, writers, members_send_as FROM mail.aliases WHERE writers <> '{}' OR NOT members_send_as"
    )
    for address, writers, members_send_as in cursor.fetchall():
        stored = {'writers': writers, 'members_send_as': members_send_as}
        state['aliases'].get(address, {}).update(updated('aliases', stored, {}))


def statements(change: Entry) -> list[Statement]:
    """The SQL for these keys of a change of directory.plan; none if they stay."""
    kind, name = {'domain': 'domains', 'account': 'accounts', 'alias': 'aliases'}[change['kind']], change['name']
    before, after = (
        [(change[side] or {}).get(key, default) for key, default in DEFAULTS[kind].items()]
        for side in ('before', 'after')
    )
    if before == after:
        return []
    if kind == 'domains':
        return [("UPDATE mail.domains SET alias_of = nullif(%s, '') WHERE name = %s", (*after, name))]
    if kind == 'aliases':
        update = 'UPDATE mail.aliases SET writers = %s::text[], members_send_as = %s WHERE address = %s'
        return [(update, (*after, name))]
    delete = 'DELETE FROM mail.account_members WHERE account = %s AND member <> ALL (%s::text[])'
    upsert = (
        'INSERT INTO mail.account_members (account, member, rights, send) VALUES (%s, %s, %s, %s) '
        'ON CONFLICT (account, member) DO UPDATE SET rights = excluded.rights, send = excluded.send'
    )
    return [
        (delete, (name, [member['address'] for member in after[0]])),
        *((upsert, (name, member['address'], member['rights'], member['send'])) for member in after[0]),
    ]
