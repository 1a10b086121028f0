"""The cluster lock over ssh. Runs on the control host of a lab (LAB) that is up, and changes no service."""

import json
import os
import pathlib
import subprocess
import time

ROOT = pathlib.Path(__file__).resolve().parents[2]
SECONDS = 30
SITE = ("site.yml", "--limit=lb1", "--tags=resolver")


def leases():
    command = ["test", "-e", "/var/lib/ha-mail-lock/lease.json"]
    return sum(
        subprocess.run(["podman", "exec", f"{os.environ['LAB']}-{node}", *command], check=False).returncode == 0
        for node in ("mail1", "mail2", "mail3")
    )


def play(name, *arguments, code):
    done = subprocess.run(
        ["ansible-playbook", f"playbooks/{name}", *arguments],
        cwd=ROOT,
        capture_output=True,
        text=True,
        timeout=300,
        check=False,
    )
    assert done.returncode == code, done.stdout[-3000:] + done.stderr[-1000:]
    return " ".join(done.stdout.split())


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
    with subprocess.Popen(
        ["ansible-playbook", holder, "-e", f"mail_lock_seconds={SECONDS}"],
        cwd=ROOT,
        text=True,
        stdout=subprocess.PIPE,
        env={**os.environ, "PYTHONUNBUFFERED": "1"},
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
