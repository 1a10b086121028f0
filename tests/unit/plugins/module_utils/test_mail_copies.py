"""What the replicator says of the two copies of each mailbox, as sentences and for the gate."""

import copy

from ansible_collections.mail.ha.plugins.module_utils._store import mail_copies

GOOD = {
    'node': 'mail1',
    'cut_off': False,
    'different': {},
    'peers': {'mail2': {'there': True, 'since': 1.0, 'waiting': 0, 'oldest': 0.0, 'copied': 9, 'failed': 0}},
    'seats': {
        'seat01': {'peer': 'mail2', 'serving': True, 'copy': 'the same', 'done': 3, 'of': 3},
        'seat02': {'peer': 'mail2', 'serving': False, 'copy': 'the same', 'done': 4, 'of': 4},
    },
}


def state(**changes):
    """A good state, but for some values: peer_waiting=3, seat02_copy='behind'."""
    found = copy.deepcopy(GOOD)
    for name, value in changes.items():
        what, _separator, key = name.partition('_')
        target = {'peer': found['peers']['mail2'], **found['seats']}.get(what)
        if target is None:
            found[name] = value
        else:
            target[key] = value
    return found


def test_a_good_state_has_no_problems():
    assert mail_copies.problems(GOOD) == []
    assert (
        mail_copies.line([GOOD, state(peer_waiting=2, peer_oldest=0.4)])
        == '2 changes wait to be copied, the oldest for 0.4 s'
    )


def test_each_problem_is_a_sentence():
    assert mail_copies.problems(state(cut_off=True)) == ['no other node answers this one: it is partitioned.']
    assert mail_copies.problems(state(peer_there=False, peer_waiting=3)) == [
        'mail2 does not answer, and 3 mailboxes have changes that are on this node only.'
    ]
    assert mail_copies.problems(state(peer_waiting=3, peer_oldest=20)) == []
    assert (
        'the oldest for 31 s, expected less than 30' in mail_copies.problems(state(peer_waiting=3, peer_oldest=31))[0]
    )
    assert mail_copies.problems(state(seat02_copy='behind', seat02_done=1)) == [
        'its copies of seat02 are behind or new.'
    ]
    assert mail_copies.problems(state(seat01_degraded=True, seat01_done=1)) == [
        'degraded: it serves seat01 without a replica that is in sync; 1 of 3 mailboxes are compared so far.'
    ]
    assert (
        'seat02 is not served here: no other node answers'
        in mail_copies.problems(state(seat02_refused='no other node answers'))[0]
    )
    assert (
        'example.org/anna is not replicated (to mail2: why)'
        in mail_copies.problems(state(different={'example.org/anna': ['to mail2: why']}))[0]
    )


def test_a_node_is_not_spared_while_it_has_something_alone():
    other = {**copy.deepcopy(GOOD), 'node': 'mail2'}
    for seat in other['seats'].values():
        seat['peer'] = 'mail1'
    assert mail_copies.only_here('mail1', {'mail1': GOOD, 'mail2': other}) == []
    assert mail_copies.only_here('mail1', {'mail1': state(peer_waiting=1, peer_oldest=2), 'mail2': other}) == [
        '1 mailboxes have changes that are on this node only.'
    ]
    assert mail_copies.only_here('mail1', {'mail1': state(seat01_degraded=True)}) == [
        'the replicas of seat01 are not in sync.'
    ]
    other['seats']['seat01']['copy'] = 'behind'
    assert mail_copies.only_here('mail1', {'mail1': GOOD, 'mail2': other}) == [
        'the other copies of seat01 are behind or new.'
    ]
    assert mail_copies.only_here('mail2', {'mail1': GOOD, 'mail2': other}) == [], 'what mail2 lacks, mail1 has'


def test_further_copies_are_watched_and_keep_no_node_from_going():
    def with_third(**how):
        return {**GOOD, 'further': {'mail3': {'there': True, 'waiting': 2, 'oldest': 5, 'last': [], **how}}}

    assert mail_copies.problems(with_third()) == mail_copies.only_here('mail1', {'mail1': with_third()}) == []
    assert mail_copies.problems(with_third(there=False)) == [
        'mail3 does not answer, and 2 mailboxes wait for their additional replica.'
    ]
    assert 'on mail3, the oldest for 31 s' in mail_copies.problems(with_third(oldest=31))[0]
    assert (
        'seat01 on mail3 has mail that both primary and replica have lost'
        in mail_copies.problems(with_third(last=['seat01']))[0]
    )


def test_a_site_that_is_not_active_only_has_to_be_filled():
    lagging = {'seat01_copy': 'behind', 'seat01_refused': 'no primary', 'seat01_degraded': True}
    assert len(mail_copies.problems(state(site='active', **lagging))) == 3
    for mode in ('passive', 'closed', 'former', 'closing', 'promoting'):
        assert mail_copies.problems(state(site=mode, **lagging)) == []
    assert mail_copies.problems(state(site='closed', seat01_copy='new')) == []
    assert mail_copies.problems(state(site='passive', seat01_copy='new')) == [
        'its copies of seat01 were never filled from the active site; see show-sites.yml.'
    ]
    assert mail_copies.line([state(site='passive')]).endswith(' s; this site is passive')


def test_a_passive_site_of_one_machine_has_no_node_to_miss():
    assert mail_copies.problems(state(site='passive', cut_off=True, seat01_peer='', peers={})) == []
    assert mail_copies.problems(state(site='passive', cut_off=True)) != []


def test_what_is_only_on_one_node_of_two_sites():
    def only_on_mail2(mode, mode_of_mail1, copy_of_mail1):
        reports = {'mail1': state(site=mode_of_mail1, seat01_copy=copy_of_mail1), 'mail2': state(site=mode)}
        return mail_copies.only_here('mail2', reports)

    refusal = ['the other copies of seat01 are behind or new.']
    assert only_on_mail2('passive', 'passive', 'behind') == []
    assert only_on_mail2('passive', 'passive', 'new') == refusal
    assert only_on_mail2('active', 'closed', 'behind') == refusal
