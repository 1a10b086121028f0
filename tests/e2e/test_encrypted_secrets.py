"""The lab's playbooks on a copy of its secrets in which ansible-vault has encrypted every file: nothing changes, neither on a node nor in a file.

Runs on the control host of a lab (LAB) that is up and whole, and leaves it so.
"""

import os
import pathlib
import re
import shutil
import subprocess
import time

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[2]
LAB = os.environ["LAB"]
SECRETS = ROOT / "inventories/lab/secrets" / LAB


def run(*command, **environment):
    """Exit code, and all that was said."""
    done = subprocess.run(
        command,
        cwd=ROOT,
        text=True,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        stdin=subprocess.DEVNULL,
        timeout=1200,
        check=False,
        env={**os.environ, "ANSIBLE_STDOUT_CALLBACK": "ansible.builtin.default", **environment},
    )
    return done.returncode, done.stdout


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
    code, said = run("ansible-vault", "encrypt", *(str(secrets / name) for name in content(secrets)), **environment)
    assert code == 0, said
    assert all(text.startswith(b"$ANSIBLE_VAULT;") for text in content(secrets).values())
    with subprocess.Popen(["ssh-agent", "-D", "-a", environment["SSH_AUTH_SOCK"]], stdout=subprocess.DEVNULL) as agent:
        try:
            # It makes its socket a moment after its start.
            limit = time.monotonic() + 30
            while not (base / "agent").exists() and time.monotonic() < limit:
                time.sleep(0.05)
            code, said = run(
                "bash",
                "-c",
                f"set -o pipefail; ansible-vault view '{secrets}/ssh/id_ed25519' | ssh-add -",
                **environment,
            )
            assert code == 0, said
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
    code, said = run(
        "ansible-playbook",
        "-e",
        f"mail_secrets_dir={secrets}",
        f"playbooks/{playbook[0]}",
        *playbook[1:],
        **environment,
    )
    assert code == 0, said[-5000:]
    # test-service.yml puts its tests on `outside` anew each time.
    assert not changes_nothing or changes(said) == []
    assert content(secrets) == before


def test_without_the_vault_password(encrypted):
    secrets, environment = encrypted
    code, said = run(
        "ansible-playbook",
        "-e",
        f"mail_secrets_dir={secrets}",
        "playbooks/site.yml",
        "--check",
        SSH_AUTH_SOCK=environment["SSH_AUTH_SOCK"],
    )
    assert code == 2 and "is encrypted with ansible-vault, and no vault password was given" in " ".join(said.split()), (
        said[-5000:]
    )
    assert "no host was touched" in said
