# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The source files behind a role or a play, reduced to what can change a node.

Results are ``{path relative to the collection: content}``, so they depend on no location, mode or time stamp.
"""

from __future__ import annotations

import ast
import functools
import hashlib
import io
import json
import pathlib
import re
import tokenize
from collections.abc import Iterable, Iterator
from typing import Any

import jinja2
from ansible.module_utils.common.yaml import yaml_load

from ansible_collections.mail.ha.plugins.module_utils._node_programs import project

_NOT_SOURCE = re.compile(r'(^|/)(\.|#|__pycache__/|tests/)|(\.(md|pyc|orig|rej)|~)$')
_PLUGIN_NAME = re.compile(r'\bmail\.ha\.(\w+)')
_PACKAGE = 'ansible_collections.mail.ha.'
_DOCUMENTATION = ('DOCUMENTATION', 'EXAMPLES', 'RETURN')


def load(path: pathlib.Path) -> Any:
    """The data in a YAML file; an empty mapping if there is none."""
    return (yaml_load(path.read_bytes()) if path.is_file() else None) or {}


class Sources:
    """The files of one collection, each read once."""

    def __init__(self, root: pathlib.Path) -> None:
        self.root = root
        self.load = functools.cache(load)
        self._python = functools.cache(_python)
        self.of_role = functools.cache(self._of_role)

    def _of_role(self, name: str) -> dict[str, str]:
        """A role, with the roles, plugins and node programs that it uses."""
        role = self.root / 'roles' / name
        data = {
            path: self.load(path) for part in ('tasks', 'handlers', 'defaults', 'vars') for path in _files(role / part)
        }
        found = {self._name(path): json.dumps(content, default=str) for path, content in data.items()}
        found.update({self._name(path): _template(path) for path in _files(role / 'templates')})
        found.update(self._plugins(found.values()))
        found.update(self._copied(role / 'files'))
        for program in self.programs(name):
            found[f'node/bin/{program}'] = project.checksum(project.code_of(program, self._node_files))
            library = self.root / 'roles/node_library/defaults/main.yml'
            found[self._name(library)] = json.dumps(self.load(library))
        if name == 'monitoring':
            found['docs/runbooks.md'] = (self.root / 'docs/runbooks.md').read_text(encoding='utf-8')
        used = [*_arguments(list(data.values()), 'role'), *load(role / 'meta/main.yml').get('dependencies', [])]
        for other in {role_name(entry) for entry in used} - {name}:
            found.update(self.of_role(other))
        return found

    @functools.cached_property
    def _node_files(self) -> project.Files:
        return project.read(self.root / 'node')

    def programs(self, name: str) -> set[str]:
        """The node programs that a role's deploy tasks name, directly or through the role's vars."""
        role = self.root / 'roles' / name
        variables = self.load(role / 'vars/main.yml')
        tasks = [self.load(path) for path in _files(role / 'tasks')]
        pending = [arguments.get('programs', []) for arguments in _values(tasks, ('mail.ha.deploy',))]
        words: set[str] = set()
        while pending:
            added = set(re.findall(r'[\w-]+', str(pending.pop()))) - words
            pending += [variables[word] for word in added if word in variables]
            words |= added
        return {word for word in words if f'bin/{word}' in self._node_files}

    def of_plays(self, plays: list[dict[str, Any]]) -> dict[str, str]:
        """Plays with the task files and plugins that they use, but without the roles that they apply."""
        found = {'plays': json.dumps(plays, default=str)}
        pending = [(self.root / 'playbooks', plays)]
        for entry in (entry for play in plays for entry in play.get('roles', [])):
            path = self.root / 'playbooks/roles' / role_name(entry) / 'tasks/main.yml'
            found[self._name(path)] = json.dumps(self.load(path))
        while pending:
            directory, content = pending.pop()
            paths = [
                directory / (entry if isinstance(entry, str) else entry['file'])
                for entry in _arguments(content, 'tasks')
            ]
            paths += [
                self.root / 'roles' / role_name(entry) / 'tasks' / entry.get('tasks_from', 'main')
                for entry in _arguments(content, 'role')
            ]
            for path in (path.with_suffix('.yml') for path in paths):
                if self._name(path) not in found:
                    tasks = self.load(path)
                    found[self._name(path)] = json.dumps(tasks, default=str)
                    pending.append((path.parent, tasks))
        return {**found, **self._plugins(found.values())}

    def _name(self, path: pathlib.Path) -> str:
        return path.relative_to(self.root).as_posix()

    def _copied(self, directory: pathlib.Path) -> dict[str, str]:
        """Files that reach the node as they are, so that their comments count too."""
        return {self._name(path): hashlib.sha256(path.read_bytes()).hexdigest() for path in _files(directory)}

    @functools.cached_property
    def _jinja_plugins(self) -> dict[pathlib.Path, set[str]]:
        """Each file of filters or tests with its quoted words, among which are the names that it offers."""
        return {
            path: set(re.findall(r'''["'](\w+)["']''', path.read_text(encoding='utf-8')))
            for kind in ('filter', 'test')
            for path in (self.root / 'plugins' / kind).glob('[!.]*.py')
        }

    def _plugins(self, texts: Iterable[str]) -> dict[str, str]:
        """The plugins that the texts name, and all that these import from the collection."""
        names = {name for text in texts for name in _PLUGIN_NAME.findall(text)}
        pending = [
            self.root / f'plugins/{kind}/{name}.py' for kind in ('modules', 'action', 'lookup') for name in names
        ]
        pending += [path for path, offered in self._jinja_plugins.items() if offered & names]
        found: dict[str, str] = {}
        while pending:
            path = pending.pop()
            if path.is_file() and self._name(path) not in found:
                found[self._name(path)], imports = self._python(path)
                pending += [self.root / f'{module}{end}' for module in imports for end in ('.py', '/__init__.py')]
        return found


def role_name(entry: str | dict[str, Any]) -> str:
    """The short name of the role in an entry of ``roles`` or ``dependencies``, or in the arguments of an include."""
    return str(entry if isinstance(entry, str) else entry.get('role') or entry['name']).removeprefix('mail.ha.')


def _files(directory: pathlib.Path) -> list[pathlib.Path]:
    return [
        path
        for path in directory.rglob('*')
        if not _NOT_SOURCE.search(path.relative_to(directory).as_posix()) and path.is_file()
    ]


def _arguments(content: Any, kind: str) -> Iterator[Any]:
    """The arguments of every include_KIND and import_KIND."""
    return _values(content, (f'include_{kind}', f'import_{kind}'))


def _values(content: Any, key_endings: tuple[str, ...]) -> Iterator[Any]:
    if isinstance(content, dict):
        yield from (value for key, value in content.items() if str(key).endswith(key_endings))
        content = list(content.values())
    if isinstance(content, list):
        for item in content:
            yield from _values(item, key_endings)


def _template(path: pathlib.Path) -> str:
    """A template without Jinja's comments. Other comments are written to the node."""
    text = path.read_text(encoding='utf-8')
    if '{#' not in text or text.startswith('#jinja2:'):
        return text
    tokens = jinja2.Environment(trim_blocks=True, keep_trailing_newline=True).lex(text)
    return ''.join(value for _line, kind, value in tokens if not kind.startswith('comment'))


