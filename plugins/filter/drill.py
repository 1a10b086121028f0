"""Filters over module_utils/_operations/drill.py for role drill."""

from __future__ import annotations

from ansible_collections.mail.ha.plugins.module_utils._operations import drill


class FilterModule:
    """Expose what a drill needs while it runs."""

    def filters(self):
        """Return the filters by name."""
        return {"drill_events": drill.journal_events, "drill_hold": drill.hold}
