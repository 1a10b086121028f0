"""Files in mail_secrets_dir are read whether ansible-vault encrypted them or not, and what cannot be read is named, not shown."""

import os
import pathlib
import re
import shutil
import sys
import types

import pytest
import yaml

from tests.support import ROOT, commands, playbooks
from tests.support.playbook_cases import Case, Outcome, run_cases

AUTHORITY = {
    "ansible.builtin.include_role": {"name": "certificates", "tasks_from": "authority"},
    "vars": {"certificates_authority_dir": "{{ secrets }}/ca"},
}
CREATE = [
    AUTHORITY,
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
PASSWORDS = {
    "ansible.builtin.assert": {
        "that": [
            "lookup('mail.ha.secret', secrets ~ '/one') is match('^[A-Za-z0-9]{32}$')",
            "lookup('mail.ha.secret', secrets ~ '/accounts/two', length=24) | length == 24",
        ]
    }
}
ENCRYPTED = {"mail_secrets_encrypted": True}


class Secrets:
    """Directories of secrets with a vault password beside them, and plays on the control node that use them."""

    def __init__(self, top: pathlib.Path):
        self.top = top
        self.vault = top / "vault-password"
        self.vault.write_text("opens it\n", encoding="utf-8")

    def encrypt(self, directory: pathlib.Path) -> None:
        """Encrypt everything with the command that the example of an inventory names."""
        text = (ROOT / "inventories/example/group_vars/all/site.yml").read_text(encoding="utf-8")
        command = re.search("^# +(grep .*ansible-vault encrypt)$", text, re.MULTILINE)[1].replace(
            "inventories/<your site>/secrets", str(directory)
        )
        environment = {
            "PATH": f"{playbooks.PROGRAM.parent}:{os.environ['PATH']}",
            "ANSIBLE_VAULT_PASSWORD_FILE": self.vault,
        }
        commands.run("sh", "-c", command, timeout=900, env=environment)

    def run(self, cases: dict[str, Case], *arguments: str, opened: bool = True) -> dict[str, Outcome]:
        def run(plays):
            (self.top / "play.yml").write_text(yaml.safe_dump(plays), encoding="utf-8")
            vault = ["--vault-password-file", self.vault] if opened else []
            return Outcome.of(playbooks.run("-i", "localhost,", *vault, *arguments, self.top / "play.yml", check=False))

        return run_cases(run, cases)


def case(directory: pathlib.Path, *tasks: dict, **variables: object) -> Case:
    local = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
    play = {"hosts": "localhost", "gather_facts": False, "tasks": list(tasks), "vars": local}
    return Case([play], {"secrets": str(directory), **variables})


def expect(lookup: str, secret: str) -> dict:
    return {
        "ansible.builtin.assert": {
            "that": f"lookup('mail.ha.secret', secrets ~ '{lookup}) == '{secret}'",
            "quiet": True,
        }
    }


def authority_files(directory: pathlib.Path) -> dict[str, bytes]:
    return {path.name: path.read_bytes() for path in (directory / "ca").iterdir()}


@pytest.fixture(name="secrets")
def fixture_secrets(tmp_path):
    return Secrets(tmp_path)


@pytest.fixture(name="site", scope="module")
def fixture_site(tmp_path_factory):
    """Passwords and an authority that were created in plain text and then encrypted, each in its own directory."""
    secrets = Secrets(tmp_path_factory.mktemp("site"))
    top = secrets.top / "secrets"
    passwords, authority = top / "passwords", top / "authority"
    created = secrets.run({"passwords": case(passwords, PASSWORDS), "authority": case(authority, AUTHORITY)})
    assert [outcome.code for outcome in created.values()] == [0, 0] and (authority / "ca/ca.crt").exists(), created
    secret = (passwords / "one").read_text(encoding="utf-8").strip()
    plain_key = (authority / "ca/ca.key").read_text(encoding="utf-8")
    secrets.encrypt(top)
    encrypted = authority_files(authority)
    secrets.encrypt(top)
    return types.SimpleNamespace(
        secrets=secrets,
        passwords=passwords,
        authority=authority,
        secret=secret,
        plain_key=plain_key,
        encrypted=encrypted,
    )


@pytest.fixture(name="opened", scope="module")
def fixture_opened(site):
    """Outcomes with the vault password."""
    cases = {
        "password": case(site.passwords, expect("/one'", site.secret)),
        "missing password": case(site.passwords, expect("/three', make=false", site.secret)),
        "authority": case(site.authority, AUTHORITY),
    }
    for name in ("ca.crt", "ca.key"):
        copy = shutil.copytree(site.authority, site.secrets.top / f"without-{name}")
        (copy / "ca" / name).unlink()
        cases[f"without {name}"] = case(copy, AUTHORITY)
    return site.secrets.run(cases)


@pytest.fixture(name="closed", scope="module")
def fixture_closed(site):
    """Outcomes without the vault password."""
    cases = {
        "password": case(site.passwords, expect("/one'", site.secret)),
        "authority": case(site.authority, AUTHORITY),
        "new": case(site.secrets.top / "new", *CREATE, **ENCRYPTED),
    }
    return site.secrets.run(cases, opened=False)


def test_a_secret_is_the_same_before_and_after_encryption(site, opened, closed):
    assert site.secret not in (site.passwords / "one").read_text(encoding="utf-8")
    code, said = opened["password"]
    assert code == 0, said
    code, said = closed["password"]
    assert (
        code == 2
        and f"'{site.passwords}/one' is encrypted with ansible-vault, and no vault password was given; give the one"
        in said
    ), said
    code, said = opened["missing password"]
    assert (
        code == 2 and f"There is no '{site.passwords}/three', expected a secret that an earlier run has made;" in said
    ), said
    assert sorted(path.name for path in site.passwords.iterdir()) == ["accounts", "one"]


def test_the_authority_outlives_its_encryption(site, opened, closed):
    code, said = opened["authority"]
    assert code == 0 and "changed:" not in said and authority_files(site.authority) == site.encrypted, said
    code, said = closed["authority"]
    key = site.authority / "ca/ca.key"
    assert code == 2 and f"'{key}' is encrypted with ansible-vault, and no vault password was given;" in said, said


def test_a_run_that_was_killed_between_key_and_certificate_is_resumed(site, opened):
    code, said = opened["without ca.crt"]
    files = authority_files(site.secrets.top / "without-ca.crt")
    assert code == 0 and "ca.crt" in files and files["ca.key"] == site.encrypted["ca.key"], said


def test_a_lost_key_is_not_replaced(site, opened):
    code, said = opened["without ca.key"]
    key = site.secrets.top / "without-ca.key/ca/ca.key"
    assert code == 2 and f"There is no '{key}'" in said and not key.exists(), said
    assert site.plain_key.splitlines()[1] not in said


def test_new_secrets_are_encrypted_from_the_start(secrets):
    directory = secrets.top / "secrets"
    code, said = secrets.run({"first": case(directory, *CREATE, **ENCRYPTED)}, "-vvv")["first"]
    assert code == 0 and " PUT " not in said, "a module with the key in it was written to a file: " + said
    files = {path.name: path.read_bytes() for path in directory.rglob("*") if path.is_file()}
    assert files.pop("ca.crt").startswith(b"-----BEGIN CERTIFICATE-----")
    assert {name: text[:15] for name, text in files.items()} == dict.fromkeys(
        ["ca.key", "one", "two"], b"$ANSIBLE_VAULT;"
    )
    vault = playbooks.PROGRAM.with_name("ansible-vault")
    view = commands.run(vault, "view", "--vault-password-file", secrets.vault, directory / "one", timeout=900)
    again = case(directory, *CREATE, expect("/one'", view.stdout.strip()), **ENCRYPTED)
    code, said = secrets.run({"again": again})["again"]
    assert code == 0 and "changed=0" in said, said


def test_encrypted_secrets_need_a_vault_password(site, closed):
    code, said = closed["new"]
    assert code == 2 and "mail_secrets_encrypted is true and no vault password was given" in said, said
    assert not (site.secrets.top / "new").exists()


def test_encrypted_secrets_need_a_vault_password_in_check_mode_too(secrets):
    directory = secrets.top / "secrets"
    code, said = secrets.run({"new": case(directory, *CREATE, **ENCRYPTED)}, "--check", opened=False)["new"]
    assert code == 2 and "mail_secrets_encrypted is true and no vault password was given" in said, said
    assert not directory.exists()


def test_check_mode_reports_a_change_and_writes_no_secret(secrets):
    """CREATE begins with the authority, so this also shows that check mode creates none."""
    directory = secrets.top / "secrets"
    through_hostvars = {"ansible.builtin.assert": {"that": "hostvars['localhost'].wired | length == 32"}}
    wired = f"""{{"wired": "{{{{ lookup('mail.ha.secret', '{directory}/three') }}}}"}}"""
    code, said = secrets.run({"new": case(directory, *CREATE, through_hostvars)}, "--check", "-e", wired)["new"]
    assert code == 0 and "changed=0" not in said and not directory.exists(), said
