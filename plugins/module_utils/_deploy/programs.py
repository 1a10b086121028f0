# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compares the node programs with those of the control node."""

from __future__ import annotations

import functools
from collections.abc import Mapping
from pathlib import Path

from ansible_collections.mail.ha.plugins.module_utils._node_programs import installation, launchers, project, releases

ROOT = Path('/usr/local/lib/ha-mail')


class Installed:
    """The node's current version, which is read at most once."""

    @functools.cached_property
    def current(self) -> tuple[project.Files, bool]:
        """Its files, and whether bytecode and permissions are intact."""
        return releases.read_current(ROOT)

    @functools.cached_property
    def _unmodified(self) -> bool:
        files, intact = self.current
        return intact and (ROOT / 'current').resolve().name.startswith(project.checksum(files))

    def outdated(self, wanted: Mapping[str, str]) -> list[str]:
        """The programs that do not run the code that their wanted launcher names.

        The version may be another one, so a change in one program leaves nodes without that program alone.
        """
        return [name for name, launcher in wanted.items() if not self._has(name, launcher.encode())]

    def _has(self, name: str, launcher: bytes) -> bool:
        files, path = self.current[0], ROOT / name
        return (
            self._unmodified
            and f'bin/{name}' in files
            and path.is_file()
            and releases.has_mode(path, 0o755)
            and path.read_bytes() == launcher == launchers.render(ROOT, name, files)
            and all((ROOT / package).is_dir() for package in installation.links_for(project.code_of(name, files)))
        )
