# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What has to change on a node, and an order of steps in which every interruption leaves working programs."""

from __future__ import annotations

import contextlib
import dataclasses
import fcntl
import os
import shutil
import time
from collections.abc import Collection, Iterable, Iterator
from pathlib import Path

from ansible_collections.mail.ha.plugins.module_utils._node_programs import launchers, project, releases

# Before 1.0.0 these were directories beside the programs. Links keep their paths valid.
LINKED_PACKAGES = ('ha_mail', 'ha_mail_backup', 'ha_mail_journal', 'ha_mail_replicator')
# Where their modules are now. A program that uses them replaces the old directory with the link.
SUCCESSORS = {
    'ha_mail_backup': 'ha_mail/backup/',
    'ha_mail_journal': 'ha_mail/postfix/journal/',
    'ha_mail_replicator': 'ha_mail/store/replicator/',
}
# Programs from before 1.0.0 take no lock, but import all of our modules while they start.
LEGACY_START_SECONDS = 5


@dataclasses.dataclass
class Plan:
    """The changes; programs and packages are given by name."""

    switch: bool
    write: list[str]
    # Launchers whose code changes with the switch.
    invalidate: list[str]
    remove: list[str]
    link: list[str]
    # Links that must not follow the switch, because programs from before 1.0.0 import through them.
    pin: list[str]

    def restrict(self, programs: Collection[str]) -> None:
        """Leave out what an earlier task has reported in check mode: the new version and other programs."""
        self.switch, self.remove = False, []
        self.write = [name for name in self.write if name in programs]
        self.link = [name for name in self.link if name != 'ha_mail']


@contextlib.contextmanager
def locked(root: Path) -> Iterator[None]:
    """Exclude other installations."""
    root.mkdir(parents=True, exist_ok=True)
    with open(os.open(root / '.install-lock', os.O_WRONLY | os.O_CREAT, 0o600), 'wb') as lock:
        fcntl.lockf(lock, fcntl.LOCK_EX)
        yield


def read_programs(root: Path) -> project.Files:
    """Read the files at the public paths: launchers, shell scripts, and programs from before 1.0.0."""
    return {path.name: path.read_bytes() for path in root.glob('[!.]*') if path.is_file()}


def _imported_packages(programs: Iterable[bytes]) -> set[str]:
    packages = {package.decode() for content in programs for package in project.IMPORT.findall(content)}
    return packages | {'ha_mail'} if packages else packages


def links_for(modules: Collection[str]) -> set[str]:
    """The linked packages that belong to these files."""
    places = {'ha_mail': 'ha_mail/', **SUCCESSORS}
    return {name for name, place in places.items() if any(path.startswith(place) for path in modules)}


def plan(root: Path, requested: list[str], old: project.Files, new: project.Files, intact: bool) -> Plan:
    """Compare a node with the wanted state; ``old`` and ``intact`` come from :func:`releases.read_current`."""
    available = {name.removeprefix('bin/') for name in new if name.startswith('bin/')}
    if unknown := sorted(set(requested) - available):
        raise releases.InstallError(f'found the programs {", ".join(unknown)}, expected names of files in node/bin')
    present = read_programs(root)
    managed = {name for name, content in present.items() if launchers.MARKER.encode() in content}
    code = {name: project.code_of(name, new) for name in sorted((managed & available).union(requested))}
    invalidate = [name for name in code if name in managed and old != new and project.code_of(name, old) != code[name]]
    write = [
        name
        for name in code
        if name in invalidate
        or present.get(name) != launchers.render(root, name, new)
        or not releases.has_mode(root / name, 0o755)
    ]

    # An old program keeps its old packages until its own role replaces it. The conversion from the dsync replicator
    # also relies on that: it recognises the replicator by a module.
    legacy = (present.keys() & available) - managed
    kept = _imported_packages(present[name] for name in legacy - code.keys())
    linked = {
        name for name in LINKED_PACKAGES if (root / name).is_symlink() and os.readlink(root / name) == f'current/{name}'
    }
    # A rollback to such a release has written its modules through the links, into the current version.
    pin = linked & _imported_packages(present[name] for name in legacy) if old and old != new else set()
    used = {'ha_mail'} | links_for({path for files in code.values() for path in files})
    link = [name for name in LINKED_PACKAGES if name in used - kept - (linked - pin)]
    return Plan(old != new or not intact, write, invalidate, sorted(managed - available), link, sorted(pin))


def apply(root: Path, changes: Plan, files: project.Files) -> None:
    """Carry out a plan."""
    if changes.switch:
        release = releases.stage(root, files)
        # After an interrupted repair the checksums alone would not show that daemons run other code.
        for name in changes.invalidate:
            launchers.write(root / name, launchers.render(root, name, files, pending=True))
        for name in changes.pin:
            releases.link(root / name, f'{os.readlink(root / "current")}/{name}')
        releases.switch(root, release)
    for name in changes.write:
        launchers.write(root / name, launchers.render(root, name, files))
    for name in changes.remove:
        (root / name).unlink()
    directories = [root / name for name in changes.link if (root / name).is_dir() and not (root / name).is_symlink()]
    if directories:
        time.sleep(LEGACY_START_SECONDS)
    for directory in directories:
        shutil.rmtree(directory)
    for name in changes.link:
        releases.link(root / name, f'current/{name}')


def diff(root: Path, changes: Plan, old: project.Files, new: project.Files) -> list[dict[str, str]]:
    """Describe a plan for --diff, before it is applied. A first installation lists its files without their text."""
    entries: list[tuple[str, bytes, bytes]] = []
    if changes.switch:
        if not old:
            entries.append(('current', b'', ''.join(f'{name}\n' for name in sorted(new)).encode()))
        elif old == new:
            entries.append(('current', b'modified bytecode, owner or permissions\n', b'reinstalled\n'))
        else:
            entries += [
                (f'current/{name}', old.get(name, b''), new.get(name, b''))
                for name in sorted(old | new)
                if old.get(name) != new.get(name)
            ]
    present = read_programs(root)
    entries += [(name, present.get(name, b''), launchers.render(root, name, new)) for name in changes.write]
    entries += [(name, present[name], b'') for name in changes.remove]
    entries += [
        (name, b'directory\n' if (root / name).is_dir() else b'', f'link to current/{name}\n'.encode())
        for name in changes.link
    ]
    return [
        {
            'before_header': str(root / name),
            'before': before.decode(errors='replace'),
            'after_header': str(root / name),
            'after': after.decode(),
        }
        for name, before, after in entries
    ]
