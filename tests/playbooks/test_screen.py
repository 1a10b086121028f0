"""Reports are text at a terminal and in AWX, which runs playbooks by ansible-runner; other playbooks look as Ansible prints them."""

from __future__ import annotations

import json
import re

import ansible_runner
import pytest
import yaml

from tests.support import ROOT, playbooks

SETTINGS = {"ANSIBLE_NOCOLOR": "1", "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg")}
TEXT = "FULL STRENGTH\n\n  node  \"well\"\n"
ERRORS = "It has 2 errors:\n1. one\n2. two"
PLAY = [
    {
        "name": "A play",
        "hosts": "localhost",
        "connection": "local",
        "gather_facts": False,
        "tasks": [
            {"name": "Ask", "ansible.builtin.command": "true"},
            {"name": "Pass over", "ansible.builtin.command": "true", "when": False},
            {"name": "Show", "mail.ha.show": {"text": TEXT}},
            {"name": "Judge", "ansible.builtin.assert": {"that": False, "quiet": True, "fail_msg": ERRORS}},
        ],
    }
]


@pytest.fixture(name="playbook")
def fixture_playbook(tmp_path):
    def write(name):
        path = tmp_path / name
        path.write_text(yaml.safe_dump(PLAY), encoding="utf-8")
        return path

    return write


def play(path, *arguments, **environment):
    found = playbooks.run("-i", "localhost,", path, *arguments, check=False, timeout=300, env=SETTINGS | environment)
    assert found.returncode == 2
    return found.stdout


def test_a_report_is_what_it_shows_and_why_it_failed(playbook):
    assert play(playbook("check-thing.yml")) == TEXT + ERRORS + "\n"


def test_a_host_that_cannot_be_reached_takes_one_line_unless_the_report_tells_it(tmp_path):
    path = tmp_path / "check-thing.yml"
    ask = {"name": "Ask", "ansible.builtin.ping": None}
    path.write_text(
        yaml.safe_dump([{"hosts": "all", "gather_facts": False, "tasks": [{**ask, "ignore_unreachable": True}, ask]}]),
        encoding="utf-8",
    )
    ssh = tmp_path / "ssh"
    ssh.write_text("#!/bin/sh\nexit 255\n", encoding="utf-8")
    ssh.chmod(0o755)
    shown = playbooks.run("-i", "gone,", path, check=False, timeout=300, env=SETTINGS | {"ANSIBLE_SSH_EXECUTABLE": ssh})
    assert shown.returncode == 4 and re.fullmatch(r"gone: .+\n", shown.stdout), shown.stdout


def test_with_v_a_report_is_printed_like_any_other(playbook):
    assert "TASK [Ask]" in play(playbook("check-thing.yml"), "-v")


def test_another_playbook_shows_its_tasks_and_a_list_of_errors_once(playbook):
    shown = play(playbook("thing.yml"))
    assert "PLAY [A play]" in shown and "TASK [Ask]" in shown and "PLAY RECAP" in shown
    assert TEXT in shown
    assert shown.count("1. one") == 1 and f"fatal: [localhost]: FAILED!\n{ERRORS}\n" in shown


def test_output_for_programs_stays_json(playbook):
    shown = json.loads(play(playbook("check-thing.yml"), ANSIBLE_STDOUT_CALLBACK="ansible.posix.json"))
    assert shown["plays"][0]["tasks"][2]["hosts"]["localhost"]["msg"] == TEXT


@pytest.mark.parametrize(
    "settings", [{"ANSIBLE_STDOUT_CALLBACK": "mail.ha.screen"}, {}], ids=["its settings name our output", "as it comes"]
)
def test_in_awx(playbook, tmp_path, settings):
    playbook("check-thing.yml")
    run = ansible_runner.run(
        private_data_dir=str(tmp_path),
        project_dir=str(ROOT),
        playbook=str(tmp_path / "check-thing.yml"),
        inventory="localhost,",
        envvars=SETTINGS | settings,
        quiet=True,
    )
    shown = re.sub(r"\x1b\[[0-9;]*m", "", run.stdout.read()).replace("\r", "")
    assert run.rc == 2
    if settings:
        assert shown == TEXT + ERRORS + "\n"
    else:
        assert TEXT in shown
