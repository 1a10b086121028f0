# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The part of the configuration checksums that is the same for all nodes: the plays and roles of site.yml."""

from __future__ import annotations

import fcntl
import hashlib
import json
import pathlib
from collections.abc import Callable
from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._operations.configuration_sources import Sources, load


def site_plays(root: pathlib.Path) -> list[dict[str, Any]]:
    """The plays of site.yml and of its internal playbooks."""
    plays: list[dict[str, Any]] = []
    for play in load(root / 'playbooks/site.yml'):
        imported = play.get('ansible.builtin.import_playbook', '')
        plays += load(root / 'playbooks' / imported) if imported.startswith('_') else [play]
    return [play for play in plays if 'hosts' in play]


def build(root: pathlib.Path) -> dict[str, Any]:
    """JSON data: `plays` with their hosts, roles and checksum, and `roles` with checksum, options and defaults."""
    sources = Sources(root)
    plays = [
        {
            'hosts': play['hosts'],
            'checksum': _checksum(sources.of_plays([play])),
            'roles': [
                {'name': entry['apply_role'], 'tags': entry['tags'], 'when': entry.get('apply_when', 'true')}
                for entry in play.get('roles', [])
                if 'apply_role' in entry
            ],
        }
        for play in site_plays(root)
    ]
    return {
        'plays': plays,
        'roles': {entry['name']: _role(sources, entry['name']) for play in plays for entry in play['roles']},
    }


def cached(root: pathlib.Path, run_directory: pathlib.Path) -> dict[str, Any]:
    """Build the index once for each run. A file that is edited during the run is then outdated in the next one."""
    return dict(json.loads(once(run_directory / 'ha-mail-sources', lambda: json.dumps(build(root), default=str))))


def once(path: pathlib.Path, calculate: Callable[[], str]) -> str:
    """The text that the first of Ansible's worker processes has calculated."""
    with path.open('a+', encoding='utf-8') as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        file.seek(0)
        if not (text := file.read()):
            text = calculate()
            file.write(text)
    return text


def _checksum(files: dict[str, str]) -> str:
    return hashlib.sha256(json.dumps(files, sort_keys=True).encode()).hexdigest()


def _role(sources: Sources, name: str) -> dict[str, Any]:
    files = sources.of_role(name)
    role: dict[str, Any] = {'checksum': _checksum(files), 'options': [], 'defaults': {}}
    for used in sorted({path.split('/')[1] for path in files if path.startswith('roles/')}):
        directory = sources.root / 'roles' / used
        role['options'] += sources.load(directory / 'meta/argument_specs.yml')['argument_specs']['main']['options']
        role['defaults'].update(sources.load(directory / 'defaults/main.yml'))
    return role
