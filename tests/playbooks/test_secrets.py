"""Files in mail_secrets_dir are read whether ansible-vault encrypted them or not, and what cannot be read is named, not shown."""

import os
import pathlib
import re
import subprocess
import sys

import pytest
import yaml

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROGRAMS = pathlib.Path(sys.executable).parent


class Secrets:
    """A directory of secrets with a vault password beside it, and plays on the control node that use them."""

    def __init__(self, directory: pathlib.Path):
        self.directory = directory / "secrets"
        self.vault = directory / "vault-password"
        self.vault.write_text("opens it\n", encoding="utf-8")
        self.playbook = directory / "play.yml"

    def encrypt(self) -> None:
        """Encrypt everything with the command that the example of an inventory names."""
        text = (ROOT / "inventories/example/group_vars/all/site.yml").read_text(encoding="utf-8")
        command = re.search("^# +(grep .*ansible-vault encrypt)$", text, re.MULTILINE)[1].replace(
            "inventories/<your site>/secrets", str(self.directory)
        )
        subprocess.run(
            command,
            shell=True,
            check=True,
            capture_output=True,
            timeout=900,
            env={
                **os.environ,
                "PATH": f"{PROGRAMS}:{os.environ['PATH']}",
                "ANSIBLE_VAULT_PASSWORD_FILE": str(self.vault),
            },
        )

    def play(self, *tasks: dict, arguments: tuple = (), opened: bool = True) -> tuple[int, str]:
        """Exit code, and all that was said, on one line."""
        play = {
            "hosts": "localhost",
            "gather_facts": False,
            "tasks": list(tasks),
            "vars": {
                "ansible_connection": "local",
                "ansible_python_interpreter": sys.executable,
                "secrets": str(self.directory),
            },
        }
        self.playbook.write_text(yaml.safe_dump([play]), encoding="utf-8")
        vault = ["--vault-password-file", self.vault] if opened else []
        done = subprocess.run(
            [PROGRAMS / "ansible-playbook", "-i", "localhost,", *vault, *arguments, self.playbook],
            cwd=ROOT,
            capture_output=True,
            text=True,
            timeout=900,
            check=False,
        )
        return done.returncode, " ".join((done.stdout + done.stderr).split())


@pytest.fixture(name="secrets")
def fixture_secrets(tmp_path):
    return Secrets(tmp_path)


def expect(lookup: str, secret: str) -> dict:
    return {
        "ansible.builtin.assert": {
            "that": f"lookup('mail.ha.secret', secrets ~ '{lookup}) == '{secret}'",
            "quiet": True,
        }
    }


def test_a_secret_is_the_same_before_and_after_encryption(secrets):
    code, said = secrets.play(
        {
            "ansible.builtin.assert": {
                "that": [
                    "lookup('mail.ha.secret', secrets ~ '/one') is match('^[A-Za-z0-9]{32}$')",
                    "lookup('mail.ha.secret', secrets ~ '/accounts/two', length=24) | length == 24",
                ]
            }
        }
    )
    assert code == 0, said
    secret = (secrets.directory / "one").read_text(encoding="utf-8").strip()
    secrets.encrypt()
    secrets.encrypt()
    assert secret not in (secrets.directory / "one").read_text(encoding="utf-8")
    code, said = secrets.play(expect("/one'", secret))
    assert code == 0, said
    code, said = secrets.play(expect("/one'", secret), opened=False)
    assert (
        code == 2
        and f"'{secrets.directory}/one' is encrypted with ansible-vault, and no vault password was given; give the one"
        in said
    ), said
    code, said = secrets.play(expect("/three', make=false", secret))
    assert (
        code == 2
        and f"There is no '{secrets.directory}/three', expected a secret that an earlier run has made;" in said
    ), said
    assert sorted(path.name for path in secrets.directory.iterdir()) == ["accounts", "one"]


