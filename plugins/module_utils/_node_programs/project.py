# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The files of the project in node/: reading, identifying and packing them."""

from __future__ import annotations

import base64
import hashlib
import json
import re
import zlib
from collections.abc import Collection
from pathlib import Path

# Relative path: content.
Files = dict[str, bytes]

SOURCE_PATH = re.compile(r'bin/[a-z0-9-]+|ha_mail\w*(/\w+)+\.py')
IMPORT = re.compile(rb'^ *(?:from|import) (ha_mail\w*)', re.MULTILINE)
# The health checks and the verdict also run in daemons. Their modules are installed under their usual import path.
COLLECTION = 'ansible_collections/mail/ha/'
COLLECTION_IMPORT = re.compile(r'^ *from (ansible_collections\.[\w.]+) import (\([^)]*\)|.*)', re.MULTILINE)
# This package finds its modules at run time.
CHECKS = f'{COLLECTION}plugins/module_utils/_health/checks/'


def read(source: Path) -> Files:
    """Read the programs, the packages and what they import from the collection; no tests, bytecode or backups."""
    names = (path.relative_to(source).as_posix() for path in [*source.glob('bin/*'), *source.glob('ha_mail*/**/*.py')])
    added = {name: (source / name).read_bytes() for name in names if SOURCE_PATH.fullmatch(name)}
    root = source.resolve().parent
    shared = {COLLECTION + path.relative_to(root).as_posix(): path for path in root.glob('plugins/*_utils/**/[!.]*.py')}
    files: Files = {}
    while added:
        files.update(added)
        added = {name: shared[name].read_bytes() for name in _collection_imports(added, shared) - files.keys()}
    return files


def _collection_imports(importers: Files, available: Collection[str]) -> set[str]:
    """Select the files of the collection that the importers load directly."""
    wanted: set[str] = set()
    for content in importers.values():
        for module, names in COLLECTION_IMPORT.findall(content.decode()) if b'ansible_collections' in content else ():
            parts = module.split('.')
            paths = ['/'.join(parts[: depth + 1]) for depth in range(len(parts))]
            paths += ['/'.join([*parts, name]) for name in re.findall(r'\w+', names)]
            wanted.update(path + suffix for path in paths for suffix in ('.py', '/__init__.py'))
    all_checks = f'{CHECKS}__init__.py' in wanted
    return {name for name in available if name in wanted or (all_checks and name.startswith(CHECKS))}


def checksum(files: Files) -> str:
    """Identify files by their names and contents alone."""
    listing = {name: hashlib.sha256(content).hexdigest() for name, content in files.items()}
    return hashlib.sha256(json.dumps(listing, sort_keys=True).encode()).hexdigest()[:16]


def pack(files: Files) -> str:
    """Compress files into a module argument."""
    texts = {name: content.decode() for name, content in files.items()}
    return base64.b64encode(zlib.compress(json.dumps(texts).encode())).decode()


def unpack(archive: str) -> Files:
    """Reverse :func:`pack`."""
    return {name: text.encode() for name, text in json.loads(zlib.decompress(base64.b64decode(archive))).items()}


def code_of(program: str, files: Files) -> Files:
    """Select a program and the packages that it imports, directly or not."""
    code: Files = {}
    added = {f'bin/{program}'} & files.keys()
    while added:
        code.update((name, files[name]) for name in added)
        packages = {package.decode() for name in added for package in IMPORT.findall(files[name])}
        shared = _collection_imports({name: files[name] for name in added}, files)
        added = ({name for name in files if name.partition('/')[0] in packages} | shared) - code.keys()
    return code
