"""Run a playbook that must not connect to any host."""

from __future__ import annotations

from pathlib import Path

from . import ROOT, playbooks
from .ansible_settings import isolated
from .commands import Argument, Result


def run_offline(scratch: Path, playbook: Argument, *arguments: Argument, inventory: str = "lab") -> Result:
    """Run it with an inventory of the repository and an ssh that only leaves a trace; assert that it left none."""
    ssh = scratch / "ssh"
    ssh.write_text(f"#!/bin/sh\ntouch {scratch}/touched\nexit 255\n", encoding="utf-8")
    ssh.chmod(0o755)
    result = playbooks.run(
        "-i",
        ROOT / "inventories" / inventory / "hosts.yml",
        ROOT / "playbooks" / playbook,
        *arguments,
        check=False,
        env=isolated(
            ANSIBLE_SSH_EXECUTABLE=ssh, ANSIBLE_LOCAL_TEMP=scratch / "tmp", LAB="bad-input-test", COLUMNS="1000"
        ),
    )
    assert not (scratch / "touched").exists()
    return result
