"""A playbook that runs another one (playbooks/tasks/run-playbook.yml): what the child inherits, and how it ends.

Real ansible-playbook with local connections. sudo and ssh are small programs that record what they were given.
"""

import json
import os
import signal

import ansible_runner
import pytest

from tests.support import ROOT, commands
from tests.support.nested_playbooks import MITOGEN, VAULT_PASSWORD, Project, call, encrypted, play_of
from tests.support.playbook_cases import Case
from tests.support.waiting import wait_for

# Ansible strips spaces from a password that it reads from a file, but not from one that is typed.
SUDO_PASSWORD = " sudo {{ 'password' $x "
TRIES = {"once": {}, "three-times": {"run_playbook_tries": "3", "run_playbook_pause": 0}}
CAUSES = {
    "several-lines": {"ansible.builtin.fail": {"msg": "Two errors:\n\n1. one\n2. two"}},
    "command": {"ansible.builtin.shell": "echo no space >&2; false"},
    "loop": {"ansible.builtin.fail": {"msg": "bad {{ item }}"}, "loop": [1]},
    "syntax": {"no_such_module": {}},
}


@pytest.fixture(name="project")
def fixture_project(tmp_path):
    return Project(tmp_path)


@pytest.fixture(name="failures", scope="module")
def fixture_failures(tmp_path_factory):
    """The project and the outcomes of one parent, which runs a failing child for each of TRIES and CAUSES."""
    project = Project(tmp_path_factory.mktemp("project"))
    for name in TRIES:
        count = {"ansible.builtin.shell": f"echo run >>{project.directory}/{name}.runs"}
        project.playbook(name, count, {"ansible.builtin.fail": {"msg": "The disk is full."}})
    for name, task in CAUSES.items():
        project.playbook(name, {"ansible.builtin.fail": {"msg": "harmless"}, "ignore_errors": True}, task)
    cases = {name: Case([play_of(call(name, **TRIES.get(name, {})), hosts="localhost")]) for name in TRIES | CAUSES}
    return project, project.run_cases(cases)


@pytest.mark.parametrize("child, times", [("once", 1), ("three-times", 3)])
def test_it_is_tried_as_often_as_was_said(failures, child, times):
    """A second try of an upgrade finds the package that broke its daemon installed already."""
    project, outcomes = failures
    code, output = outcomes[child]
    assert code == 2 and f"playbooks/{child}.yml failed, node: The disk is full. The whole output is in" in output
    assert project.read(f"{child}.runs").split() == ["run"] * times
    assert "The disk is full." in project.read(f".cache/upgrade/{child}.log")


@pytest.mark.parametrize(
    "child, message",
    [
        ("several-lines", "node: Two errors: 1. one 2. two The whole"),
        ("command", "no space The whole"),
        ("loop", "node: bad 1"),
        ("syntax", "couldn't resolve module/action 'no_such_module'"),
    ],
)
def test_the_cause_is_in_the_message_of_the_parent(failures, child, message):
    _project, outcomes = failures
    code, output = outcomes[child]
    (line,) = [line for line in output.splitlines() if line.startswith("fatal: [localhost]")]
    assert code == 2 and message in line and "harmless" not in line


@pytest.mark.parametrize("environment", [{}, MITOGEN], ids=["linear", "mitogen"])
def test_variables_and_vault_password_reach_a_grandchild(project, environment):
    project.calls("outer", "middle")
    project.calls("middle", "inner", run_playbook_vars={"own": "child"})
    project.playbook("inner", project.save("[pair, flow, filed, vaulted, own] | to_json"))
    project.write("plain.yml", "filed: '{{ pair }}'\nown: user")
    project.write("vaulted.yml", encrypted("vaulted: hidden"))
    output = project.run(
        "--vault-password-file",
        "vault-password",
        "-e",
        "pair='a b' own=user",
        "-e",
        '{"flow": [1]}',
        "-e",
        "@plain.yml",
        "-e",
        "@vaulted.yml",
        **environment,
    )
    assert json.loads(project.read("saved")) == ["a b", [1], "a b", "hidden", "child"]
    assert "  middle.yml |   inner.yml | changed: [node]" in output


def test_typed_passwords_arrive_and_are_exposed_nowhere(project):
    # Command line and environment of each process from the child's task up to this test.
    processes = f"p=$$; while [ $p -ne {os.getpid()} ]; do ps eww $p; p=$(ps -o ppid= -p $p); done"
    project.playbook(
        "inner",
        project.save_secret(),
        {
            "ansible.builtin.shell": (
                f"cd {project.directory}; ({processes}) >processes; find tmp -type f -exec cat {{}} + >files"
            )
        },
    )
    output = project.run_at_terminal(
        ["-b", "-K", "--ask-vault-pass", "-vvv"], {"BECOME password": SUDO_PASSWORD, "Vault password": VAULT_PASSWORD}
    )
    assert (project.read("saved"), project.read("sudo-password")) == ("decrypted", SUDO_PASSWORD)
    assert "--become-password-file=" in project.read("processes") and "IDENTITY_LIST=" in project.read("processes")
    files = (project.directory / "files").read_bytes().decode(errors="replace")
    for text in (output, project.read("processes"), files, project.read(".cache/upgrade/inner.log")):
        assert text and VAULT_PASSWORD not in text and SUDO_PASSWORD.strip() not in text
    assert not list((project.directory / "tmp").iterdir())


