"""mail_state_dir is with the site: never in an installed collection, and never in the inventory."""

import json
import shutil

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from tests.support import ROOT, playbooks

PLAY = """
- hosts: db1:localhost
  gather_facts: false
  tasks:
    - ansible.builtin.assert:
        that: mail_state_dir == expected and expected ~ '/firewalls' in backup_control_node
        fail_msg: "{{ mail_state_dir }}"
"""


def collection(top, installed):
    """Create the collection's directory; its directory of playbooks."""
    (top / "collection/playbooks").mkdir(parents=True)
    if installed:
        (top / "collection/MANIFEST.json").write_text("{}")
    return top / "collection/playbooks"


@pytest.mark.parametrize(
    "installed, config, hosts, source, expected",
    [
        (False, "site", "site/inventory", "site/inventory", "collection/.cache"),
        (True, "site", "site/inventory", "site/inventory", "site/state"),
        (True, "site", "site/inventory/mail", "site/inventory", "site/state"),
        (True, "site", "site", "site/hosts.yml", "site/state"),
        (True, "elsewhere", "site/inventory", "site/inventory", "site/state"),
        (True, "site/inventory", "site/inventory", "site/inventory", "site/state"),
    ],
    ids=["checkout", "installed", "nested", "flat", "config elsewhere", "config in inventory"],
)
def test_location(tmp_path, *, installed, config, hosts, source, expected):
    variables = {}
    for name in ("state.yml", "backup.yml"):
        path = ROOT / "playbooks/group_vars/all/wiring" / name
        variables |= DataLoader().load_from_file(str(path), trusted_as_template=True)
    variables |= {
        "playbook_dir": str(collection(tmp_path, installed)),
        "ansible_config_file": str(tmp_path / config / "ansible.cfg"),
        "ansible_inventory_sources": [str(tmp_path / source)],
        "inventory_dir": str(tmp_path / hosts),
        "mail_secrets_dir": "/secrets",
        "certificates_authority_dir": "/secrets/ca",
    }
    templar = Templar(variables=variables)
    assert templar.template(variables["mail_state_dir"]) == str(tmp_path / expected)
    assert f"{tmp_path / expected}/firewalls" in templar.template(variables["backup_control_node"])


@pytest.mark.parametrize(
    "settings, expected",
    [({}, "site/state"), ({"mail_state_dir": "/srv/state"}, "/srv/state")],
    ids=["derived", "set"],
)
def test_nodes_and_the_control_node_get_the_same_location(tmp_path, settings, expected):
    """The configuration is in the inventory, so the location depends on every path that Ansible supplies."""
    directory = collection(tmp_path, installed=True)
    shutil.copytree(ROOT / "playbooks/group_vars", directory / "group_vars")
    (directory / "play.yml").write_text(PLAY)
    inventory = tmp_path / "site/inventory"
    inventory.mkdir(parents=True)
    (inventory / "ansible.cfg").write_text("[defaults]\nprecedence = all_plugins_play, all_inventory\n")
    variables = {"mail_secrets_dir": "/secrets", "expected": str(tmp_path / expected), **settings}
    (inventory / "hosts.yml").write_text(
        json.dumps({"all": {"vars": variables}, "databases": {"hosts": {"db1": {"ansible_connection": "local"}}}})
    )
    environment = {"ANSIBLE_CONFIG": inventory / "ansible.cfg"}
    run = playbooks.run("-i", "site/inventory", directory / "play.yml", cwd=tmp_path, env=environment)
    assert run.stdout.count("All assertions passed") == 2, run.output