def _python(path: pathlib.Path) -> tuple[str, list[str]]:
    """The code without comments and documentation, and the paths, without suffix, of what it may import from us.

    Text rather than a syntax tree or tokens, which differ between the Pythons of a workstation and of AWX.
    """
    text = path.read_text(encoding='utf-8')
    lines, imports = text.split('\n'), []
    in_strings: set[int] = set()
    for token in tokenize.generate_tokens(io.StringIO(text).readline):
        if token.type == tokenize.COMMENT:
            lines[token.start[0] - 1] = token.line[: token.start[1]].rstrip()
    documentation: set[int] = set()
    for node in ast.walk(ast.parse(text)):
        if isinstance(node, ast.ImportFrom):
            imports += [str(node.module), *(f'{node.module}.{alias.name}' for alias in node.names)]
        elif isinstance(node, ast.Import):
            imports += [alias.name for alias in node.names]
        elif isinstance(node, (ast.Constant, ast.JoinedStr)):
            in_strings.update(_line_numbers(node))
        elif isinstance(node, ast.stmt) and _is_documentation(node):
            documentation.update(_line_numbers(node))
    code = [
        line for number, line in enumerate(lines, 1) if number not in documentation and (line or number in in_strings)
    ]
    ours = [name.removeprefix(_PACKAGE).replace('.', '/') for name in imports if name.startswith(_PACKAGE)]
    return '\n'.join(code), ours


def _line_numbers(node: ast.stmt | ast.expr) -> range:
    return range(node.lineno, (node.end_lineno or node.lineno) + 1)


def _is_documentation(node: ast.stmt) -> bool:
    if isinstance(node, ast.Assign):
        return getattr(node.targets[0], 'id', '') in _DOCUMENTATION
    return isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant) and isinstance(node.value.value, str)
