# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What one role has installed on this node, and what an interrupted run has left to do."""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._deploy import files
from ansible_collections.mail.ha.plugins.module_utils._operations import node_record

DIRECTORY = Path('/var/lib/ha-mail-deploy')
DAEMON_RELOAD = 'daemon-reload'


@dataclasses.dataclass
class Record:
    """The entries of all deploy tasks of a role, without file contents."""

    packages: list[str] = dataclasses.field(default_factory=list)
    groups: list[dict[str, Any]] = dataclasses.field(default_factory=list)
    users: list[dict[str, Any]] = dataclasses.field(default_factory=list)
    probes: list[str] = dataclasses.field(default_factory=list)
    programs: dict[str, str] = dataclasses.field(default_factory=dict)
    files: dict[str, dict[str, Any]] = dataclasses.field(default_factory=dict)
    units: dict[str, dict[str, Any]] = dataclasses.field(default_factory=dict)
    # Pattern: its fingerprint when the role was complete.
    watch: dict[str, Any] = dataclasses.field(default_factory=dict)
    # What the role had written before drift.begin removed its entries.
    former_paths: list[str] = dataclasses.field(default_factory=list)
    # From units.due_after, and DAEMON_RELOAD.
    due: dict[str, float] = dataclasses.field(default_factory=dict)
    # The checksum of the inputs with which site.yml has completed the role. Any other change clears it.
    completed: str = ''
    # The same checksum, kept until the next complete run or a rollback.
    last_inputs: str = ''
    # The checksum of each setting that all nodes must share, from when the role was last up to date.
    shared: dict[str, str] = dataclasses.field(default_factory=dict)

    def written_paths(self) -> list[str]:
        """The paths that the role is known to write."""
        watched = (found[0] for all_found in self.watch.values() for found in all_found or [])
        return sorted({*self.files, *watched, *self.former_paths})

    def add(self, request: Mapping[str, Any]) -> None:
        """Add the entries of one task."""
        for kind in ('packages', 'groups', 'users', 'probes'):
            recorded = getattr(self, kind)
            recorded += [entry for entry in request[kind] if entry not in recorded]
        self.programs.update(request['programs'])
        self.files.update({entry['path']: {key: entry[key] for key in files.COMPARED} for entry in request['files']})
        self.watch = dict.fromkeys(request['watch']) | self.watch
        for entry in request['units']:
            unit = self.units.setdefault(entry['name'], dict(entry))
            unit.update({key: entry[key] for key in ('state', 'enabled') if entry[key] not in (None, 'unmanaged')})
            for key in ('restart_on', 'reload_on', 'restart_handler', 'reload_handler'):
                unit[key] = sorted({*unit[key], *entry[key]})


def read(path: Path) -> Record:
    """An empty record if the file is missing or damaged, so that the role is applied."""
    try:
        data, empty = {'former_paths': [], 'last_inputs': '', 'shared': {}, **node_record.read(path)}, vars(Record())
    except (OSError, ValueError):
        return Record()
    valid = data.keys() == empty.keys() and all(isinstance(data[key], type(empty[key])) for key in empty)
    return Record(**data) if valid else Record()


def write(path: Path, record: Record) -> None:
    """Only its owner may read the record, because it holds checksums of secrets."""
    if record != read(path):
        path.parent.mkdir(0o700, exist_ok=True)
        node_record.write(path, vars(record), 0o600)
