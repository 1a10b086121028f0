# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Messages are found by any word that somebody knows of them, and each has one story, whatever way it took through three nodes."""

from __future__ import annotations

import random
import time

import pytest
from mail_world import DOVECOT, NODES, ROUTES, STATES, World

from ansible_collections.mail.ha.plugins.plugin_utils._reports import mail_story, mail_story_text


def world(seed, messages=60):
    """A day of mail by all routes."""
    made = World(random.Random(seed))
    for number in range(messages):
        made.message(
            made.draw.choice(ROUTES) if number >= len(ROUTES) else ROUTES[number], named=made.draw.random() < 0.9
        )
        made.noise()
    return made


def logged(sent):
    """The words of a message that are in a log: one that was refused got no further than its recipient."""
    return [
        name
        for name in (
            'sender',
            'recipient',
            *(() if sent['route'] in ('refused', 'greylisted') else ('subject', 'message_id')),
        )
        if sent[name]
    ]


def typed(draw, name, word):
    """As somebody may write it: in capitals, or in the brackets of the log."""
    return draw.choice([word, word.upper(), f'<{word}>' if name in ('sender', 'recipient') else word])


@pytest.mark.parametrize('seed', range(12))
def test_any_word_finds_the_message_and_what_became_of_it(seed):
    day = world(seed)
    for sent in day.draw.sample(day.sent, 20):
        known = logged(sent)
        words = {
            name: typed(day.draw, name, sent[name]) for name in day.draw.sample(known, day.draw.randint(1, len(known)))
        }
        named = sent['message_id'] if 'message_id' in known else ''
        mine = [
            story
            for story in mail_story.stories(day.search(words))
            if (story.sender, story.message_id) in ((sent['sender'], named), ('', named))
        ]
        states = [fate.state for story in mine for fate in story.fates if fate.recipient in (sent['recipient'], '')]
        assert STATES[sent['route']] in states, (sent, words, mine)
        assert len(mine) == 1 or not named, 'copies are no messages of their own'


def search(limit=20, **words):
    """As the text takes it."""
    return {'words': words, 'since': 'yesterday', 'limit': limit}


def story(day, **words):
    """The only one."""
    (found,) = mail_story.stories(day.search(words))
    return found


def one(route, **options):
    """A world with one message, and its story as its sender's address finds it."""
    day = World(random.Random(7))
    sent = day.message(route, **options)
    return sent, story(day, sender=sent['sender'])


def test_the_folder_is_told_though_another_node_has_the_mailbox():
    sent, found = one('folder')
    (fate,) = found.fates
    assert fate.text == f"in the mailbox of {sent['recipient']}, folder Shops/Müller"
    assert found.subject == sent['subject'] and found.sender == sent['sender']


def test_without_a_message_id_the_session_leads_to_the_mailbox():
    _sent, found = one('folder', named=False)
    assert found.fates[0].text.endswith('folder Shops/Müller') and not found.message_id


def test_mail_that_a_filter_sends_on_is_followed_to_the_other_server():
    sent, found = one('forwarded')
    assert [(fate.recipient, fate.state) for fate in found.fates] == [
        (sent['recipient'], 'sent on'),
        ('home@example.net', 'sent on'),
    ]
    assert found.fates[1].text == 'mx.example.net[198.51.100.1]:25 has taken it: 250 2.0.0 Ok: queued as 77'


def test_what_waits_says_why_and_until_when():
    day = World(random.Random(7))
    sent = day.message('waiting')
    answers = day.search({'recipient': sent['recipient']})
    entry = next(entry for some in answers.values() for answer in some for entry in answer['queue'].values())
    entry['next_try'] = 1795561320.0
    (found,) = mail_story.stories(answers)
    text = mail_story_text.screen(
        [found], search(recipient='x'), {node: answers[node][0] | {'problems': []} for node in answers}, {}
    )
    assert f"{sent['recipient']}: WAITING: host {DOVECOT} said: 451 4.3.0 Temporary internal error" in text
    assert 'next try at 2026-11-24 23:02:00' in text


def test_what_waits_is_found_after_its_lines_are_gone():
    day = World(random.Random(7))
    sent = day.message('waiting')
    day.log = {node: [] for node in NODES}
    found = story(day, sender=sent['sender'])
    assert [(fate.recipient, fate.state) for fate in found.fates] == [(sent['recipient'], 'waiting')]


def test_a_refusal_that_is_repeated_is_one_and_says_whether_it_is_for_good():
    for route, again in (('refused', False), ('greylisted', True)):
        _sent, found = one(route)
        assert found.fates[0].text.endswith("User unknown; the sender's server tries again") == again


def test_more_than_wanted_is_said_and_the_latest_are_shown():
    day = World(random.Random(3))
    for _number in range(40):
        day.message('mailbox')
    answers = day.search({'sender': 'example.com'}, limit=5)
    found = mail_story.stories(answers)
    assert [story.sender for story in found[:5]] == [sent['sender'] for sent in reversed(day.sent[-5:])]
    text = mail_story_text.screen(
        found, search(5, sender='example.com'), {node: some[0] | {'problems': []} for node, some in answers.items()}, {}
    )
    assert text.startswith(
        "5 messages with sender 'example.com' in the logs of mail1, mail2 and mail3 since yesterday (UTC), the latest first:"
    )
    assert 'There are more; these are the latest 5.' in text


def test_nothing_found_says_what_was_searched_and_what_else_to_try():
    answer = {'more': False, 'subjects': False, 'begins': None, 'problems': []}
    text = mail_story_text.screen(
        [],
        search(sender='x', subject='y'),
        {'mail1': answer, 'mail2': answer | {'begins': 1795557720.0}},
        {'mail3': 'no route to host'},
    )
    assert (
        text.splitlines()[0]
        == "No message with sender 'x', subject 'y' in the logs of mail1 and mail2 since yesterday (UTC)."
    )
    for sentence in (
        'mail3 is not in this: no route to host',
        'mail2: its log begins only at 2026-11-24 22:02:00',
        'There is no subject in these logs',
        "-e \"since='7 days ago'\"",
        'it never came here',
    ):
        assert sentence in text


@pytest.mark.parametrize('seed', range(6))
def test_lines_that_are_damaged_or_missing_break_nothing(seed):
    """Lines of a log that was cut, and of another version."""
    draw, day = random.Random(seed), world(seed, 30)
    lines = [line for node in NODES for line in day.log[node] if draw.random() < 0.7]
    lines = [
        line
        if draw.random() < 0.7
        else line[: draw.randint(0, len(line))] + draw.choice(['', '\n', '>: ', '(', lines[0]])
        for line in lines
    ]
    answer = {
        'lines': lines,
        'queue': {},
        'queue_ids': [],
        'more': False,
        'subjects': True,
        'begins': None,
        'problems': [],
    }
    found = mail_story.stories({'mail1': [answer], 'mail2': [answer]})
    assert found and mail_story_text.screen(found, search(500, sender='x'), {'mail1': answer}, {})


def test_a_log_of_many_lines_is_read_in_time():
    """Ten thousand lines are what twenty nodes return at most for twenty ordinary messages, and more."""
    day = world(1, 1200)
    answers = {node: [{'lines': day.log[node], 'queue': {}}] for node in NODES}
    started = time.process_time()
    assert len(mail_story.stories(answers)) > 1000
    assert time.process_time() - started < 10
