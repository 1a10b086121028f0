"""Whom a message concerns, and which addresses each mailbox has had. Pure."""

from __future__ import annotations

import collections
import contextlib
import itertools
import math
from collections.abc import Iterable

from ha_mail import Problem
from ha_mail.archive.records import Data
from ha_mail.postfix.journal.directory import account_of


def canonical(address: str) -> str:
    """In lower case, without a subaddress, and with an ASCII domain."""
    # A fax gateway's +4930...@ is no subaddress.
    local, _at, domain = (address.lower() if address.startswith("+") else account_of(address)).rpartition("@")
    with contextlib.suppress(UnicodeError):
        domain = domain if domain.isascii() else domain[:255].encode("idna").decode()
    return f"{local}@{domain.removesuffix('.')}"


def envelope_addresses(envelope: Data) -> set[str]:
    """Sender, login, and the recipients before and after aliases."""
    given = [envelope.get("sender", ""), envelope.get("login", ""), *envelope.get("accounts", {})]
    given += [address for recipient in envelope.get("recipients", ()) for address in recipient.values()]
    return {canonical(address) for address in given if "@" in address}


def of_message(envelope: Data, header_addresses: Iterable[str]) -> set[str]:
    """Addresses, and ids of mailboxes."""
    return (
        envelope_addresses(envelope)
        | set(envelope.get("accounts", {}).values())
        | set(map(canonical, header_addresses))
    )


def domains_of(envelope: Data) -> set[str]:
    """Of the envelope, hosted or not."""
    return {address.rpartition("@")[2] for address in envelope_addresses(envelope)}


class History:
    """The id of a mailbox, such as example.org/anna+2, is given once; its address may change, or go to another one."""

    def __init__(self) -> None:
        self.domains: set[str] = set()
        # {address: [(since when, mailbox or nothing)]}
        self.owners = collections.defaultdict[str, list[tuple[float, str]]](list)
        self.addresses = collections.defaultdict[str, set[str]](set)

    def add(self, data: Data, time: float) -> None:
        """Learn from a record of the type "directory" or "account"."""
        self.domains.update(data.get("domains", ()))
        old, new = (data.get(side, {}).get("address") for side in ("old", "new"))
        if data.get("table") == "accounts" and old not in (None, new):
            self.owners[old].append((data.get("time", time), ""))
        for mailbox, address in data.get("mailboxes", {}).items():
            self.owners[address].append((data.get("time", time), mailbox))
            self.addresses[mailbox].add(address)
            self.domains.add(address.rpartition("@")[2])

    def mailbox_at(self, address: str, time: float) -> str:
        """The mailbox that had an address at a time, or else its first one; empty if it was no account then."""
        owners = self.owners.get(address, [])
        first = min((owner for owner in owners if owner[1]), default=(0, ""))
        return max((owner for owner in owners if owner[0] <= time), default=first)[1]

    def periods(self, address: str, mailboxes: set[str]) -> list[tuple[float, float]]:
        """When one of these mailboxes had an address."""
        changes = [-math.inf, *sorted({since for since, _mailbox in self.owners.get(address, ())}), math.inf]
        return [
            (start, end) for start, end in itertools.pairwise(changes) if self.mailbox_at(address, start) in mailboxes
        ]

    def mailboxes_of(self, person: str) -> set[str]:
        """Of an address or of a mailbox id."""
        if person in self.addresses:
            return {person}
        return {mailbox for _since, mailbox in self.owners.get(person, ()) if mailbox}

    def account(self, person: str) -> str:
        """The one mailbox that is meant.

        :raises Problem: there is none, or several
        """
        found = sorted(self.mailboxes_of(person))
        if not found:
            raise Problem(f"found {person!r}, expected the present or a former address of an account.")
        if found[1:]:
            raise Problem(f"{person} has belonged to several accounts. Name one by its id: {', '.join(found)}.")
        return found[0]

    def names_of(self, mailboxes: Iterable[str]) -> set[str]:
        """These mailboxes, and all addresses that they have had."""
        return {name for mailbox in mailboxes for name in (mailbox, *self.addresses.get(mailbox, ()))}
