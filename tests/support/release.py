"""A release of the working tree, and a user who installs it."""

from __future__ import annotations

import os
from pathlib import Path

from tests.e2e.release_source import build_tarball, commit_working_tree

from . import commands
from .commands import Argument

TIMEOUT_SECONDS = 900
SECRET = b"planted by test_package"
COMMITTED_BY_A_FORK = (
    "inventories/mysite/group_vars/all/accounts.yml",
    "inventories/small/secrets/admin",
    "production/accounts.yml",
    "nodes/accounts.yml",
    "play/accounts.yml",
    "roles.old/accounts.yml",
    "vault-password",
    ".env",
    "playbooks/secrets/admin",
    "playbooks/group_vars/all/vault.yml",
    "roles/certificates/files/site.key",
)
UNTRACKED = ("playbooks/passwords.yml", "roles/postfix/files/relay-password", ".cache/firewalls/fw1.before")


def write(path: Path, content: bytes) -> None:
    """Write a file, and create its directories."""
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(content)


def build_release(fork: Path) -> dict[str, Argument]:
    """The sources "git" and "tarball" of a fork in which a site has left its secrets."""
    for name in COMMITTED_BY_A_FORK:
        write(fork / name, SECRET)
    url = commit_working_tree(fork)
    for name in UNTRACKED:
        write(fork / name, SECRET)
    return {"git": url, "tarball": build_tarball(fork)}


class User:
    """A home directory, and an environment that does not lead to the checkout. Every ssh connection fails."""

    def __init__(self, home: Path) -> None:
        self.collection = home / ".ansible/collections/ansible_collections/mail/ha"
        self.environment: dict[str, str | None] = {
            name: None for name in os.environ if name.startswith(("ANSIBLE_", "PYTHONPATH"))
        }
        self.environment |= {"HOME": str(home), "ANSIBLE_SSH_EXECUTABLE": "false", "ANSIBLE_NOCOLOR": "1"}

    def run(self, directory: Path, *command: Argument, fails: bool = False, **environment: str) -> str:
        """The output, without line breaks, of a command that must succeed or fail as stated."""
        changes = {**self.environment, **environment}
        done = commands.run(*command, check=False, timeout=TIMEOUT_SECONDS, cwd=directory, env=changes)
        assert bool(done.returncode) == fails, done.describe()
        return " ".join(done.output.split())

    def install(self, directory: Path, *arguments: Argument) -> User:
        """Install collections into the home directory."""
        self.run(directory, "ansible-galaxy", "collection", "install", "--offline", *arguments)
        return self
