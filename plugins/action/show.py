# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print a report as it is written."""

from __future__ import annotations

import json
import typing as t

from ansible import constants as C
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display

from ansible_collections.mail.ha.plugins.plugin_utils.plain import plain


class ActionModule(ActionBase):
    """Show a text on the control node. Touches no host."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: t.Any = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        """See the documentation of the module."""
        result = super().run(tmp, task_vars)
        _validation, arguments = self.validate_argument_spec({'text': {'type': 'raw', 'required': True}})
        # Output for programs has the text in the result of this task, and must stay what it is.
        if 'json' not in str(C.DEFAULT_STDOUT_CALLBACK):
            Display().display(_written(plain(arguments['text'])).rstrip('\n'))
        result.update(changed=False, msg=arguments['text'])
        return result


def _written(text: t.Any) -> str:
    if isinstance(text, dict):
        return json.dumps(text, indent=4, ensure_ascii=False)
    return '\n'.join(map(str, text)) if isinstance(text, list) else str(text)
