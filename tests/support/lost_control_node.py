"""A control node that has only a home directory, and runs the commands of docs/lost-control-node.md."""

from __future__ import annotations

import hashlib
import os
import pathlib
import re
import shlex

from . import ROOT, commands, playbooks
from .commands import Result

PAGE = ROOT / "docs/lost-control-node.md"
EXAMPLE_REPOSITORY = "sftp:backup@203.0.113.99:/srv/ha-mail"
EXAMPLE_PATH = "/srv/mail-backup/present"
# Only the ansible.cfg of the current directory counts.
SITE_SETTINGS = {"ANSIBLE_INVENTORY": None, "ANSIBLE_CONFIG": None}
# ssh finds ~/.ssh by the user's entry in passwd, and would read the keys of whoever runs the test.
SSH = """#!/bin/sh
exec /usr/bin/ssh -F none -i "$HOME/kept/id_ed25519" -oIdentitiesOnly=yes -oIdentityAgent=none -oBatchMode=yes \\
    -oUserKnownHostsFile="$HOME/known_hosts" -oStrictHostKeyChecking=accept-new "$@"
"""


def step(number: int) -> str:
    """The text of a numbered step."""
    found = re.search(rf"^{number}\. .*\n(?:(?: .*)?\n)*", PAGE.read_text(encoding="utf-8"), re.MULTILINE)
    assert found, f"{PAGE} has no step {number}"
    return found[0]


def commands_of(number: int) -> list[str]:
    """The command lines of a step."""
    lines = re.findall(r"^ {7}(\S.*)", step(number), re.MULTILINE)
    assert lines, f"step {number} has no command"
    return lines


def checksums(directory: pathlib.Path) -> dict[str, str]:
    """Of each file below a directory, by its relative path; a link counts as its target."""
    return {
        str(path.relative_to(directory)): hashlib.sha256(path.read_bytes()).hexdigest()
        for path in directory.rglob("*")
        if path.is_file()
    }


def playbook(site: pathlib.Path, command: str, *, check: bool = True, code: int = 0) -> Result:
    """Run `ansible-playbook mail.ha.NAME ...` in a site's directory, as docs/installation.md says for a checkout."""
    program, name, *arguments = shlex.split(command)
    assert program == "ansible-playbook" and name.startswith("mail.ha."), command
    path = ROOT / "playbooks" / f"{name.removeprefix('mail.ha.').replace('_', '-')}.yml"
    return playbooks.run(path, *arguments, cwd=site, env=SITE_SETTINGS, check=check, code=code, timeout=3600)


class NewControlNode:
    """Its home has `kept`, with the recipient's key from the start."""

    def __init__(self, home: pathlib.Path) -> None:
        self.home, self.kept = home, home / "kept"

    def make_key(self) -> str:
        """Create the key; returns its public half."""
        self.kept.mkdir(parents=True)
        commands.run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "anna", "-f", self.kept / "id_ed25519")
        public = self.kept / "id_ed25519.pub"
        key = public.read_text(encoding="ascii").strip()
        public.unlink()
        return key

    def unpack(self, repository: str, path: str = EXAMPLE_PATH) -> Result:
        """Steps 2 and 3, for the snapshots of `path` in a repository."""
        ssh = self.home / "bin/ssh"
        ssh.parent.mkdir(exist_ok=True)
        ssh.write_text(SSH, encoding="ascii")
        ssh.chmod(0o755)
        script = "\n".join(commands_of(2) + commands_of(3))
        assert EXAMPLE_REPOSITORY in script
        script = script.replace(EXAMPLE_REPOSITORY, shlex.quote(repository)).replace(EXAMPLE_PATH, shlex.quote(path))
        environment = {"HOME": self.home, "XDG_CACHE_HOME": None, "PATH": f"{ssh.parent}:{os.environ['PATH']}"}
        return commands.run("bash", "-eo", "pipefail", "-c", script, cwd=self.home, env=environment, timeout=300)

    @property
    def site(self) -> pathlib.Path:
        """The recovered site's directory."""
        [config] = (self.home / "recovered").rglob("ansible.cfg")
        return config.parent
