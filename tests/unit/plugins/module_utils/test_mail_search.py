# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What somebody types is text, whatever it looks like, and what a log has is understood, however it was sent."""

from __future__ import annotations

import email.header
import random
import re
import string

import pytest

from ansible_collections.mail.ha.plugins.module_utils._trace import mail_log, mail_search

CHARACTERS = string.ascii_letters + string.digits + string.punctuation + ' äßé€中'


@pytest.mark.parametrize('seed', range(20))
def test_a_word_is_no_expression(seed):
    draw = random.Random(seed)
    for _turn in range(50):
        word, other = (
            ''.join(draw.choice(CHARACTERS) for _character in range(draw.randint(1, 12))) for _text in range(2)
        )
        assert re.fullmatch(mail_search.pattern([word, other]), word)
        assert bool(re.fullmatch(mail_search.literal(word), other)) == (word == other)


def test_no_letter_or_digit_is_escaped():
    """A backslash would give them a meaning."""
    assert mail_search.literal('dwsQE1ä') == 'dwsQE1ä' and mail_search.literal('a.b|c(') == r'a\.b\|c\('


@pytest.mark.parametrize('seed', range(20))
def test_subjects_are_found_as_people_read_them(seed):
    """Encoded in one of two ways, folded, and cut after 200 bytes as Postfix does it."""
    draw = random.Random(seed)
    words = [
        ''.join(draw.choice('aeiouäöüßéñçшж中nrst') for _letter in range(draw.randint(2, 9)))
        for _word in range(draw.randint(3, 30))
    ]
    subject = ' '.join(words)
    charset = email.charset.Charset('utf-8')
    charset.header_encoding = draw.choice([email.charset.BASE64, email.charset.QP])
    sent = 'Subject: ' + email.header.Header(subject, charset, header_name='Subject').encode()
    logged = sent.replace('\n', '?')[:200]
    event = mail_log.parse(
        f'1.5 postfix/cleanup[7]: 4jYxc83mCkzFKVv: info: header {logged} from mx.test[192.0.2.9]; from=<a@b> to=<c@d> proto=ESMTP helo=<x>'
    )
    assert event.kind == 'header'
    read = mail_search.readable(event.data['value'])
    assert subject.startswith(read.rstrip('\N{REPLACEMENT CHARACTER}')) and len(read) > 15
    assert mail_search.hits(event, {'subject': f'{words[0]}  {words[1].upper()}'.replace('SS', 'ß')}) == {'subject'}
    assert mail_search.hits(event, {'subject': 'Rechnung'}) == set()


def test_a_subject_that_cannot_be_decoded_is_left_as_it_is():
    for text in ('=?nonsense?Q?a?=', '=?utf-8?B?a?=', '=?', 'What? Now?', '=?utf-8?Q?'):
        assert isinstance(mail_search.readable(text), str)
    assert mail_search.readable('What? Now?') == 'What? Now?'


def line(number, text):
    return f'{1795557720 - number}.5 postfix/qmgr[7]: {text}\n'


def test_no_more_is_read_than_it_takes():
    def journal():
        for number in range(1000):
            assert number < 6, 'it reads on'
            yield line(number, f'{"BCDFGHJKLM"[number % 10] * 12}: from=<a@b>, size=1, nrcpt=1 (queue active)')

    found = mail_search.find(journal(), {'sender': 'a@b'}, 5)
    assert len(found.queue_ids) == 6 and found.more


def test_memory_has_a_bound(monkeypatch):
    """The recipient gets all the mail, the sender is in none of it."""
    monkeypatch.setattr(mail_search, 'MOST_OPEN', 100)
    seen = []

    class Seen(set):
        def __init__(self):
            super().__init__()
            seen.append(1)

        def __del__(self):
            seen.pop()

    monkeypatch.setattr(mail_search, 'set', Seen, raising=False)
    ids = (f'{number:012}'.translate(str.maketrans('0123456789', 'BCDFGHJKLM')) for number in range(5000))
    most = 0

    def journal():
        nonlocal most
        for queue_id in ids:
            most = max(most, len(seen))
            yield line(0, f'{queue_id}: to=<a@b>, relay=x, delay=1, delays=0/0/0/1, dsn=2.0.0, status=sent (ok)')

    assert mail_search.find(journal(), {'recipient': 'a@b', 'sender': 'x'}, 5).queue_ids == []
    assert most < 500


def test_an_id_says_since_when_there_are_lines():
    """The ids are those of the fixture of the queue, which has their times too."""
    assert mail_log.arrived('4jYxc83mCkzFKVv') == 1795557720
    assert mail_search.begin(['4jYxcF6Ck5zFKWX', '4jYxc83mCkzFKVv'], 'yesterday') == '@1795557660'
    assert mail_search.begin(['4jYxcF6Ck5zFKWX', '3F2A1B77'], 'yesterday') == 'yesterday', 'short ids say nothing'
    assert mail_log.arrived('zzzzzzzzzzzzzzz') is None
