"""Reads the LDAP servers. An answer counts only if each of its pages ends with success."""

from __future__ import annotations

import contextlib
import re
import ssl
from collections.abc import Iterable, Iterator
from typing import Any

import ldap3
from ldap3.core.exceptions import LDAPException
from ldap3.utils.conv import escape_bytes, escape_filter_chars

from ansible_collections.mail.ha.plugins.module_utils._directory import spelling
from ha_mail import Problem
from ha_mail.accounts.ldap.changes import Entry, Listing
from ha_mail.accounts.ldap.settings import Settings

CONNECT_SECONDS, ANSWER_SECONDS = 5, 30
# Below the limits of OpenLDAP (500) and Active Directory (1,000).
PAGE_ENTRIES = 200
PAGED_RESULTS = "1.2.840.113556.1.4.319"
MEMBER_ATTRIBUTES = ("member", "uniqueMember")
VALUES_PER_QUESTION = 50


def _dn(text: str) -> str:
    return re.sub(r" *([,=]) *", r"\1", text.casefold())


def _addresses(values: Iterable[bytes]) -> list[str]:
    """Active Directory writes smtp: before an address, and has other kinds in the same attribute."""
    texts = (re.sub("(?i)^smtp:", "", value.decode(errors="replace").strip()) for value in values)
    return list(dict.fromkeys(spelling.address(text) for text in texts if not re.match(r"\w+:", text)))


class Server:
    """One connection."""

    def __init__(self, settings: Settings, name: str) -> None:
        self.settings, self.name = settings, name
        tls = ldap3.Tls(validate=ssl.CERT_REQUIRED, ca_certs_file=settings.ca_file, sni=name)
        server = ldap3.Server(
            name, settings.port, use_ssl=True, tls=tls, get_info=ldap3.NONE, connect_timeout=CONNECT_SECONDS
        )
        self.connection = ldap3.Connection(
            server,
            settings.bind_dn,
            settings.bind_password,
            read_only=True,
            auto_referrals=False,
            receive_timeout=CONNECT_SECONDS,
        )
        with self._asking():
            if not self.connection.bind():
                raise Problem(f"{name} refuses {settings.bind_dn}: {self.connection.result['description']}.")
            self.connection.socket.settimeout(ANSWER_SECONDS)

    @contextlib.contextmanager
    def _asking(self) -> Iterator[None]:
        try:
            yield
        except (LDAPException, OSError) as error:
            raise Problem(f"{self.name}: {' '.join(str(error).split())[:300]}.") from None

    def close(self) -> None:
        """Without waiting for the server."""
        with contextlib.suppress(LDAPException, OSError):
            self.connection.unbind()

    def _search(self, condition: str, attributes: list[str]) -> Iterator[dict[str, Any]]:
        cookie = None
        while True:
            with self._asking():
                self.connection.search(
                    self.settings.base, condition, attributes=attributes, paged_size=PAGE_ENTRIES, paged_cookie=cookie
                )
            result = self.connection.result
            if result["result"]:
                raise Problem(
                    f"{self.name} ends a search with {result['description']}, expected a complete answer. Check base, "
                    "and allow bind_dn paged searches without a size limit."
                )
            yield from (found for found in self.connection.response if found["type"] == "searchResEntry")
            cookie = (result.get("controls") or {}).get(PAGED_RESULTS, {}).get("value", {}).get("cookie")
            if not cookie:
                return

    def _entries(self, condition: str, more: Iterable[str] = ()) -> Iterator[Entry]:
        names = self.settings.id_attribute, self.settings.address_attribute, self.settings.alias_attribute
        for found in self._search(condition, [*names, *more]):
            values = {name.lower(): value or [] for name, value in found["raw_attributes"].items()}
            ids, own, others = (values.get(name.lower(), []) for name in names)
            if not ids:
                raise Problem(f"{self.name} shows no {names[0]} of {found['dn']!r}, expected bind_dn to read it.")
            members = (_dn(value.decode(errors="replace")) for name in more for value in values.get(name.lower(), ()))
            yield Entry(ids[0].hex(), _dn(found["dn"]), _addresses(own), _addresses(others), list(members))

    def listing(self) -> Listing:
        """All accounts and groups."""
        groups = self.settings.group_filter
        return Listing(
            list(self._entries(self.settings.account_filter)),
            list(self._entries(groups, MEMBER_ATTRIBUTES)) if groups else [],
        )

    def has_any(self, ids: list[str], addresses: list[str]) -> bool:
        """Whether a search for each of them finds an account or a group."""
        settings = self.settings
        terms = [f"({settings.id_attribute}={escape_bytes(bytes.fromhex(one))})" for one in ids]
        for address in map(escape_filter_chars, addresses):
            terms += [
                f"({settings.address_attribute}={address})",
                f"({settings.alias_attribute}={address})",
                f"({settings.alias_attribute}=smtp:{address})",
            ]
        kinds = f"(|{settings.account_filter}{settings.group_filter})"
        return any(
            list(self._search(f"(&{kinds}(|{''.join(terms[start : start + VALUES_PER_QUESTION])}))", ["1.1"]))
            for start in range(0, len(terms), VALUES_PER_QUESTION)
        )


def listing(settings: Settings) -> tuple[str, Listing]:
    """From the first server that gives a complete one with an account, and that server's name."""
    reasons = []
    for name in settings.servers:
        try:
            with contextlib.closing(Server(settings, name)) as server:
                if (found := server.listing()).accounts:
                    return name, found
                reasons.append(f"{name} lists no account, expected at least one. Check base and account_filter.")
        except Problem as problem:
            reasons.append(str(problem))
    raise Problem(" ".join(reasons))


def doubt(settings: Settings, lister: str, ids: list[str], addresses: list[str]) -> str:
    """Why entries that a listing lacks may still exist; empty if its server and all others that answer lack them."""
    for name in settings.servers:
        try:
            with contextlib.closing(Server(settings, name)) as server:
                if server.has_any(ids, addresses):
                    return f"{name} has entries that the list of {lister} lacks"
        except Problem as problem:
            if name == lister:
                return str(problem).rstrip(".")
    return ""
