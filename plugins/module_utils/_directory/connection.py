# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Talking to the directory's PostgreSQL: the writable host, deadlines, and commits that were really replicated."""

from __future__ import annotations

import contextlib
import itertools
import re
import select
import time
import traceback

try:
    import psycopg2
    import psycopg2.errors
    import psycopg2.extensions
except ImportError:
    PSYCOPG2_IMPORT_ERROR = traceback.format_exc()
else:
    PSYCOPG2_IMPORT_ERROR = None

from ansible_collections.mail.ha.plugins.module_utils._directory import (
    app_passwords,
    directory,
    directory_moves,
    imported_fields,
    password_sources,
    passwords,
    pausing,
    revocations,
    sharing,
    spelling,
)

CONNECT_TIMEOUT = 5
# Seconds within which every database has to have what the leader has, when nobody may ask one that has not.
REPLAY_TIMEOUT = 20
# One writer of the directory at a time: a number of ours, for pg_advisory_xact_lock.
WRITER_LOCK = 7_245_245
STATEMENTS_PER_CALL = 200

# The option `connection` of every module; documented in the fragment plugins/doc_fragments/connection.py.
ARGUMENT = {
    'type': 'dict',
    'default': {},
    'apply_defaults': True,
    'options': {
        'hosts': {'type': 'list', 'elements': 'str', 'default': ['/run/postgresql']},
        'port': {'type': 'int', 'default': 5432},
        'database': {'type': 'str', 'default': 'mail'},
        'user': {'type': 'str', 'default': 'mail_writer'},
        'password': {'type': 'str', 'no_log': True},
        'ca_file': {'type': 'path', 'default': '/etc/ha-mail/tls/ca.crt'},
        'timeout': {'type': 'int', 'default': 30},
        'person': {'type': 'str'},
        'reason': {'type': 'str'},
    },
}


PASSWORD_ARGUMENTS = {
    'scheme': {'type': 'str', 'default': passwords.DEFAULT_SCHEME, 'choices': list(passwords.SCHEMES)},
    'cost': {'type': 'dict', 'default': {}, 'no_log': False, 'options': {
        'memory': {'type': 'int'}, 'time': {'type': 'int'}, 'parallelism': {'type': 'int'}, 'rounds': {'type': 'int'}}},
    'update_password': {'type': 'str', 'default': 'always', 'choices': ['always', 'on_create'], 'no_log': False},
}


class DirectoryError(Exception):
    """A sentence for people."""


def parameters(options):
    """libpq's connection parameters from a module's option `connection` (names as in ARGUMENT).

    With ``any_host`` a replica is good enough.
    """
    result = {
        'host': ','.join(options['hosts']),
        'port': options['port'],
        'dbname': options['database'],
        'user': options['user'],
        'target_session_attrs': 'any' if options.get('any_host') else 'read-write',
        'connect_timeout': min(CONNECT_TIMEOUT, options['timeout']),
        'tcp_user_timeout': options['timeout'] * 1000,
        'options': f"-c statement_timeout={options['timeout'] * 1000} -c lock_timeout={options['timeout'] * 500}",
        'application_name': 'mail.ha',
        'sslmode': 'verify-full',  # libpq does not apply it to UNIX sockets
    }
    for name in ('person', 'reason'):
        if options.get(name):
            # The server splits its options at white space, and refuses a startup packet of over 10 kB.
            result['options'] += f' -c mail.{name}=' + re.sub(r'([\s\\])', r'\\\1', options[name].replace('\0', '')[:1000])
    if options.get('ca_file'):
        result['sslrootcert'] = options['ca_file']
    if options.get('password'):
        result['password'] = options['password']
    return result


def waiter(seconds):
    """A psycopg2 wait callback that gives up: a frozen server still acknowledges at TCP level, so libpq would wait for ever."""
    def wait(connection):
        deadline = time.monotonic() + seconds
        while True:
            state = connection.poll()
            if state == psycopg2.extensions.POLL_OK:
                return
            left = deadline - time.monotonic()
            descriptor = [connection.fileno()]
            readable = state == psycopg2.extensions.POLL_READ
            ready = select.select(descriptor if readable else [], [] if readable else descriptor, [], max(left, 0))
            if not any(ready):
                # psycopg2 drops the connection itself when its callback fails; closing it in here would wait for its own lock.
                raise psycopg2.OperationalError(f'no answer within {seconds} s')
    return wait


