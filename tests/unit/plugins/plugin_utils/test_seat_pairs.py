"""Which two mailservers have the mailboxes of a seat."""

import collections
import random

import pytest

from ansible_collections.mail.ha.plugins.plugin_utils._store.seat_pairs import seat_pairs


def holders(count, nodes, racks=None):
    seats = [{"name": f"seat{number}"} for number in range(count)]
    return [
        seat["holders"] for seat in seat_pairs(seats, [f"m{number}" for number in range(nodes)], racks or [""] * nodes)
    ]


def spread(counted, names):
    return max(counted[name] for name in names) - min(counted[name] for name in names)


@pytest.mark.parametrize("nodes", [2, 3, 4, 5, 7, 12, 20, 50])
@pytest.mark.parametrize("each", [2, 4])
def test_all_serve_the_same_and_so_do_those_who_are_left(nodes, each):
    pairs, names = holders(each * nodes, nodes), {f"m{number}" for number in range(nodes)}
    assert all(len(set(pair)) == 2 for pair in pairs)
    assert spread(collections.Counter(first for first, _second in pairs), names) == 0
    for dead in names:
        load = collections.Counter(second if first == dead else first for first, second in pairs)
        assert spread(load, names - {dead}) <= 1, f"without {dead}"


@pytest.mark.parametrize("count", [12, 24, 100])
def test_a_further_mailserver_gets_its_share_and_nothing_else_is_copied(count):
    before = holders(count, 2)
    for nodes in range(3, 13):
        after = holders(count, nodes)
        new = [(set(old), set(now)) for old, now in zip(before, after, strict=True) if set(old) != set(now)]
        assert len(new) <= 2 * count / nodes
        assert all(now - old == {f"m{nodes - 1}"} for old, now in new), (
            "one of the two copies has to stay, and only the new node gets mailboxes"
        )
        before = after


def test_no_seat_has_both_copies_in_one_rack():
    racks = ["r1", "r1", "r2", "r2", "r3", "r3"]
    for first, second in holders(24, 6, racks):
        assert racks[int(first[1:])] != racks[int(second[1:])]
    assert all(first != second for first, second in holders(12, 3, ["r1"] * 3)), "one rack is better than one machine"


@pytest.mark.parametrize("seed", range(60))
def test_one_copy_stays_wherever_the_new_mailserver_is(seed):
    draw = random.Random(seed)
    racks = [draw.choice(["r1", "r2", "r3", "r4", ""][: draw.randint(1, 5)]) for _node in range(draw.randint(3, 10))]
    before, after = holders(24, len(racks) - 1, racks[:-1]), holders(24, len(racks), racks)
    assert all(set(old) & set(now) for old, now in zip(before, after, strict=True)), racks
    if len(set(racks)) > 1:
        assert all(
            racks[int(first[1:])] != racks[int(second[1:])] or not racks[int(first[1:])] for first, second in after
        ), racks


def test_few_mailservers():
    assert holders(2, 0) == [[], []]
    assert holders(2, 1) == [["m0"], ["m0"]]


def test_holders_given_by_the_inventory_win():
    assert seat_pairs([{"name": "seat01", "holders": ["b", "a"]}], ["a", "b"], ["", ""])[0]["holders"] == ["b", "a"]


@pytest.mark.parametrize(
    ("given", "further"),
    [
        ({"holders": ["b", "a", "c"]}, ["c"]),
        ({"holders": ["b", "a"], "further_copies": ["a", "c", "c", "leaving"]}, ["c"]),
        ({"holders": ["b", "a"], "further_copies": ["a"]}, None),
    ],
)
def test_further_copies_are_on_other_mailservers(given, further):
    [seat] = seat_pairs([{"name": "seat01", **given}], ["a", "b", "c"], [""] * 3)
    assert (seat["holders"], seat.get("further_copies")) == (["b", "a"], further)
