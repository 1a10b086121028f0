"""Whatever LDAP lists, no account is removed, no mailbox changes its owner, and a second run changes nothing."""

import copy
import random

import pytest

from ha_mail.accounts.ldap.changes import Comparison, Entry, Listing
from ha_mail.accounts.ldap.settings import Settings

SETTINGS = Settings([], 636, "", "", "", "", "", "", "", "", "")
LOCAL = {"password": "{X}local", "quota_bytes": 0, "seat": "seat01", "enabled": True, "mailbox": "a.test/local"}
START = {
    "seats": ["seat01"],
    "domains": {"a.test": {"catch_all": None, "enabled": True}},
    "accounts": {"local@a.test": LOCAL},
    "aliases": {"own@a.test": {"destinations": ["local@a.test"]}},
    "mailboxes": {},
}


def person(number, name, *aliases):
    return Entry(f"{number:02x}", f"cn={number}", [f"{name}@a.test"], [f"{one}@a.test" for one in aliases], [])


def sync(state, owned, accounts, groups=(), may_remove=True):
    plan, state = (
        Comparison(SETTINGS, Listing(accounts, list(groups)), state, owned).plan(may_remove),
        copy.deepcopy(state),
    )
    for change in plan.changes:
        table = state["aliases" if change["kind"] == "alias" else "accounts"]
        if change.get("renamed_from"):
            table[change["name"]] = table.pop(change["renamed_from"])
        elif change["after"] is None:
            assert change["kind"] == "alias"
            del table[change["name"]]
        else:
            table[change["name"]] = (
                {"mailbox": f"a.test/{len(table)}"} | change["after"] if table is state["accounts"] else change["after"]
            )
    assert plan.aliases <= state["aliases"].keys() and not state["aliases"].keys() & state["accounts"].keys()
    return state, plan


@pytest.mark.parametrize("seed", range(60))
def test_any_listings(seed):
    draw, state, owned, owners = random.Random(seed), START, set(), {}
    pool = ["a", "b", "c", "d", "e", "f", "g", "local", "own", "bad name"]
    for _round in range(6):
        people = [person(number, *draw.sample(pool, draw.randint(1, 2))) for number in draw.sample(range(5), 3)]
        groups = [Entry("", "cn=g", [f"{draw.choice(pool)}@a.test"], [], ["cn=g", "cn=1", "cn=2"])]
        may_remove = draw.random() < 0.7
        for _settling in range(5):  # an address that one entry leaves is free for another in the next run
            state, plan = sync(state, owned, people, groups, may_remove)
            owned = plan.aliases
        assert (
            not plan.changes
            and state["accounts"]["local@a.test"] == LOCAL
            and state["aliases"]["own@a.test"] == START["aliases"]["own@a.test"]
        )
        for account in state["accounts"].values():
            assert owners.setdefault(account["mailbox"], account["password"].rstrip("!")) == account["password"].rstrip(
                "!"
            )
        assert len(set(owners.values())) == len(owners) == len(state["accounts"])


def test_in_doubt_an_account_stays_in_its_groups_and_is_locked_if_its_address_is_claimed():
    people, groups = [person(1, "a", "x"), person(2, "b")], [Entry("", "cn=g", ["g@a.test"], [], ["cn=1", "cn=2"])]
    state, plan = sync(START, set(), people, groups)
    assert sync(state, plan.aliases, people[1:], groups, may_remove=False)[0] == state
    for others in ([person(3, "a")], [person(1, "b"), person(3, "a")]):
        assert (
            sync(state, plan.aliases, people[1:] + others, groups, False)[0]["accounts"]["a@a.test"]["password"][-1]
            == "!"
        )
    assert (
        Comparison(SETTINGS, Listing(people, [groups[0]._replace(members=[])]), state, plan.aliases).departures() == 1
    )
    after = sync(state, plan.aliases, people[1:], groups)[0]
    assert not after["accounts"]["a@a.test"]["enabled"] and "x@a.test" not in after["aliases"]
    assert after["aliases"]["g@a.test"]["destinations"] == ["b@a.test"]