@contextlib.contextmanager
def connected(options):
    """A connection to the writable host, closed at the end; database errors come out as DirectoryError."""
    psycopg2.extensions.set_wait_callback(None)
    hosts = ', '.join(options['hosts'])
    try:
        connection = psycopg2.connect(**parameters(options))
    except psycopg2.Error as error:
        raise DirectoryError(f"no database that takes writes among {hosts} (port {options['port']}): {_text(error)}; "
                             '`patronictl list` on a database node shows the leader. '
                             'If all databases were lost, run mail.ha.restore -e what=directory') from error
    # The server's statement_timeout comes first. This one is for what that does not cover: a server that does not answer at
    # all, and a commit that waits for a replica.
    psycopg2.extensions.set_wait_callback(waiter(options['timeout'] + CONNECT_TIMEOUT))
    try:
        yield connection
    except psycopg2.errors.LockNotAvailable as error:
        raise DirectoryError(f"another change of the directory at {hosts} has not ended within {options['timeout'] / 2:g} s (it may wait for a "
                             'replica, which `patronictl list` shows); run this again') from error
    except psycopg2.Error as error:
        raise DirectoryError(f"the directory at {hosts} refused or did not answer: {_text(error)}") from error
    finally:
        psycopg2.extensions.set_wait_callback(None)
        connection.close()


def commit(connection):
    """Commit, and make sure that a replica has it.

    PostgreSQL reports success with a mere warning when its wait for a replica is cut short, and has no timeout for that wait.
    """
    del connection.notices[:]
    try:
        connection.commit()
    except psycopg2.OperationalError as error:
        raise DirectoryError(f'the change was sent, but its commit was not confirmed ({_text(error)}): no replica has it yet, or the leader '
                             'was lost. It may stay or go; look for a missing replica with `patronictl list`, then run this again') from error
    check_replicated(connection)


def check_replicated(connection):
    """Fail when one of the commits since the notices were cleared was not confirmed by a replica."""
    if any('synchronous replication' in notice for notice in connection.notices):
        raise DirectoryError('the change is on the leader, but no replica confirmed it in time, so it would be lost with the leader; '
                             'see `patronictl list` for a missing replica, then run this again')


def position(cursor):
    """How far the leader's log is, with all that was committed; as text."""
    cursor.execute('SELECT pg_current_wal_lsn()::text')
    return cursor.fetchone()[0]


def wait_for_replicas(options, reached):
    """Wait until every database that answers has what the leader has, for mailservers ask any of them.

    :param reached: what :func:`position` returned
    """
    deadline = time.monotonic() + REPLAY_TIMEOUT
    for host in options['hosts']:
        while True:
            try:
                with connected({**options, 'hosts': [host], 'any_host': True, 'timeout': CONNECT_TIMEOUT}) as connection, connection.cursor() as cursor:
                    cursor.execute('SELECT NOT pg_is_in_recovery() OR pg_last_wal_replay_lsn() >= %s::pg_lsn', (reached,))
                    if cursor.fetchone()[0]:
                        break
            except DirectoryError:
                break  # nobody else gets an answer either
            if time.monotonic() > deadline:
                raise DirectoryError(f'the change is made, but the database at {host} does not have it after {REPLAY_TIMEOUT} s; see `patronictl list` for '
                                     'a replica that lags, then run this again')
            time.sleep(0.1)


def write(options, check_mode, change, wait=True):
    """Make a change as the only writer -> what it returns: those whom it is about. Where there are none, nothing is written.

    :param change: gets a cursor
    :param wait: whether to return only when every database that answers has it
    """
    with connected(options) as link, link.cursor() as cursor:
        cursor.execute('SELECT pg_advisory_xact_lock(%s)', (WRITER_LOCK,))
        done = change(cursor)
        if check_mode or not done:
            link.rollback()
            return done
        commit(link)
        reached = position(cursor)
    if wait:
        wait_for_replicas(options, reached)
    return done


def result_of(module, work):
    """What ``work`` returns; where it cannot be done the module ends with a sentence."""
    # Not at the top: the nodes' programs use this file too, without Ansible.
    from ansible.module_utils.basic import missing_required_lib

    if PSYCOPG2_IMPORT_ERROR:
        module.fail_json(msg=missing_required_lib('psycopg2'), exception=PSYCOPG2_IMPORT_ERROR)
    try:
        return work()
    except (DirectoryError, passwords.PasswordError) as error:
        module.fail_json(msg=str(error))


