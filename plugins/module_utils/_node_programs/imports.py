# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finds the files that Python source imports.

It scans the text, because parsing is too slow for every task, and fails on a damaged file. So an import statement in a
comment or a string counts too.
"""

from __future__ import annotations

import functools
import re
from collections.abc import Collection

# With lookaheads, a match in a comment cannot hide the statement after it.
_FROM = re.compile(r'from(?=[ \t]*([\w.]+)[ \t]*\bimport\b[ \t]*(\((?:#.*|[^)#])*|[\w \t,*]*))')
_IMPORT = re.compile(r'import(?=[ \t]([\w \t,.]+))')
_NAME = re.compile(r'[\w.]+')
# A name without a dot counts only as the argument of an import, because metrics have the same prefix as our packages.
_QUOTED_NAME = re.compile(r'''(?:(?:_module|__import__)\(\s*f?["']|["'](?=\w*\.+[\w{%]|\w+\.))([\w.]+)''')
_DYNAMIC = ('importlib', '__import__', 'pkgutil', 'runpy')


def direct(path: str, content: bytes, available: Collection[str]) -> set[str]:
    """Select the available files that one file imports itself, with the ``__init__.py`` of their packages.

    A file that imports by computed name gets all of its own package, of the packages that it imports as a whole, and
    of those that it names in a string.
    """
    paths, prefixes = _scan(path, content)
    found = {name for name in paths if name in available}
    return found.union(name for name in available if name.startswith(prefixes)) if prefixes else found


@functools.lru_cache(maxsize=4096)
def _scan(path: str, content: bytes) -> tuple[frozenset[str], tuple[str, ...]]:
    """Return the paths that a file may import, and the prefixes under which it may import anything."""
    text = content.decode(errors='replace').replace('\r', '').replace('\\\n', ' ')
    package = path.split('/')[:-1]
    modules = {name.replace('.', '/') for name in _NAME.findall(' '.join(_IMPORT.findall(text)))}
    prefixes = set()
    for module, names in _FROM.findall(text):
        base = _resolve(module, package)
        modules.update(f'{base}/{name}' for name in _NAME.findall(names))
        if names.startswith('*'):
            modules.add(base)
            prefixes.add(f'{base}/')
    if any(word in text for word in _DYNAMIC):
        quoted = {_resolve(name, package) for name in _QUOTED_NAME.findall(text)}
        prefixes |= quoted | {f'{module}/' for module in {*modules, '/'.join(package)} - {'bin'}}
        modules |= quoted
    loaded = set()
    for module in modules:
        parent = module
        while parent and parent not in loaded:
            loaded.add(parent)
            parent = parent.rpartition('/')[0]
    return frozenset(module + suffix for module in loaded for suffix in ('.py', '/__init__.py')), tuple(prefixes)


def _resolve(module: str, package: list[str]) -> str:
    """Turn an absolute or relative module name into a path without suffix."""
    level = len(module) - len(module.lstrip('.'))
    parents = package[: len(package) - level + 1] if level else []
    return '/'.join([*parents, *filter(None, module.split('.'))])
