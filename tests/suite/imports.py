"""Which files under tests/ a part runs or imports, so that tests/parts.yml need not list them."""

from __future__ import annotations

import fnmatch
import pathlib
import re
from collections.abc import Iterable

# Much quicker than parsing several hundred files, and the formatter keeps imports in this form.
IMPORT = re.compile(r"^ *(?:from ([\w.]+) import (?:\(([^)]*)\)|(.*))|import ([\w.]+))", re.MULTILINE)


class Imports:
    """The imports among the Python files under tests/."""

    def __init__(self, root: pathlib.Path) -> None:
        self._root = root
        self._files = {path.relative_to(root).as_posix() for path in (root / "tests").rglob("*.py")}
        self._direct: dict[str, set[str]] = {}

    def _read(self, name: str) -> set[str]:
        path = pathlib.PurePosixPath(name)
        found = {f"{folder}/{file}" for folder in path.parents for file in ("conftest.py", "__init__.py")}
        for package, bracketed, listed, module in IMPORT.findall((self._root / name).read_text(encoding="utf-8")):
            imported = package or module
            level = len(imported) - len(imported.lstrip("."))
            # pytest also puts a test's own folder on the path.
            for base in [path.parents[level - 1]] if level else [path.parent, pathlib.PurePosixPath()]:
                target = base / imported.lstrip(".").replace(".", "/")
                for place in (target, *(target / member for member in re.findall(r"\w+", bracketed + listed))):
                    found |= {f"{place}.py", f"{place}/__init__.py"}
        return found & self._files

    def used_by(self, command: str, patterns: Iterable[str]) -> tuple[str, ...]:
        """The files that a command names or that patterns match, with all that they import."""
        modules = [name.replace(".", "/") for name in re.findall(r"-m (tests\.[\w.]+)", command)]
        programs = [f"{module}{ending}" for module in modules for ending in (".py", "/__main__.py")]
        pending = self._files.intersection([*command.split(), *programs])
        for pattern in patterns:
            if pattern.startswith("tests/"):
                pending.update(fnmatch.filter(self._files, pattern))
        found: set[str] = set()
        while pending:
            name = pending.pop()
            if name not in self._direct:
                self._direct[name] = self._read(name)
            found.add(name)
            pending |= self._direct[name] - found
        return tuple(sorted(found))
