"""Filters over plugin_utils/_health/registers.py for the wiring and check-drift.yml."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible.errors import AnsibleFilterError
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ansible_collections.mail.ha.plugins.module_utils._health.checks import known
from ansible_collections.mail.ha.plugins.module_utils._health.model import CheckOptions
from ansible_collections.mail.ha.plugins.plugin_utils._health import registers
from ansible_collections.mail.ha.plugins.plugin_utils.plain import plain


def _sound(registered: registers.Registers) -> registers.Registers:
    """What roles register, if nothing is wrong with it."""
    told = registers.problems(registered)
    if told:
        raise AnsibleFilterError(" ".join(told))
    return registered


def check_options(checks: dict[str, CheckOptions], commands: list[dict[str, Any]]) -> dict[str, CheckOptions]:
    """Validate the options and add their defaults, for a daemon that runs the checks without Ansible."""
    validated = {}
    for name, options in plain({**checks, "node": {"commands": commands}}).items():
        check = known()[name]
        result = ArgumentSpecValidator(check.ARGUMENTS, **getattr(check, "RULES", {})).validate(options)
        if result.error_messages:
            raise AnsibleFilterError(f"check {name}: {'; '.join(result.error_messages)}. Correct it in the wiring.")
        validated[name] = result.validated_parameters
    return validated


class FilterModule:
    """Expose what roles register to playbooks."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters by name."""
        return {
            "registered": registers.registered,
            "check_options": check_options,
            "scrape_jobs": registers.scrape_jobs,
            "with_checks": lambda nodes, registered: registers.with_checks(nodes, _sound(registered)),
            "drift_groups": lambda registered, groups: registers.drift_groups(_sound(registered), groups),
        }
