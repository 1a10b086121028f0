# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filters over module_utils/_directory/spelling.py."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._directory import spelling


def domain_names(domains: Any) -> list[str]:
    """See the file domain_names.yml beside this one. Malformed entries are left to the inventory check."""
    return sorted(
        {
            spelling.domain_name(domain['name'])
            for domain in (domains if isinstance(domains, list) else [])
            if isinstance(domain, Mapping) and isinstance(domain.get('name'), str)
            if domain.get('state') != 'absent' and domain.get('enabled') is not False
        }
    )


class FilterModule:
    """Filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Name to function."""
        return {'canonical': spelling.canonical, 'domain_name': spelling.domain_name, 'domain_names': domain_names}
