"""A project in which one playbook runs another. sudo and ssh are small programs that record what they were given."""

from __future__ import annotations

import os
import subprocess
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pexpect
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret

from . import ROOT, commands, playbooks
from .ansible_settings import isolated
from .playbook_cases import Case, Outcome, Play, run_cases

Task = dict[str, Any]
VAULT_PASSWORD = "opens-the-vault"
SUDO = """#!/bin/sh
while [ "$1" != /bin/sh ]; do [ "$1" != -p ] || printf %s "$2"; shift; done
IFS= read -r password
printf %s "$password" >"${0%/*}/../sudo-password"
exec "$@"
"""
SSH = """#!/bin/sh
echo "$@" >"${0%/*}/../ssh-arguments"
[ -z "$SSH_ASKPASS" ] || "$SSH_ASKPASS" "password:" >"${0%/*}/../ssh-password"
"""
MITOGEN = {"ANSIBLE_STRATEGY": "mitogen_untied", "ANSIBLE_STRATEGY_PLUGINS": str(ROOT / "lab/strategy_plugins")}
OUTER = ("-i", "hosts.yml", "playbooks/outer.yml")
TIMEOUT_SECONDS = 300


def encrypted(text: str, password: str = VAULT_PASSWORD) -> str:
    """As ansible-vault would write it."""
    return str(VaultLib().encrypt(text, VaultSecret(password.encode())).decode())


def play_of(*tasks: Task, hosts: str = "node") -> Play:
    """A play without facts."""
    return {"hosts": hosts, "gather_facts": False, "tasks": list(tasks)}


def call(child: str, **variables: object) -> Task:
    """The task that runs the playbook `child`."""
    return {
        "ansible.builtin.include_tasks": str(ROOT / "playbooks/tasks/run-playbook.yml"),
        "vars": {"run_playbook": f"{child}.yml", **variables},
    }


class Project:
    """outer.yml runs inner.yml."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.environment = isolated(
            PATH=f"{directory}/programs:{playbooks.PROGRAM.parent}:{os.environ['PATH']}",
            ANSIBLE_LOCAL_TEMP=directory / "tmp",
            ANSIBLE_BECOME_ALLOW_SAME_USER="true",  # or root would not call sudo
        )
        local = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
        hosts = {"localhost": local, "node": local, "remote": {"ansible_host": "127.0.0.1"}}
        state = {"mail_state_dir": f"{directory}/.cache"}
        self.write("hosts.yml", yaml.safe_dump({"all": {"hosts": hosts, "vars": state}}))
        self.write("programs/sudo", SUDO).chmod(0o755)
        self.write("programs/ssh", SSH).chmod(0o755)
        self.write("vault-password", VAULT_PASSWORD)
        self.write("secret", encrypted("decrypted"))
        self.calls("outer", "inner")

    def write(self, name: str, text: str) -> Path:
        """Write a file of the project."""
        path = self.directory / name
        path.parent.mkdir(exist_ok=True)
        path.write_text(text, encoding="utf-8")
        return path

    def read(self, name: str) -> str:
        """Empty where there is no such file."""
        path = self.directory / name
        return path.read_text(encoding="utf-8") if path.exists() else ""

    def playbook(self, name: str, *tasks: Task, hosts: str = "node") -> None:
        """Write a playbook of one play."""
        self.write(f"playbooks/{name}.yml", yaml.safe_dump([play_of(*tasks, hosts=hosts)]))

    def calls(self, parent: str, child: str, **variables: object) -> None:
        """Write a playbook that runs another."""
        self.playbook(parent, call(child, **variables), hosts="localhost")

    def save(self, expression: str) -> Task:
        """A task that writes the value into the file `saved`."""
        return {"ansible.builtin.copy": {"content": f"{{{{ {expression} }}}}", "dest": f"{self.directory}/saved"}}

    def save_secret(self) -> Task:
        """A task that needs the vault password."""
        return self.save(f"lookup('file', '{self.directory}/secret')")

    def start(self, *arguments: str, **environment: str) -> subprocess.Popen[str]:
        """Start outer.yml."""
        return playbooks.start(*OUTER, *arguments, cwd=self.directory, env={**self.environment, **environment})

    def _run(self, *arguments: str, **environment: str) -> commands.Result:
        changes = {**self.environment, **environment}
        return playbooks.run(*OUTER, *arguments, check=False, timeout=TIMEOUT_SECONDS, cwd=self.directory, env=changes)

    def run(self, *arguments: str, code: int = 0, **environment: str) -> str:
        """Run outer.yml, assert its exit code, and return its output."""
        result = self._run(*arguments, **environment)
        assert result.returncode == code, result.output
        return result.output

    def run_cases(self, cases: Mapping[str, Case]) -> dict[str, Outcome]:
        """Run the cases as outer.yml. Their output keeps its line breaks."""

        def run(plays: list[Play]) -> tuple[int, str]:
            self.write("playbooks/outer.yml", yaml.safe_dump(plays))
            result = self._run()
            return result.returncode, result.output

        return run_cases(run, cases)

    def run_at_terminal(self, arguments: list[str], answers: Mapping[str, str], **environment: str) -> str:
        """Run outer.yml, answer its prompts in this order, assert success, and return its output."""
        program, *options = playbooks.command(*OUTER, *arguments)
        terminal = pexpect.spawn(
            program,
            options,
            cwd=str(self.directory),
            timeout=TIMEOUT_SECONDS,
            env=commands.environment({**self.environment, **environment}),
            encoding="utf-8",
        )
        for prompt, answer in answers.items():
            terminal.expect(prompt)
            terminal.sendline(answer)
        output = str(terminal.read())
        assert terminal.wait() == 0, output
        return output
