"""A stored placement changes only as far as it has to, whatever the order of the hosts."""

import collections
import random

import pytest

from ansible_collections.mail.ha.plugins.plugin_utils._store.seat_pairs import seat_pairs

SEEDS = range(100)


def place(count, racks, stored=None, explicit=None):
    """The placement as it is stored; racks are by mailserver, in the order of the inventory."""
    seats = [{"name": f"seat{number}", "holders": (explicit or {}).get(f"seat{number}")} for number in range(count)]
    placed = seat_pairs(seats, list(racks), list(racks.values()), stored)
    return {"mailservers": sorted(racks), "seats": {seat["name"]: seat["holders"] for seat in placed}}


def shuffled(draw, racks):
    return dict(draw.sample(sorted(racks.items()), len(racks)))


def site(draw, racks=("",)):
    return draw.choice([12, 24, 60]), {f"m{number}": draw.choice(racks) for number in range(draw.randint(3, 6))}


def changed(before, after):
    return {seat: (old, after["seats"][seat]) for seat, old in before["seats"].items() if old != after["seats"][seat]}


def served(placement):
    counted = collections.Counter(holders[0] for holders in placement["seats"].values())
    return {node: counted[node] for node in placement["mailservers"]}


@pytest.mark.parametrize("seed", SEEDS)
def test_the_order_of_the_hosts_moves_nothing(seed):
    draw = random.Random(seed)
    count, racks = site(draw, ("r1", "r2", "r3", ""))
    stored = place(count, racks)
    assert place(count, shuffled(draw, racks), stored) == stored


@pytest.mark.parametrize("seed", SEEDS)
def test_a_new_mailserver_gets_its_share_and_no_other_gets_anything(seed):
    draw = random.Random(seed)
    count, racks = site(draw)
    before = place(count, racks)
    after = place(count, shuffled(draw, {**racks, "a-new": ""}), before)
    share = count // (len(racks) + 1)
    assert all(set(new) - set(old) == {"a-new"} for old, new in changed(before, after).values())
    assert served(after)["a-new"] == share and len(changed(before, after)) == 2 * share
    assert max(served(after).values()) - min(served(after).values()) <= 1


@pytest.mark.parametrize("seed", SEEDS)
def test_any_mailserver_can_leave_and_only_its_seats_change(seed):
    draw = random.Random(seed)
    count, racks = site(draw)
    before, leaving = place(count, racks), draw.choice(sorted(racks))
    del racks[leaving]
    after = place(count, racks, before)
    assert set(changed(before, after)) == {seat for seat, holders in before["seats"].items() if leaving in holders}
    assert max(served(after).values()) - min(served(after).values()) <= 1


@pytest.mark.parametrize("seed", SEEDS)
def test_one_holder_stays_through_any_history(seed):
    draw = random.Random(seed)
    names = ("r1", "r2", "r3", "")[: draw.randint(1, 4)]
    count, racks = site(draw, names)
    before = place(count, racks)
    for step in range(8):
        if len(racks) > 2 and draw.random() < 0.6:
            del racks[draw.choice(sorted(racks))]
        racks.update({f"n{step}{number}": draw.choice(names) for number in range(draw.choice([0, 0, 1, 2]))})
        count += draw.choice([0, 0, 0, 1])
        after = place(count, shuffled(draw, racks), before)
        assert after == place(count, shuffled(draw, racks), before), "the order of the hosts does not count"
        assert after == place(count, racks, after), "the next run changes nothing"
        assert all(len(set(holders) & set(racks)) == 2 == len(holders) for holders in after["seats"].values())
        for old, new in changed(before, after).values():
            assert set(old) & set(new)
            if racks[new[0]] == racks[new[1]] != "" and len(set(racks.values())) > 1:
                assert racks.get(old[0]) == racks.get(old[1]), "no seat loses its second rack"
        before = after


def test_explicit_holders_win_and_stay_when_they_are_no_longer_named():
    racks = dict.fromkeys("abc", "")
    before = place(12, racks)
    explicit = {"seat0": before["seats"]["seat0"][::-1]}
    after = place(12, racks, before, explicit)
    assert list(changed(before, after)) == ["seat0"] and place(12, racks, after) == after
    pinned = place(12, {**racks, "d": ""}, after, after["seats"])
    assert pinned["seats"] == after["seats"]


def test_down_to_one_mailserver_and_back():
    alone = place(4, {"a": ""}, place(4, {"a": "", "b": ""}))
    assert list(alone["seats"].values()) == [["a"]] * 4
    assert served(place(4, {"a": "", "c": ""}, alone)) == {"a": 2, "c": 2}


def test_a_fourth_mailserver_in_the_rack_of_the_first():
    racks = {"mail1": "r1", "mail2": "r2", "mail3": "r3"}
    grown = place(12, {**racks, "mail4": "r1"}, place(12, racks))
    assert set(served(grown).values()) == {3}
    assert set(served(place(12, racks, grown)).values()) == {4}
