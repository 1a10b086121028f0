# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Makes the import redirections of meta/runtime.yml work outside Ansible too: in scripts, and under pytest."""

from __future__ import annotations

import functools
import importlib
import pathlib
import re
import sys
from importlib.machinery import ModuleSpec, SourceFileLoader
from types import ModuleType

_PUBLIC_MODULE = re.compile(rf'({re.escape(__name__)}\.(?:module|plugin)_utils\.[a-z]\w*)(.*)')


@functools.cache
def _redirections() -> dict[str, str]:
    """Read without a YAML library, which most of the redirected modules do not need."""
    text = (pathlib.Path(__file__).parents[1] / 'meta/runtime.yml').read_text(encoding='utf-8')
    return dict(re.findall(r'^  (ansible_collections\S+):\n    redirect: (\S+)$', text, re.MULTILINE))


class _Redirector:
    """A finder and loader, as importlib.abc describes them."""

    def find_spec(self, name: str, _path: object = None, _target: object = None) -> ModuleSpec | None:
        """Claim a redirected module, or one inside a redirected package."""
        match = _PUBLIC_MODULE.fullmatch(name)
        if not match or match[1] not in _redirections():
            return None
        return ModuleSpec(name, self, loader_state=_redirections()[match[1]] + match[2])  # type: ignore[arg-type]

    def create_module(self, _spec: ModuleSpec) -> None:
        """Have Python create a placeholder."""

    def exec_module(self, module: ModuleType) -> None:
        """Replace the placeholder."""
        if module.__spec__:
            sys.modules[module.__name__] = importlib.import_module(module.__spec__.loader_state)


# Ansible's own loader follows the redirections itself.
if isinstance(globals().get('__loader__'), SourceFileLoader):
    sys.meta_path.insert(0, _Redirector())
