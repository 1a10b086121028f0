# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filters over plugin_utils/_objectives/sizing.py."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._objectives import sizing


class FilterModule:
    """Filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Name to function."""
        return {"mailserver_size": sizing.mailserver_size}
