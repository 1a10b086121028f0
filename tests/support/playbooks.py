"""Run a playbook."""

from __future__ import annotations

import json
import os
import pathlib
import subprocess
import sys
from collections.abc import Mapping
from typing import IO

from . import ROOT, commands
from .commands import Argument, Result

# By its path, because some tests put a stand-in for child playbooks on PATH.
PROGRAM = pathlib.Path(sys.executable).with_name("ansible-playbook")


def command(*arguments: Argument, variables: Mapping[str, object] | None = None) -> list[str]:
    """The command line; `variables` become extra variables with their types."""
    extra = ["-e", json.dumps(variables)] if variables else []
    return [os.fspath(argument) for argument in (PROGRAM, *arguments, *extra)]


def run(
    *arguments: Argument,
    variables: Mapping[str, object] | None = None,
    check: bool = True,
    code: int = 0,
    timeout: float | None = 900,
    cwd: Argument = ROOT,
    env: Mapping[str, Argument | None] | None = None,
    stdin: str = "",
) -> Result:
    """Run ansible-playbook to its end, with the options of `commands.run`."""
    argv = command(*arguments, variables=variables)
    return commands.run(*argv, check=check, code=code, timeout=timeout, cwd=cwd, env=env, stdin=stdin)


def start(
    *arguments: Argument,
    variables: Mapping[str, object] | None = None,
    output: int | IO[str] = subprocess.PIPE,
    stderr: int | None = subprocess.STDOUT,
    cwd: Argument = ROOT,
    env: Mapping[str, Argument | None] | None = None,
) -> subprocess.Popen[str]:
    """Start ansible-playbook in a process group of its own, so that a test can interrupt it with its workers."""
    return subprocess.Popen(
        command(*arguments, variables=variables),
        cwd=cwd,
        env=commands.environment(env),
        stdin=subprocess.DEVNULL,
        stdout=output,
        stderr=stderr,
        text=True,
        start_new_session=True,
    )
