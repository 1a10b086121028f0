# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Small JSON files in which a node records how it was configured."""

from __future__ import annotations

import json
import os
import pathlib
import tempfile
from collections.abc import Mapping
from typing import Any


def read(path: pathlib.Path) -> dict[str, Any]:
    """The record. Raises OSError, or ValueError if the file holds anything but a JSON object."""
    record = json.loads(path.read_bytes())
    if isinstance(record, dict):
        return record
    raise ValueError('not a JSON object')


def write(path: pathlib.Path, record: Mapping[str, Any], mode: int) -> None:
    """Replace the record. After a crash the file holds the old record or the new one."""
    with tempfile.TemporaryDirectory(dir=path.parent, prefix=f'.{path.name}.') as directory:
        new = pathlib.Path(directory, path.name)
        with new.open('w', encoding='utf-8') as file:
            file.write(json.dumps(record, indent=2, sort_keys=True) + '\n')
            file.flush()
            os.fchmod(file.fileno(), mode)
            os.fsync(file.fileno())
        new.replace(path)
