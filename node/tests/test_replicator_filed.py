"""A delivery and its replay stay one message when users move them, and no tombstone takes the other's last file."""

# ruff: noqa: F811  (the fixtures are imported)

import itertools

import pytest
from replicator_fixtures import M1, M2, M3, pair, quick  # noqa: F401 - fixtures

from ha_mail.store.replicator import quarantine

PURGED = "purged"


def diverge(pair, before, after):
    """The former primary has the delivery, the successor its replay. Each is moved through some folders."""
    former, successor = pair
    for name in ("Archive", "Work"):
        former.create(name)
    former.sync(successor)
    for copy, guid, path in ((former, M2, before), (successor.open("second"), M3, after)):
        folder, uid = "INBOX", copy.append("INBOX", guid, queue_id="4Q")
        copy.observe()
        for target in path:
            moved = copy.copy(folder, uid, target) if target != PURGED else 0
            copy.expunge(folder, uid)
            copy.observe()
            folder, uid = target, moved
    successor.sync(former)
    assert former.contents() == successor.contents() and not quarantine.entries(former.home)
    return {name: len(guids) for name in former.folders() if (guids := set(former.guids(name)) - {M1})}


PATHS = [path for length in (1, 2, 3) for path in itertools.product(("Archive", "Work"), repeat=length)]
PATHS = [path for path in PATHS if all(one != other for one, other in itertools.pairwise(path))]


@pytest.mark.parametrize(("before", "after"), list(itertools.product(PATHS, repeat=2)), ids="-".join)
def test_each_folder_in_which_a_user_left_the_delivery_has_it_once(pair, before, after):
    assert diverge(pair, before, after) == {before[-1]: 1, after[-1]: 1}


def test_purging_the_replay_does_not_destroy_what_the_user_had_filed(pair):
    """The user may have deleted it just because it was filed already."""
    assert diverge(pair, ["Archive"], [PURGED]) == {"Archive": 1}


def test_a_copy_that_was_deleted_does_not_stand_for_a_second_one(pair):
    former, successor = pair
    former.create("Archive")
    former.append("INBOX", M2, queue_id="4Q")
    former.sync(successor)
    former.copy("INBOX", 2, "Archive")
    former.sync(successor)
    former.copy("INBOX", 2, "Archive")
    former.expunge("Archive", 1)
    successor.open("second").sync(former)
    assert successor.guids("Archive") == former.guids("Archive") == [M2]