def test_the_authority_outlives_its_encryption(secrets):
    role = {
        "ansible.builtin.include_role": {"name": "certificates", "tasks_from": "authority"},
        "vars": {"certificates_authority_dir": "{{ secrets }}/ca"},
    }
    key, certificate = secrets.directory / "ca/ca.key", secrets.directory / "ca/ca.crt"
    code, said = secrets.play(role, arguments=("--check",))
    assert code == 0 and not secrets.directory.exists(), said
    code, said = secrets.play(role)
    assert code == 0 and certificate.exists(), said
    plain = key.read_text(encoding="utf-8")
    secrets.encrypt()
    encrypted = key.read_bytes(), certificate.read_bytes()
    code, said = secrets.play(role)
    assert code == 0 and "changed=0" in said and (key.read_bytes(), certificate.read_bytes()) == encrypted, said
    code, said = secrets.play(role, opened=False)
    assert code == 2 and f"'{key}' is encrypted with ansible-vault, and no vault password was given;" in said, said
    # A run that was killed between key and certificate.
    certificate.unlink()
    code, said = secrets.play(role)
    assert code == 0 and certificate.exists() and key.read_bytes() == encrypted[0], said
    key.unlink()
    code, said = secrets.play(role)
    assert code == 2 and f"There is no '{key}'" in said and not key.exists(), said
    assert plain.splitlines()[1] not in said


CREATE = [
    {
        "ansible.builtin.include_role": {"name": "certificates", "tasks_from": "authority"},
        "vars": {"certificates_authority_dir": "{{ secrets }}/ca"},
    },
    {
        "ansible.builtin.assert": {
            "that": [
                "lookup('mail.ha.secret', secrets ~ '/one') is match('^[A-Za-z0-9]{32}$')",
                "lookup('mail.ha.secret', secrets ~ '/one') == lookup('mail.ha.secret', secrets ~ '/one')",
                "lookup('mail.ha.secret', secrets ~ '/one') != lookup('mail.ha.secret', secrets ~ '/accounts/two')",
            ]
        }
    },
]
ENCRYPTED = ("-e", "mail_secrets_encrypted=true")


def test_new_secrets_are_encrypted_from_the_start(secrets):
    code, said = secrets.play(*CREATE, arguments=(*ENCRYPTED, "-vvv"))
    assert code == 0 and " PUT " not in said, "a module with the key in it was written to a file: " + said
    files = {path.name: path.read_bytes() for path in secrets.directory.rglob("*") if path.is_file()}
    assert files.pop("ca.crt").startswith(b"-----BEGIN CERTIFICATE-----")
    assert {name: text[:15] for name, text in files.items()} == dict.fromkeys(
        ["ca.key", "one", "two"], b"$ANSIBLE_VAULT;"
    )
    view = subprocess.run(
        [PROGRAMS / "ansible-vault", "view", "--vault-password-file", secrets.vault, secrets.directory / "one"],
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=900,
        check=True,
    )
    code, said = secrets.play(*CREATE, expect("/one'", view.stdout.strip()), arguments=ENCRYPTED)
    assert code == 0 and "changed=0" in said, said


@pytest.mark.parametrize("options", [(), ("--check",)], ids=["real", "check"])
def test_encrypted_secrets_need_a_vault_password(secrets, options):
    code, said = secrets.play(*CREATE, arguments=(*ENCRYPTED, *options), opened=False)
    assert code == 2 and "mail_secrets_encrypted is true and no vault password was given" in said, said
    assert not secrets.directory.exists()


def test_check_mode_reports_a_change_and_writes_no_secret(secrets):
    through_hostvars = {"ansible.builtin.assert": {"that": "hostvars['localhost'].wired | length == 32"}}
    wired = f"""{{"wired": "{{{{ lookup('mail.ha.secret', '{secrets.directory}/three') }}}}"}}"""
    code, said = secrets.play(*CREATE, through_hostvars, arguments=("--check", "-e", wired))
    assert code == 0 and "changed=0" not in said and not secrets.directory.exists(), said
