# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluates many variables of one host. Ansible alone would evaluate the wiring's shared values again at each use."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Collection, Mapping
from typing import Any

from ansible.errors import AnsibleError

from ansible_collections.mail.ha.plugins.plugin_utils.plain import plain

# Only the wiring's own variables, because they are evaluated even in a branch that is not taken.
_SHARED = re.compile(r'\b__[a-z]\w*')


class EvaluatedVariables:
    """Only for one task, during which no variable changes."""

    def __init__(self, templar: Any, variables: Mapping[str, Any]) -> None:
        self._variables = dict(variables)
        self._templar = templar.copy_with_new_env(available_variables=self._variables)
        self._visited: set[str] = set()

    def values(self, names: Collection[str]) -> dict[str, Any]:
        """The values of those of the names that are defined."""
        raw = {name: self._variables[name] for name in self._variables.keys() & names}
        self._evaluate_shared(raw)
        return dict(plain(self._templar.template(raw)))

    def _evaluate_shared(self, raw: Any) -> None:
        for name in _SHARED.findall(str(raw)):
            if name in self._variables and name not in self._visited:
                self._visited.add(name)
                self._evaluate_shared(self._variables[name])
                # If the value is really used, the error appears there.
                with contextlib.suppress(AnsibleError):
                    self._variables[name] = self._templar.template(self._variables[name])
