"""Role new_machine accepts only the host key that was named. ssh is a stand-in; ssh-keygen is real."""

import json

import pytest

from tests.support import commands, forked
from tests.support.sites import SETTINGS, words

SSH = """#!/bin/sh
case "$*" in *accept-new*) echo "mail1 $(cat {folder}/{answering}.pub)" >>{folder}/known_hosts; exit 0 ;; esac
printf '%s\\n' '{error}' >&2
exit 255
"""
CHANGED = """REMOTE HOST IDENTIFICATION HAS CHANGED
{key}
Offending ED25519 key in {folder}/known_hosts:1
Host key for mail1 has changed"""


@pytest.mark.parametrize(
    "error, answering, code, expected",
    [
        (CHANGED, "named", 0, "failed=0"),
        (CHANGED, "other", 2, "failed_when_result"),
        ("Connection refused", "named", 2, "mail1 cannot be reached"),
    ],
    ids=["named key", "another key at the second connection", "down"],
)
def test_connect(tmp_path, error, answering, code, expected):
    for name in ("named", "other"):
        commands.run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", tmp_path / name)
    key = commands.run("ssh-keygen", "-lf", tmp_path / "named.pub").stdout.split()[1]
    (tmp_path / "known_hosts").touch()
    ssh = tmp_path / "ssh"
    ssh.write_text(SSH.format(folder=tmp_path, answering=answering, error=error.format(key=key, folder=tmp_path)))
    ssh.chmod(0o755)
    (tmp_path / "play.yml").write_text(
        json.dumps(
            [
                {
                    "hosts": "mail1",
                    "gather_facts": False,
                    "strategy": "linear",
                    "vars": {"ansible_ssh_executable": str(ssh), "new_machine_host_key": key},
                    "tasks": [{"include_role": {"name": "new_machine", "tasks_from": "connect"}}],
                }
            ]
        )
    )
    done = forked.run("ansible-playbook", "-i", "mail1,", tmp_path / "play.yml", env=SETTINGS, timeout=300)
    assert done.returncode == code and expected in words(done), done.stdout + done.stderr
