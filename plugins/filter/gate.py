"""Filters over plugin_utils/_health/gate.py."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._health import gate


class FilterModule:
    """Expose the logic of the role cluster_gate."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters by name."""
        return {"gate_reports": gate.reports, "gate_decision": gate.decision}
