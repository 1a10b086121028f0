# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The file in the root of a mail store that names its directory, and the mailboxes beside it."""

from __future__ import annotations

import contextlib
import os
import pathlib
import re
from collections.abc import Iterator
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._directory.identity import UNMARKED

MARK = '.directory'
FSTAB = pathlib.Path('/etc/fstab')
MOUNTS = pathlib.Path('/proc/self/mounts')
_IDENTITY = re.compile(r'\d{8}-\d{6}-\d{6}')
_DOMAIN = re.compile(r'[a-z0-9-]+(\.[a-z0-9-]+)+')
_HOME = re.compile(r'[a-z0-9_-]+(\.[a-z0-9_-]+)*(\+[0-9]+)?')


@contextlib.contextmanager
def access_to(root: pathlib.Path) -> Iterator[None]:
    """Act as the owner of a store, because a file server may give root no rights."""
    before = os.geteuid()
    if not before:
        os.seteuid(root.stat().st_uid)
    try:
        if not os.access(root, os.R_OK | os.X_OK, effective_ids=True):
            os.seteuid(before)  # a brick below a private directory
        yield
    finally:
        os.seteuid(before)


def read(path: pathlib.Path) -> str:
    """The identity in a file. A damaged file counts as missing."""
    try:
        text = path.read_text(encoding='ascii', errors='replace').strip()
    except FileNotFoundError:
        return UNMARKED
    return text if _IDENTITY.fullmatch(text) else UNMARKED


def write(path: pathlib.Path, identity: str) -> None:
    """Replace a file atomically."""
    temporary = path.with_name(f'{path.name}.{os.uname().nodename}')
    with temporary.open('w', encoding='ascii') as file:
        file.write(f'{identity}\n')
        file.flush()
        os.fchmod(file.fileno(), 0o644)
        os.fsync(file.fileno())
    temporary.replace(path)


def _homes(root: pathlib.Path) -> Iterator[str]:
    for domain in root.iterdir():
        if _DOMAIN.fullmatch(domain.name) and domain.is_dir():
            with os.scandir(domain) as entries:
                for home in entries:
                    with contextlib.suppress(FileNotFoundError):
                        # migrate_store takes all permissions from the copy that it leaves behind.
                        if _HOME.fullmatch(home.name) and home.is_dir() and home.stat().st_mode & 0o777:
                            yield f'{domain.name}/{home.name}'


def _mount_points(table: pathlib.Path) -> set[pathlib.Path]:
    lines = table.read_text(errors='replace').splitlines() if table.exists() else []
    return {pathlib.Path(fields[1]) for line in lines if len(fields := line.partition('#')[0].split()) > 1}


def _require_mounted(root: pathlib.Path) -> None:
    # os.path.ismount() misses a bind mount within one file system.
    targets, mounted = _mount_points(FSTAB), _mount_points(MOUNTS)
    for path in (root, *root.parents):
        if path in mounted:
            return
        if path in targets:
            raise OSError(f'{FSTAB} has a disk for {path}, and it is not mounted')


def inspect(root: pathlib.Path, list_homes: bool) -> dict[str, Any] | None:
    """The fields of identity.Store, or None if the store has no mailbox.

    :raises OSError: that is unknown
    """
    _require_mounted(root.resolve())
    if not root.exists():
        return None
    with access_to(root):
        if not next(_homes(root), None):
            return None
        identity = read(root / MARK)
        homes = sorted(_homes(root)) if list_homes or identity == UNMARKED else []
    return {'path': str(root), 'identity': identity, 'homes': homes}
