"""Filter over module_utils/group_checks.py."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils import group_checks


class FilterModule:
    """Expose the standard checks of the groups to templates."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters by name."""
        return {"health_checks": group_checks.health_checks}
