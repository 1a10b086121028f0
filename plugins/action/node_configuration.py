# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Calculate the checksums for the module node_configuration."""

from __future__ import annotations

import pathlib
from typing import Any

from ansible.plugins.action import ActionBase
from ansible.template import trust_as_template

from ansible_collections.mail.ha.plugins.plugin_utils import secret_files
from ansible_collections.mail.ha.plugins.plugin_utils._operations import configuration
from ansible_collections.mail.ha.plugins.plugin_utils.plain import plain

_OVERRIDES = {
    # The lookup mail.ha.secret then returns a placeholder for a missing secret, and neither creates it nor fails.
    'ansible_check_mode': True,
    'mail_secrets_make': True,
    'mail_secrets_encrypted': False,
    # site.yml gathers facts, and upgrade.yml does not.
    'ansible_facts': {},
}


class ActionModule(ActionBase):
    """See the documentation of the module."""

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Calculate on the control node, and compare on the node."""
        result = super().run(tmp, task_vars)
        variables: dict[str, Any] = {**(task_vars or {}), **_OVERRIDES}
        templar = self._templar.copy_with_new_env(available_variables=variables)
        node = configuration.Node(
            groups=variables['group_names'],
            values=lambda names: plain(templar.template({name: variables[name] for name in variables.keys() & names})),
            holds=lambda condition: templar.evaluate_conditional(trust_as_template(condition)),
            read=self._read,
        )
        only_query = self._task.args.get('state', 'query') == 'query'
        tags = [] if only_query else [variables['ansible_run_tags'], variables['ansible_skip_tags']]
        checksums = configuration.checksums(pathlib.Path(__file__).resolve().parents[2], node, *tags)
        arguments = {'checksums': checksums, 'complete': configuration.PLAYS in checksums, **self._task.args}
        return {**result, **self._execute_module('mail.ha.node_configuration', arguments, task_vars=task_vars)}

    def _read(self, name: str) -> bytes:
        path = self._loader.path_dwim(name)
        return secret_files.decrypted(path) if pathlib.Path(path).exists() else b''
