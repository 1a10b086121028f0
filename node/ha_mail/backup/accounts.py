"""Decides how the directory has to change so that accounts are as they were, each with its own mailbox. Pure."""

from __future__ import annotations

import dataclasses
from collections.abc import Callable, Collection
from typing import Any

from ha_mail import Problem
from ha_mail.backup import probes

Lists = dict[str, Any]
# The lists that accounts.yml takes, and what their entries are known by.
KINDS = {"mail_domains": "name", "mail_accounts": "address", "mail_aliases": "address"}


@dataclasses.dataclass(frozen=True)
class Ownership:
    """How the mailboxes of then are related to today's."""

    # The ids that the mailbox of an account of then has today, if any; called with its address and its id then.
    ids_today: Callable[[str, str], list[str]]
    kept: Collection[str] = ()  # today's ids of mailboxes that have no account
    # The directory was recreated and never restored, so only the address can tell whose a mailbox is.
    by_address: bool = False


def _match(then: Lists, now: Lists, ownership: Ownership) -> tuple[dict[str, str], dict[str, str]]:
    """By the address of then: the address of the account that has its mailbox today, or else its kept mailbox."""
    owners = {name: address for address, name in now["mailboxes"].items()}
    addresses, kept = {}, {}
    for address, name in then["mailboxes"].items():
        ids = ownership.ids_today(address, name)
        if owner := next((owners[one] for one in ids if one in owners), None):
            addresses[address] = owner
        elif mailbox := next((one for one in ids if one in ownership.kept), None):
            kept[address] = mailbox
    taken = set(addresses.values())
    for address in then["mailboxes"].keys() - addresses.keys() - kept.keys() if ownership.by_address else ():
        if address in now["mailboxes"] and address not in taken:
            addresses[address] = address
    return addresses, kept


def under_other_address(then: Lists, address: str) -> Lists:
    """The one account of these lists with another address, and without its aliases."""
    [(old, name)] = then["mailboxes"].items()
    [account] = then["mail_accounts"]
    return {
        "mail_domains": [],
        "mail_aliases": [],
        "mailboxes": {address: name},
        "mail_accounts": [
            {**account, "address": address, "send_as": [one for one in account["send_as"] if one != old]}
        ],
    }


def _only_what_is_gone(
    then: Lists, now: Lists, addresses: dict[str, str], kept: dict[str, str]
) -> tuple[Lists, list[str]]:
    back = [address for address in then["mailboxes"] if address not in addresses]
    aliases = {alias["address"]: alias for alias in now["mail_aliases"]}
    if taken := [address for address in back if address in now["mailboxes"] or address in aliases]:
        raise Problem(
            f"{', '.join(taken[:10])}: the address has another owner now, whose mailbox stays as it is. Nothing "
            "was changed. Restore the earlier owner under another address, with -e address=OLD -e to=NEW."
        )
    accounts = [
        {**account, **({"mailbox": kept[account["address"]]} if account["address"] in kept else {})}
        for account in then["mail_accounts"]
        if account["address"] in back
    ]
    changed_aliases = []
    for alias in then["mail_aliases"]:
        present = aliases.get(alias["address"])
        # Removing an account required taking it out of these first.
        again = sorted(set(alias["destinations"]) & set(back) - set(present["destinations"])) if present else []
        if present and again:
            changed_aliases.append({**present, "destinations": present["destinations"] + again})
        elif not present and alias["address"] not in now["mailboxes"]:
            changed_aliases.append(alias)
    domains = {domain["name"] for domain in now["mail_domains"]}
    return {
        "mail_domains": [domain for domain in then["mail_domains"] if domain["name"] not in domains],
        "mail_accounts": accounts,
        "mail_aliases": changed_aliases,
    }, back


def _as_it_was(then: Lists, now: Lists, addresses: dict[str, str], kept: dict[str, str]) -> tuple[Lists, list[str]]:
    renamed = {today: address for address, today in addresses.items() if today != address}
    staying = now["mailboxes"].keys() - renamed.keys()
    if taken := [
        address
        for address in then["mailboxes"]
        if address in staying and addresses.get(address) != address and address not in kept
    ]:
        raise Problem(
            f"{', '.join(taken[:10])}: the address has another owner now, whose mailbox the earlier owner must "
            "not get. Nothing was changed. Rename or remove today's account with accounts.yml first."
        )
    lists: Lists = {}
    for kind, key in KINDS.items():
        before, after = ({entry[key]: entry for entry in side[kind]} for side in (then, now))
        if kind == "mail_accounts":
            for address, mailbox in kept.items():
                before[address] = {**before[address], "mailbox": mailbox}
            for today, address in renamed.items():
                before[address] = {**before[address], "renamed_from": today, "keep_old_address": False}
                del after[today]
        lists[kind] = [entry for name, entry in before.items() if after.get(name) != entry]
        lists[kind] += [{key: name, "state": "absent"} for name in after if name not in before]
    return lists, [address for address in then["mailboxes"] if address not in addresses]


def _add_referenced(lists: Lists, now: Lists) -> None:
    """accounts.yml checks its lists by themselves, so they need the unchanged entries that the others refer to."""
    waiting = [entry for kind in KINDS for entry in lists[kind] if entry.get("state") != "absent"]
    named = {
        entry.get(field) for kind, key in KINDS.items() for entry in lists[kind] for field in (key, "renamed_from")
    }
    others = {
        entry[key]: (kind, entry) for kind, key in KINDS.items() for entry in now[kind] if entry[key] not in named
    }
    for entry in waiting:
        for address in (
            entry.get("address", ""),
            entry.get("catch_all", ""),
            entry.get("alias_of", ""),
            *entry.get("destinations", ()),
            *entry.get("forward", ()),
            *entry.get("send_as", ()),
        ):
            local, _, domain = address.partition("@")
            for name in (address, f"{local.partition('+')[0]}@{domain}", domain):
                if name in others:
                    kind, referenced = others.pop(name)
                    lists[kind].append(referenced)
                    waiting.append(referenced)


def wanted(then: Lists, now: Lists, ownership: Ownership, as_it_was: bool) -> Lists:
    """What accounts.yml has to write.

    :param then, now: as directory.as_lists() gives them; ``now`` is everything
    :param as_it_was: in all that ``then`` has, and without what has come since; otherwise only what is gone comes back
    :returns: the lists; ``back``, the accounts that are gone now; ``mailboxes``, ``{address afterwards: id then}``;
        ``changes``, the number of entries that differ; and ``notes``
    :raises Problem: one owner of an address would get the mailbox of another
    """
    then, users_now = probes.leave_out(then, now)
    addresses, kept = _match(then, users_now, ownership)
    lists, back = (_as_it_was if as_it_was else _only_what_is_gone)(then, users_now, addresses, kept)
    changes, notes = sum(map(len, lists.values())), []
    today = {} if as_it_was else addresses
    disabled = {account["address"] for account in now["mail_accounts"] if not account["enabled"]}
    notes += [
        f"{address} is called {new} now, and keeps that address." for address, new in today.items() if new != address
    ]
    notes += [f"{new} is disabled, and stays so." for new in today.values() if new in disabled]
    _add_referenced(lists, now)
    return {
        **lists,
        "back": back,
        "changes": changes,
        "notes": notes,
        "mailboxes": {today.get(address, address): name for address, name in then["mailboxes"].items()},
    }
