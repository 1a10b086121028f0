# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)

"""The modules and their connection, over a stand-in for psycopg2's connection; the real thing is tried by molecule/directory."""

from __future__ import annotations

import contextlib
import json

import pytest

from ansible.module_utils.testing import patch_module_args
from ansible_collections.mail.ha.plugins.module_utils._directory import connection, passwords
from ansible_collections.mail.ha.plugins.modules import mail_account, mail_alias, mail_directory, mail_domain, mail_mailbox_place, mail_pause

CONNECTION = {'hosts': ['db1.x.test', 'db2.x.test'], 'password': 'hidden-connection'}
STORED = passwords.make_hash('hidden-one', 'SSHA512')


class Cursor:
    """Answers the reads of connection.read_state and notes everything else."""

    def __init__(self, written, format='mail.mailboxes'):
        self.written, self.format = written, format
        self.rows = []

    def mogrify(self, statement, values):
        return json.dumps([statement, values]).encode()

    def execute(self, statement, values=None):
        if isinstance(statement, bytes):
            self.written += [(text, tuple(given)) for text, given in map(json.loads, statement.split(b';'))]
            return
        answers = {
            'to_jsonb(a)': [],
            'alias_of': [],
            'SELECT address, writers': [],
            'FROM mail.account_members': [],
            'FROM mail.seats': [('seat01',), ('seat02',)],
            'FROM mail.domains': [('a.test', None, True)],
            'FROM mail.accounts': [('anna@a.test', STORED, 5, 'seat01', True, True, 'a.test/anna')],
            'FROM mail.aliases': [('info@a.test', True, False, ['anna@a.test'])],
            'FROM mail.account_forwards': [('anna@a.test', ['x@elsewhere.example'])],
            'FROM mail.account_senders': [],
            'FROM mail.mailboxes': [],
            'to_regclass': [(self.format,)],
        }
        if statement.startswith('SELECT pg_advisory'):
            self.written.append('lock')
        elif statement.startswith('SELECT'):
            self.rows = next(rows for part, rows in answers.items() if part in statement)
        else:
            self.written.append((statement, values))

    def fetchall(self):
        return self.rows

    def fetchone(self):
        return self.rows[0]

    def __enter__(self):
        return self

    def __exit__(self, *exception):
        return None


class Link:
    """A connection whose commits end as the test wants."""

    def __init__(self, notices=(), format='mail.mailboxes'):
        self.written, self.format = [], format
        self.notices = []
        self.coming = list(notices)

    def cursor(self):
        return Cursor(self.written, self.format)

    def commit(self):
        self.written.append('commit')
        self.notices += self.coming


@pytest.fixture(name='run')
def fixture_run(monkeypatch, capsys):
    monkeypatch.setattr(connection, 'PSYCOPG2_IMPORT_ERROR', None)

    def run(module, link=None, check=False, **params):
        link = link or Link()
        monkeypatch.setattr(connection, 'connected', lambda options: contextlib.nullcontext(link))
        with patch_module_args({'connection': CONNECTION, '_ansible_check_mode': check, **params}), pytest.raises(SystemExit):
            module.main()
        result = json.loads(capsys.readouterr().out)
        result.pop('_ansible_new_secrets', None)  # how ansible-core 2.22 tells the control node what to mask
        output = json.dumps(result)
        assert 'hidden' not in output.partition('"invocation"')[0]
        assert STORED not in output
        return json.loads(output), link.written
    return run


def test_nothing_to_do(run):
    for module, params in ((mail_domain, {'name': 'a.test'}), (mail_account, {'address': 'anna@a.test', 'password': 'hidden-one', 'scheme': 'SSHA512'}),
                           (mail_alias, {'address': 'info@a.test', 'destinations': ['anna@a.test']})):
        result, written = run(module, **params)
        assert result['changed'] is False
        assert result['changes'] == []
        assert written == ['lock']


