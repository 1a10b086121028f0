# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Saves what a role replaces during a staged rollout, and puts it back."""

from __future__ import annotations

import base64
import contextlib
import dataclasses
import difflib
import hashlib
import os
import stat
import time
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._deploy import commands, files, units
from ansible_collections.mail.ha.plugins.module_utils._operations import node_record
from ansible_collections.mail.ha.plugins.module_utils._operations.unit import RUNNING

_SUFFIX = '.previous'
_NO_OPTIONS = dict.fromkeys((*files.COMPARED, 'data', 'validate', 'secret', 'purge', 'prune'))


@dataclasses.dataclass
class Previous:
    """The state before a role's first change. It holds secrets, and is deleted when the rollout ends."""

    started_at: float = dataclasses.field(default_factory=time.time)
    # Entries for files.apply, in the order of their changes.
    files: list[dict[str, Any]] = dataclasses.field(default_factory=list)
    # Name: `running`, `enabled` and `loaded` before the role, and its `restart_on` and `reload_on`.
    units: dict[str, dict[str, Any]] = dataclasses.field(default_factory=dict)
    # The node has passed its check. An upgrade keeps the files until the node has passed it in service too.
    passed: bool = False


def path_for(record_path: Path) -> Path:
    """Where the previous state of a record's role is saved."""
    return record_path.with_suffix(_SUFFIX)


def saved_roles(directory: Path) -> list[str]:
    """The roles that have a previous state, the last one applied first."""
    found = {path.stem: read(path) for path in directory.glob(f'*{_SUFFIX}')}
    return sorted(found, key=lambda role: found[role].started_at, reverse=True)


def read(path: Path) -> Previous:
    """An empty state if nothing is saved."""
    try:
        return Previous(**node_record.read(path))
    except FileNotFoundError:
        return Previous()
    except (TypeError, ValueError):
        raise commands.DeployError(f'{path} is damaged, expected files to restore. Delete it.') from None


def write(path: Path, previous: Previous) -> None:
    """Durably, before the change that it undoes."""
    path.parent.mkdir(0o700, exist_ok=True)
    node_record.write(path, vars(previous), 0o600)


def save(
    path: Path, changing: Iterable[files.Entry], entries: Iterable[units.Entry], status: Mapping[str, units.Status]
) -> None:
    """Add the files that one task is about to change, and its units. The first state of each is kept."""
    previous = read(path)
    before = repr(previous)
    for entry in changing:
        for name in (entry['path'], *files.strays(entry)):
            if all(name != saved['path'] for saved in previous.files) and (saved := _present(Path(name), entry)):
                previous.files.append(saved)
                previous.passed = False
    for entry in entries:
        found = status[entry['name']]
        state = {'running': found.active in RUNNING, 'enabled': found.enablement == 'enabled'}
        unit = previous.units.setdefault(entry['name'], {**state, 'loaded': found.load != 'not-found'})
        for key in ('restart_on', 'reload_on'):
            unit[key] = sorted({*unit.get(key, []), *entry[key]})
    if repr(previous) != before:
        write(path, previous)


def _present(path: Path, wanted: files.Entry) -> dict[str, Any] | None:
    """An entry that describes the path as it is; None for what a rollback must leave alone."""
    own = str(path) == wanted['path']
    # A daemon writes to such a file, so an older copy would lose data.
    has_data = own and wanted['kind'] == 'file' and not wanted['checksum']
    entry = {**_NO_OPTIONS, 'path': str(path), 'secret': wanted['secret'] if own else True}
    if not os.path.lexists(path):
        return None if has_data else {**entry, 'kind': 'absent'}
    if path.is_symlink() and not (own and wanted['kind'] == 'directory'):
        return {**entry, 'kind': 'link', 'link': os.readlink(path)}
    status = path.stat()
    entry.update(owner=str(status.st_uid), group=str(status.st_gid), mode=f'{stat.S_IMODE(status.st_mode):04o}')
    if path.is_dir():
        return {**entry, 'kind': 'directory'}
    if not path.is_file():
        return None
    if not has_data:
        content = path.read_bytes()
        entry.update(data=base64.b64encode(content).decode(), checksum=hashlib.sha256(content).hexdigest())
    return {**entry, 'kind': 'file'}


def difference(previous: Previous) -> str:
    """A unified diff from the previous files to the present ones, without secrets."""
    lines: list[str] = []
    for entry in previous.files:
        now = _present(Path(entry['path']), {**entry, 'checksum': entry['checksum'] or entry['kind'] != 'file'})
        old, new = (_text(side, entry, now or entry) for side in (entry, now or entry))
        if entry['checksum'] != (now or entry)['checksum'] and old == new:
            new = ['(other content)']
        lines += difflib.unified_diff(old, new, entry['path'], entry['path'], n=1, lineterm='')
    return '\n'.join(lines)


def _text(entry: files.Entry, *sides: files.Entry) -> list[str]:
    if entry['kind'] == 'absent':
        return []
    if entry['kind'] == 'link':
        return [f'link to {entry["link"]}']
    attributes = f'{entry["kind"]} of {entry["owner"]}:{entry["group"]}, mode {entry["mode"]}'
    public = all(int(side['mode'], 8) & stat.S_IROTH for side in sides if side['mode'])
    content = base64.b64decode(entry['data'] or '')
    if entry['secret'] or (entry['secret'] is None and not public) or b'\0' in content:
        return [attributes, '(not shown)']
    return [attributes, *content.decode(errors='replace').splitlines()]


def restore(previous: Previous) -> list[str]:
    """Put the files back, and have the units read them. Returns the commands that failed; the others still ran."""
    errors: list[str] = []

    def run(verb: str, *names: str) -> None:
        try:
            units.execute(verb, names)
        except commands.DeployError as error:
            errors.append(str(error))

    # While their unit files exist.
    status = units.read(previous.units)
    for name, unit in previous.units.items():
        if not unit['loaded'] and status[name].load != 'not-found':
            run('disable', name)
            run('stop', name)
    for entry in reversed(previous.files):
        _restore_file(entry)
    paths = [entry['path'] for entry in previous.files]
    if any(path.startswith('/etc/systemd/system/') for path in paths):
        run('daemon-reload')
    for name, unit in previous.units.items():
        for verb in _verbs(unit, units.read([name])[name], paths):
            run(verb, name)
    return errors


def _restore_file(entry: files.Entry) -> None:
    path = Path(entry['path'])
    if entry['kind'] == 'absent' and path.is_dir() and not path.is_symlink():
        # It stays if anything else has written to it.
        with contextlib.suppress(OSError):
            path.rmdir()
    elif entry['kind'] != 'file' or entry['checksum'] or path.is_file():
        files.apply(entry)


def _verbs(unit: Mapping[str, Any], status: units.Status, paths: list[str]) -> list[str]:
    verbs = ['enable'] if unit['enabled'] and status.enablement == 'disabled' else []
    if status.active not in (*RUNNING, 'activating'):
        return [*verbs, 'reset-failed', 'start'] if unit['running'] else verbs
    # A unit that keeps restarting cannot be reloaded.
    if units.matches(paths, unit['restart_on'] + (unit['reload_on'] if status.active == 'activating' else [])):
        return [*verbs, 'restart']
    return [*verbs, 'reload'] if units.matches(paths, unit['reload_on']) else verbs
