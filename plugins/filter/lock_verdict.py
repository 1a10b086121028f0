"""Filter over module_utils/_operations/lease.py for playbooks/tasks/lock.yml."""

from __future__ import annotations

from collections.abc import Callable

from ansible_collections.mail.ha.plugins.module_utils._operations import lease


class FilterModule:
    """Expose the decision about the cluster lock."""

    def filters(self) -> dict[str, Callable[..., lease.Record]]:
        """Return the filters by name."""
        return {"lock_verdict": lease.verdict}
