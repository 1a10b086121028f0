# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filters over plugin_utils/_operations/ledger_accounts.py for the loss ledger and for drills."""

from __future__ import annotations

import typing as t

from ansible_collections.mail.ha.plugins.module_utils._directory.spelling import canonical
from ansible_collections.mail.ha.plugins.plugin_utils._operations import ledger_accounts
from ansible_collections.mail.ha.plugins.plugin_utils.plain import plain


def usable(accounts: t.Any, domains: t.Any) -> list[str]:
    """See the file ledger_accounts.yml beside this one."""
    return ledger_accounts.usable(canonical(plain(accounts)), canonical(plain(domains)))


def refusals(chosen: t.Any, accounts: t.Any, domains: t.Any, without_password: t.Any, directory: str) -> list[str]:
    """See the file ledger_refusals.yml beside this one."""
    return ledger_accounts.refusals(
        plain(chosen), canonical(plain(accounts)), canonical(plain(domains)), plain(without_password), directory
    )


class FilterModule:
    """Filters of this file."""

    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        """Name to function."""
        return {'ledger_accounts': usable, 'ledger_refusals': refusals}