def read_accounts(cursor, with_passwords_of=(), *, only_those=False):
    """The accounts of :func:`read_state`."""
    values = {'names': list(with_passwords_of), 'all': not only_those}
    cursor.execute('SELECT address, CASE WHEN address = ANY (%(names)s) THEN password END, quota_bytes, seat, enabled, '
                   'keep, mailbox FROM mail.accounts WHERE %(all)s OR address = ANY (%(names)s)', values)
    accounts = {address: {'password': password, 'quota_bytes': quota, 'seat': seat, 'enabled': enabled,
                          'mailbox': mailbox, **({} if keep else {'keep': False})}
                for address, password, quota, seat, enabled, keep, mailbox in cursor.fetchall()}
    # As JSON, because a directory before schema 11 lacks the columns.
    cursor.execute('SELECT address, to_jsonb(a) FROM mail.accounts a WHERE address = ANY (%(names)s)', values)
    keys = (*password_sources.KEYS, imported_fields.KEY)
    for address, row in cursor.fetchall():
        accounts[address].update({key: row[key] for key in keys if row.get(key) is not None})
    for key, table, column in (('forward', 'account_forwards', 'destination'),
                               ('send_as', 'account_senders', 'sender')):
        cursor.execute(f'SELECT account, array_agg({column} ORDER BY {column} COLLATE "C") FROM mail.{table} '
                       'WHERE %(all)s OR account = ANY (%(names)s) GROUP BY account', values)
        for address, found in cursor.fetchall():
            accounts[address][key] = found
    return accounts


def read_state(cursor, with_passwords_of=(), *, only_those=False):
    """The directory's state in the shape of module_utils/_directory/directory.py, hashes only of the given addresses.

    :param only_those: leave the other accounts out
    """
    cursor.execute("SELECT to_regclass('mail.mailboxes')")
    if cursor.fetchone()[0] is None:
        raise DirectoryError('the directory was made by an older release and has no place for all settings of an account yet; '
                             'run mail.ha.site with --tags directory,dovecot first, which keeps all that is in it')
    cursor.execute('SELECT name FROM mail.seats ORDER BY name')
    state = {'seats': [row[0] for row in cursor.fetchall()]}
    cursor.execute('SELECT name, catch_all, enabled FROM mail.domains')
    state['domains'] = {name: {'catch_all': catch_all, 'enabled': enabled} for name, catch_all, enabled in cursor.fetchall()}
    state['accounts'] = read_accounts(cursor, with_passwords_of, only_those=only_those)
    cursor.execute('SELECT name, address, kept_until IS NOT NULL, seat FROM mail.mailboxes '
                   'WHERE returned AND kept_until IS NULL OR kept_until > now() ORDER BY kept_until DESC, name')
    state['mailboxes'] = {name: {'address': address, 'kept': kept, 'seat': seat}
                          for name, address, kept, seat in cursor.fetchall()}
    cursor.execute('SELECT l.address, l.enabled, l.login, array_agg(t.destination ORDER BY t.destination COLLATE "C") FROM mail.aliases l '
                   'JOIN mail.alias_destinations t ON t.alias = l.address GROUP BY l.address')
    state['aliases'] = {address: {'destinations': destinations, **({} if enabled else {'enabled': False}), **({'login': True} if login else {})}
                        for address, enabled, login, destinations in cursor.fetchall()}
    sharing.read(cursor, state)
    if not revocations.is_supported(cursor):
        return {**state, 'old_schema': True}
    cursor.execute('SELECT address, to_jsonb(a) FROM mail.aliases a WHERE imported_fields IS NOT NULL')
    for address, row in cursor.fetchall():
        state['aliases'].get(address, {})[imported_fields.KEY] = row[imported_fields.KEY]
    return state


def apply(cursor, changes):
    """Execute the changes of :func:`directory.plan`, many in each round trip."""
    statements = (cursor.mogrify(*statement) for change in changes for statement in directory.statements(change))
    while batch := list(itertools.islice(statements, STATEMENTS_PER_CALL)):
        cursor.execute(b';'.join(batch))


