"""Reach the nodes of the lab that LAB names. Needs lab/enter."""

from __future__ import annotations

import contextlib
import os
import subprocess
import threading
from collections.abc import Iterator, Mapping

from . import commands
from .commands import Argument, Result


def container(node: str) -> str:
    """The name of a node's container."""
    return f"{os.environ['LAB']}-{node}"


def podman(*arguments: Argument, check: bool = True, timeout: float | None = 120) -> Result:
    """Run a podman command for which this module has no function."""
    return commands.run("podman", *arguments, check=check, timeout=timeout)


def exec_command(
    name: str, *command: Argument, has_input: bool = False, cwd: str = "", env: Mapping[str, str] | None = None
) -> list[str]:
    """The command line that runs a command in the container `name`; `cwd` and `env` apply inside it."""
    options = ["-i"] if has_input else []
    options += [f"--env={variable}={value}" for variable, value in (env or {}).items()]
    options += [f"--workdir={cwd}"] if cwd else []
    return ["podman", "exec", *options, name, *(os.fspath(argument) for argument in command)]


def run(
    node: str,
    *command: Argument,
    check: bool = True,
    code: int = 0,
    timeout: float | None = 120,
    stdin: str = "",
    cwd: str = "",
    env: Mapping[str, str] | None = None,
) -> Result:
    """Run a command on a node to its end, with the options of `commands.run`."""
    argv = exec_command(container(node), *command, has_input=bool(stdin), cwd=cwd, env=env)
    return commands.run(*argv, check=check, code=code, timeout=timeout, stdin=stdin)


def on(
    node: str, *command: Argument, check: bool = True, timeout: float | None = 120, stdin: str = "", strip: bool = False
) -> str:
    """The standard output of a command on a node; with `strip`, without the white space around it."""
    output = run(node, *command, check=check, timeout=timeout, stdin=stdin).stdout
    return output.strip() if strip else output


def shell(node: str, script: str, *, check: bool = True, timeout: float | None = 900, stdin: str = "") -> Result:
    """Run a Bash script on a node; it ends at the first command that fails."""
    return run(node, "bash", "-ec", script, check=check, timeout=timeout, stdin=stdin)


def start(
    node: str,
    *command: Argument,
    stdin: int | None = None,
    stdout: int | None = None,
    stderr: int | None = None,
    cwd: str = "",
    env: Mapping[str, str] | None = None,
) -> subprocess.Popen[str]:
    """Start a command on a node. The streams are those of `subprocess.Popen`, in text mode."""
    argv = exec_command(container(node), *command, has_input=stdin is not None, cwd=cwd, env=env)
    return subprocess.Popen(argv, stdin=stdin, stdout=stdout, stderr=stderr, text=True)


def kill(node: str, timeout: float | None = 120) -> None:
    """Kill all processes of a node. Its kernel still closes their connections."""
    podman("kill", "--signal", "KILL", container(node), timeout=timeout)


def clean_up(node: str) -> None:
    """Release the network of a node that has ended.

    podman does this too, but a node that starts before that gets its interfaces as they were left.
    """
    podman("container", "cleanup", container(node))


def power_off(node: str) -> None:
    """Cut the power: the network goes down first, so that no closing packet gets out."""
    run(node, "sh", "-c", "ip link set dmz0 down; ip link set eth0 down")
    kill(node)
    podman("wait", container(node))
    clean_up(node)


def power_on(node: str, *, check: bool = True, timeout: float | None = 120) -> None:
    """Start a node, without waiting for it to boot."""
    podman("start", container(node), check=check, timeout=timeout)


def remove(node: str, *, check: bool = True, missing_ok: bool = False, timeout: float | None = 120) -> None:
    """Destroy a node with its disks."""
    options = ["--ignore"] if missing_ok else []
    podman("rm", "--force", *options, "--time", "0", container(node), check=check, timeout=timeout)


@contextlib.contextmanager
def restarting_nodes() -> Iterator[None]:
    """Start each node that ends during the block, because a reboot ends a container."""
    ended = threading.Event()
    filters = ["--filter=status=exited", "--filter=status=stopped", f"--filter=label=ha-mail-lab={os.environ['LAB']}"]

    def watch() -> None:
        while not ended.wait(2):
            for name in podman(
                "ps", "--all", "--format={{.Names}}", *filters, check=False, timeout=None
            ).stdout.split():
                podman("container", "cleanup", name, check=False, timeout=None)
                podman("start", name, check=False, timeout=None)

    thread = threading.Thread(target=watch)
    thread.start()
    try:
        yield
    finally:
        ended.set()
        thread.join()
