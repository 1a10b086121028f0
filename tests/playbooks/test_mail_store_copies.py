"""Copies of the mail that are compared by role mail_store: real ansible-playbook and the real tasks, with three folders that play the copies."""

import os
import shutil
import sys

import pytest
import yaml

from tests.support import playbooks
from tests.support.playbook_cases import Case, Outcome, run_cases

NODES = ["mail1", "mail2", "mail3"]
MEMBERS = [{"name": node, "address": f"192.0.2.{number}", "fqdn": node} for number, node in enumerate(NODES)]
PLAY = {
    "hosts": "mail3",
    "gather_facts": False,
    "tasks": [{"ansible.builtin.include_role": {"name": "mail_store", "tasks_from": "compare"}}],
    "vars": {"mail_store_members": MEMBERS, "mail_store_address": MEMBERS[2]["address"]},
}


def copies(directory, **variables):
    """Write three equal copies; the case that compares them."""
    for node in NODES:
        (directory / node / "alpha.test/anna").mkdir(parents=True)
        for name in ("alpha.test/anna/u.1", "alpha.test/anna/u.2"):
            (directory / node / name).write_text(name)
            os.utime(directory / node / name, (9, 9))
    return Case([PLAY], {"mail_store_gluster_brick_path": f"{directory}/{{{{ item }}}}", **variables})


@pytest.fixture(name="outcomes", scope="module")
def fixture_outcomes(tmp_path_factory):
    top = tmp_path_factory.mktemp("copies")
    cases = {"same": copies(top / "same"), "different": copies(top / "different", mail_store_compare_patience=1)}
    shutil.rmtree(top / "different/mail3/alpha.test/anna")
    hosts = {node: {"ansible_connection": "local", "ansible_python_interpreter": sys.executable} for node in NODES}
    (top / "hosts.yml").write_text(yaml.safe_dump({"all": {"hosts": hosts}}))

    def run(plays):
        (top / "play.yml").write_text(yaml.safe_dump(plays))
        return Outcome.of(playbooks.run("-i", top / "hosts.yml", top / "play.yml", check=False, timeout=600))

    return run_cases(run, cases)


def test_copies_that_are_the_same(outcomes):
    code, said = outcomes["same"]
    assert (
        code == 0
        and "mail1 has 4, mail2 has 4, mail3 has 4 files and folders. Both ends of all files: the same everywhere."
        in said
    ), said


def test_a_copy_that_stays_different(outcomes):
    code, said = outcomes["different"]
    assert code == 2, said
    assert (
        "The copies of the mail on mail1 and mail2 and mail3 differ, expected the same on each. alpha.test/anna is missing on mail3; "
        "alpha.test/anna/u.1 is missing on mail3; alpha.test/anna/u.2 is missing on mail3. GlusterFS has brought nothing more for 1 s."
    ) in said
