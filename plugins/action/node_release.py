# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Give the module node_release the version of the collection, and compare the node's secrets with ours."""

from __future__ import annotations

import functools
import json
import pathlib
import secrets
from typing import Any

import yaml
from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase

from ansible_collections.mail.ha.plugins.plugin_utils._operations import secret_verdict
from ansible_collections.mail.ha.plugins.plugin_utils._operations.secret_comparison import Comparison
from ansible_collections.mail.ha.plugins.plugin_utils.plain import plain


def collection_version(root: pathlib.Path) -> str:
    """The version of a checkout or of an installed collection."""
    if (root / 'galaxy.yml').exists():
        return str(yaml.safe_load((root / 'galaxy.yml').read_bytes())['version'])
    return str(json.loads((root / 'MANIFEST.json').read_bytes())['collection_info']['version'])


class ActionModule(ActionBase):
    """See the documentation of the module."""

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Run the module on the node."""
        result = super().run(tmp, task_vars)
        arguments = {'version': collection_version(pathlib.Path(__file__).resolve().parents[2]), **self._task.args}
        if arguments.get('secrets', 'ignore') != 'ignore':
            result |= self._compare_secrets(arguments, task_vars or {})
            if result.get('failed') or not arguments.get('record'):
                return dict(result)
        return {**result, **self._execute_module('mail.ha.node_release', arguments, task_vars=task_vars)}

    def _compare_secrets(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        node = self._task.delegate_to or task_vars['inventory_hostname']
        # Not hostvars, through which the lookup would create a missing secret.
        variables = {**task_vars.get('ansible_delegated_vars', {}).get(node, task_vars), 'mail_secrets_make': False}
        variables['inventory_hostname'] = node
        templar = self._templar.copy_with_new_env(available_variables=variables)

        @functools.cache
        def variable(name: str) -> Any:
            try:
                return plain(templar.template(variables.get(name)))
            except AnsibleError:
                return None

        key = secrets.token_hex()
        request = {'key': key, 'groups': variable('group_names'), 'root': variable('__secrets_root') or '/'}
        result: dict[str, Any] = self._execute_module(
            'mail.ha.node_release', {**arguments, 'record': False, 'fingerprints': request}, task_vars=task_vars
        )
        if result.get('failed'):
            return result
        states = Comparison(node, key, variable).states(result.pop('fingerprints'))
        result['secrets'] = secret_verdict.with_replacements(
            secret_verdict.with_rotation(states, variable('__rotation') or {}),
            variable('mail_secrets_replace') or [],
            only_overlay=variable('ansible_run_tags') == ['overlay'] and not variable('ansible_limit'),
        )
        if arguments['secrets'] == 'require' and (refusal := secret_verdict.secrets_refusal({node: result['secrets']})):
            result |= {'failed': True, 'msg': refusal}
        return result
