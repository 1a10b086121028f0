# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compares files, directories and links with their entries, and changes them.

An entry has `path`, `kind` (file, directory, link or absent), `checksum` (None if any content is right), `data`
(base64, None if the file is never written) and the module's other options.
"""

from __future__ import annotations

import base64
import fnmatch
import glob
import grp
import hashlib
import os
import pwd
import shlex
import shutil
import stat
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._deploy import commands
from ansible_collections.mail.ha.plugins.module_utils._node_programs.releases import sync

Entry = Mapping[str, Any]

# What differences() reads. The node records only these.
COMPARED = ('path', 'kind', 'checksum', 'link', 'owner', 'group', 'mode', 'only')
_KINDS = {stat.S_IFREG: 'file', stat.S_IFDIR: 'directory', stat.S_IFLNK: 'link'}
_TEMPORARY_SUFFIX = '.ha-mail-new'
_MAX_DIFF_BYTES = 1 << 20


def _status(path: Path, follow: bool = False) -> tuple[str, os.stat_result | None]:
    try:
        status = path.stat() if follow and path.is_dir() else path.lstat()
    except (FileNotFoundError, NotADirectoryError):
        return 'absent', None
    return _KINDS.get(stat.S_IFMT(status.st_mode), 'special file'), status


def _checksum(path: Path) -> str:
    with path.open('rb') as file:
        return hashlib.file_digest(file, 'sha256').hexdigest()


def _ids(entry: Entry) -> tuple[int, int] | None:
    """None if the owner or the group does not exist, as in check mode before its package is installed."""
    owner, group = entry['owner'] or str(os.geteuid()), entry['group'] or str(os.getegid())
    try:
        return (
            int(owner) if owner.isdecimal() else pwd.getpwnam(owner).pw_uid,
            int(group) if group.isdecimal() else grp.getgrnam(group).gr_gid,
        )
    except KeyError:
        return None


def fingerprint(pattern: str) -> list[Any]:
    """The state of what a shell pattern matches, as JSON data."""
    found = []
    for path in map(Path, sorted(glob.glob(pattern))):
        kind, status = _status(path)
        if status:
            attributes = [status.st_mode, status.st_uid, status.st_gid]
            found.append(
                [str(path), *attributes, kind == 'link' and os.readlink(path), path.is_file() and _checksum(path)]
            )
    return found


def strays(entry: Entry) -> list[str]:
    """The files in a directory that its option `only` does not allow."""
    directory = Path(entry['path'])
    if entry['only'] is None or not directory.is_dir():
        return []
    return sorted(
        str(path)
        for path in directory.iterdir()
        if not path.is_dir()
        and not any(path.name == name or fnmatch.fnmatchcase(path.name, name) for name in entry['only'])
    )


def differences(entry: Entry) -> dict[str, tuple[Any, Any]]:
    """Each property that differs, with the found and the wanted value."""
    path = Path(entry['path'])
    # An administrator may have moved a directory to another disk and left a link.
    kind, status = _status(path, follow=entry['kind'] == 'directory')
    pairs: dict[str, tuple[Any, Any]] = {'state': (kind, entry['kind'])}
    if kind == 'link' and entry['kind'] == 'file' and not entry['checksum']:
        return {}
    if status and kind == entry['kind']:
        if kind == 'link':
            pairs['target'] = os.readlink(path), entry['link']
        else:
            uid, gid = _ids(entry) or (entry['owner'], entry['group'])
            pairs['owner'] = f'{status.st_uid}:{status.st_gid}', f'{uid}:{gid}'
            pairs['mode'] = f'{stat.S_IMODE(status.st_mode):04o}', entry['mode']
            pairs['stray files'] = strays(entry), []
        if entry['checksum']:
            pairs['content'] = _checksum(path), entry['checksum']
    return {name: pair for name, pair in pairs.items() if pair[0] != pair[1]}


def check(entry: Entry, check_mode: bool) -> None:
    """Refuse an entry that cannot be applied, or only by deleting what it does not name."""
    path = Path(entry['path'])
    kind = _status(path, follow=entry['kind'] == 'directory')[0]
    if entry['kind'] == 'directory' and kind not in ('directory', 'absent'):
        raise commands.DeployError(f'{path}: found a {kind}, expected a directory. Move it away.')
    if kind == 'directory' and entry['kind'] != 'directory':
        if any(os.path.ismount(directory) for directory, _names, _files in os.walk(path)):
            raise commands.DeployError(f'{path}: found a mount point in it, expected {entry["kind"]}. Unmount it.')
        if not (entry['purge'] and entry['kind'] == 'absent') and any(path.iterdir()):
            raise commands.DeployError(f'{path}: found a directory with files, expected {entry["kind"]}. Move it away.')
    # In check mode, earlier tasks have created neither users nor files.
    if check_mode or entry['kind'] in ('absent', 'link'):
        return
    if _ids(entry) is None:
        names = ':'.join(filter(None, (entry['owner'], entry['group'])))
        raise commands.DeployError(f'{path}: found no {names}, expected an existing owner and group. Create them.')
    if entry['kind'] == 'file' and entry['data'] is None and kind != 'file':
        raise commands.DeployError(f'{path}: found no file, expected one. Give template, src or content to create it.')


def diff(entry: Entry, found: Mapping[str, tuple[Any, Any]]) -> list[dict[str, str]]:
    """Describe differences for --diff, before they are applied."""
    path = Path(entry['path'])
    properties = {name: pair for name, pair in found.items() if name != 'content'}
    before, after = (''.join(f'{name}: {pair[side]}\n' for name, pair in properties.items()) for side in (0, 1))
    if 'state' in found and entry['kind'] != 'absent':
        names = ['link'] if entry['kind'] == 'link' else ['owner', 'group', 'mode']
        after += ''.join(f'{name}: {entry[name]}\n' for name in names if entry[name])
    texts = [(before, after)] if properties else []
    if entry['data'] is not None and found.keys() & {'state', 'content'}:
        texts.append(_content_diff(path, entry))
    return [{'before_header': str(path), 'after_header': str(path), 'before': old, 'after': new} for old, new in texts]


def _content_diff(path: Path, entry: Entry) -> tuple[str, str]:
    kind, status = _status(path)
    old = status if kind == 'file' else None
    modes = [int(entry['mode'], 8), *([old.st_mode] if old else [])]
    if entry['secret'] or (entry['secret'] is None and not all(mode & stat.S_IROTH for mode in modes)):
        return '(secret)\n' if old else '', '(new secret)\n'
    after = base64.b64decode(entry['data'])
    if max(len(after), old.st_size if old else 0) <= _MAX_DIFF_BYTES:
        before = path.read_bytes() if old else b''
        if b'\0' not in before + after:
            return before.decode(errors='replace'), after.decode(errors='replace')
    return f'({old.st_size} bytes)\n' if old else '', f'({len(after)} new bytes)\n'


def apply(entry: Entry) -> None:
    """Change one path. After a crash it has its old state or its new one."""
    path, found = Path(entry['path']), differences(entry)
    if not found:
        return
    if found.get('state', ('', ''))[0] == 'directory':
        if entry['purge']:
            shutil.rmtree(path)
        else:
            path.rmdir()
    if entry['kind'] == 'absent':
        path.unlink(missing_ok=True)
    elif entry['kind'] == 'directory':
        _make_directory(path, 0o700)
        _set_attributes(path.resolve(), entry)
        for stray in strays(entry):
            os.unlink(stray)
    elif found.keys() <= {'owner', 'mode'}:
        _set_attributes(path, entry)
    else:
        _replace(path, entry)
    sync(path.parent)
    if entry['prune'] and not any(path.parent.iterdir()):
        path.parent.rmdir()


def _make_directory(path: Path, mode: int = 0o755) -> None:
    if not path.is_dir():
        _make_directory(path.parent)
        path.mkdir(mode)
        path.chmod(mode)


def _set_attributes(path: Path, entry: Entry) -> None:
    descriptor = os.open(path, os.O_RDONLY | os.O_NOFOLLOW)
    try:
        os.fchown(descriptor, *(_ids(entry) or (-1, -1)))
        os.fchmod(descriptor, int(entry['mode'], 8))
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def _replace(path: Path, entry: Entry) -> None:
    _make_directory(path.parent)
    for leftover in path.parent.glob(f'.{glob.escape(path.name)}.*{_TEMPORARY_SUFFIX}'):
        leftover.unlink()
    # Daemons that read a whole directory skip such a name.
    descriptor, name = tempfile.mkstemp(_TEMPORARY_SUFFIX, f'.{path.name}.', path.parent)
    temporary = Path(name)
    try:
        with open(descriptor, 'wb') as file:
            file.write(base64.b64decode(entry['data'] or ''))
        if entry['kind'] == 'link':
            temporary.unlink()
            temporary.symlink_to(entry['link'])
        else:
            _set_attributes(temporary, entry)
            if entry['validate']:
                _validate(temporary, entry)
                # A daemon that has started during the validation has read the old file.
                os.utime(temporary)
        temporary.replace(path)
    finally:
        temporary.unlink(missing_ok=True)


def _validate(temporary: Path, entry: Entry) -> None:
    argv = [word.replace('%s', str(temporary)) for word in shlex.split(entry['validate'])]
    result = commands.run(*argv)
    if result.returncode:
        secret = entry['secret'] or (entry['secret'] is None and not int(entry['mode'], 8) & stat.S_IROTH)
        reason = 'Its output may quote a secret, and is not shown.' if secret else result.stderr + result.stdout[-2000:]
        raise commands.DeployError(
            f'{entry["path"]} was not replaced, because the new content failed to validate: {argv[0]} exited with '
            f'{result.returncode}, expected 0. Correct the variables behind this file. {reason.strip()}'
        )