def test_another_spelling_is_the_same_object(run):
    for module, params in ((mail_domain, {'name': 'A.Test.'}), (mail_account, {'address': 'Anna@A.test'}),
                           (mail_alias, {'address': 'INFO@a.test.', 'destinations': ['Anna@a.test']})):
        assert run(module, **params)[0]['changes'] == []
    result, _written = run(mail_directory, domains=[{'name': 'B\xfccher.test'}])
    assert result['changes'][0]['name'] == 'xn--bcher-kva.test'
    assert 'is there twice' in run(mail_directory, domains=[{'name': 'b.test'}, {'name': 'B.test.'}])[0]['msg']


def test_changes_are_written_in_one_transaction(run):
    result, written = run(mail_directory, domains=[{'name': 'b.test'}], aliases=[{'address': 'x@b.test', 'destinations': ['anna@a.test']}],
                          accounts=[{'address': 'ben@b.test', 'password': 'hidden-two', 'quota': '1MB'}], scheme='SSHA512')
    assert result['changed'] is True
    assert result['counts'] == {'created': 3, 'updated': 0, 'removed': 0}
    assert result['changes'][1]['after'] == {'enabled': True, 'password': '(changed)', 'quota_bytes': 1048576, 'seat': 'seat02'}
    assert written[0] == 'lock'
    assert written[-1] == 'commit'
    assert written.count('commit') == 1
    assert len(written) == 7


@pytest.mark.parametrize(('module', 'params'), [
    (mail_domain, {'name': 'b.test'}),
    (mail_domain, {'name': 'a.test', 'state': 'absent', 'force': True}),
    (mail_account, {'address': 'ben@a.test', 'password': 'hidden-two', 'scheme': 'SSHA512'}),
    (mail_alias, {'address': 'info@a.test', 'state': 'absent'}),
    (mail_directory, {'domains': [{'name': 'b.test'}]}),
])
def test_check_mode_reports_and_leaves_nothing(run, module, params):
    result, written = run(module, check=True, **params)
    assert result['changed'] is True
    assert result['diff']['before'] != result['diff']['after']
    assert written == []
    really, _written = run(module, **params)
    assert really['changes'] == result['changes']


@pytest.mark.parametrize(('module', 'params', 'part'), [
    (mail_domain, {'name': 'a.test', 'state': 'absent'}, 'still has 1 account(s)'),
    (mail_account, {'address': 'x@b.test', 'password': 'hidden'}, "the domain 'b.test' does not exist"),
    (mail_account, {'address': 'x@a.test', 'password': 'hidden', 'scheme': 'BLF-CRYPT', 'cost': {'rounds': 2}}, 'from 4 to 31'),
    (mail_account, {'address': 'x@a.test', 'password': 'hidden', 'password_hash': '{SSHA512}hidden'}, 'mutually exclusive'),
    (mail_alias, {'address': 'x@a.test', 'destinations': ['nobody@a.test']}, 'neither an account nor an alias'),
    (mail_directory, {'domains': [{'name': 'b.test'}, {'name': 'b.test'}]}, 'is there twice'),
])
def test_refusals_write_nothing(run, module, params, part):
    result, written = run(module, **params)
    assert result['failed'] is True
    assert part in result['msg']
    assert 'commit' not in written


def test_a_commit_without_a_replica_is_a_failure(run):
    link = Link(['WARNING:  canceling wait for synchronous replication due to user request\n'])
    result, _written = run(mail_domain, link, name='b.test')
    assert result['failed'] is True
    assert 'no replica confirmed it' in result['msg']


def test_connection_parameters():
    options = {'hosts': ['db1.x.test', 'db2.x.test'], 'port': 5432, 'database': 'mail', 'user': 'mail_writer', 'password': 'hidden',
               'ca_file': '/ca.crt', 'timeout': 30}
    found = connection.parameters(options)
    assert found['host'] == 'db1.x.test,db2.x.test'
    assert found['target_session_attrs'] == 'read-write'
    assert found['sslmode'] == 'verify-full'
    assert found['connect_timeout'] == 5
    assert found['options'] == '-c statement_timeout=30000 -c lock_timeout=15000'
    assert connection.parameters({**options, 'timeout': 2})['connect_timeout'] == 2
    assert 'password' not in connection.parameters({**options, 'password': None})


