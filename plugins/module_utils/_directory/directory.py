# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""From what the directory holds and what is wanted to the changes in between: pure functions.

The state of the directory::

    {'seats':    ['seat01', ...],
     'domains':  {name: {'catch_all': address or None, 'enabled': bool}},
     'accounts': {address: {'password': '{SCHEME}hash' or None, 'quota_bytes': int, 'seat': name, 'enabled': bool, 'mailbox': name or None,
                            'forward': [address, ...] sorted, 'keep': False, 'send_as': [address, ...] sorted}},
     'aliases':  {address: {'destinations': [address, ...] sorted, 'enabled': False, 'login': True}},
     'mailboxes': see directory_moves.py}

``password`` may be None for accounts that are not to be changed: hashes are read only where they are needed. ``forward``,
``keep``, ``send_as`` and an alias's ``enabled`` and ``login`` are there only where they are set, for most have none of them.
So are the keys of password_sources.py, imported_fields.py and sharing.py. A directory without migration 014 has ``old_schema``.
"""

from __future__ import annotations

import collections
import copy

from ansible_collections.mail.ha.plugins.module_utils._directory import (
    addresses,
    directory_moves,
    imported_fields,
    password_sources,
    passwords,
    probe_accounts,
    sharing,
)

DEFAULT_QUOTA = '1GB'
KINDS = ('domains', 'accounts', 'aliases')
_SINGULAR = {'domains': 'domain', 'accounts': 'account', 'aliases': 'alias'}


def _seat_load(state):
    return collections.Counter([*state['seats'], *(account['seat'] for account in state['accounts'].values())])


def least_loaded_seat(state, load=None):
    """The seat with the fewest accounts, the first by name among equals; None when there is no seat.

    :param load: accounts by seat, if they were counted before
    """
    load = load or _seat_load(state)
    return min(sorted(load), key=load.get) if load else None


def with_defaults(wanted):
    """Complete descriptions, as lists of an inventory are: what is left out has its default and is not kept as it is.

    Seat and password stay out: an account keeps those it has. :func:`plan` applies no default to an imported field.
    """
    defaults = {'domains': {'catch_all': '', 'enabled': True},
                'accounts': {'quota': DEFAULT_QUOTA, 'enabled': True, 'forward': [], 'keep': True, 'send_as': []},
                'aliases': {'enabled': True}}

    def complete(kind, entry):
        named = {key: value for key, value in entry.items() if value is not None}
        defaulted = sorted(defaults[kind].keys() - named.keys())
        return {**defaults[kind], **sharing.DEFAULTS[kind], **named, imported_fields.DEFAULTED: defaulted}

    return {kind: [complete(kind, entry) for entry in wanted.get(kind) or []] for kind in KINDS}


def as_probes(wanted):
    """Like :func:`with_defaults`, for probe accounts. An existing domain keeps its settings: it may have users."""
    complete = with_defaults(wanted)
    accounts = [{**entry, 'probe': True} for entry in complete['accounts']]
    return {**complete, 'domains': wanted['domains'], 'accounts': accounts}


def plan(current, wanted, scheme=passwords.DEFAULT_SCHEME, cost=None, update_password='always', force=False):
    """Work out the changes.

    :param current: state as described at the top of this file
    :param wanted: ``{'domains': [...], 'accounts': [...], 'aliases': [...]}`` with the entries of addresses.py; a key that
        is missing or None keeps what is there (or takes the default where the object is new)
    :param scheme: scheme for passwords given in clear
    :param cost: cost for that scheme
    :param update_password: ``always`` or ``on_create``
    :param force: remove a domain together with its accounts and aliases
    :returns: ``(changes, errors)``; changes are ``{'kind', 'name', 'before', 'after'}`` in an order in which they can be
        applied, before or after being None for an object that is created or removed. One that gives an account another address has
        'renamed_from' as well. With errors nothing may be applied.
    """
    leaving = {kind: [entry for entry in wanted.get(kind) or [] if entry.get('state') == 'absent'] for kind in KINDS}
    coming = {kind: [entry for entry in wanted.get(kind) or [] if entry.get('state') != 'absent'] for kind in KINDS}
    base = copy.deepcopy(current)
    renamed, errors = directory_moves.rename(base, coming['accounts'])
    sharing.follow_renames(base, renamed)
    after = copy.deepcopy(base)
    directory_moves.redirect(after, renamed, coming['accounts'])

    for kind in ('aliases', 'accounts'):
        for entry in leaving[kind]:
            after[kind].pop(entry['address'], None)
    sharing.drop_removed_members(after)
    for entry in coming['domains']:
        errors += _set_domain(after, entry)
    load = _seat_load(after)
    for entry in sorted(coming['accounts'], key=lambda entry: str(entry['address'])):
        errors += _set_account(after, entry, load, scheme, cost, update_password)
    for entry in coming['aliases']:
        errors += _set_alias(after, entry)
    for entry in leaving['domains']:
        errors += _remove_domain(after, entry['name'], force)
    if not errors:
        # A change may not bring a new problem; one that was there before is not held against it.
        before_errors = set(_route_errors(current))
        errors += [sentence for sentence in _route_errors(after) if sentence not in before_errors]
        errors += sharing.errors(after)
    return _changes(base, after, renamed), errors


def _route_errors(state):
    return addresses.check_routes({name: domain['catch_all'] for name, domain in state['domains'].items()},
                                  state['accounts'],
                                  {address: alias['destinations'] for address, alias in state['aliases'].items()},
                                  {address: (account['forward'], account.get('keep', True))
                                   for address, account in state['accounts'].items() if account.get('forward')},
                                  {name: domain.get('alias_of') for name, domain in state['domains'].items()})


def _given(entry, key, otherwise):
    return entry[key] if entry.get(key) is not None else otherwise


def _set_domain(state, entry):
    name = entry['name']
    errors = [f'domain {sentence}' for sentence in addresses.check_domain(name)]
    errors += [f'domain {name}: {sentence}' for sentence in addresses.check_alias_of(entry)]
    if entry.get('catch_all'):
        errors += [f'domain {name}: catch_all {sentence}' for sentence in addresses.check_destination(entry['catch_all'])]
    if not errors:
        old = state['domains'].get(name, {'catch_all': None, 'enabled': True})
        state['domains'][name] = {'catch_all': _given(entry, 'catch_all', old['catch_all']) or None,
                                  'enabled': _given(entry, 'enabled', old['enabled']),
                                  **sharing.updated('domains', old, entry)}
    return errors


def _set_account(state, entry, load, scheme, cost, update_password):
    address = entry['address']
    errors = [f'account {sentence}' for sentence in addresses.check_address(address)]
    if errors:
        return errors
    errors += _missing_domain(state, 'account', address)
    if address in state['aliases']:
        errors.append(f'account {address}: there is an alias of that address, which would take its mail away; remove the alias first, '
                      'and write where a copy goes into `forward` of the account')
    old = state['accounts'].get(address)
    entry = imported_fields.without_defaults(entry, old or {})
    new = dict(old or {'password': None, 'quota_bytes': addresses.parse_quota(DEFAULT_QUOTA), 'seat': None, 'enabled': True})
    if not password_sources.follows_ldap(entry, new):
        new['enabled'] = _given(entry, 'enabled', new['enabled'])
    elif entry.get('enabled') is False and new['enabled']:
        errors.append(f'account {address}: it comes from LDAP, which would enable it again; disable it there, or give it a password')
    if entry.get('quota') is not None:
        try:
            new['quota_bytes'] = addresses.parse_quota(entry['quota'])
        except ValueError as error:
            errors.append(f'account {address}: {error}')
    if entry.get('seat') is not None and entry['seat'] not in state['seats']:
        errors.append(f"account {address}: seat {entry['seat']!r} does not exist; there are {', '.join(sorted(state['seats'])) or 'none'}")
    new['seat'] = _given(entry, 'seat', new['seat'] or least_loaded_seat(state, load))
    if old and new['seat'] != old['seat'] and not entry.get('probe') and probe_accounts.is_probe(address, old['password']):
        errors.append(f"account {address}: found the probe account of {old['seat']}, expected a user's account; "
                      'leave it on its seat, whose outages would otherwise go unnoticed')
    if new['seat'] is None:
        errors.append(f'account {address}: the directory has no seat; run role directory with directory_seats first')
    errors += [f'account {address}: {sentence}' for sentence in addresses.check_account_options(entry) + addresses.check_account_move(entry)]
    if not errors:
        new = _with_options(new, entry)
        try:
            mailbox = directory_moves.choose_mailbox(state, entry, old)
            new = {**new, **({'mailbox': mailbox} if mailbox else {})}
            # Only the holders of that seat have the mail, and nothing moves it for a new account.
            last_seat = state.get('mailboxes', {}).get(mailbox, {}).get('seat')
            if not old and entry.get('seat') is None and last_seat in state['seats']:
                new['seat'] = last_seat
        except ValueError as error:
            errors.append(f'account {address}: {error}')
    try:
        new = password_sources.apply(new, entry, lambda: _password(entry, old, scheme, cost, update_password))
    except ValueError as error:
        errors.append(f'account {address}: {error}')
    if not errors:
        state['accounts'][address] = new if state.get('old_schema') else imported_fields.track(entry, old or {}, new)
        load[new['seat']] += 1
        if old:
            load[old['seat']] -= 1
    return errors


def _with_options(account, entry):
    """An account with the options that most have not, which are left out where they are not set."""
    options = {'forward': sorted(_given(entry, 'forward', account.get('forward', []))),
               'keep': _given(entry, 'keep', account.get('keep', True)),
               'send_as': sorted(_given(entry, 'send_as', account.get('send_as', [])))}
    if not options['forward']:
        options['keep'] = True  # the mail has no other place
    kept = {key: value for key, value in account.items() if key not in (*options, 'members')}
    kept |= sharing.updated('accounts', account, entry)
    return {**kept, **{key: value for key, value in options.items() if value != (key == 'keep' or [])}}


def _password(entry, old, scheme, cost, update_password):
    stored = old['password'] if old else None
    if entry.get('probe'):
        return _probe_password(entry['address'], entry.get('password'), stored)
    if old and (update_password == 'on_create' or password_sources.was_given_before(entry, old)):
        return stored
    if entry.get('password_hash') is not None:
        problems = passwords.check_password_hash(entry['password_hash'])
        if problems:
            raise ValueError(problems[0])
        return entry['password_hash']
    if entry.get('password') is not None:
        return passwords.keep_or_make(entry['password'], stored, scheme, cost)
    if not old:
        raise ValueError('it does not exist yet and has neither password nor password_hash; give one of them')
    return stored


def _probe_password(address, password, stored):
    if not password:
        raise ValueError('found no password, expected one for a probe account; give it in clear')
    # The first probe accounts had no mark, but only they have this password.
    if stored and not probe_accounts.is_probe(address, stored) and not passwords.verify(password, stored):
        raise ValueError("found an account with its own password, expected the address to be free for a probe account; "
                         'remove it, or rename it with keep_old_address: false, with mail.ha.accounts')
    return probe_accounts.marked_hash(address, password)


def _set_alias(state, entry):
    address = entry['address']
    destinations = entry.get('destinations')
    errors = [f'alias {sentence}' for sentence in addresses.check_address(address)]
    if errors:
        return errors
    errors += _missing_domain(state, 'alias', address)
    if address in state['accounts']:
        errors.append(f'alias {address}: there is an account of that address, whose mail the alias would take away; '
                      'give the alias another address')
    old = state['aliases'].get(address, {})
    entry = imported_fields.without_defaults(entry, old)
    if destinations is None:
        destinations = old.get('destinations')
    if not destinations:
        return [*errors, f'alias {address}: destinations must hold at least one address']
    wrong = [sentence for destination in destinations for sentence in addresses.check_destination(destination)]
    errors += [f'alias {address}: destination {sentence}' for sentence in wrong]
    errors += [f'alias {address}: destination {twice!r} is there twice; keep one'
               for twice in sorted(value for value, count in collections.Counter(destinations).items() if count > 1)]
    if address in destinations:
        errors.append(f'alias {address} leads to itself; take that destination out')
    errors += [f'alias {address}: {sentence}' for sentence in addresses.check_list_options(entry)]
    if not errors:
        enabled = _given(entry, 'enabled', old.get('enabled', True))
        state['aliases'][address] = {'destinations': sorted(destinations), **({} if enabled else {'enabled': False}),
                                     **sharing.updated('aliases', old, entry)}
        if old.get('login') and sorted(destinations) == old['destinations']:
            state['aliases'][address]['login'] = True
        if not state.get('old_schema'):
            state['aliases'][address] = imported_fields.track(entry, old, state['aliases'][address])
    return errors


def _remove_domain(state, name, force):
    if name not in state['domains']:
        return []
    inside = {kind: [address for address in state[kind] if addresses.domain_of(address) == name] for kind in ('accounts', 'aliases')}
    if any(inside.values()) and not force:
        return [f"domain {name} still has {len(inside['accounts'])} account(s) and {len(inside['aliases'])} alias(es); "
                'remove them first, or set force to remove them with it']
    for kind, inner in inside.items():
        for address in inner:
            del state[kind][address]
    del state['domains'][name]
    sharing.drop_removed_members(state)
    return []


def _missing_domain(state, kind, address):
    domain = addresses.domain_of(address)
    return [] if domain in state['domains'] else [f'{kind} {address}: the domain {domain!r} does not exist; create it first']


def _changes(before, after, renamed):
    def differing(kind, keep):
        names = sorted(set(before[kind]) | set(after[kind]))
        found = [{'kind': _SINGULAR[kind], 'name': name, 'before': before[kind].get(name), 'after': after[kind].get(name)}
                 for name in names if before[kind].get(name) != after[kind].get(name)]
        return [change for change in found if (change['after'] is None) is not keep]

    renames = [{'kind': 'account', 'name': new, 'renamed_from': old, 'before': {'address': old}, 'after': {'address': new}}
               for old, new in renamed.items()]
    # Removals of what hangs on domains first, of the domains last: so every foreign key holds at every step.
    return (differing('aliases', False) + differing('accounts', False) + differing('domains', True) + renames
            + differing('accounts', True) + differing('aliases', True) + differing('domains', False))


def describe(change):
    """A change for people: no password, no hash. ``{'kind', 'name', 'action', 'before', 'after'}``."""
    before, after = (dict(change[side]) if change[side] is not None else None for side in ('before', 'after'))
    old = before.pop('password', None) if before else None
    new = after.pop('password', None) if after else None
    for side in filter(None, (before, after)):
        for key in password_sources.KEYS:
            side.pop(key, None)
    if after is not None and new != old:
        after['password'] = '(changed)'
    for side in (before, after):
        if side and side.get('mailbox') == directory_moves.usual_mailbox(change['name']):
            del side['mailbox']
    action = 'created' if before is None else 'removed' if after is None else 'renamed' if change.get('renamed_from') else 'updated'
    return {'kind': change['kind'], 'name': change['name'], 'action': action, 'before': before, 'after': after}


def diff_of(changes):
    """The changes as Ansible's diff mode wants them: ``{'before': {...}, 'after': {...}}`` keyed by kind and name."""
    result = {'before': {}, 'after': {}}
    for change in map(describe, changes):
        for side in ('before', 'after'):
            if change[side] is not None:
                place = f"{change['kind']} {change['name']}" + (', its address' if change['action'] == 'renamed' else '')
                result[side][place] = change[side]
    return result


