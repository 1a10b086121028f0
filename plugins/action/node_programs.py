# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the project on the control node, and send it only to nodes that lack this version."""

from __future__ import annotations

import typing as t
from pathlib import Path

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ansible_collections.mail.ha.plugins.module_utils._node_programs import project


class ActionModule(ActionBase):
    """See the documentation of the module."""

    def run(self, tmp: None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        """Run the module, and again with the files if it asks for them."""
        super().run(tmp, task_vars)
        source = self._task.args.get('src')
        files = project.read(Path(str(source))) if source else {}
        if 'ha_mail/__init__.py' not in files:
            raise AnsibleActionFail(
                f'src: found no package ha_mail in {source}, expected the directory node/ of the '
                'collection. Reinstall the collection if that is missing.'
            )
        arguments = {**self._task.args, 'version': project.checksum(files)}
        result = self._execute_module(module_args=dict(arguments), task_vars=task_vars)
        if result.get('needs_archive'):
            result = self._execute_module(module_args=dict(arguments, archive=project.pack(files)), task_vars=task_vars)
        if not self._task.diff:
            result.pop('diff', None)
        return result
