"""Filters over plugin_utils/_health/registers.py for the wiring and check-drift.yml."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible.errors import AnsibleFilterError

from ansible_collections.mail.ha.plugins.plugin_utils._health import registers


def _sound(registered: registers.Registers) -> registers.Registers:
    """What roles register, if nothing is wrong with it."""
    told = registers.problems(registered)
    if told:
        raise AnsibleFilterError(" ".join(told))
    return registered


class FilterModule:
    """Expose what roles register to playbooks."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters by name."""
        return {
            "registered": registers.registered,
            "with_checks": lambda nodes, registered: registers.with_checks(nodes, _sound(registered)),
            "drift_groups": lambda registered, groups: registers.drift_groups(_sound(registered), groups),
        }
