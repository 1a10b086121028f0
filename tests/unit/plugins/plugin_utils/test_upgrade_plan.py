# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Who has his turn when."""

from __future__ import annotations

import datetime
import random

import pytest

from ansible_collections.mail.ha.plugins.plugin_utils._operations.upgrade_plan import plan, screen, seconds_left

GROUPS = {
    'lb1': ['loadbalancers'],
    'lb2': ['loadbalancers'],
    'mail1': ['mailservers', 'databases'],
    'mail2': ['mailservers', 'databases'],
    'mail3': ['mailservers', 'databases'],
    'mail4': ['mailservers'],
    'ops1': ['monitors', 'backups'],
}
VERDICT = {
    'holders': {'vip1': 'lb1', 'vip2': 'lb1', 'seat01': 'mail1', 'seat02': 'mail3', 'seat03': 'mail3'},
    'database_leader': 'mail2',
    'can_lose': list(GROUPS),
}
PACKAGE = {'name': 'haproxy', 'old': '1', 'new': '2', 'security': True}


def state(**given):
    return {
        'packages': [],
        'kept_back': [],
        'restart': [],
        'reboot': [],
        'outdated': False,
        'begun': False,
        'seconds': None,
        **given,
    }


def order(found, verdict=None, **given):
    return [turn['node'] for turn in plan(found, GROUPS, verdict or VERDICT, **given)]


def test_those_that_carry_least_come_first_and_leaders_last():
    found = {host: state(packages=[PACKAGE]) for host in GROUPS}
    assert order(found) == ['ops1', 'lb2', 'lb1', 'mail1', 'mail3', 'mail2', 'mail4']
    assert order(found, most=1) == ['ops1', 'lb2', 'mail1', 'mail4'], 'one of each kind'
    assert order(found, only=['mail3', 'lb1']) == ['lb1', 'mail3']


def test_what_is_done_is_left_out_and_what_was_begun_comes_first():
    found = {host: state() for host in GROUPS}
    assert order(found) == [] and screen([], found) == 'There is nothing to upgrade.'
    found['mail3'] = state(begun=True)
    found['lb1'] = state(outdated=True)
    found['lb2'] = state(restart=['haproxy.service'])
    assert order(found) == ['mail3', 'lb2', 'lb1']
    found['ops1'] = state(begun=True)
    assert order(found, {**VERDICT, 'can_lose': ['mail3']}) == ['mail3', 'ops1', 'lb2', 'lb1'], (
        'the one that is broken first'
    )


def test_a_reboot_is_for_a_reason_or_because_somebody_wants_it():
    found = {'lb1': state(reboot=['kernel 1 runs, and 2 is installed.']), 'lb2': state()}
    assert (
        order(found) == ['lb1']
        and order(found, reboot='never') == []
        and order(found, reboot='always') == ['lb2', 'lb1']
    )
    assert 'They wait for a reboot: lb1.' in screen([], found)


def test_the_plan_says_what_happens_to_each():
    found = {
        'lb1': state(
            packages=[PACKAGE, {**PACKAGE, 'name': 'libnew1', 'old': None}],
            kept_back=['held'],
            reboot=['kernel 1 runs, and 2 is installed.'],
        ),
        'lb2': state(outdated=True, restart=['haproxy.service']),
    }
    text = screen(plan(found, GROUPS, VERDICT, most=1), found)
    assert '1. lb2       2 min  the configuration of this checkout; restart of haproxy' in text
    assert (
        'Not in this run, though there is something to do: lb1.' in text
        and 'Kept back by apt, so not upgraded: held.' in text
    )
    text = ' '.join(screen(plan(found, GROUPS, VERDICT), found).split())
    assert (
        '2. lb1 2 min 2 packages (haproxy 1 -> 2, libnew1 (new) -> 2); reboot, for kernel 1 runs, and 2 is installed'
        in text
    )


def test_whatever_there_is_each_node_has_one_turn_and_only_those_with_work_have_one():
    draw = random.Random(23)
    for _round in range(300):
        found = {
            host: state(
                packages=[PACKAGE] * draw.randint(0, 1),
                outdated=draw.random() < 0.3,
                begun=draw.random() < 0.1,
                restart=['x'] * draw.randint(0, 1),
            )
            for host in draw.sample(list(GROUPS), draw.randint(0, len(GROUPS)))
        }
        nodes = order(found)
        assert sorted(nodes) == sorted(
            host for host, its in found.items() if its['packages'] or its['outdated'] or its['begun'] or its['restart']
        )
        rest = [host for host in nodes if not found[host]['begun']]
        assert nodes[len(nodes) - len(rest) :] == rest


def test_the_plan_says_how_long_it_takes():
    found = {
        'lb1': state(outdated=True, seconds=95),
        'lb2': state(outdated=True),
        'ops1': state(outdated=True, seconds=30),
    }
    text = screen(plan(found, GROUPS, VERDICT), found)
    assert 'one after the other, about 5 min:' in text, (
        'ninety-five seconds, thirty, and two minutes for the one that is unknown'
    )
    assert '1. ops1      1 min ' in text and 'lb1       2 min ' in text


@pytest.mark.parametrize(
    'window, hour, minute, left',
    [
        ('22:00-05:00', 21, 59, 0),
        ('22:00-05:00', 22, 0, 7 * 3600),
        ('22:00-05:00', 4, 59, 60),
        ('22:00-05:00', 5, 0, 0),
        ('1 - 3.30', 3, 0, 1800),
        ('00:00-24:00', 12, 0, 12 * 3600),
        ('5-5', 5, 0, None),
        ('25:00-3:00', 1, 0, None),
        ('at night', 1, 0, None),
        ('', 1, 0, None),
        ('20:00\u201324:00', 23, 0, 3600),
    ],
)
def test_a_window_of_every_day(window, hour, minute, left):
    now = datetime.datetime(2026, 3, 1, hour, minute)
    if left is None:
        with pytest.raises(ValueError, match='expected two different times of the day, such as 22:00-05:00'):
            seconds_left(window, now)
    else:
        assert seconds_left(window, now) == left
