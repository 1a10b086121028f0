"""Filter over plugin_utils/_objectives/haproxy_limits.py for role haproxy."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from typing import Any

from ansible.errors import AnsibleFilterError

from ansible_collections.mail.ha.plugins.plugin_utils._objectives import haproxy_limits


def limits(services: Iterable[Mapping[str, Any]], sessions: int, of_one_source: int) -> dict[str, dict[str, int]]:
    """haproxy_limits.limits, with its errors as Ansible's."""
    try:
        return haproxy_limits.limits(services, sessions, of_one_source)
    except haproxy_limits.LimitError as error:
        raise AnsibleFilterError(str(error)) from error


class FilterModule:
    """Expose the limits to the template."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters by name."""
        return {"haproxy_limits": limits}
