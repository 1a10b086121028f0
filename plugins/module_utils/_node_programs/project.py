# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The files of the project in node/: reading, identifying and packing them."""

from __future__ import annotations

import base64
import functools
import hashlib
import json
import os
import re
import zlib
from collections.abc import Iterator
from pathlib import Path

from ansible_collections.mail.ha.plugins.module_utils._node_programs import imports

# Relative path: content.
Files = dict[str, bytes]

SOURCE_PATH = re.compile(r'bin/[a-z0-9-]+|ha_mail\w*(/\w+)+\.py')
IMPORT = re.compile(rb'^ *(?:from|import) (ha_mail\w*)', re.MULTILINE)
MOVED = 'ha_mail/moved.py'
FORMER_PACKAGE = re.compile(rb'^    "(ha_mail_\w+)', re.MULTILINE)
FORWARDER = b'from ha_mail import moved\n\nmoved.forward(__name__)\n'
# The health checks and the verdict also run in daemons. Their modules are installed under their usual import path.
COLLECTION = 'ansible_collections/mail/ha/'
# Unused here; earlier releases offered these names.
COLLECTION_IMPORT = re.compile(r'^ *from (ansible_collections\.[\w.]+) import (\([^)]*\)|.*)', re.MULTILINE)
CHECKS = f'{COLLECTION}plugins/module_utils/_health/checks/'


def walk(directory: Path | str, prefix: str = '') -> Iterator[tuple[str, os.DirEntry[str]]]:
    """Yield everything below a directory, if it exists, with its relative path. Path.rglob is much slower."""
    try:
        entries = list(os.scandir(directory))
    except (FileNotFoundError, NotADirectoryError):
        return
    for entry in entries:
        yield prefix + entry.name, entry
        if entry.is_dir(follow_symlinks=False):
            yield from walk(entry.path, f'{prefix}{entry.name}/')


def content_of(entry: os.DirEntry[str]) -> bytes:
    """Read a file that :func:`walk` has found."""
    with open(entry, 'rb', buffering=0) as file:
        return file.readall()


def read(source: Path) -> Files:
    """Read the programs, the package and what it imports from the collection; no tests, bytecode or backups.

    Adds a forwarding package for each former top-level name.
    """
    files = {name: content_of(entry) for name, entry in walk(source) if SOURCE_PATH.fullmatch(name)}
    files |= {f'{name.decode()}/__init__.py': FORWARDER for name in FORMER_PACKAGE.findall(files.get(MOVED, b''))}
    shared = {
        name: entry
        for directory in source.resolve().parent.glob('plugins/*_utils')
        for name, entry in walk(directory, f'{COLLECTION}plugins/{directory.name}/')
        if name.endswith('.py') and not entry.name.startswith('.')
    }
    pending = [name for name, content in files.items() if b'ansible_collections' in content]
    while pending:
        importer = pending.pop()
        for name in imports.direct(importer, files[importer], shared).difference(files):
            files[name] = content_of(shared[name])
            pending.append(name)
    return files


@functools.lru_cache(maxsize=4096)
def _digest(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()


def checksum(files: Files) -> str:
    """Identify files by their names and contents alone."""
    listing = {name: _digest(content) for name, content in files.items()}
    return hashlib.sha256(json.dumps(listing, sort_keys=True).encode()).hexdigest()[:16]


def pack(files: Files) -> str:
    """Compress files into a module argument."""
    texts = {name: content.decode() for name, content in files.items()}
    return base64.b64encode(zlib.compress(json.dumps(texts).encode())).decode()


def unpack(archive: str) -> Files:
    """Reverse :func:`pack`."""
    return {name: text.encode() for name, text in json.loads(zlib.decompress(base64.b64decode(archive))).items()}


def code_of(program: str, files: Files) -> Files:
    """Select a program and the modules that it imports, directly or not."""
    code: Files = {}
    pending = {f'bin/{program}'} & files.keys()
    while pending:
        name = pending.pop()
        code[name] = files[name]
        pending |= imports.direct(name, files[name], files).difference(code)
    return code
