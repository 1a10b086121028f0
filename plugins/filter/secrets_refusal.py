# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether a run has the secrets of its site."""

from __future__ import annotations

from collections.abc import Callable

from ansible_collections.mail.ha.plugins.plugin_utils._operations.secret_verdict import secrets_refusal


class FilterModule:
    """Filters of this file."""

    def filters(self) -> dict[str, Callable[..., str]]:
        """Name to function."""
        return {'secrets_refusal': secrets_refusal}
