"""Filters over plugin_utils/_objectives/backup_promises.py for show-objectives.yml."""

from __future__ import annotations

from collections.abc import Callable

from ansible_collections.mail.ha.plugins.plugin_utils._objectives import backup_promises


class FilterModule:
    """Expose what backups promise."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {"backup_promises": backup_promises.promises, "backup_promises_text": backup_promises.text}
