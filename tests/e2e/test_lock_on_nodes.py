"""The cluster lock over ssh. Runs on the control host of a lab (LAB) that is up, and changes no service."""

import json
import time

from tests.support import ROOT, nodes, playbooks
from tests.support.commands import one_line
from tests.support.lab import MAILSERVERS

SECONDS = 30
SITE = ("site.yml", "--limit=lb1", "--tags=resolver")


def leases():
    command = ["test", "-e", "/var/lib/ha-mail-lock/lease.json"]
    return sum(nodes.run(node, *command, check=False, timeout=None).returncode == 0 for node in MAILSERVERS)


def play(name, *arguments, code):
    return one_line(playbooks.run(f"playbooks/{name}", *arguments, code=code, timeout=300).stdout)


def test_a_long_run_excludes_others_until_it_ends(tmp_path):
    holder = tmp_path / "holder.yml"
    holder.write_text(
        json.dumps(
            [
                {
                    "hosts": "localhost",
                    "gather_facts": False,
                    "strategy": "linear",
                    "tasks": [
                        {
                            "import_tasks": str(ROOT / "playbooks/tasks/lock.yml"),
                            "vars": {"lock_operation": "a long run"},
                        },
                        {"name": "Hold", "wait_for": {"path": str(tmp_path / "end"), "timeout": 900}},
                    ],
                }
            ]
        )
    )
    with playbooks.start(
        holder, "-e", f"mail_lock_seconds={SECONDS}", stderr=None, env={"PYTHONUNBUFFERED": "1"}
    ) as run:
        try:
            assert any("TASK [Hold]" in line for line in run.stdout) and leases() == 3
            time.sleep(SECONDS)
            for command in (SITE, ("add-node.yml",), ("rebuild-node.yml", "-e", "node=mail1")):
                assert f"process {run.pid}) for a long run since" in play(*command, code=2)
        finally:
            run.kill()
            (tmp_path / "end").touch()
    play(*SITE, code=0)
    assert leases() == 0
