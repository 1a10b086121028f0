"""Filter over plugin_utils/_monitoring/runbooks.py for role monitoring."""

from __future__ import annotations

from collections.abc import Callable

from ansible_collections.mail.ha.plugins.plugin_utils._monitoring.runbooks import runbooks_html


class FilterModule:
    """Expose the conversion of the runbooks."""

    def filters(self) -> dict[str, Callable[[str], str]]:
        """Return the filters by name."""
        return {"runbooks_html": runbooks_html}
