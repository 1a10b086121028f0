# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Turns the options of a deploy task into the request for the node: one entry for each path and each unit."""

from __future__ import annotations

import base64
import collections
import hashlib
import posixpath
import re
import shlex
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._deploy import arguments, files, programs
from ansible_collections.mail.ha.plugins.module_utils._deploy.commands import DeployError

Entry = dict[str, Any]

_ITEM = re.compile(r'\{item(?:\.(\w+))?\}')
_UNIT_NAME = re.compile(r'[\w:.\\-]+(@[\w:.\\-]+)?\.(service|socket|timer|path|mount|automount|target|slice|swap)')
_SENT = (*files.COMPARED, 'data', 'validate', 'secret', 'purge', 'prune', 'notify')
_SENT_FOR_REMOVAL = ('path', 'purge', 'prune', 'notify')


def build(options: Mapping[str, Any], content_of: Callable[[Entry], bytes]) -> dict[str, Any]:
    """The request, with `programs` still as names. `content_of` reads the `template` or `src` of an entry."""
    paths = [_file(single) for entry in options['files'] if entry['when'] for single in _expand(entry)]
    units = [_unit(entry, name) for entry in options['units'] if entry['when'] for name in entry['name']]
    for names in ([entry['path'] for entry in paths], [entry['name'] for entry in units]):
        if repeated := [name for name, count in collections.Counter(names).items() if count > 1]:
            raise DeployError(f'{repeated[0]}: found two entries, expected one. Merge them.')
    for pattern in filter(None, [*options['watch'], options['removes']]):
        _check_path(pattern)
    request = {kind: options[kind] for kind in ('packages', 'programs', 'watch', 'probes')}
    request.update({kind: [entry for entry in options[kind] if entry['when']] for kind in ('groups', 'users')})
    if options['state'] == 'absent':
        return {**{kind: [] for kind in request}, **_removal(paths, units, options)}
    for entry in paths:
        if entry['only'] is not None:
            siblings = (posixpath.split(other['path']) for other in paths)
            entry['only'] = [*entry['only'], *(name for directory, name in siblings if directory == entry['path'])]
        if entry['kind'] == 'file' and any(entry[source] is not None for source in arguments.SOURCES):
            content = content_of(entry) if entry['content'] is None else str(entry['content']).encode()
            entry['data'] = base64.b64encode(content).decode()
            entry['checksum'] = hashlib.sha256(content).hexdigest() if entry['force'] else None
    return {
        **request,
        'files': [{key: entry[key] for key in _SENT} for entry in paths],
        'units': units,
        'removes': None,
    }


def _removal(paths: list[Entry], units: list[Entry], options: Mapping[str, Any]) -> dict[str, Any]:
    removed = [
        entry for entry in reversed(paths) if not entry['keep'] and (entry['kind'] != 'directory' or entry['purge'])
    ]
    for kept_path in (entry['path'] for entry in paths if entry['keep']):
        if any(entry['purge'] and kept_path.startswith(entry['path'] + '/') for entry in removed):
            raise DeployError(f'{kept_path}: found keep inside a directory with purge, expected only one of them.')
    removed += [{'path': str(programs.ROOT / name), 'purge': False, 'notify': []} for name in options['programs']]
    # The next run finishes an interrupted removal only while this path exists.
    removed.sort(key=lambda entry: f'{options["removes"]}/'.startswith(entry['path'] + '/'))
    stopped, kept = {'state': 'stopped', 'enabled': False}, {'state': 'unmanaged', 'enabled': None}
    return {
        'files': [
            {**dict.fromkeys(_SENT), 'kind': 'absent', **{key: entry.get(key) for key in _SENT_FOR_REMOVAL}}
            for entry in removed
        ],
        'units': [{**entry, **(kept if entry['keep'] else stopped)} for entry in units],
        'removes': options['removes'],
    }


def _texts(entry: Entry, key: str, item: Any) -> list[str]:
    """An option that is a text or a list of texts, with the placeholders for an item of `each` filled in."""

    def value(match: re.Match[str]) -> str:
        if match[1] and not (isinstance(item, Mapping) and match[1] in item):
            raise DeployError(f'{entry["path"]}: found an item of each without {match[1]}, expected it in all items.')
        text = item[match[1]] if match[1] else item
        if text in (None, ''):
            raise DeployError(f'{entry["path"]}: found an empty item in each, expected a name.')
        return str(text)

    texts = entry[key] if isinstance(entry[key], list) else [entry[key]]
    if not all(isinstance(text, str) and text for text in texts):
        raise DeployError(f'{key}: found {entry[key]!r}, expected a file name or a list of file names.')
    return list(texts) if entry['each'] is None else [_ITEM.sub(value, text) for text in texts]


def _expand(entry: Entry) -> Iterator[Entry]:
    source = next((key for key in ('template', 'src') if entry[key] is not None), None)
    for item in [None] if entry['each'] is None else entry['each']:
        for path in _texts(entry, 'path', item):
            if source is None:
                yield {**entry, 'path': path.removesuffix('/')}
                continue
            for name in _texts(entry, source, item):
                base = posixpath.basename(name.removesuffix('.j2') if source == 'template' else name)
                yield {**entry, 'path': path + base if path.endswith('/') else path, source: name, 'item': item}


def _check_path(path: str) -> None:
    if not path.startswith('/') or not path.strip('/') or '\0' in path or {'.', '..'} & set(path.split('/')):
        raise DeployError(f'Found the path {path!r}, expected an absolute one below /, without "." and "..".')


def _file(entry: Entry) -> Entry:
    _check_path(entry['path'])
    path = '/' + '/'.join(filter(None, entry['path'].split('/')))
    kind = entry['state'] if entry['state'] != 'present' else 'file' if entry['link'] is None else 'link'
    mode = entry['mode'] if entry['mode'] is not None else '0755' if kind == 'directory' else '0644'
    if not isinstance(mode, str) or not re.fullmatch('0?[0-7]{3,4}', mode):
        raise DeployError(f"{path}: found the mode {mode!r}, expected octal digits in quotes, such as '0640'.")
    if kind == 'directory' and any(entry[source] is not None for source in arguments.SOURCES):
        raise DeployError(f'{path}: found one of {", ".join(arguments.SOURCES)}, expected none for a directory.')
    if kind in ('file', 'link') and entry['only'] is not None:
        raise DeployError(f'{path}: found only, expected it with state: directory.')
    if entry['content'] is not None and not isinstance(entry['content'], (str, int)):
        raise DeployError(f'{path}: found content that is no text. Convert it, for example with to_nice_json.')
    try:
        if entry['validate'] and not any('%s' in word for word in shlex.split(entry['validate'])):
            raise DeployError(f'{path}: found no %s in validate, expected it in place of the file.')
    except ValueError as error:
        raise DeployError(f'{path}: cannot split validate into words: {error}.') from None
    return {**entry, 'path': path, 'kind': kind, 'mode': f'{int(mode, 8):04o}', 'checksum': None, 'data': None}


def _unit(entry: Entry, name: str) -> Entry:
    if not _UNIT_NAME.fullmatch(name):
        raise DeployError(f'Found the unit {name!r}, expected a full name such as postfix.service.')
    for pattern in (*entry['restart_on'], *entry['reload_on']):
        _check_path(pattern)
    enabled = {'started': True, 'stopped': False}.get(entry['state']) if entry['enabled'] is None else entry['enabled']
    return {**entry, 'name': name, 'enabled': enabled}
