# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find what was left over from a template: addresses and names for documentation, in an inventory that otherwise names real ones."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.addresses import HOST_ADDRESSES, parse_address
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import WARNING, enumerate_names, finding
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.variables import holds_secret

# RFC 5737, RFC 3849 and RFC 9637; RFC 2606 section 3, and the names below .example of its section 2.
_NETWORKS = [
    ipaddress.ip_network(text)
    for text in ('192.0.2.0/24', '198.51.100.0/24', '203.0.113.0/24', '2001:db8::/32', '3fff::/20')
]
_NAME = re.compile(r'(?:(?:^|[.@])example\.(?:com|net|org)|\.example)\.?$', re.IGNORECASE)
_WORD = re.compile(r'[\w.:@-]+')
# These come from the playbooks.
_OURS = ('mail_services', 'mail_cluster_ports', 'mail_service_catalogue')
# Shell commands of a second site, which may contain a login.
_COMMANDS = ('command', 'fence_command')


def for_documentation(word: str) -> bool:
    """Whether an address or a name is one that nobody has."""
    address = parse_address(word)
    if address is not None:
        return any(address.version == network.version and address in network for network in _NETWORKS)
    return bool(_NAME.search(word))


def check_leftovers(hosts: Mapping[str, Mapping[str, Any]], values: Mapping[str, Any]) -> list[dict[str, Any]]:
    """Find values of the template, unless the whole inventory is one.

    :param hosts: ``{host: {groups, ansible_host, mail_address, ...}}``. :param values: of the site
    """
    places = {
        variable: list(_words(value))
        for variable, value in values.items()
        if variable not in _OURS and not holds_secret(variable)
    }
    places |= {
        variable: [str(host[variable]) for _name, host in sorted(hosts.items()) if host.get(variable)]
        for variable in HOST_ADDRESSES
    }
    if all(map(for_documentation, places['mail_address'] + places.get('mail_service_name', []))):
        return []
    found = {place: list(dict.fromkeys(filter(for_documentation, words))) for place, words in places.items()}
    return [
        finding(
            place,
            f"{enumerate_names(words)} {'are' if len(words) > 1 else 'is'} still there from the template",
            'what your site has',
            'correct it, or remove it',
            severity=WARNING,
        )
        for place, words in sorted(found.items())
        if words
    ]


def _words(value: Any) -> Iterator[str]:
    """Everything in a value that may be an address or a name; no passwords."""
    if isinstance(value, str):
        yield from _WORD.findall(value)
    elif isinstance(value, Mapping):
        for key, item in value.items():
            if not holds_secret(str(key)) and key not in _COMMANDS:
                yield from _words(item)
    elif isinstance(value, list):
        for item in value:
            yield from _words(item)
