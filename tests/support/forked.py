"""Call the main function of an Ansible command in a fork of a process that has already imported Ansible.

Most of the CPU time of a refused playbook goes into imports. A fork skips them, and still parses the command line, the
inventory and the playbook with Ansible's own code, whose process-wide state rules out a call inside pytest.

Use tests.support.playbooks for one case of each kind, and for whatever is about the start of the process itself:
finding ansible.cfg or the collection, versions, missing packages, CPU time.
"""

from __future__ import annotations

import atexit
import json
import os
import pathlib
import select
import signal
import subprocess
import sys
import tempfile
from collections.abc import Mapping

from . import ROOT, commands, playbooks
from .commands import Argument, Result

# Ansible reads these when it needs them, or the child does. It reads all other settings once, on import.
PER_CALL = ("ANSIBLE_SSH_EXECUTABLE", "ANSIBLE_LOCAL_TEMP")
ON_IMPORT = ("ANSIBLE_", "PYTHON", "HOME")

_servers: dict[str, subprocess.Popen[str]] = {}


def _server(environment: Mapping[str, str], cwd: pathlib.Path) -> tuple[str, subprocess.Popen[str]]:
    """The server for these settings, and its key. A new one costs as much as a start of ansible-playbook."""
    settings = {name: value for name, value in environment.items() if name.startswith(ON_IMPORT)}
    key = repr([sorted(item for item in settings.items() if item[0] not in PER_CALL), cwd])
    if key not in _servers:
        _servers[key] = subprocess.Popen(
            [sys.executable, "-P", pathlib.Path(__file__).with_name("fork_server.py")],
            cwd=cwd,
            env={name: value for name, value in environment.items() if name not in PER_CALL},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
            start_new_session=True,
        )
    return key, _servers[key]


@atexit.register
def _stop_servers() -> None:
    for server in _servers.values():
        server.communicate()


def run(
    program: str,
    *arguments: Argument,
    merge_output: bool = False,
    timeout: float = 900,
    cwd: Argument = ROOT,
    env: Mapping[str, Argument | None] | None = None,
) -> Result:
    """Run ansible-playbook, ansible-inventory, ansible-vault or ansible to its end, whatever its exit code.

    :param merge_output: write standard error to standard output, in the order in which a user sees them
    :param env: changes to this process's environment
    """
    argv = [os.fspath(argument) for argument in (playbooks.PROGRAM.with_name(program), *arguments)]
    environment = commands.environment(env)
    key, server = _server(environment, pathlib.Path(cwd))
    assert server.stdin and server.stdout
    with (
        tempfile.NamedTemporaryFile("r", encoding="utf-8", errors="replace") as stdout,
        tempfile.NamedTemporaryFile("r", encoding="utf-8", errors="replace") as stderr,
    ):
        streams = [os.devnull, stdout.name, stdout.name if merge_output else stderr.name]
        request = {"argv": argv, "cwd": os.fspath(cwd), "environment": environment, "streams": streams}
        try:
            print(json.dumps(request), file=server.stdin, flush=True)
            assert select.select([server.stdout], [], [], timeout)[0], f"{argv} after {timeout} s: {stdout.read()}"
            code = server.stdout.readline()
            assert code, "The fork server has ended; see standard error."
        except BaseException:
            # Its late answer would be taken for that of the next case.
            os.killpg(_servers.pop(key).pid, signal.SIGTERM)
            raise
        return Result(argv, int(code), stdout.read(), stderr.read())
