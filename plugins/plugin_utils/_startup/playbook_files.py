# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the files of playbooks declare. Ansible itself parses a playbook only after the previous one has run."""

from __future__ import annotations

import dataclasses
import functools
import pathlib
import re
from collections.abc import Iterator, Mapping
from typing import Any

import yaml
from ansible.module_utils.common.yaml import yaml_load

from ansible_collections.mail.ha.plugins.plugin_utils._startup import installation

_SECTIONS = ('pre_tasks', 'roles', 'tasks', 'post_tasks', 'block')
_EXPRESSION_KEYS = ('when', 'that', 'var', 'until', 'failed_when', 'changed_when')
_READS_FILES = re.compile(r'\b(roles|vars_files|template|(include|import)_(role|tasks|vars))\b')


@dataclasses.dataclass(frozen=True)
class Step:
    """A task or a role, with its play's host pattern and all tags that apply to it."""

    hosts: str
    tags: frozenset[str]


@dataclasses.dataclass
class Playbook:
    """An argument of ansible-playbook: one of our playbooks, or a site's, which may import ours."""

    names: list[str] = dataclasses.field(default_factory=list)  # ours, without those that they import
    options: dict[str, dict[str, Any]] = dataclasses.field(default_factory=dict)
    steps: list[Step] = dataclasses.field(default_factory=list)
    own_variables: set[str] = dataclasses.field(default_factory=set)
    has_own_plays: bool = False
    has_unread_files: bool = False


@functools.cache
def _load(path: pathlib.Path) -> Any:
    return yaml_load(path.read_bytes())


def rules() -> dict[str, Any]:
    """The content of playbooks/meta/command_line.yml."""
    return dict(_load(installation.PLAYBOOKS / 'meta/command_line.yml'))


def declared_options(name: str) -> dict[str, dict[str, Any]]:
    """``{option: argument spec}`` of one of our playbooks."""
    specs = _load(installation.PLAYBOOKS / 'meta/argument_specs.yml')['argument_specs']
    listed = rules()['options'].get(name, [])
    options = {option: {'type': 'bool' if option in rules()['booleans'] else 'raw'} for option in listed}
    return {**specs.get(name, {}).get('options', {}), **options}


def read(argument: str) -> Playbook:
    """Read a playbook, given by its path or as mail.ha.NAME, and those that it imports."""
    playbook = Playbook()
    _add(playbook, _path(argument, pathlib.Path.cwd()), frozenset(), ())
    return playbook


def _path(argument: str, directory: pathlib.Path) -> pathlib.Path:
    if argument.startswith(installation.PREFIX):
        return installation.PLAYBOOKS / f'{installation.playbook_name(argument)}.yml'
    return (directory / argument).resolve()


def _plays(path: pathlib.Path) -> list[dict[str, Any]]:
    """Nothing for what only Ansible can read: vaults, templated paths, pipes and other collections' playbooks."""
    try:
        content = _load(path) if path.is_file() else None
    except (OSError, yaml.YAMLError):
        return []
    return [play for play in content if isinstance(play, dict)] if isinstance(content, list) else []


def _add(playbook: Playbook, path: pathlib.Path, tags: frozenset[str], parents: tuple[pathlib.Path, ...]) -> None:
    plays = [] if path in parents else _plays(path)
    is_ours = path.parent == installation.PLAYBOOKS
    if not plays:
        playbook.has_own_plays = playbook.has_unread_files = True
    elif is_ours:
        name = installation.playbook_name(str(path))
        playbook.options = declared_options(name) | playbook.options
        if not parents or parents[-1].parent != installation.PLAYBOOKS:
            playbook.names.append(name)
    else:
        playbook.own_variables.update(variables_in(plays))
    for play in plays:
        if imported := next((value for key, value in play.items() if str(key).endswith('import_playbook')), None):
            _add(playbook, _path(str(imported), path.parent), tags | _tags(play), (*parents, path))
        elif is_ours:
            playbook.steps += _steps(play, play['hosts'], tags)
        else:
            playbook.has_own_plays = True
            playbook.has_unread_files |= bool(_READS_FILES.search(str(play)))


def _tags(entry: Mapping[str, Any]) -> frozenset[str]:
    tags = entry.get('tags') or []
    return frozenset(str(tag).strip() for tag in (tags if isinstance(tags, list) else str(tags).split(',')))


def _steps(entry: Any, hosts: str, inherited: frozenset[str]) -> Iterator[Step]:
    entry = entry if isinstance(entry, dict) else {}
    tags = inherited | _tags(entry)
    children = [child for section in _SECTIONS for child in entry.get(section, [])]
    for child in children:
        yield from _steps(child, hosts, tags)
    # Only guards compute their tags, to run in any case.
    if not children and not any('{{' in tag for tag in tags):
        yield Step(hosts, tags)


def variables_in(data: Any, is_expression: bool = False) -> Iterator[str]:
    """The names that the templates and conditions in YAML data may read."""
    if isinstance(data, Mapping):
        for key, value in data.items():
            yield from variables_in(value, key in _EXPRESSION_KEYS)
    elif isinstance(data, list):
        for value in data:
            yield from variables_in(value, is_expression)
    elif isinstance(data, str):
        for expression in [data] if is_expression else re.findall(r'(?s)\{[{%](.*?)[%}]\}', data):
            yield from re.findall(r'(?<![.\w])\w+\b(?!=[^=])', re.sub(r""""[^"]*"|'[^']*\'""", '', expression))
