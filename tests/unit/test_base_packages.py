"""Role base leaves every node with a sudo, and does not replace the one that it has."""

from pathlib import Path

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

TASKS = Path(__file__).resolve().parents[2] / "roles/base/tasks/install.yml"


@pytest.mark.parametrize("listed", [["socat"], ["socat", "sudo"]])
@pytest.mark.parametrize(("installed", "expected"), [("bash", ["socat", "sudo"]), ("sudo-ldap", ["socat"])])
def test_sudo_is_installed_only_where_there_is_none(listed, installed, expected):
    templar = Templar(variables={"base_packages": listed, "ansible_facts": {"packages": {installed: []}}})
    requested = [
        package
        for task in DataLoader().load_from_file(str(TASKS), trusted_as_template=True)
        if "ansible.builtin.apt" in task and templar.evaluate_conditional(task.get("when", True))
        for package in templar.template(task["ansible.builtin.apt"]["name"])
    ]
    assert requested == expected
