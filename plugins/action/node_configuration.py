# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Calculate the checksums for the module node_configuration."""

from __future__ import annotations

import hashlib
import pathlib
from collections.abc import Iterable
from typing import Any

from ansible import constants
from ansible.plugins.action import ActionBase
from ansible.template import trust_as_template

from ansible_collections.mail.ha.plugins.plugin_utils import secret_files
from ansible_collections.mail.ha.plugins.plugin_utils._operations import configuration, configuration_index
from ansible_collections.mail.ha.plugins.plugin_utils._operations.evaluated_variables import EvaluatedVariables

_ROOT = pathlib.Path(__file__).resolve().parents[2]
_OVERRIDES = {
    # The lookup mail.ha.secret then returns a placeholder for a missing secret, and neither creates it nor fails.
    'ansible_check_mode': True,
    'mail_secrets_make': True,
    'mail_secrets_encrypted': False,
    # site.yml gathers facts, and upgrade.yml does not.
    'ansible_facts': {},
}


def _having(roles: Iterable[str], tasks: str) -> list[str]:
    return [role for role in roles if (_ROOT / 'roles' / role / 'tasks' / f'{tasks}.yml').is_file()]


class ActionModule(ActionBase):
    """See the documentation of the module."""

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Calculate on the control node, and compare on the node."""
        result = super().run(tmp, task_vars)
        variables: dict[str, Any] = {**(task_vars or {}), **_OVERRIDES}
        templar = self._templar.copy_with_new_env(available_variables=variables)
        node = configuration.Node(
            groups=variables['group_names'],
            values=EvaluatedVariables(templar, variables).values,
            holds=lambda condition: templar.evaluate_conditional(trust_as_template(condition)),
            read=self._read,
            first_checksum=self._first_checksum,
        )
        state = self._task.args.get('state', 'query')
        tags = [] if state == 'query' else [variables['ansible_run_tags'], variables['ansible_skip_tags']]
        index = configuration_index.cached(_ROOT, pathlib.Path(constants.DEFAULT_LOCAL_TMP))
        wanted = configuration.wanted(index, node, *tags)
        arguments = {
            'checksums': wanted.checksums,
            'complete': configuration.PLAYS in wanted.checksums,
            'roles': {
                'inputs': wanted.inputs,
                'forced': wanted.forced,
                'off': wanted.off,
                'shared': configuration.shared(node) if state != 'query' else {},
                'untagged_run': 'all' in variables['ansible_run_tags'] and not variables['ansible_skip_tags'],
            },
            **self._task.args,
        }
        result.update(self._execute_module('mail.ha.node_configuration', arguments, task_vars=task_vars))
        if state == 'started':
            result.update(enabled=list(wanted.inputs), reconcile=_having(wanted.inputs, 'reconcile'))
        if result.get('new'):
            # Role base has run by then: it sets the name servers, which apt needs.
            later = [role for role in wanted.inputs if role != 'base']
            result['packages'] = sorted({name for role in later for name in self._packages(role, variables)})
            result['before_packages'] = _having(later, 'before_packages')
        return result

    def _packages(self, role: str, variables: dict[str, Any]) -> list[str]:
        defaults, own = (
            (path.is_file() and self._loader.load_from_file(str(path), trusted_as_template=True)) or {}
            for path in (_ROOT / 'roles' / role / part / 'main.yml' for part in ('defaults', 'vars'))
        )
        scope = {**defaults, **variables, **own}
        packages = scope.get(f'__{role}_packages', scope.get(f'{role}_packages', []))
        return list(self._templar.copy_with_new_env(available_variables=scope).template(packages))

    def _first_checksum(self, name: str) -> str:
        path = pathlib.Path(constants.DEFAULT_LOCAL_TMP, f'ha-mail-{hashlib.sha256(name.encode()).hexdigest()}')
        return configuration_index.once(path, lambda: hashlib.sha256(self._read(name)).hexdigest())

    def _read(self, name: str) -> bytes:
        path = self._loader.path_dwim(name)
        return secret_files.decrypted(path) if pathlib.Path(path).exists() else b''
