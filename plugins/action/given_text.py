# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read what somebody gave on the command line as text."""

from __future__ import annotations

import typing as t

from ansible.plugins.action import ActionBase

from ansible_collections.mail.ha.plugins.plugin_utils.plain import plain


class ActionModule(ActionBase):
    """Take variables as they were written. Touches no host."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: t.Any = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        """See the documentation of the module."""
        result = super().run(tmp, task_vars)
        _validation, arguments = self.validate_argument_spec(
            {'names': {'type': 'list', 'elements': 'str', 'required': True}}
        )
        given = {name: str(plain((task_vars or {}).get(name, '')) or '').strip() for name in arguments['names']}
        result.update(changed=False, text={name: text for name, text in given.items() if text})
        return result
