"""Role base leaves every node with a sudo, and does not replace the one that it has."""

from pathlib import Path

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.mail.ha.plugins.module_utils._deploy import commands, prerequisites

VARS = Path(__file__).resolve().parents[2] / "roles/base/vars/main.yml"


@pytest.mark.parametrize("listed", [["socat"], ["socat", "sudo"]])
@pytest.mark.parametrize(
    ("installed", "expected"), [("bash\t5.2\t", ["socat", "sudo"]), ("sudo-ldap\t1.9\tsudo", ["socat"])]
)
def test_sudo_is_installed_only_where_there_is_none(monkeypatch, listed, installed, expected):
    monkeypatch.setattr(commands, "output", lambda *_argv: f"installed\t{installed}\n")
    variables = DataLoader().load_from_file(str(VARS), trusted_as_template=True)
    packages = Templar(variables={"base_packages": listed}).template(variables["__base_packages"])
    wanted = {"packages": packages, "groups": [], "users": []}
    assert prerequisites.missing(wanted, prerequisites.installed_packages()) == {"packages": expected}
