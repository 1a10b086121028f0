"""Keeps probe accounts out of restores of the directory: role prober owns them, and is using them. Pure."""

from __future__ import annotations

from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._directory import probe_accounts
from ha_mail import Problem

Lists = dict[str, Any]


def _marked(lists: Lists) -> dict[str, dict[str, Any]]:
    accounts = lists["mail_accounts"]
    return {
        one["address"]: one for one in accounts if probe_accounts.is_probe(one["address"], one.get("password_hash"))
    }


def _domains(addresses: set[str]) -> set[str]:
    return {address.partition("@")[2] for address in addresses}


def _without(lists: Lists, addresses: set[str], domains: set[str]) -> Lists:
    return {
        **lists,
        "mail_domains": [one for one in lists["mail_domains"] if one["name"] not in domains],
        "mail_accounts": [one for one in lists["mail_accounts"] if one["address"] not in addresses],
        "mailboxes": {address: name for address, name in lists["mailboxes"].items() if address not in addresses},
    }


def leave_out(then: Lists, now: Lists) -> tuple[Lists, Lists]:
    """Both states of the directory without probe accounts, and without a domain that existed only for them."""
    today = _marked(now)
    # The first probe accounts had no mark.
    earlier = _marked(then).keys() | {
        address
        for one in then["mail_accounts"]
        if (address := one["address"]) in today
        and one["password_hash"].startswith(probe_accounts.PREFIX)
        and (one["quota"], then["mailboxes"][address]) == (today[address]["quota"], now["mailboxes"][address])
    }
    users = {one["address"] for one in then["mail_accounts"] + then["mail_aliases"]} - earlier
    domains = _domains(earlier | today.keys()) - _domains(users)
    # An address that was a user's stays in the lists, so that the conflict is found.
    return _without(then, earlier, domains), _without(now, today.keys() - users, domains)


def refuse_restore(named: Lists) -> None:
    """:raises Problem: all accounts that were asked for are probe accounts"""
    if (found := _marked(named)) and len(found) == len(named["mail_accounts"]):
        raise Problem(
            f"{min(found)}: found a probe account, expected a user's. Probe accounts have no backups; "
            "mail.ha.site --tags prober creates them."
        )
