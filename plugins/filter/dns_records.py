# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filters for the DNS records of a site."""

from __future__ import annotations

import dataclasses
from collections.abc import Callable
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._dns import records
from ansible_collections.mail.ha.plugins.plugin_utils._dns import zone_file
from ansible_collections.mail.ha.plugins.plugin_utils._dns.site import describe
from ansible_collections.mail.ha.plugins.plugin_utils.plain import plain


def dns_site(facts: Any, groups: Any, hostvars: Any) -> dict[str, Any]:
    """See the file dns_site.yml beside this one."""
    return plain(dataclasses.asdict(describe(plain(facts), groups, hostvars)))


def dns_records(description: Any, domain: str = '') -> list[dict[str, Any]]:
    """See the file dns_records.yml beside this one."""
    return [
        {
            'name': record.name,
            'type': record.type,
            'value': record.value,
            'kind': record.kind,
            'publish_last': record.kind in records.PUBLISH_LAST,
            **({'ttl': record.ttl} if record.ttl else {}),
        }
        for record in records.within(records.Site(**plain(description)), domain)
    ]


def dns_zone_file(description: Any, domain: str = '') -> str:
    """See the file dns_zone_file.yml beside this one."""
    site = records.Site(**plain(description))
    return zone_file.render(site, records.within(site, domain))


class FilterModule:
    """Filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Name to function."""
        return {'dns_records': dns_records, 'dns_site': dns_site, 'dns_zone_file': dns_zone_file}
