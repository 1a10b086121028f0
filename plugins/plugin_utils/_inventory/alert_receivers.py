# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rules for one entry of mail_alert_receivers. No message quotes a value: even a URL is often a secret."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any
from urllib.parse import urlsplit

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.addresses import parse_address
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import enumerate_names, finding
from ansible_collections.mail.ha.plugins.plugin_utils._monitoring.alertmanager_receivers import (
    COMMON_KEYS,
    TYPES,
    Receiver,
    uses_tls,
)

Finding = dict[str, Any]

_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]{0,62}")
_DOMAIN = r"[\w-]+(\.[\w-]+)*"
_ATOM = r"[\w!#$%&'*+/=?^`{|}~-]+"  # RFC 5322, 3.2.3
_ADDRESS = re.compile(rf"{_ATOM}(\.{_ATOM})*@{_DOMAIN}", re.ASCII)
_URL = re.compile(r"https?://([\w.~:/?#\[\]@!$&'()*+,;=-]|%[0-9a-fA-F]{2})+", re.ASCII)  # RFC 3986, 2
_LONGEST_DELAY_MINUTES = 1440
_HIGHEST_PORT = 65535


def check_receiver(receiver: Receiver) -> Iterator[Finding]:
    """Check a receiver that is well formed by the spec and has its defaults."""
    if not _NAME.fullmatch(receiver["name"]):
        yield finding(
            "mail_alert_receivers",
            f"a receiver of type {receiver['type']} has an invalid name",
            "up to 63 letters, digits and ._-",
            "rename it",
        )
        return
    place = f"mail_alert_receivers ({receiver['name']})"
    wrong_keys = list(_check_keys(place, receiver))
    yield from wrong_keys
    if not receiver["levels"]:
        yield finding(f"{place}.levels", "the list is empty", "page, ticket or note", "add one")
    if not 0 <= receiver["after_minutes"] <= _LONGEST_DELAY_MINUTES:
        yield finding(f"{place}.after_minutes", "it is out of range", f"0 to {_LONGEST_DELAY_MINUTES}", "correct it")
    if "url" in receiver:
        yield from check_url(f"{place}.url", str(receiver["url"]), needs_topic=receiver["type"] == "ntfy")
    if receiver["type"] == "email" and not wrong_keys:
        yield from _check_email(place, receiver)


def check_url(place: str, url: str, *, needs_topic: bool = False) -> Iterator[Finding]:
    """Check that Alertmanager can post to a URL."""
    try:
        parts = urlsplit(url)
        valid = _URL.fullmatch(url) and _is_host(parts.hostname or "") and parts.port != 0
    except ValueError:
        valid = False
    if not valid:
        yield finding(
            place,
            "found an invalid URL",
            "https://HOST/PATH or http://HOST/PATH",
            "correct it, and percent-encode special characters",
        )
    elif needs_topic and not re.search(r"/[\w-]{1,64}/?$", parts.path):
        yield finding(place, "the URL ends in no topic", "https://HOST/TOPIC", "add a topic of letters, digits and _-")


def _is_host(text: str) -> bool:
    return parse_address(text) is not None or bool(re.fullmatch(rf"{_DOMAIN}\.?", text, re.ASCII))


def _check_keys(place: str, receiver: Receiver) -> Iterator[Finding]:
    kind, for_type = TYPES[receiver["type"]], f"for type {receiver['type']}"
    for key in kind.required:
        if not receiver.get(key):
            yield finding(place, f"key '{key}' is missing or empty", f"a value {for_type}", "add it")
    allowed = COMMON_KEYS + kind.required + kind.optional
    for key in sorted(receiver.keys() - set(allowed)):
        yield finding(place, f"found key '{key}'", f"only {enumerate_names(allowed, 20)} {for_type}", "remove it")
    if "username" in allowed and ("username" in receiver) != ("password" in receiver):
        yield finding(place, "found only one of username and password", "both or neither", "add the other")
    if "token" in allowed and "token" in receiver and "username" in receiver:
        yield finding(place, "found token and username", "one way to log in", "remove one")


def _check_email(place: str, receiver: Receiver) -> Iterator[Finding]:
    if not _is_host(str(receiver["relay"])):
        yield finding(
            f"{place}.relay", "found an invalid host", "a name or an IP address", "correct it; a port goes into 'port'"
        )
    if "port" in receiver and not 0 < int(receiver["port"]) <= _HIGHEST_PORT:
        yield finding(f"{place}.port", "it is out of range", f"1 to {_HIGHEST_PORT}", "correct it")
    addresses = {"from": receiver["from"], **{f"to[{index}]": to for index, to in enumerate(receiver["to"])}}
    for key, address in addresses.items():
        if not _ADDRESS.fullmatch(str(address)):
            yield finding(f"{place}.{key}", "found an invalid address", "one NAME@DOMAIN in ASCII", "correct it")
    if "password" in receiver and not uses_tls(receiver):
        yield finding(place, "the password would be sent unencrypted", "TLS", "remove 'tls: false'")
