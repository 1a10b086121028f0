# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""A trace tells messages with one Message-ID apart, and shows suppressed duplicates."""

from __future__ import annotations

import random

import pytest
from mail_world import STATES, World

from ansible_collections.mail.ha.plugins.plugin_utils._reports import mail_story, mail_story_text


@pytest.mark.parametrize('seed', range(10))
def test_messages_with_one_message_id_have_their_own_stories(seed):
    world = World(random.Random(seed))
    for route in world.draw.sample(['mailbox', 'discarded', 'forwarded', 'forwarded', 'waiting'], 5):
        made = world.message(route)
        for lines in world.log.values():
            lines[:] = [line.replace(made['message_id'], '<same@a.test>') for line in lines]
    assert len(mail_story.stories(world.search({'message_id': 'same@a.test'}))) == 5
    for made in world.sent:
        (story,) = mail_story.stories(world.search({'sender': f'<{made["sender"]}>'}))
        assert story.subject == made['subject']
        assert [fate.state for fate in story.fates] == [STATES[made['route']]] * (1 + (made['route'] == 'forwarded'))


@pytest.mark.parametrize('message_id', ['<1@a.test>', ''])
def test_a_duplicate_that_another_node_suppressed_is_shown_with_its_evidence(message_id):
    world, words = World(random.Random(1)), {'recipient': 'ben'}
    queue_id, evidence = world.queue_id(), 'it is stored as UID 7 in Shops'
    world.write('mail1', 'postfix/cleanup', f'{queue_id}: message-id={message_id or "<>"}')
    line = f'{queue_id}: duplicate delivery suppressed: user=<ben@a.test>, evidence: {evidence}'
    world.write('mail2', 'delivered-already', line)
    line = f'msgid={message_id or "unspecified"}: Marked message to be discarded if not explicitly delivered'
    world.write('mail2', 'dovecot', f'lmtp(ben@a.test)<7><abc:P1>: sieve: {line}')
    world.attempt(('mail1', queue_id), 'ben+shop@a.test', 'sent', '250 2.0.0 <ben+shop@a.test> abc Saved')
    (story,) = mail_story.stories(world.search(words))
    assert [(fate.state, fate.node) for fate in story.fates] == [('delivered', 'mail2')]
    text = mail_story_text.screen([story], {'words': words, 'since': 'yesterday', 'limit': 5}, {}, {})
    assert f'mail2  duplicate delivery for ben@a.test suppressed: {evidence}' in text
    assert 'discard' not in text
