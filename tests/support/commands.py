"""Run a command on the control node."""

from __future__ import annotations

import os
import shlex
import subprocess
from collections.abc import Mapping

from . import ROOT

Argument = str | os.PathLike[str]
# How much of each output stream the message of a failure shows.
SHOWN_CHARACTERS = 6000


class Result(subprocess.CompletedProcess[str]):
    """A finished command."""

    @property
    def output(self) -> str:
        """Standard output, then standard error."""
        return self.stdout + self.stderr

    def describe(self) -> str:
        """The command, its exit code and the end of its output."""
        streams = (stream[-SHOWN_CHARACTERS:] for stream in (self.stdout, self.stderr))
        return "\n".join([f"{shlex.join(self.args)}: exit code {self.returncode}", *streams])


def one_line(text: str) -> str:
    """The text with single spaces, so that a message is found wherever it was wrapped."""
    return " ".join(text.split())


def environment(changes: Mapping[str, Argument | None] | None = None) -> dict[str, str]:
    """This process's environment with these changes; None removes a variable."""
    merged = {**os.environ, **(changes or {})}
    return {name: os.fspath(value) for name, value in merged.items() if value is not None}


def run(
    *command: Argument,
    check: bool = True,
    code: int = 0,
    timeout: float | None = 120,
    cwd: Argument = ROOT,
    env: Mapping[str, Argument | None] | None = None,
    stdin: str = "",
) -> Result:
    """Run a command to its end. With `check`, an exit code other than `code` fails the test and shows the output.

    :param env: changes to this process's environment
    """
    argv = [os.fspath(argument) for argument in command]
    done = subprocess.run(
        argv,
        cwd=cwd,
        env=environment(env),
        input=stdin,
        capture_output=True,
        text=True,
        errors="replace",
        timeout=timeout,
        check=False,
    )
    result = Result(argv, done.returncode, done.stdout, done.stderr)
    assert not check or result.returncode == code, result.describe()
    return result
