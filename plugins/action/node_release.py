# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Give the module node_release the version of the collection."""

from __future__ import annotations

import json
import pathlib
from typing import Any

import yaml
from ansible.plugins.action import ActionBase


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
        return {**result, **self._execute_module('mail.ha.node_release', arguments, task_vars=task_vars)}
