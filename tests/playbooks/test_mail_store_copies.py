"""Copies of the mail that are compared by role mail_store: real ansible-playbook and the real tasks, with three folders that play the copies."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

ROOT = Path(__file__).resolve().parents[2]
NODES = ["mail1", "mail2", "mail3"]


@pytest.fixture(name="compare")
def fixture_compare(tmp_path):
    """A function that compares the copies of some nodes; exit code, and all that was said on one line."""
    for node in NODES:
        (tmp_path / node / "alpha.test/anna").mkdir(parents=True)
        for name in ("alpha.test/anna/u.1", "alpha.test/anna/u.2"):
            (tmp_path / node / name).write_text(name)
            os.utime(tmp_path / node / name, (9, 9))

    def compare(**variables):
        hosts = {node: {"ansible_connection": "local", "ansible_python_interpreter": sys.executable} for node in NODES}
        members = [{"name": node, "address": f"192.0.2.{number}", "fqdn": node} for number, node in enumerate(NODES)]
        (tmp_path / "hosts.yml").write_text(yaml.safe_dump({"all": {"hosts": hosts}}))
        (tmp_path / "play.yml").write_text(
            yaml.safe_dump(
                [
                    {
                        "hosts": "mail3",
                        "gather_facts": False,
                        "tasks": [{"ansible.builtin.include_role": {"name": "mail_store", "tasks_from": "compare"}}],
                        "vars": variables
                        | {
                            "mail_store_members": members,
                            "mail_store_address": members[2]["address"],
                            "mail_store_gluster_brick_path": f"{tmp_path}/{{{{ item }}}}",
                        },
                    }
                ]
            )
        )
        done = subprocess.run(
            [Path(sys.executable).parent / "ansible-playbook", "-i", tmp_path / "hosts.yml", tmp_path / "play.yml"],
            cwd=ROOT,
            capture_output=True,
            text=True,
            check=False,
            timeout=600,
        )
        return done.returncode, " ".join((done.stdout + done.stderr).split())

    return compare


def test_copies_that_are_the_same(compare):
    code, said = compare()
    assert (
        code == 0
        and "mail1 has 4, mail2 has 4, mail3 has 4 files and folders. Both ends of all files: the same everywhere."
        in said
    ), said


def test_a_copy_that_stays_different(compare, tmp_path):
    shutil.rmtree(tmp_path / "mail3/alpha.test/anna")
    code, said = compare(mail_store_compare_patience=1)
    assert code == 2, said
    assert (
        "The copies of the mail on mail1 and mail2 and mail3 differ, expected the same on each. alpha.test/anna is missing on mail3; "
        "alpha.test/anna/u.1 is missing on mail3; alpha.test/anna/u.2 is missing on mail3. GlusterFS has brought nothing more for 1 s."
    ) in said
