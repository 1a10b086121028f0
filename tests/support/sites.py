"""A site's inventory in a temporary directory. Its ssh is a program that only leaves a trace."""

from __future__ import annotations

import json
import os
import re
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import yaml

from . import ROOT, ansible_settings, commands, forked, playbooks
from .commands import Argument, Result

PLAYBOOKS = ROOT / "playbooks"
CHECK_INVENTORY = PLAYBOOKS / "check-inventory.yml"
TIMEOUT_SECONDS = 900
# Changes to this process's environment; None removes a variable.
SETTINGS = ansible_settings.isolated()


def words(run: Result) -> str:
    """The output without line breaks and indentation, which depend on the width of the terminal."""
    return " ".join(run.stdout.split())


class Site:
    """A copy of one of the repository's inventories. Its results have both output streams in `stdout`."""

    def __init__(self, source: str, directory: Path) -> None:
        self.directory = directory
        self.cwd = ROOT
        self.inventory = directory / "inventory"
        shutil.copytree(ROOT / "inventories" / source, self.inventory, ignore=shutil.ignore_patterns("secrets"))
        self.touched = directory / "touched"
        ssh = directory / "ssh"
        ssh.write_text(f'#!/bin/sh\necho "$@" >>{self.touched}\nexit 255\n', encoding="utf-8")
        ssh.chmod(0o755)
        self.environment: dict[str, Argument | None] = {
            **SETTINGS,
            "ANSIBLE_SSH_EXECUTABLE": str(ssh),
            "ANSIBLE_LOCAL_TEMP": str(directory / "tmp"),
            "LAB": "bad-input-test",
            "COLUMNS": "1000",
            "PATH": os.environ["PATH"],
        }

    def file(self, name: str) -> Path:
        """A path in the inventory."""
        return self.inventory / name

    def edit(self, name: str, old: str, new: str) -> None:
        """Replace a text that occurs exactly once in a file of the inventory."""
        text = self.file(name).read_text(encoding="utf-8")
        assert text.count(old) == 1, f"{old!r} is there {text.count(old)} times"
        self.file(name).write_text(text.replace(old, new), encoding="utf-8")

    def encrypt(self, name: str, password: str) -> list[Argument]:
        """Encrypt a file of the inventory; returns the arguments that give the password to a run."""
        (self.directory / "vault-password").write_text(f"{password}\n", encoding="utf-8")
        vault: list[Argument] = ["--vault-password-file", self.directory / "vault-password"]
        run = forked.run("ansible-vault", "encrypt", *vault, self.file(name), cwd=self.cwd, env=self.environment)
        assert run.returncode == 0, run.describe()
        return vault

    def without_firewalls(self) -> None:
        """Their connection plugin does not use the ssh program, and a test must not contact a foreign address."""
        text = self.file("hosts.yml").read_text(encoding="utf-8")
        text, groups = re.subn(r"    firewalls:\n      hosts: .*\n", "", text)
        text, hosts = re.subn(r"        fw\S*\d:( .+\n|\n(          .+\n)+)", "", text)
        assert (groups, hosts) == (1, 2)
        self.file("hosts.yml").write_text(text, encoding="utf-8")

    def play(self, *arguments: Argument, cwd: Argument | None = None, source: str = "") -> Result:
        """Run ansible-playbook as a new process, with the inventory or its file `source`."""
        process = playbooks.start("-i", self.file(source), *arguments, cwd=cwd or self.cwd, env=self.environment)
        try:
            output, _ = process.communicate(timeout=TIMEOUT_SECONDS)
        except (subprocess.TimeoutExpired, KeyboardInterrupt):
            os.killpg(process.pid, signal.SIGTERM)
            raise
        return Result(process.args, process.returncode, output, "")

    def play_forked(self, *arguments: Argument, source: str = "") -> Result:
        """As `play`, without the cost of a new process; see tests.support.forked."""
        arguments = ("-i", self.file(source), *arguments)
        return forked.run("ansible-playbook", *arguments, merge_output=True, cwd=self.cwd, env=self.environment)

    def check(self, *arguments: Argument) -> Result:
        """Check the inventory, in a fork."""
        return self.play_forked(CHECK_INVENTORY, *arguments)

    def ansible_inventory(self, *arguments: Argument) -> str:
        """The standard output of ansible-inventory, which must succeed."""
        run = forked.run("ansible-inventory", *arguments, cwd=self.cwd, env=self.environment)
        assert run.returncode == 0, run.describe()
        return run.stdout

    def harmless(self, run: Result) -> Result:
        """The run, which must have shown no secret and touched no host."""
        assert "hunter2" not in run.output and not self.touched.exists(), run.output
        return run

    def refusal(self, run: Result) -> str:
        """The output of a run that must have been refused before its first play."""
        output = self.harmless(run).output
        assert run.returncode == 2 and "o host was touched" in output, output
        assert "PLAY [" not in output and "[ERROR]" not in output, output
        return output


def install_collection(directory: Path) -> Path:
    """Copy the collection into the layout of an installation; returns the collections path."""
    collection = directory / "ansible_collections/mail/ha"
    for name in ("meta", "playbooks", "plugins", "roles"):
        shutil.copytree(ROOT / name, collection / name, symlinks=True)
    manifest = {"collection_info": yaml.safe_load((ROOT / "galaxy.yml").read_bytes())}
    (collection / "MANIFEST.json").write_text(json.dumps(manifest))
    return directory


class InstalledSite(Site):
    """A site in its own directory that uses an installed collection."""

    def __init__(self, directory: Path, collections: Path | None = None) -> None:
        """Share `collections` where nothing writes to it: Python compiles the plugins of each new copy again."""
        super().__init__("example", directory / "site")
        self.cwd = self.directory
        collections = collections or install_collection(directory / "collections")
        self.collection = collections / "ansible_collections/mail/ha"
        self.settings = self.directory / "ansible.cfg"
        self.settings.write_text(re.sub(r"(?m)^(inventory|\w+_path) = .*", "", (ROOT / "ansible.cfg").read_text()))
        self.file("00-preflight.yml").write_text("plugin: mail.ha.preflight\n")
        self.file("secrets").mkdir()
        self.file("secrets/postgresql_superuser").write_text("hunter2 hunter2\n")
        self.environment |= {"ANSIBLE_CONFIG": None, "ANSIBLE_COLLECTIONS_PATH": str(collections), "PYTHONPATH": ""}

    def play_after(self, prelude: str, *arguments: Argument, cwd: Argument | None = None, source: str = "") -> Result:
        """As `play`, but the Python code `prelude` runs in Ansible's process first."""
        code = f"import os, sys; os.dup2(1, 2); {prelude}; from ansible.cli.playbook import main; main()"
        command = (sys.executable, "-c", code, "-i", self.file(source), *arguments)
        return commands.run(*command, check=False, timeout=TIMEOUT_SECONDS, cwd=cwd or self.cwd, env=self.environment)
