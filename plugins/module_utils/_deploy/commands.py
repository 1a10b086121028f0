# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Commands on the node, and the error of this package."""

from __future__ import annotations

import os
import subprocess


class DeployError(Exception):
    """The message says what was found, what was expected and what to do."""


def run(*argv: str, timeout_seconds: float | None = None) -> subprocess.CompletedProcess[str]:
    """Run a command. Not with AnsibleModule.run_command, which can lose the output on a busy node."""
    return subprocess.run(
        argv,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        encoding='utf-8',
        errors='replace',
        env={**os.environ, 'LC_ALL': 'C.UTF-8', 'PATH': f'{os.environ.get("PATH", os.defpath)}:/usr/sbin:/sbin'},
        timeout=timeout_seconds,
        check=False,
    )


def output(*argv: str) -> str:
    """The output of a command that has to succeed."""
    result = run(*argv)
    if result.returncode:
        raise DeployError(f'{" ".join(argv)} exited with {result.returncode}, expected 0: {result.stderr.strip()}')
    return result.stdout