def test_a_directory_of_an_older_release_is_named(run):
    result, written = run(mail_domain, Link(format=None), name='b.test')
    assert 'run mail.ha.site with --tags directory,dovecot first' in result['msg']
    assert 'commit' not in written


# ---- changes that disturb somebody ---------------------------------------------------------------------------------------

MOVE = {'domains': [{'name': 'a.test'}], 'accounts': [{'address': 'anna@a.test', 'seat': 'seat02', 'forward': ['x@elsewhere.example']}]}


class Pausable(Link):
    """A directory in which some accounts are paused."""

    def __init__(self, paused=()):
        super().__init__()
        self.paused = [(address,) for address in paused]

    def cursor(self):
        cursor = super().cursor()
        plain = cursor.execute

        def execute(statement, values=None):
            if isinstance(statement, bytes):
                plain(statement)
            elif statement.startswith('SELECT address FROM mail.accounts WHERE pause'):
                cursor.rows = self.paused
            elif 'pg_current_wal_lsn' in statement:
                cursor.rows = [('0/16B3748',)]
            else:
                plain(statement, values)
                if 'RETURNING address' in statement:
                    cursor.rows = [(address,) for address in (values[2] if len(values) > 1 else ['anna@a.test']) if address == 'anna@a.test']
                elif 'RETURNING m.name' in statement:
                    cursor.rows = [(name,) for name in values[1] if name == 'a.test/anna']
        cursor.execute = execute
        return cursor

    def rollback(self):
        self.written.append('rollback')


@pytest.fixture(name='waited')
def fixture_waited(monkeypatch):
    reached = []
    monkeypatch.setattr(connection, 'wait_for_replicas', lambda _options, position: reached.append(position))
    return reached


def test_without_a_pause_nothing_changes_that_disturbs_somebody(run, waited):
    result, written = run(mail_directory, Pausable(), **MOVE, pause='')
    assert written == ['lock'] and result['changed'] is False and result['changes'] == []
    assert result['waiting'] == ['anna@a.test']
    assert result['disturbed'] == [{'address': 'anna@a.test', 'mailbox': 'a.test/anna', 'new_address': 'anna@a.test', 'seat': 'seat02'}]
    result, written = run(mail_directory, Pausable(), **MOVE, pause='mine')
    assert result['failed'] is True and 'anna@a.test: not paused' in result['msg'] and written == ['lock']
    assert waited == []


def test_what_disturbs_nobody_needs_no_pause(run, waited):
    result, written = run(mail_directory, Pausable(), domains=[{'name': 'b.test'}], pause='')
    assert result['changed'] is True and result['waiting'] == [] and written[-1] == 'commit' and waited == []


def test_under_a_pause_it_is_written_and_all_databases_know_it(run, waited):
    result, written = run(mail_directory, Pausable(['anna@a.test']), **MOVE, pause='mine', keep_mailbox=7)
    assert result['changed'] is True and result['waiting'] == [] and result['counts']['updated'] == 1
    assert ('SET LOCAL mail.keep_days = %s', ('7',)) in written
    assert written[-1] == 'commit' and written[-2][0].startswith('UPDATE mail.accounts SET pause'), 'it goes on until everybody knows'
    assert waited == ['0/16B3748']


def test_check_mode_shows_what_waits(run, waited):
    result, written = run(mail_directory, Pausable(), check=True, **MOVE, pause='')
    assert written == [] and result['changed'] is True and result['waiting'] == []
    assert result['diff']['after']['account anna@a.test']['seat'] == 'seat02'


