"""Plans how the directory follows LDAP. An account is disabled at most, and a bad entry stops no other. Pure."""

from __future__ import annotations

import collections
import dataclasses
import re
from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from ansible_collections.mail.ha.plugins.module_utils._directory import addresses, directory, password_sources
from ha_mail.accounts.ldap.settings import Settings

ATTEMPTS = 10
# After the id, while another entry has the account's address: Dovecot finds an entry by that, so no login may work.
LOCKED = "!"
_ADDRESS = re.compile(r"[\w.+-]+@[\w.-]*\w")


class Entry(NamedTuple):
    """An account or a group in LDAP."""

    id: str
    dn: str
    addresses: list[str]
    aliases: list[str]
    members: list[str]


class Listing(NamedTuple):
    """Of one server."""

    accounts: list[Entry]
    groups: list[Entry]


@dataclasses.dataclass
class Plan:
    """Of one synchronization."""

    changes: list[dict[str, Any]]
    aliases: set[str]  # that LDAP has afterwards
    problems: list[str]


class Comparison:
    """:param state: of the directory, with all passwords
    :param owned: the aliases that came from LDAP
    """

    def __init__(self, settings: Settings, listing: Listing, state: Mapping[str, Any], owned: set[str]) -> None:
        self.settings, self.listing, self.state, self.owned = settings, listing, state, owned
        self.problems: list[str] = []
        self.known = {
            account["password"].removeprefix(password_sources.LDAP_PREFIX).removesuffix(LOCKED): address
            for address, account in state["accounts"].items()
            if password_sources.is_from_ldap(account["password"])
        }
        entries = listing.accounts + listing.groups
        listed, named = (
            {entry.id for entry in listing.accounts},
            {one for entry in entries for one in entry.addresses + entry.aliases},
        )
        self.gone_ids = sorted(
            one for one in self.known.keys() - listed if state["accounts"][self.known[one]]["enabled"]
        )
        self.gone_aliases = sorted(owned - named)
        self.accounts, by_dn, extra = self._accounts()
        self.aliases = self._aliases(self.accounts, by_dn, extra)

    def departures(self) -> int:
        """The accounts that have left, and the aliases that would go without one of them."""
        gone, going = {self.known[one] for one in self.gone_ids}, self.owned - self.aliases.keys()
        return len(gone) + sum(not gone.issuperset(self.state["aliases"][one]["destinations"]) for one in going)

    def _ours(self, entry: Entry, found: list[str]) -> Iterator[str]:
        """Addresses of other domains are none of our business."""
        for address in found:
            domain = addresses.domain_of(address)
            if domain in self.state["domains"] and domain != self.settings.excluded_domain:
                if errors := addresses.check_address(address):
                    self.problems.append(f"{entry.dn}: {errors[0]}.")
                else:
                    yield address

    def _why_taken(self, address: str, current: str | None) -> str:
        account, adopt = self.state["accounts"].get(address), self.settings.adopt
        if account and (current or password_sources.is_from_ldap(account["password"])):
            return "belongs to another account, which has its mail. Rename or remove that with mail.ha.accounts"
        if account and not adopt:
            return "is an account that is not from LDAP. Remove it, or set mail_ldap.adopt"
        alias = self.state["aliases"].get(address)
        if alias and address not in self.owned and alias["destinations"] != [current]:
            return "is an alias that is not from LDAP. Remove it with mail.ha.accounts"
        return ""

    def _accounts(self) -> tuple[list[dict[str, Any]], dict[str, str], dict[str, set[str]]]:
        """The entries for the directory, the address of each DN, and the accounts' additional addresses."""
        wanted, by_dn, extra = list[dict[str, Any]](), dict[str, str](), collections.defaultdict[str, set[str]](set)
        own = {entry.id: list(self._ours(entry, entry.addresses)) for entry in self.listing.accounts}
        claims = collections.Counter(address for found in own.values() for address in found)
        for entry in self.listing.accounts:
            current, found = self.known.get(entry.id), own[entry.id]
            # The values of an attribute have no order.
            address = current if current in found else min(found, default=None)
            if address and address != current:
                reason = (
                    "is the address of several entries" if claims[address] > 1 else self._why_taken(address, current)
                )
                self.problems += [f"{entry.dn}: {address} {reason}."] * bool(reason)
                address = current if reason else address
            elif not address and current:
                self.problems.append(f"{entry.dn} has no address of this service any more; {current} stays as it is.")
                address = current
            if not address:
                continue
            lock = LOCKED if address not in found and claims[address] else ""
            wanted.append({"address": address, "ldap_id": entry.id + lock, "enabled": True})
            if current and current != address:
                wanted[-1]["renamed_from"] = current
            elif address not in self.state["accounts"]:
                wanted[-1]["quota"] = self.settings.quota
            by_dn[entry.dn] = address
            for alias in {*found, *self._ours(entry, entry.aliases)} - {address}:
                extra[alias].add(address)
        return wanted, by_dn, extra

    def _members(self, group: Entry, groups: Mapping[str, Entry], by_dn: Mapping[str, str]) -> set[str]:
        seen, waiting = set(group.members), list(group.members)
        for dn in waiting:
            inner = set(groups[dn].members) - seen if dn in groups else set()
            seen |= inner
            waiting += inner
        return {by_dn[dn] for dn in seen if dn in by_dn}

    def _aliases(
        self, accounts: list[dict[str, Any]], by_dn: dict[str, str], targets: dict[str, set[str]]
    ) -> dict[str, list[str]]:
        groups = {group.dn: group for group in self.listing.groups}
        for group in groups.values():
            if names := list(self._ours(group, group.addresses + group.aliases)):
                members = self._members(group, groups, by_dn)
                for name in names if members else ():
                    targets[name] |= members
        renamed = {entry.get("renamed_from") for entry in accounts}
        taken, aliases = (self.state["accounts"].keys() - renamed) | {entry["address"] for entry in accounts}, {}
        for address, destinations in sorted(targets.items()):
            present = self.state["aliases"].get(address)
            is_foreign = present and address not in self.owned and present["destinations"] != sorted(destinations)
            if address in taken or (is_foreign and not self.settings.adopt):
                kind = "an account" if address in taken else "an alias that is not from LDAP"
                self.problems.append(f"{address} is an alias in LDAP, and {kind} here.")
            else:
                aliases[address] = sorted(destinations)
        return aliases

    def plan(self, may_remove: bool) -> Plan:
        """:param may_remove: whether the entries that the listing lacks are known to be gone"""
        claimed = {one for entry in self.listing.accounts for one in entry.addresses}
        gone, aliases = {self.known[one]: one for one in self.gone_ids}, self.aliases
        accounts = self.accounts + [
            {"address": address, "ldap_id": one + LOCKED * (address in claimed), "enabled": not may_remove}
            for address, one in gone.items()
        ]
        # The alias of a former address gives way when its account takes the address again.
        removed = {entry["address"] for entry in accounts} & self.state["aliases"].keys()
        if may_remove:
            removed |= self.owned - aliases.keys()
        else:
            aliases = {
                name: sorted(
                    {*found, *(gone.keys() & set(self.state["aliases"].get(name, {}).get("destinations", ())))}
                )
                for name, found in aliases.items()
            }
        wanted = {
            "accounts": accounts,
            "aliases": [{"address": name, "destinations": found} for name, found in aliases.items()]
            + [{"address": name, "state": "absent"} for name in sorted(removed)],
        }
        for _attempt in range(ATTEMPTS):
            changes, errors = directory.plan(self.state, wanted)
            if not errors:
                kept = {entry["address"]: "state" not in entry for entry in wanted["aliases"]}
                return Plan(changes, {name for name in self.owned | kept.keys() if kept.get(name, True)}, self.problems)
            self.problems += [f"{error}." for error in errors]
            named = {address for error in errors for address in _ADDRESS.findall(error)}
            wanted = {kind: [one for one in entries if one["address"] not in named] for kind, entries in wanted.items()}
        return Plan([], self.owned, [*self.problems, "Nothing was changed because of these problems."])
