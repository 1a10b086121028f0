"""However a site asks for sudo, the nodes use it and the control node does not."""

import pytest
import yaml

from tests.support import ROOT, playbooks

# Records the command, which is its last argument, and runs it as the same user.
SUDO = '#!/bin/sh\nfor command; do :; done\necho "$command" >>"$0.log"\nexec sh -c "$command"\n'
PLAYBOOK = """
- hosts: node
  gather_facts: false
  tasks:
    - ansible.builtin.raw: echo on-node
    - {ansible.builtin.raw: echo on-control-node, delegate_to: localhost}
    - ansible.builtin.include_role: {name: certificates, tasks_from: authority, apply: {delegate_to: localhost}}
      vars: {certificates_authority_dir: "{{ playbook_dir }}/ca"}
- hosts: localhost
  gather_facts: false
  tasks:
    - ansible.builtin.ping:
    - {ansible.builtin.raw: echo on-node, delegate_to: node}
"""
# These run inside ansible-playbook and start no command.
ACTIONS = {"ansible.builtin.assert", "ansible.builtin.validate_argument_spec", "mail.ha.show"}


@pytest.mark.parametrize(
    "variables, options",
    [
        ({"ansible_become": True, "ansible_user": "admin"}, []),
        ({}, ["-b", "--become-password-file", "password"]),
        ({}, ["-e", "ansible_become=true", "-u", "admin"]),
    ],
    ids=["group_vars", "-b", "-e"],
)
def test_only_nodes_use_sudo(variables, options, tmp_path):
    (tmp_path / "host_vars").symlink_to(ROOT / "playbooks/host_vars")
    (tmp_path / "play.yml").write_text(PLAYBOOK)
    (tmp_path / "password").write_text("of the nodes\n")
    sudo = tmp_path / "sudo"
    sudo.write_text(SUDO)
    sudo.chmod(0o755)
    (tmp_path / "site/group_vars").mkdir(parents=True)
    (tmp_path / "site/hosts.yml").write_text("all: {hosts: {node: {ansible_connection: local}}}")
    # Not root: Ansible would skip sudo where root runs this test.
    variables = {**variables, "ansible_become_user": "other", "ansible_become_exe": str(sudo)}
    (tmp_path / "site/group_vars/all.yml").write_text(yaml.safe_dump(variables))
    settings = {"ANSIBLE_CONFIG": ROOT / "ansible.cfg", "ANSIBLE_STRATEGY": "linear"}
    playbooks.run("-i", "site", *options, "play.yml", cwd=tmp_path, env=settings, timeout=600)
    assert [line.split()[-1] for line in (tmp_path / "sudo.log").read_text().splitlines()] == ["on-node", "on-node"]


def mappings(value):
    if isinstance(value, dict):
        yield value
        value = list(value.values())
    for item in value if isinstance(value, list) else []:
        yield from mappings(item)


def test_the_control_node_is_always_addressed_as_localhost():
    """Under any other name it would not get playbooks/host_vars/localhost.yml."""
    paths = [
        *ROOT.glob("playbooks/*.yml"),
        *ROOT.glob("playbooks/tasks/*.yml"),
        *ROOT.glob("roles/*/tasks/**/*.yml"),
        *ROOT.glob("roles/*/handlers/*.yml"),
    ]
    assert len(paths) > 100
    found = set()
    for path in paths:
        for entry in mappings(yaml.load(path.read_text(encoding="utf-8"), Loader=yaml.CBaseLoader)):
            assert "local_action" not in entry and entry.get("delegate_to") not in ("127.0.0.1", "::1"), path
            local = entry.get("connection") in ("local", "ansible.builtin.local")
            named = "localhost" in (entry.get("hosts"), entry.get("delegate_to"))
            if local and not named and not all(ACTIONS & set(task) for task in entry.get("tasks", [entry])):
                found.add(path.name)
    assert not found, "use delegate_to: localhost instead of connection: local"
