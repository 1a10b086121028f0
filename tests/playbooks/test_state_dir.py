"""mail_state_dir is with the site: never in an installed collection, and never in the inventory."""

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
PLAY = """
- hosts: db1:localhost
  gather_facts: false
  tasks:
    - ansible.builtin.assert:
        that: mail_state_dir == expected and expected ~ '/firewalls' in backup_control_node
        fail_msg: "{{ mail_state_dir }}"
"""


@pytest.mark.parametrize(
    "installed, config, hosts, source, settings, expected",
    [
        (False, "site", "site/inventory", "site/inventory", {}, "collection/.cache"),
        (True, "site", "site/inventory", "site/inventory", {}, "site/state"),
        (True, "site", "site/inventory/mail", "site/inventory", {}, "site/state"),
        (True, "site", "site", "site/hosts.yml", {}, "site/state"),
        (True, "elsewhere", "site/inventory", "site/inventory", {}, "site/state"),
        (True, "site/inventory", "site/inventory", "site/inventory", {}, "site/state"),
        (True, "site", "site/inventory", "site/inventory", {"mail_state_dir": "/srv/state"}, "/srv/state"),
    ],
    ids=["checkout", "installed", "nested", "flat", "config elsewhere", "config in inventory", "set"],
)
def test_location(tmp_path, *, installed, config, hosts, source, settings, expected):
    playbooks = tmp_path / "collection/playbooks"
    shutil.copytree(ROOT / "playbooks/group_vars", playbooks / "group_vars")
    (playbooks / "play.yml").write_text(PLAY)
    if installed:
        (playbooks.parent / "MANIFEST.json").write_text("{}")
    for directory in (config, hosts):
        (tmp_path / directory).mkdir(parents=True, exist_ok=True)
    (tmp_path / config / "ansible.cfg").write_text("[defaults]\nprecedence = all_plugins_play, all_inventory\n")
    variables = {"mail_secrets_dir": "/secrets", "expected": str(tmp_path / expected), **settings}
    (tmp_path / hosts / "hosts.yml").write_text(
        json.dumps({"all": {"vars": variables}, "databases": {"hosts": {"db1": {"ansible_connection": "local"}}}})
    )
    run = subprocess.run(
        [Path(sys.executable).with_name("ansible-playbook"), "-i", source, playbooks / "play.yml"],
        cwd=tmp_path,
        env={**os.environ, "ANSIBLE_CONFIG": str(tmp_path / config / "ansible.cfg")},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    assert run.returncode == 0 and run.stdout.count("All assertions passed") == 2, run.stdout + run.stderr
