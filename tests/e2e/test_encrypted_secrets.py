"""The lab's playbooks on a copy of its secrets in which ansible-vault has encrypted every file: nothing changes, neither on a node nor in a file.

Runs on the control host of a lab (LAB) that is up and whole, and leaves it so.
"""

import re
import shutil
import subprocess

import pytest

from tests.support import ROOT, commands, playbooks
from tests.support.commands import one_line
from tests.support.lab import LAB
from tests.support.waiting import wait_for

SECRETS = ROOT / "inventories/lab/secrets" / LAB


def play(secrets, environment, playbook, *arguments):
    """Exit code and output, with every task in it."""
    environment = environment | {"ANSIBLE_STDOUT_CALLBACK": "ansible.builtin.default"}
    done = playbooks.run(
        "-e",
        f"mail_secrets_dir={secrets}",
        f"playbooks/{playbook}",
        *arguments,
        env=environment,
        check=False,
        timeout=1200,
    )
    return done.returncode, done.output


def content(directory):
    """{path: bytes} of all files in it."""
    return {path.relative_to(directory): path.read_bytes() for path in directory.rglob("*") if path.is_file()}


def changes(said):
    """What a run says that it has changed, as (task, host)."""
    assert re.search(r"^TASK \[", said, re.MULTILINE), said
    return [
        (task.split("]")[0], host)
        for task in said.split("TASK [")[1:]
        for host in re.findall(r"^changed: \[(.*?)\]", task, re.MULTILINE)
    ]


@pytest.fixture(name="encrypted", scope="module")
def fixture_encrypted(tmp_path_factory):
    """The directory of encrypted secrets, and the environment in which they are read. ssh gets its key from an agent, as it cannot decrypt one itself."""
    base = tmp_path_factory.mktemp("encrypted")
    secrets, password = base / "secrets", base / "vault-password"
    shutil.copytree(SECRETS, secrets)
    password.write_text("made for this test\n", encoding="utf-8")
    environment = {"ANSIBLE_VAULT_PASSWORD_FILE": str(password), "SSH_AUTH_SOCK": str(base / "agent")}
    commands.run(
        "ansible-vault", "encrypt", *(secrets / name for name in content(secrets)), env=environment, timeout=1200
    )
    assert all(text.startswith(b"$ANSIBLE_VAULT;") for text in content(secrets).values())
    with subprocess.Popen(["ssh-agent", "-D", "-a", environment["SSH_AUTH_SOCK"]], stdout=subprocess.DEVNULL) as agent:
        try:
            # It makes its socket a moment after its start.
            wait_for((base / "agent").exists, 30, "ssh-agent has no socket", interval=0.05)
            add_key = f"set -o pipefail; ansible-vault view '{secrets}/ssh/id_ed25519' | ssh-add -"
            commands.run("bash", "-c", add_key, env=environment, timeout=1200)
            yield secrets, environment
        finally:
            agent.terminate()


@pytest.mark.parametrize(
    "playbook, changes_nothing",
    [
        # Forced, because a skipped role does not render its secrets.
        (["site.yml", "--check", "-e", "mail_force_roles=true"], True),
        (["accounts.yml"], True),
        (["check-service.yml"], True),
        (["test-service.yml"], False),
    ],
    ids=str,
)
def test_playbooks(playbook, changes_nothing, encrypted):
    secrets, environment = encrypted
    before = content(secrets)
    code, said = play(secrets, environment, *playbook)
    assert code == 0, said[-5000:]
    # test-service.yml puts its tests on `outside` anew each time.
    assert not changes_nothing or changes(said) == []
    assert content(secrets) == before


def test_without_the_vault_password(encrypted):
    secrets, environment = encrypted
    code, said = play(secrets, {"SSH_AUTH_SOCK": environment["SSH_AUTH_SOCK"]}, "site.yml", "--check")
    refusal = "is encrypted with ansible-vault, and no vault password was given"
    assert code == 2 and refusal in one_line(said), said[-5000:]
    assert "no host was touched" in said
