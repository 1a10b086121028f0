"""A role is seen by health, gate and drift through what it registers in a file of its own, and a bad registration is refused before a node is asked.

The real playbooks, roles and modules on two hosts with a local connection. Of the wiring only what belongs to no role is there, and one file of a
role that does not exist: whatever arrives comes from that file.
"""

from __future__ import annotations

import shutil
import sys
from pathlib import Path

import pytest
import yaml

from tests.support import ROOT, playbooks
from tests.support.ansible_settings import isolated
from tests.support.playbook_cases import Outcome

LIVE = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable, "mail_address": "192.0.2.1"}
SITE = {
    "mail_service_vips": [],
    "mail_seats": [],
    "mail_internal_domain": "nodes.test",
    "directory_reader_password": "Thursday1",
}
GATE = [
    {
        "hosts": "monitors",
        "gather_facts": False,
        "any_errors_fatal": True,
        "tasks": [
            {"name": "Gate", "ansible.builtin.include_role": {"name": "cluster_gate"}},
            {"name": "behind", "ansible.builtin.debug": {"msg": "went on"}},
        ],
    }
]


def calendar(place: Path) -> dict:
    """One entry of the registration of a role for monitors."""
    return {
        "groups": ["monitors"],
        "commands": [{"name": "calendar", "argv": ["test", "-e", f"{place}/well"], "remedy": "Look at calendar."}],
        "checks": {"certificates": {"endpoints": []}},
        "drift": {"sysctl_files": [f"{place}/{{{{ inventory_hostname }}}}.conf"]},
    }


@pytest.fixture(name="run")
def fixture_run(tmp_path):
    """Run a playbook with what a role registers -> (exit code, output without line breaks)."""
    copies = tmp_path / "playbooks"
    wiring = copies / "group_vars/all/wiring"
    wiring.mkdir(parents=True)
    for name in ("cluster.yml", "cluster_gate.yml"):
        shutil.copy(ROOT / "playbooks/group_vars/all/wiring" / name, wiring)
    for name in ("check-health.yml", "check-drift.yml", "check-limit.yml"):
        shutil.copy(ROOT / "playbooks" / name, copies)
    (copies / "gate.yml").write_text(yaml.safe_dump(GATE, sort_keys=False), encoding="utf-8")
    (tmp_path / "hosts.yml").write_text(
        yaml.safe_dump({"all": {"vars": SITE, "children": {"monitors": {"hosts": {"live1": LIVE, "live2": LIVE}}}}})
    )
    (tmp_path / "well").touch()
    (tmp_path / "live1.conf").write_text("kernel.pid_max = 1\n", encoding="utf-8")
    (tmp_path / "live2.conf").write_text("kernel.pid_max = 1\nkernel.ostype = 1\n", encoding="utf-8")

    def run(playbook: str, *entries: dict) -> Outcome:
        (wiring / "calendar.yml").write_text(yaml.safe_dump({"__calendar_registers": list(entries)}), encoding="utf-8")
        environment = isolated(ANSIBLE_LOCAL_TEMP=tmp_path / "tmp", COLUMNS="1000")
        return Outcome.of(
            playbooks.run("-i", tmp_path / "hosts.yml", copies / playbook, check=False, cwd=tmp_path, env=environment)
        )

    return run


def test_health_and_gate_ask_what_a_role_registers(run, tmp_path):
    code, output = run("check-health.yml", calendar(tmp_path))
    assert code == 0 and "node 2 of 2 answered; calendar 2 ok certificates 2 of 2 answered; 0 of 0 read" in output, (
        output
    )
    (tmp_path / "well").unlink()
    code, output = run("gate.yml", calendar(tmp_path))
    assert code != 0 and "TASK [behind]" not in output, output
    assert "node on live1, live2: calendar: found exit code 1" in output and "Look at calendar." in output


def test_drift_compares_what_a_role_registers(run, tmp_path):
    code, output = run("check-drift.yml", calendar(tmp_path))
    assert code != 0 and "monitors (live1, live2): 2 settings compared" in output, output
    assert "sysctl kernel.ostype is not there on live1, Linux on live2; no majority says which is right" in output


@pytest.mark.parametrize("playbook", ["check-health.yml", "check-drift.yml"])
def test_a_bad_registration_is_refused_before_a_node_is_asked(run, tmp_path, playbook):
    code, output = run(
        playbook,
        {**calendar(tmp_path), "groups": ["monitor"], "checks": {"certificate": {}}},
        {"groups": ["nodes"], "driftt": {}},
    )
    assert code != 0 and "answered" not in output and "compared" not in output, output
    assert "__calendar_registers: found the group 'monitor', expected only nodes, loadbalancers, " in output
    assert "; rename it to 'monitors', or remove it." in output
    assert "__calendar_registers: found the check 'certificate', expected only " in output
    assert (
        "__calendar_registers: found the key 'driftt', expected only groups, enabled, checks, commands, drift, scrape "
        "and alerts; rename it to 'drift', or remove it." in output
    )
