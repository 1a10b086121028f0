# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The files of an inventory: which of them Ansible reads, and what is wrong with them as such."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Iterator
from typing import Any

from ansible import constants
from ansible.errors import AnsibleError

from ansible_collections.mail.ha.plugins.plugin_utils import secret_files
from ansible_collections.mail.ha.plugins.plugin_utils._inventory import places as inventory_places
from ansible_collections.mail.ha.plugins.plugin_utils._inventory import text as inventory_text
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import (
    ERROR,
    WARNING,
    finding,
    finding_from_sentence,
    nearest,
)
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.origin import near, place, same
from ansible_collections.mail.ha.plugins.plugin_utils._startup.ansible_internals import Inventory, is_ignored
from ansible_collections.mail.ha.plugins.plugin_utils._startup.preflight import INVENTORY_FILE

_DIRECTORIES = {'group': 'group_vars', 'host': 'host_vars'}
_YAML = ('.yml', '.yaml')
# As Windows saves them, which hides the end of a name.
_ALMOST_YAML = re.compile(r'\.ya?ml(\.txt)?$', re.IGNORECASE)


def check_texts(sources: Iterable[str]) -> list[dict[str, Any]]:
    """Check what is written in the files, for of what Ansible cannot read it names neither file nor line, or reads it as something else."""
    sources = list(sources)
    result = [
        finding(f'-i {near(source)}', 'there is no such file or directory', 'an inventory', 'correct the path')
        for source in sources
        if ',' not in source and not os.path.exists(source)
    ]
    for path in _hosts_files(sources):
        ending = os.path.splitext(path)[1]
        if ending in _YAML:
            result += _check(path, inventory_text.check_hosts)
        elif (
            path not in sources
            and ending not in ('.json', '.toml')
            and not _ALMOST_YAML.search(path)
            and not os.access(path, os.X_OK)
        ):
            result += _check(path, inventory_text.check_other)
    for directory in _directories(sources):
        result += _check_names(directory)
        for name in _DIRECTORIES.values():
            for path in _variable_files(os.path.join(directory, name)):
                result += _check(path, inventory_text.check_variables)
    return result


def check_given(words: Iterable[str]) -> list[dict[str, Any]]:
    """Check what is given with -e: a file, or variables in YAML or JSON."""
    result = []
    for word in words:
        if word.startswith('@'):
            result += _check(os.path.expanduser(word[1:]), inventory_text.check_variables)
        elif word.startswith('{'):
            result += inventory_text.check_variables('-e', word.encode())
    return result


def check_places(inventory: Inventory) -> list[dict[str, Any]]:
    """Check what stands where; see inventory_places."""
    unread: list[dict[str, str]] = []
    twice: list[dict[str, Any]] = []
    loader = inventory.loader
    names = {'group': inventory.manager.groups, 'host': inventory.manager.hosts}
    tops = [
        (kind, os.path.join(directory, folder))
        for directory in _directories(inventory.sources)
        for kind, folder in _DIRECTORIES.items()
    ]
    for kind, top in tops:
        read = {name: loader.find_vars_files(top, name) for name in names[kind]} if os.path.isdir(top) else {}
        unread += _unread(kind, top, read)
        for name, paths in read.items():
            twice += _twice(
                [names[kind][name].vars]
                + [loader.load_from_file(path, unsafe=True, trusted_as_template=True) for path in paths]
            )
    described = {
        near(path): inventory_text.described_hosts(secret_files.decrypted(path))
        for source in inventory.sources
        if os.path.isdir(source)
        for path in _hosts_files([source])
        if path.endswith(_YAML)
    }
    return (
        inventory_places.check_unread(unread, names)
        + inventory_places.check_twice(twice)
        + inventory_places.check_copies(described)
    )


def _unread(kind: str, top: str, read: dict[str, list[str]]) -> Iterator[dict[str, str]]:
    """Files below ``top`` that are read for nobody."""
    for path in sorted(set(_variable_files(top)).difference(*read.values())):
        first = os.path.relpath(path, top).split(os.sep)[0]
        name = first if os.path.isdir(os.path.join(top, first)) else os.path.splitext(first)[0]
        yield {
            'file': near(path),
            'kind': kind,
            'name': name,
            'instead': near(os.path.commonpath(read[name])) if read.get(name) else '',
        }


def _hosts_files(sources: Iterable[str]) -> Iterator[str]:
    """Files that Ansible reads as hosts."""
    for source in sources:
        if os.path.isdir(source):
            yield from _hosts_files(
                os.path.join(source, name) for name in sorted(os.listdir(source)) if not is_ignored(name)
            )
        elif os.path.isfile(source) and os.path.basename(source) != INVENTORY_FILE:
            yield source


def _directories(sources: Iterable[str]) -> list[str]:
    """Where group_vars and host_vars lie."""
    paths = [
        source if os.path.isdir(source) else os.path.dirname(source) for source in sources if os.path.exists(source)
    ]
    return list(dict.fromkeys(os.path.realpath(path) for path in paths))


def _variable_files(directory: str) -> Iterator[str]:
    """Files of variables that Ansible would read for a group or host of their name."""
    for name in sorted(os.listdir(directory)) if os.path.isdir(directory) else []:
        path, ending = os.path.join(directory, name), os.path.splitext(name)[1]
        if name.startswith('.') or name.endswith('~'):
            continue
        if os.path.isdir(path) and not ending:
            yield from _variable_files(path)
        elif os.path.isfile(path) and (not ending or ending in constants.YAML_FILENAME_EXTENSIONS):
            yield path


def _check(path: str, check: Any) -> list[dict[str, Any]]:
    try:
        return check(near(path), secret_files.decrypted(path))
    except AnsibleError as error:
        return [finding_from_sentence(near(path), str(error))]


def _check_names(directory: str) -> list[dict[str, Any]]:
    """Find folders and files that were meant to be read."""
    result = []
    paths = [os.path.join(directory, name) for name in sorted(os.listdir(directory))]
    for kind in _DIRECTORIES.values():
        paths += [
            os.path.join(folder, name)
            for folder, _folders, files in os.walk(os.path.join(directory, kind))
            for name in files
        ]
    for path in paths:
        name = os.path.basename(path)
        meant = nearest(name, _DIRECTORIES.values())
        if os.path.isdir(path) and meant not in ('', name):
            result.append(
                finding(near(path), 'Ansible takes what is in this folder for hosts', meant, f'rename it to {meant}')
            )
        elif os.path.isfile(path) and _ALMOST_YAML.search(name) and not name.endswith(_YAML):
            result.append(
                finding(
                    near(path),
                    'Ansible does not read it, because of the end of its name',
                    '.yml',
                    'rename it',
                    severity=WARNING if name.lower().endswith('.txt') else ERROR,
                )
            )
    return result


def _twice(layers: Iterable[Any]) -> Iterator[dict[str, Any]]:
    """Variables that have different values in several of ``layers``, the last of which counts."""
    found: dict[str, list[tuple[str, Any]]] = {}
    for layer in layers:
        for name, value in layer.items() if isinstance(layer, dict) else []:
            found.setdefault(str(name), []).append((place(name, value) or 'the inventory', value))
    for name, places in found.items():
        if any(not same(value, places[-1][1]) for _place, value in places[:-1]):
            yield {'variable': name, 'places': [where for where, _value in places]}
