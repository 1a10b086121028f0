"""Filter over plugin_utils/_monitoring/alertmanager.py for role monitoring."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._monitoring.alertmanager import alertmanager_config


class FilterModule:
    """Expose Alertmanager's configuration."""

    def filters(self) -> dict[str, Callable[..., dict[str, Any]]]:
        """Return the filters by name."""
        return {"alertmanager_config": alertmanager_config}
