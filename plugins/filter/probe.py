# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter that chooses the accounts of check-service.yml."""

from __future__ import annotations

import typing as t

from ansible_collections.mail.ha.plugins.module_utils._directory.spelling import canonical
from ansible_collections.mail.ha.plugins.plugin_utils._operations import ledger_accounts
from ansible_collections.mail.ha.plugins.plugin_utils.plain import plain


def probe_accounts(accounts: t.Any, domains: t.Any) -> list[str]:
    """See the file probe_accounts.yml beside this one."""
    return ledger_accounts.for_probe(canonical(plain(accounts)), canonical(plain(domains)))


class FilterModule:
    """Filters of this file."""

    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        """Name to function."""
        return {'probe_accounts': probe_accounts}
