# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Write new files without overwriting any."""

from __future__ import annotations

import os
import tempfile
from collections.abc import Iterable, Mapping
from pathlib import Path

from .values import InputError


def require_absent(directory: Path, names: Iterable[str]) -> None:
    """Refuse a directory that has one of the names, even as a broken link."""
    if directory.exists() and not directory.is_dir():
        raise InputError(f"found the file '{directory}', expected a directory; name another one")
    existing = [name for name in names if os.path.lexists(directory / name)]
    if existing:
        raise InputError(
            f"found {', '.join(existing)} in '{directory}', expected a directory without a site; "
            "use another directory, or edit what is there"
        )


def write(directory: Path, files: Mapping[str, str]) -> None:
    """Write ``{relative path: text}`` to a staging directory first, so that a full disk leaves no partial site."""
    directory.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix=".new-", dir=directory) as staging:
        for name, text in files.items():
            path = Path(staging, name)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text, encoding="utf-8")
        names = sorted(os.listdir(staging))
        require_absent(directory, names)
        for name in names:
            Path(staging, name).rename(directory / name)
