# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Installed versions: one directory each in ROOT/releases, never modified, and the link ROOT/current."""

from __future__ import annotations

import contextlib
import fcntl
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

from ansible_collections.mail.ha.plugins.module_utils._node_programs import project

# Holds the checksum of the bytecode. Each running program has a read lock on it.
SEAL = '.seal'
# The interpreter of the programs, which need not be Ansible's.
PYTHON = '/usr/bin/python3'
# Most programs may not write their own bytecode. Hash-based bytecode stays valid when file times change.
COMPILE = """
import py_compile, sys
for path in sys.argv[1:]:
    if not py_compile.compile(path, invalidation_mode=py_compile.PycInvalidationMode.CHECKED_HASH):
        sys.exit(1)
"""


class InstallError(Exception):
    """The message says what was found and what to do."""


def sync(path: Path) -> None:
    """Flush a file or a directory to disk."""
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def has_mode(path: Path | os.DirEntry[str], mode: int) -> bool:
    """Whether a path belongs to the installing user and has these permissions."""
    status = os.lstat(path)
    return status.st_uid == os.geteuid() and status.st_mode & 0o777 == mode


def link(path: Path, target: str) -> None:
    """Create or redirect a symbolic link, atomically and durably."""
    temporary = path.with_name('.new-link')
    temporary.unlink(missing_ok=True)
    temporary.symlink_to(target)
    temporary.replace(path)
    sync(path.parent)


def _contents(entries: dict[str, os.DirEntry[str]], bytecode: bool) -> project.Files:
    return {
        name: project.content_of(entry)
        for name, entry in entries.items()
        if entry.path.endswith(f'/__pycache__/{entry.name}') == bytecode and entry.name != SEAL and entry.is_file()
    }


def _seal(entries: dict[str, os.DirEntry[str]]) -> bytes:
    return project.checksum(_contents(entries, bytecode=True)).encode()


def read_current(root: Path) -> tuple[project.Files, bool]:
    """Return the files of the current version, and whether its bytecode, owners and permissions are intact."""
    release = (root / 'current').resolve()
    entries = dict(project.walk(release))
    intact = (
        (release / SEAL).is_file()
        and (release / SEAL).read_bytes() == _seal(entries)
        and all(has_mode(path, 0o755) for path in (root.resolve(), release.parent, release))
        and all(has_mode(entry, 0o755 if entry.is_dir() else 0o644) for entry in entries.values())
    )
    return _contents(entries, bytecode=False), intact


def stage(root: Path, files: project.Files) -> Path:
    """Write and compile a version in a new directory that nothing refers to yet."""
    (root / 'releases').mkdir(exist_ok=True)
    # The name is unique because a repair installs the same version beside the damaged one.
    release = Path(tempfile.mkdtemp(prefix=f'{project.checksum(files)}-', dir=root / 'releases'))
    try:
        for name, content in files.items():
            (release / name).parent.mkdir(parents=True, exist_ok=True)
            (release / name).write_bytes(content)
        compiler = subprocess.run(
            [PYTHON, '-ISc', COMPILE, *(release / name for name in files)], capture_output=True, text=True, check=False
        )
        if compiler.returncode:
            raise InstallError(f'the new version does not compile, so it was not installed: {compiler.stderr.strip()}')
        (release / SEAL).write_bytes(_seal(dict(project.walk(release))))
        paths = [*release.rglob('*'), release, release.parent, root]
        for path in paths:
            os.chown(path, os.geteuid(), os.getegid())
            path.chmod(0o755 if path.is_dir() else 0o644)
        for path in paths:
            sync(path)
    except (OSError, InstallError):
        shutil.rmtree(release, ignore_errors=True)
        raise
    return release


def switch(root: Path, release: Path) -> None:
    """Make a staged version current, and delete old versions that no process or link uses."""
    # Always kept: a starting program may have read the link and not yet taken its lock.
    previous = (root / 'current').resolve()
    link(root / 'current', f'releases/{release.name}')
    pinned = {package.resolve().parent.name for package in root.glob('ha_mail*')}
    for old in release.parent.iterdir():
        if old.name not in (release.name, previous.name, *pinned) and old.is_dir():
            with open(old / SEAL, 'ab') as seal, contextlib.suppress(BlockingIOError):
                fcntl.lockf(seal, fcntl.LOCK_EX | fcntl.LOCK_NB)
                shutil.rmtree(old)
