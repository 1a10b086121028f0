# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The module with a program in the place of journalctl that keeps what it was asked, and then behaves as the test wants."""

from __future__ import annotations

import os
import time

import pytest

from ansible_collections.mail.ha.plugins.module_utils._health import asking
from ansible_collections.mail.ha.plugins.module_utils._trace.mail_journal import OF_MAIL, MailJournal
from ansible_collections.mail.ha.plugins.modules import mail_log_info

QUEUED = '1795557720.5 postfix/qmgr[7]: 4jYxc83mCkzFKVv: from=<a@b.test>, size=1, nrcpt=1 (queue active)'


@pytest.fixture(name='journal')
def fixture_journal(tmp_path):
    """Makes a journal: ``journal(what the program does, seconds)``; ``asked()`` gives the arguments of every call."""

    def make(script, seconds=20):
        program = tmp_path / 'journalctl'
        program.write_text(
            f'#!/bin/sh\n{{ echo "TZ=$TZ"; printf "%s\\n" "$@"; echo; }} >>{tmp_path}/asked\n{script}\n',
            encoding='utf-8',
        )
        program.chmod(0o755)
        return MailJournal(seconds, [str(program)])

    make.asked = lambda: [
        call.splitlines() for call in (tmp_path / 'asked').read_text(encoding='utf-8').split('\n\n') if call
    ]
    return make


def test_words_reach_the_journal_as_they_are(journal):
    assert list(journal(f'echo "{QUEUED}"').read(r"a\;\ rm\ \-rf\ \$HOME\ '\*", '2 days ago; reboot')) == [
        QUEUED + '\n'
    ]
    assert journal.asked() == [
        [
            'TZ=UTC',
            '--reverse',
            '--since=2 days ago; reboot',
            '--case-sensitive=no',
            r"--grep=a\;\ rm\ \-rf\ \$HOME\ '\*",
            *OF_MAIL,
        ]
    ]


def test_whoever_has_read_enough_does_not_wait(journal, tmp_path):
    began = time.monotonic()
    lines = journal(f'echo $$ >{tmp_path}/pid; echo "{QUEUED}"; exec sleep 60').read('x', 'yesterday')
    assert next(lines) == QUEUED + '\n'
    lines.close()
    with pytest.raises(ProcessLookupError):
        while time.monotonic() - began < 10:  # a moment passes until the kernel has ended it
            os.kill(int((tmp_path / 'pid').read_text(encoding='utf-8')), 0)


def test_nothing_found_is_no_error_and_an_error_is(journal):
    assert list(journal('exit 1').read('x', 'yesterday')) == []
    with pytest.raises(asking.NoAnswer, match='Failed to parse timestamp'):
        list(journal('echo "Failed to parse timestamp: soon" >&2; exit 1').read('x', 'soon'))


def answer(journal, queue=(), **given):
    parameters = {
        'sender': None,
        'recipient': None,
        'subject': None,
        'message_id': None,
        'ids': [],
        'known': [],
        'since': 'yesterday',
        'limit': 20,
        'spool': '/nonexistent',
        **given,
    }
    return mail_log_info.answer(parameters, journal, lambda: iter(queue))


def test_a_search_that_takes_too_long_gives_what_it_has_and_says_so(journal):
    found = answer(journal(f'echo "{QUEUED}"; exec sleep 60', 1), sender='a@b.test')
    assert found['queue_ids'] == ['4jYxc83mCkzFKVv']
    assert found['problems'] == [
        'the search ended after 1 s, so older messages may be missing; search a shorter time, or set a longer limit.'
    ]


def test_when_the_journal_begins(journal):
    """It begins at the same line whether older ones are wanted or not."""
    assert answer(journal(f'echo "{QUEUED}"'), sender='a@b.test')['begins'] == 1795557720.5
    assert (
        answer(
            journal(f'case "$*" in *--since*) echo "{QUEUED}" ;; *) echo "1.5 dovecot[1]: x" ;; esac'),
            sender='a@b.test',
        )['begins']
        is None
    )


def test_the_next_try_is_the_time_of_the_file(journal, tmp_path):
    entry = (
        '{"queue_name": "deferred", "queue_id": "4jYxc83mCkzFKVv", "arrival_time": 1795557720, "message_size": 1, "sender": "a@b.test", '
        '"recipients": [{"address": "c@d.test", "delay_reason": "no"}]}\n'
    )
    for place in ('deferred', 'deferred/8', 'deferred/8/3'):
        (tmp_path / place).mkdir(parents=True, exist_ok=True)
        file = tmp_path / place / '4jYxc83mCkzFKVv'
        file.touch()
        os.utime(file, (1795559999, 1795559999))
        found = answer(journal('exit 1'), [entry], recipient='c@d.test', spool=str(tmp_path))
        assert found['queue']['4jYxc83mCkzFKVv']['next_try'] == 1795559999
        file.unlink()
    assert answer(journal('exit 1'), [entry], recipient='c@d.test')['queue']['4jYxc83mCkzFKVv']['next_try'] is None


def test_a_queue_that_cannot_be_read_is_told(journal):
    def queue():
        yield from map(silent, ['postqueue -j'])

    def silent(command):
        raise asking.NoAnswer(f'"{command}" ended with exit code 69')

    parameters = {
        'sender': 'x',
        'recipient': None,
        'subject': None,
        'message_id': None,
        'since': 'yesterday',
        'limit': 20,
    }
    found = mail_log_info.answer(parameters, journal('exit 1'), queue)
    assert found['problems'][0].startswith(
        'the queue could not be read, so mail that waits may be missing: "postqueue -j" ended'
    )
