# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse single answers. What is unambiguous is normalised; anything else raises InputError with a remedy."""

from __future__ import annotations

import ipaddress
import re
import unicodedata

from ansible_collections.mail.ha.plugins.module_utils._directory.addresses import check_domain

Address = ipaddress.IPv4Address | ipaddress.IPv6Address
Network = ipaddress.IPv4Network | ipaddress.IPv6Network

# What a text that is no address may be instead: (pattern, remedy). The first match counts.
_ADDRESS_MISTAKES = (
    (r"(?=.*,)\d+([.,]\d+){3}", "write dots between the numbers"),
    (r"(?=.*\b0\d)\d+(\.\d+){3}", "remove the leading zeros, which some programs read as octal"),
    (r"[\d.]+\s*-\s*[\d.]+", "give one address, not a range"),
    (r".*[\s,;].*", "give one address only"),
    (r"(?=.*[a-z])[a-z0-9.-]+", "give the address instead of the host name; `getent ahosts NAME` shows it"),
)


class InputError(Exception):
    """What was found, what was expected and what to do, without a final full stop."""


def is_none(text: str) -> bool:
    """Whether an answer declines something optional."""
    return text.lower() in ("", "none", "no", "n", "-")


def domain(text: str) -> str:
    """A mail domain in lower case and in its ASCII form."""
    name = unicodedata.normalize("NFKC", text).lower().removeprefix("@").removesuffix(".")
    if "@" in name:
        raise InputError(f"found '{text}', expected a domain; give only the part after the @")
    if re.fullmatch(r"[\d.]+", name):
        raise InputError(f"found '{text}', expected a domain; give a name such as example.org")
    name = ".".join(map(_ascii_label, name.split(".")))
    problems = check_domain(name) or check_domain(f"mail.{name}")
    if problems:
        raise InputError(problems[0])
    return name


def _ascii_label(label: str) -> str:
    # Not Python's idna codec: it implements IDNA 2003, which turns a sharp s into "ss", and so into another domain.
    if label.isascii():
        return label
    if label.strip("-") != label or not all(unicodedata.category(c)[0] in "LMN" or c == "-" for c in label):
        raise InputError(f"found {label!r} in the domain, expected letters, digits and inner hyphens; type it again")
    return "xn--" + label.encode("punycode").decode("ascii")


def address(text: str) -> tuple[Address, Network | None]:
    """The address of a machine, and its network if a prefix length or netmask follows it."""
    bare, slash, _prefix = text.partition("/")
    parsed = _bare_address(bare.strip())
    if parsed.is_loopback or parsed.is_multicast or parsed.is_link_local or parsed.is_unspecified or "%" in bare:
        raise InputError(
            f"found {parsed}, expected an address at which other machines can reach it; "
            "`ip address` shows it with scope global"
        )
    return parsed, network(text) if slash else None


def _bare_address(text: str) -> Address:
    try:
        return ipaddress.ip_address(text)
    except ValueError:
        remedy = next(
            (remedy for pattern, remedy in _ADDRESS_MISTAKES if re.fullmatch(pattern, text.lower())), "correct it"
        )
        raise InputError(f"found '{text}', expected an address such as 192.0.2.11; {remedy}") from None


def network(text: str) -> Network:
    """A network, from any address in it with a prefix length or netmask."""
    bare, _slash, prefix = text.partition("/")
    parsed = _bare_address(bare.strip())
    try:
        return ipaddress.ip_network(f"{parsed}/{prefix.strip()}", strict=False)
    except ValueError:
        raise InputError(
            f"found '{text}', expected a prefix length of at most {parsed.max_prefixlen} after it; "
            f"write it as in {parsed}/{24 if parsed.version == 4 else 64}"
        ) from None


def address_list(text: str) -> list[tuple[Address, Network | None]]:
    """Addresses separated by commas or spaces; 192.0.2.11-13 stands for three."""
    if re.match(r"\d+,\d+,", text):
        raise InputError(f"found '{text}', expected addresses such as 192.0.2.11; write dots between the numbers")
    result = []
    for item in filter(None, re.split(r"[\s,;]+", text)):
        span = re.fullmatch(r"((?:\d+\.){3})([1-9]\d{0,2})-\1?(\d{1,3})(/.*)?", item)
        if span and int(span[2]) < int(span[3]):
            result += [address(f"{span[1]}{last}{span[4] or ''}") for last in range(int(span[2]), int(span[3]) + 1)]
        else:
            result.append(address(item))
    return result


def user(text: str) -> str:
    """A login name."""
    if not re.fullmatch(r"[A-Za-z_][\w.-]{0,31}", text, re.ASCII):
        raise InputError(f"found '{text}', expected a login name such as root or admin; give the name alone")
    return text


def receiver_type(text: str) -> str:
    """A type of alert receiver that needs only a URL. The error does not quote the answer, which may be that URL."""
    if text.lower() not in ("ntfy", "slack", "webhook"):
        raise InputError(
            "found another answer, expected ntfy, slack, webhook or none; give only the type, because the URL goes "
            "into a secret file afterwards. For PagerDuty or e-mail, answer none and see docs/alerts.md"
        )
    return text.lower()


def yes_or_no(text: str) -> bool:
    """A yes or a no."""
    if text.lower() not in ("y", "yes", "true", "n", "no", "false"):
        raise InputError(f"found '{text}', expected yes or no; give one of them")
    return text.lower() in ("y", "yes", "true")