def test_several_vault_ids_and_prompts_from_the_settings(project):
    project.write("other", encrypted("second", "other-password"))
    project.playbook("inner", project.save(f"query('file', '{project.directory}/secret', '{project.directory}/other')"))
    project.run_at_terminal(
        ["--vault-id", "site@vault-password"],
        {"BECOME password": "unused", r"Vault password \(other\)": "other-password"},
        ANSIBLE_VAULT_IDENTITY_LIST="other@prompt",
        ANSIBLE_BECOME_ASK_PASS="true",
    )
    assert json.loads(project.read("saved")) == ["decrypted", "second"]


def test_a_password_file_wins_over_the_variables_of_the_control_node(project):
    project.write("become-password", "from-a-file\n")
    project.write("host_vars/localhost.yml", "ansible_become_password: of-the-control-node")
    project.playbook("inner", {"ansible.builtin.command": "true", "become": True})
    project.run("--become-password-file", "become-password")
    assert project.read("sudo-password") == "from-a-file"


def test_ssh_options_and_password(project):
    project.playbook("inner", {"ansible.builtin.raw": "true"}, hosts="remote")
    project.run_at_terminal(
        [
            "-k",
            "-u",
            "admin",
            "--private-key",
            "key",
            "-T",
            "7",
            "--ssh-common-args=-o Port=2222",
            "--ssh-extra-args=-4",
        ],
        {"SSH password": "ssh-secret"},
    )
    key = f'IdentityFile="{project.directory}/key"'
    for expected in ('User="admin"', key, "ConnectTimeout=7", "Port=2222", " -4 "):
        assert expected in project.read("ssh-arguments")
    assert project.read("ssh-password").strip() == "ssh-secret"


def test_selections_of_the_parent(project):
    """--limit is about the parent's hosts; what the user wants skipped is skipped everywhere."""
    project.playbook("inner", project.save("'ran'"), {"ansible.builtin.fail": {}, "tags": ["unwanted"]})
    project.run("--check")
    assert project.read("saved") == ""
    assert "inner.yml | +ran" in project.run("--limit=localhost", "--skip-tags=unwanted", "--diff")


@pytest.mark.parametrize(
    "number, environment",
    [(signal.SIGINT, {}), (signal.SIGTERM, {}), (signal.SIGKILL, {}), (signal.SIGINT, MITOGEN)],
    ids=["interrupt", "terminate", "kill", "interrupt with mitogen"],
)
def test_progress_is_shown_and_the_child_ends_with_its_parent(project, number, environment):
    project.playbook("inner", {"name": "Long task", "ansible.builtin.pause": {"seconds": 200}})

    def children():
        listed = commands.run("ps", "axww", "-o", "args").stdout
        return listed.count(f"{project.directory}/playbooks/inner.yml")

    with project.start(PYTHONUNBUFFERED="1", **environment) as parent:
        assert any("inner.yml | Pausing for 200 seconds" in line for line in parent.stdout)
        assert children()
        parent.send_signal(number)
        wait_for(lambda: not children(), 120, "the child still runs", interval=0.1)


def test_under_awx(project):
    """AWX answers prompts, and gives variables in a file. The child's events are not those of the job."""
    project.playbook(
        "inner",
        {"name": "Of the child", **project.save(f"lookup('file', '{project.directory}/secret') ~ ' ' ~ awx_job_id")},
    )
    project.write("env/extravars", "awx_job_id: 7")
    done = ansible_runner.run(
        private_data_dir=str(project.directory),
        project_dir=str(project.directory),
        playbook="playbooks/outer.yml",
        inventory=str(project.directory / "hosts.yml"),
        envvars=commands.environment(project.environment),
        quiet=True,
        suppress_env_files=True,
        cmdline="--ask-vault-pass",
        passwords={r"Vault password:\s*?$": VAULT_PASSWORD},
    )
    with done.stdout as stdout:
        output = stdout.read()
    assert done.rc == 0 and project.read("saved") == "decrypted 7", output
    assert "inner.yml | TASK [Of the child]" in output
    assert "Of the child" not in [event.get("event_data", {}).get("task") for event in done.events]


@pytest.mark.parametrize("changed, code", [(False, 0), (True, 2)])
def test_the_idempotence_test_notices_a_change(project, changed, code):
    project.write("playbooks/outer.yml", (ROOT / "playbooks/test-again.yml").read_text(encoding="utf-8"))
    project.playbook("site", {"ansible.builtin.debug": {}, "changed_when": changed})
    project.playbook("accounts", {"ansible.builtin.debug": {}})
    assert "site.yml accounts.yml | PLAY RECAP" in project.run("-e", "test_again_how=check", code=code)