def converge(options, wanted, check_mode, pause=None, keep_mailbox=None, *, replicated=False, warn=None, **settings):
    """Read the state, plan, and apply the changes in one transaction.

    :param options: connection options
    :param wanted: see :func:`directory.plan`, as are the settings
    :param pause: with a text, changes that disturb accounts are made only while these are paused under that name
    :param keep_mailbox: days for which removed mailboxes are kept; None for the database's own default
    :param replicated: whether only the holders of a seat have its mailboxes
    :param warn: called with a sentence if sessions stay open
    :returns: ``(changes, errors, disturbed, written)``: as of :func:`directory.plan` and :func:`directory_moves.disturbed`, and whether the
        changes were made
    """
    reached = None
    with connected(options) as connection, connection.cursor() as cursor:
        if not check_mode:
            cursor.execute('SELECT pg_advisory_xact_lock(%s)', (WRITER_LOCK,))
        names = [entry[key] for entry in wanted.get('accounts') or [] for key in ('address', 'renamed_from') if isinstance(entry.get(key), str)]
        state = read_state(cursor, names)
        changes, errors = directory.plan(state, wanted, **settings)
        if replicated:
            errors += directory_moves.misplaced(state, changes)
        disturbed = [] if errors else directory_moves.disturbed(state, changes)
        written = bool(changes) and not errors and not check_mode and not (disturbed and pause == '')
        if written:
            if disturbed and pause:
                _check_paused(cursor, pause, disturbed)
            if disturbed and keep_mailbox is not None:
                cursor.execute('SET LOCAL mail.keep_days = %s', (str(keep_mailbox),))
            apply(cursor, changes)
            revoked = revocations.needed(wanted.get('accounts') or [], changes, disturbed, is_paused=bool(pause))
            if not state.get(sharing.UNSUPPORTED):
                app_passwords.delete_all(cursor, list(revocations.reset(wanted.get('accounts') or [], changes)))
            # Without a pause, run() warns of disturbed accounts.
            _revoke(cursor, state, revoked, pause, None if disturbed and pause is None else warn)
            if disturbed and pause:
                # Who gets an address that another one had waits too, until nobody remembers that.
                pausing.begin(cursor, pause, {entry[key] for entry in disturbed for key in ('address', 'new_address')})
            commit(connection)
            if disturbed and pause:
                reached = position(cursor)
    if reached:
        wait_for_replicas(options, reached)
    return changes, errors, disturbed, written


def _revoke(cursor, state, revoked, pause, warn):
    if not revoked:
        return
    names = ', '.join(sorted(revoked)[:20])
    if state.get('old_schema'):
        warning = (f'{names}: sessions may stay open, because the directory is of an older release. Run mail.ha.upgrade; '
                   'until then, restart dovecot and postfix on each mail server to close them')
    else:
        revocations.add(cursor, revoked)
        warning = (f'{names}: sessions stay open until mail.ha.accounts runs. If the inventory lists the account, '
                   'put the new password there first, or that run may restore the old one') if pause is None else ''
    if warning and warn:
        warn(warning)


def _check_paused(cursor, pause, disturbed):
    """Refuse to write while somebody may still be at work in a mailbox."""
    missing = {entry['address'] for entry in disturbed} - pausing.paused(cursor, pause)
    if missing:
        raise DirectoryError(f"{', '.join(sorted(missing))}: not paused, or not for long enough any more, so nothing was changed; run this again")


def password_settings(params):
    """The arguments of :func:`directory.plan` among a module's parameters (PASSWORD_ARGUMENTS)."""
    return {key: params[key] for key in PASSWORD_ARGUMENTS}


def run(module, wanted, **settings):
    """What every account module does with its parameters: converge, then report; never returns."""
    wanted = {kind: spelling.canonical(entries) for kind, entries in wanted.items()}

    def work():
        if 'scheme' in settings:
            passwords.complete_cost(settings['scheme'], settings['cost'])
        return converge(module.params['connection'], wanted, module.check_mode, warn=module.warn, **settings)

    changes, errors, disturbed, written = result_of(module, work)
    if errors:
        module.fail_json(msg='; '.join(errors), errors=errors)
    if disturbed and module.params.get('pause') is None:
        module.warn(f"{', '.join(entry['address'] for entry in disturbed)}: existing sessions stay open. mail.ha.accounts ends sessions first, "
                    'so that no two nodes write to one mailbox')
    waiting = [] if written or module.check_mode else sorted({change['name'] for change in changes})
    if waiting:
        changes = []
    described = [directory.describe(change) for change in changes]
    counts = {action: sum(change['action'] == action for change in described) for action in ('created', 'updated', 'removed')}
    counts['updated'] += sum(change['action'] == 'renamed' for change in described)
    more = {'waiting': waiting, 'disturbed': disturbed} if 'pause' in module.params else {}
    module.exit_json(changed=bool(changes), changes=described, counts=counts, diff=directory.diff_of(changes), **more)


def _text(error):
    """The server's main sentence; its details may quote a whole row, hash included, so they stay out."""
    primary = getattr(getattr(error, 'diag', None), 'message_primary', None)
    return primary or ' '.join(str(error).split()) or type(error).__name__
