# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check an inventory on the control node."""

from __future__ import annotations

from typing import Any

from ansible.plugins.action import ActionBase

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.check import (
    CERTIFICATE_DAYS,
    check,
    errors,
    list_errors,
    warnings,
)
from ansible_collections.mail.ha.plugins.plugin_utils._startup.ansible_internals import Inventory


class ActionModule(ActionBase):
    """Check the inventory of a mail cluster."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Run the check; see the documentation of the module."""
        result = super().run(tmp, task_vars)
        _validation, arguments = self.validate_argument_spec(
            {
                'roles_dir': {'type': 'path', 'required': True},
                'wiring_dir': {'type': 'path', 'required': True},
                'certificate_days': {'type': 'int', 'default': CERTIFICATE_DAYS},
            }
        )
        findings = check(Inventory(self._task), **arguments)
        found = errors(findings)
        result.update(changed=False, warnings=warnings(findings))
        result.update({'failed': True, 'msg': list_errors(found)} if found else {'findings': findings})
        return result