def test_who_changes_an_account_directly_hears_of_its_sessions(run, monkeypatch):
    warnings = []
    monkeypatch.setattr(mail_account.AnsibleModule, 'warn', lambda _module, text: warnings.append(text))
    run(mail_account, address='anna@a.test', quota='1GB')
    assert warnings == []
    run(mail_account, address='anna@a.test', enabled=False)
    assert len(warnings) == 1 and warnings[0].startswith('anna@a.test: existing sessions stay open')


def test_a_pause_is_for_all_or_nobody(run, waited, monkeypatch):
    result, written = run(mail_pause, Pausable(), name='mine', accounts=['anna@a.test'])
    assert result['accounts'] == ['anna@a.test'] and result['name'] == 'mine' and written[-1] == 'commit' and waited == ['0/16B3748']
    monkeypatch.setattr(mail_pause.pausing, 'why_not', lambda _cursor, accounts: [f'{address} is busy' for address in accounts])
    result, written = run(mail_pause, Pausable(), name='mine', accounts=['anna@a.test', 'ben@a.test'])
    assert result['failed'] is True and result['msg'] == 'ben@a.test is busy' and 'commit' not in written
    result, written = run(mail_pause, Pausable(), check=True, name='mine', accounts=['anna@a.test'])
    assert result['accounts'] == ['anna@a.test'] and written[-1] == 'rollback'
    result, written = run(mail_pause, Pausable(), name='mine', state='absent')
    assert result['accounts'] == ['anna@a.test'] and written[-1] == 'commit' and len(waited) == 1


def test_a_mailbox_that_somebody_may_have_open_does_not_move(run, waited):
    result, written = run(mail_mailbox_place, Pausable(), pause='mine', mailboxes=['a.test/anna'], place='own')
    assert result['changed'] is True and result['mailboxes'] == ['a.test/anna'] and written[-1] == 'commit' and waited == ['0/16B3748']
    assert written[-2][1][:3] == (True, ['a.test/anna'], 'mine')
    result, written = run(mail_mailbox_place, Pausable(), pause='mine', mailboxes=['a.test/anna', 'a.test/ben'], place='shared')
    assert result['failed'] is True and result['msg'].startswith('a.test/ben: not paused') and 'commit' not in written
    result, written = run(mail_mailbox_place, Pausable(), check=True, pause='mine', mailboxes=['a.test/anna'], place='own')
    assert written[-1] == 'rollback' and len(waited) == 1


def test_a_database_that_lags_is_waited_for_and_one_that_is_gone_is_not(monkeypatch):
    asked, clock = [], [0.0]

    class Replica:
        def __init__(self, host):
            self.host = host

        def cursor(self):
            return self

        def __enter__(self):
            return self

        def __exit__(self, *exception):
            return None

        def execute(self, _statement, values):
            asked.append((self.host, values[0]))

        def fetchone(self):
            return [self.host != 'late' or asked.count(('late', '0/1')) > 2]

    @contextlib.contextmanager
    def connected(options):
        assert options['any_host'] is True
        if options['hosts'] == ['gone']:
            raise connection.DirectoryError('gone')
        yield Replica(options['hosts'][0])

    def sleep(seconds):
        clock[0] += seconds
    monkeypatch.setattr(connection, 'connected', connected)
    monkeypatch.setattr(connection.time, 'monotonic', lambda: clock[0])
    monkeypatch.setattr(connection.time, 'sleep', sleep)
    connection.wait_for_replicas({'hosts': ['gone', 'late', 'leader'], 'port': 5432}, '0/1')
    assert asked == [('late', '0/1')] * 3 + [('leader', '0/1')]
    monkeypatch.setattr(Replica, 'fetchone', lambda _self: [False])
    with pytest.raises(connection.DirectoryError, match='the database at late does not have it after 20 s'):
        connection.wait_for_replicas({'hosts': ['late'], 'port': 5432}, '0/1')
