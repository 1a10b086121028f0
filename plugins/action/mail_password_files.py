# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The control node's part of the module mail_password_files."""

from __future__ import annotations

import pathlib
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.action import ActionBase

from ansible_collections.mail.ha.plugins.module_utils._directory import spelling
from ansible_collections.mail.ha.plugins.plugin_utils._operations.password_files import NOT_KEPT, PasswordFiles
from ansible_collections.mail.ha.plugins.plugin_utils.plain import plain


class ActionModule(ActionBase):
    """See the documentation of the module."""

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Updating the record is bookkeeping, and is not reported as a change."""
        result, arguments = super().run(tmp, task_vars), plain(self._task.args)

        def compare(accounts: list[dict[str, Any]]) -> Any:
            if not accounts:
                return []
            module_arguments = {'connection': arguments.get('connection', {}), 'accounts': accounts}
            outcome = self._execute_module('mail.ha.mail_password_files', module_arguments, task_vars=task_vars)
            if outcome.get('failed'):
                raise AnsibleActionFail(outcome['msg'])
            return outcome['accounts']

        folder = pathlib.Path(self._loader.path_dwim(arguments['path']))
        files = PasswordFiles(folder, encrypted=arguments.get('encrypted', False))
        requested = spelling.canonical([{'address': address} for address in arguments.get('reset', [])])
        plan = files.plan(arguments.get('accounts', []), {entry['address'] for entry in requested}, compare)
        resets = {} if arguments.get('record_only') else plan.resets
        if resets and not boolean(self._templar.template((task_vars or {}).get('mail_secrets_make', True))):
            plan.refused[NOT_KEPT] = sorted(resets)
        if not arguments.get('record_only') and (refusal := plan.refusal(folder)):
            return {**result, 'failed': True, 'msg': refusal}
        if not self._task.check_mode:
            try:
                files.save_record(arguments.get('removed', []))
                files.generate(resets)
            except OSError as error:
                message = f"'{folder}': {error.strerror}, expected a writable folder; correct its permissions."
                if resets:
                    return {**result, 'failed': True, 'msg': message}
                # Read-only secrets are enough for a run that generates nothing.
                self._display.vv(message)
        return {**result, 'changed': bool(resets), 'generated': sorted([*plan.new, *resets]), 'exempt': plan.exempt}
