# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The files of the project in node/: reading, identifying and packing them."""

from __future__ import annotations

import base64
import hashlib
import json
import re
import zlib
from pathlib import Path

# Relative path: content.
Files = dict[str, bytes]

SOURCE_PATH = re.compile(r'bin/[a-z0-9-]+|ha_mail\w*(/\w+)+\.py')
IMPORT = re.compile(rb'^ *(?:from|import) (ha_mail\w*)', re.MULTILINE)


def read(source: Path) -> Files:
    """Read the programs and packages, without tests, bytecode and editors' backups."""
    names = (path.relative_to(source).as_posix() for path in [*source.glob('bin/*'), *source.glob('ha_mail*/**/*.py')])
    return {name: (source / name).read_bytes() for name in names if SOURCE_PATH.fullmatch(name)}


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
        added = {name for name in files if name.partition('/')[0] in packages} - code.keys()
    return code
