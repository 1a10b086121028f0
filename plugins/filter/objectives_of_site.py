"""Filter over plugin_utils/_objectives/objectives_members.py for show-objectives.yml."""

from __future__ import annotations

from collections.abc import Callable

from ansible_collections.mail.ha.plugins.plugin_utils._objectives import objectives_members


class FilterModule:
    """Expose what too few nodes make of the objectives."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {"objectives_of_site": objectives_members.of_site}