def statements(change):
    """The SQL of one change: list of ``(statement, parameters)``."""
    name, after = change['name'], change['after']
    if after is None:
        table, key = {'domain': ('mail.domains', 'name'), 'account': ('mail.accounts', 'address'),
                      'alias': ('mail.aliases', 'address')}[change['kind']]
        return [(f'DELETE FROM {table} WHERE {key} = %s', (name,))]
    if change['kind'] == 'domain':
        return [('INSERT INTO mail.domains (name, catch_all, enabled) VALUES (%s, %s, %s) ON CONFLICT (name) DO UPDATE '
                 'SET catch_all = excluded.catch_all, enabled = excluded.enabled',
                 (name, after['catch_all'], after['enabled'])),
                *sharing.statements(change)]
    if change.get('renamed_from'):
        return [('UPDATE mail.accounts SET address = %s WHERE address = %s', (name, change['renamed_from']))]
    if change['kind'] == 'account':
        # Without a mailbox the account keeps its own, or gets a new one.
        return [('INSERT INTO mail.accounts (address, password, quota_bytes, seat, enabled, keep, mailbox) VALUES (%s, %s, %s, %s, %s, %s, %s) '
                 'ON CONFLICT (address) DO UPDATE SET password = excluded.password, quota_bytes = excluded.quota_bytes, '
                 'seat = excluded.seat, enabled = excluded.enabled, keep = excluded.keep, mailbox = excluded.mailbox',
                 (name, after['password'], after['quota_bytes'], after['seat'], after['enabled'], after.get('keep', True), after.get('mailbox'))),
                *password_sources.statements(name, change['before'] or {}, after),
                *imported_fields.statements(change),
                *sharing.statements(change),
                *(_list_statements('mail.account_forwards', 'account', 'destination', name, after.get('forward', []))
                  if change['before'] or after.get('forward') else []),
                *(_list_statements('mail.account_senders', 'account', 'sender', name, after.get('send_as', []))
                  if change['before'] or after.get('send_as') else [])]
    return [('INSERT INTO mail.aliases (address, enabled, login) VALUES (%s, %s, %s) ON CONFLICT (address) DO UPDATE '
             'SET enabled = excluded.enabled, login = excluded.login', (name, after.get('enabled', True), after.get('login', False))),
            *imported_fields.statements(change),
            *sharing.statements(change),
            *_list_statements('mail.alias_destinations', 'alias', 'destination', name, after['destinations'])]


def _list_statements(table, owner, column, name, values):
    """Make the rows of one owner in a table those of a list."""
    return [(f'DELETE FROM {table} WHERE {owner} = %s AND {column} <> ALL (%s::text[])', (name, values)),
            (f'INSERT INTO {table} ({owner}, {column}) SELECT %s, unnest(%s::text[]) ON CONFLICT DO NOTHING', (name, values))]
