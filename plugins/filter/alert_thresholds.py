"""Filter over plugin_utils/_monitoring/thresholds.py for role monitoring."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from ansible.errors import AnsibleFilterError

from ansible_collections.mail.ha.plugins.plugin_utils._monitoring import thresholds


def alert_thresholds(objectives: Mapping[str, Any], overrides: object = None) -> dict[str, float]:
    """thresholds.thresholds, with its errors as Ansible's."""
    try:
        return thresholds.thresholds(objectives, overrides)
    except thresholds.ThresholdError as error:
        raise AnsibleFilterError(str(error)) from error


class FilterModule:
    """Expose the thresholds to the wiring."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters by name."""
        return {"alert_thresholds": alert_thresholds}
