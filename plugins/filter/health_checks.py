"""Filter over plugin_utils/_health/group_checks.py."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._health import group_checks


class FilterModule:
    """Expose the standard checks of the groups to templates."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters by name."""
        return {"health_checks": group_checks.health_checks}
