# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The queues of all nodes as text; the fixture is that of the queue (module_utils/sample_queue.py)."""

from __future__ import annotations

import pytest

from ansible_collections.mail.ha.plugins.module_utils._health import postfix_queue
from ansible_collections.mail.ha.plugins.plugin_utils._reports import queues_text
from tests.unit.plugins.module_utils.sample_queue import NOW, listing


@pytest.mark.parametrize(
    'seconds, text',
    [(0, '0 s'), (59.9, '59 s'), (60, '1 min'), (3599, '59 min'), (7500, '2 h 5 min'), (273600, '3 d 4 h')],
)
def test_durations(seconds, text):
    assert queues_text.duration(seconds) == text


def test_each_node_says_how_much_since_when_for_whom_and_why():
    found = postfix_queue.summarize(listing(), NOW, 2) | {'problems': []}
    empty = postfix_queue.summarize([], NOW) | {'problems': ['postqueue says: Mail system is down.']}
    text = queues_text.screen(
        {'mail1': found, 'mail2': empty, 'mail3': {'problems': ['the queue could not be read: no.']}},
        {'mail4': 'no route'},
    )
    assert text.splitlines() == [
        'mail1: 7 messages, the oldest for 6 s (active 2, deferred 4, hold 1)',
        '  4 for [10.77.1.99], the oldest for 6 s: connect to 10.77.1.99[10.77.1.99]:25: No route to host',
        '  1 for [10.77.0.31], the oldest for 6 s: no delivery has failed since it was last taken up',
        '  ... and 3 more destinations (-e show_queues_destinations=5)',
        'mail2: nothing waits',
        '  ! postqueue says: Mail system is down.',
        'mail3: its queue is not known',
        '  ! the queue could not be read: no.',
        'mail4: not seen, no route',
        '',
        '7 messages wait in all, not counting 2 of 4 nodes. mail.ha.trace_message -e recipient=DOMAIN shows each of them.',
    ]


def test_empty_queues():
    empty = postfix_queue.summarize([], NOW) | {'problems': []}
    assert queues_text.screen({'mail1': empty}, {}) == 'mail1: nothing waits\n\n0 messages wait in all.'
