"""All machines and the control node are lost. docs/lost-control-node.md recovers them from the remote repository.

Runs on a lab of three machines and a backup host (LAYOUT=two-sites SITES=1), with restic and age on the control host.
The steps build on each other. After a failure, RESUME=1 goes on with the step that failed, on the same lab.
"""

import contextlib
import json
import os
import pathlib
import re
import shutil
import time
from collections.abc import Callable, Iterator
from typing import Any

import pytest
import yaml

from tests.e2e.compare_snapshots import differences
from tests.support import ROOT, commands, nodes, playbooks
from tests.support.commands import Result, one_line
from tests.support.lab import LAB, MAILSERVERS, operations
from tests.support.lab.clients import ENVIRONMENT, FOLDER, install_clients
from tests.support.lost_control_node import SITE_SETTINGS, NewControlNode, checksums, commands_of, playbook, step
from tests.support.waiting import wait_for_value

MACHINES = ("ops1", *MAILSERVERS)
WORK = ROOT / ".cache/lost-control-node" / LAB
OLD_SITE, NEW = WORK / "old/site", NewControlNode(WORK / "new")
SECRETS = f"two-sites/secrets/{LAB}"
LAB_SECRETS = ROOT / "tests/layouts" / SECRETS
HIDDEN_SECRETS = LAB_SECRETS.with_name(f"{LAB}.hidden")
KEYS = [("ops1", "/etc/ha-mail/backup/archive.key"), *((node, "/etc/ha-mail/tls/ca.crt") for node in MACHINES)]
AUTHORIZED_KEYS = "/home/offsite/.ssh/authorized_keys"
# With the backup host's variables, and without a connection to it.
PACK = """
- hosts: ops1
  gather_facts: false
  tasks:
    - delegate_to: localhost
      ansible.builtin.command:
        argv: >-
          {{ [ansible_playbook_python, program, present ~ '/control-node.tar.age'] + backup_recipients
             + backup_control_node }}
"""
# What a foreign server gets for a recipient.
ASK_FOR_RECIPIENT = """
from mail_user import NAME, VIP, mail_clients, retried

client = retried(lambda: mail_clients.SMTP(VIP, 25, NAME, 60))
client.ehlo("mx.foreign.test")
client.mail("shop@foreign.test")
print(*client.rcpt("anna@alpha.test"))
"""


def remember(name: str, value: object) -> None:
    (WORK / f"{name}.json").write_text(json.dumps(value), encoding="utf-8")


def recall(name: str) -> Any:
    return json.loads((WORK / f"{name}.json").read_text(encoding="utf-8"))


def put_secrets_back() -> None:
    """Also after a run that was killed, unless the lab has been built again since."""
    if HIDDEN_SECRETS.exists() and not LAB_SECRETS.exists():
        HIDDEN_SECRETS.rename(LAB_SECRETS)
    shutil.rmtree(HIDDEN_SECRETS, ignore_errors=True)


@contextlib.contextmanager
def without_originals() -> Iterator[None]:
    assert not OLD_SITE.exists()
    LAB_SECRETS.rename(HIDDEN_SECRETS)
    try:
        yield
        assert not LAB_SECRETS.exists() and not OLD_SITE.exists(), "the recovery has written to a former path"
    finally:
        shutil.rmtree(LAB_SECRETS, ignore_errors=True)
        put_secrets_back()


def write_site(site: pathlib.Path, repository: str, recipient: str) -> None:
    """The lab as a site's directory, with its state: two inventory sources, and a file that is linked from outside."""
    shutil.copytree(ROOT / "inventories/lab", site / "lab", ignore=shutil.ignore_patterns("secrets"))
    layout = ROOT / "tests/layouts/two-sites"
    shutil.copytree(layout, site / "two-sites", symlinks=True, ignore=shutil.ignore_patterns("secrets"))
    config = (ROOT / "ansible.cfg").read_text(encoding="utf-8")
    config = re.sub(r"(?m)^inventory = .*", "inventory = lab/shared.yml,two-sites/hosts.yml", config)
    config = re.sub(r"(?m)^(roles_path|collections_path|vars_plugins) = ", rf"\1 = {ROOT}/", config)
    (site / "ansible.cfg").write_text(config, encoding="utf-8")
    settings = {
        "mail_state_dir": "{{ __lab_layout | dirname }}/state",
        "mail_backups": {"places": [{"name": "offsite", "repository": repository}], "recipients": [recipient]},
    }
    shared = site.parent / "backups.yml"
    shared.write_text(yaml.safe_dump(settings), encoding="utf-8")
    (site / "two-sites/group_vars/all/backups.yml").symlink_to(shared)


def site_files(site: pathlib.Path) -> dict[str, dict[str, str]]:
    return {name: checksums(site / name) for name in ("lab/group_vars", "two-sites")}


def authorize_backup_host() -> None:
    """Step 6."""
    [path] = re.findall(r"`(/\S+\.pub)`", step(6))
    keys = f"{recall('recipient')}\n{nodes.on('ops1', 'cat', path)}"
    nodes.shell("outside", f"cat >{AUTHORIZED_KEYS}; chmod 644 {AUTHORIZED_KEYS}", stdin=keys)


def mailboxes(command: str, check: bool = True) -> Result:
    program = ("python3", "mailbox_snapshot.py", command)
    return nodes.run("outside", *program, cwd=FOLDER, env=ENVIRONMENT, check=check, timeout=600)


def reply_to_recipient() -> str:
    program = ("python3", "-c", ASK_FOR_RECIPIENT)
    return nodes.run("outside", *program, cwd=FOLDER, env=ENVIRONMENT, check=False, timeout=600).output


def installed_keys() -> list[str]:
    return [nodes.on(node, "sha256sum", path) for node, path in KEYS]


def expect(number: int, text: str, result: Result) -> None:
    assert text in step(number), f"step {number} does not announce it"
    assert text in one_line(result.stdout), result.describe()


def fill_mailboxes() -> None:
    install_clients()
    # The clients keep these passwords and this CA certificate until the end.
    facts = json.loads(nodes.on("outside", "cat", ENVIRONMENT["E2E_SITE"]))
    lists = yaml.safe_load((ROOT / "inventories/lab/group_vars/all/accounts.yml").read_text(encoding="utf-8"))
    facts["accounts"] = lists["mail_accounts"]
    nodes.shell("outside", f"cat >{ENVIRONMENT['E2E_SITE']}", stdin=json.dumps(facts))
    if nodes.run("outside", "test", "-e", f"{FOLDER}/filled", check=False).returncode:
        mailboxes("fill")
        nodes.run("outside", "touch", f"{FOLDER}/filled")
    remember("mail", json.loads(mailboxes("read").stdout))


def back_up() -> None:
    for directory in (OLD_SITE.parent, NEW.home):
        shutil.rmtree(directory, ignore_errors=True)
    nodes.shell(
        "outside",
        "id offsite || useradd --create-home --password '*' offsite\n"
        "rm -rf /home/offsite/ha-mail\n"
        "install -d -o offsite -m 700 /home/offsite/.ssh",
    )
    address = re.findall(r"inet ([\d.]+)", nodes.on("outside", "ip", "-4", "address", "show", "eth0"))[0]
    remember("repository", f"sftp:offsite@{address}:/home/offsite/ha-mail")
    remember("recipient", NEW.make_key())
    write_site(OLD_SITE, recall("repository"), recall("recipient"))
    shutil.copytree(LAB_SECRETS, OLD_SITE / SECRETS)
    playbook(OLD_SITE, "ansible-playbook mail.ha.site --tags backup")
    authorize_backup_host()
    assert "offsite has what was here" in one_line(playbook(OLD_SITE, "ansible-playbook mail.ha.backup").stdout)
    shutil.copy(OLD_SITE / SECRETS / "backup_archive", NEW.kept)
    remember("files", site_files(OLD_SITE))
    remember("keys", installed_keys())


def lose_everything() -> None:
    shutil.rmtree(OLD_SITE.parent, ignore_errors=True)
    for node in MACHINES:
        nodes.remove(node, missing_ok=True, timeout=600)
    operations.playbook("lab-up", "-e", f"lab_only={','.join(MACHINES)}")
    for node in MACHINES:
        nodes.shell(node, "test ! -e /etc/ha-mail; test ! -e /srv/mail; test ! -e /srv/mail-backup")


@without_originals()
def recover_control_node() -> None:
    shutil.rmtree(NEW.home / "recovered", ignore_errors=True)
    assert sorted(path.name for path in NEW.kept.iterdir()) == ["backup_archive", "id_ed25519"]
    unpacked = NEW.unpack(recall("repository"))
    expect(2, "/srv/mail-backup/present", unpacked)
    assert unpacked.stdout.splitlines()[-1] == str(NEW.site / "ansible.cfg")
    assert site_files(NEW.site) == recall("files")
    [command] = commands_of(4)
    expect(4, "The inventory has no errors", playbook(NEW.site, command))


@without_originals()
def build_site() -> None:
    [command] = commands_of(5)
    expect(5, "MAIL CLIENTS", playbook(NEW.site, command))
    assert installed_keys() == recall("keys")
    assert not list(differences(recall("files"), site_files(NEW.site))), "a secret was generated or replaced"


@without_originals()
def restore_too_early() -> None:
    [command] = commands_of(7)
    refusal = playbook(NEW.site, command, code=2)
    expect(7, "This host has never got the backups", refusal)
    assert "id_ed25519.pub" in refusal.stdout
    remember("reply", reply_to_recipient())


@without_originals()
def restore() -> None:
    authorize_backup_host()
    [command] = commands_of(7)
    expect(7, "messages came back from the backup of", playbook(NEW.site, command))


def compare_mailboxes() -> None:
    """Logs in with the old passwords, and trusts only the old CA."""
    before = recall("mail")
    found = list(differences(before, json.loads(mailboxes("read").stdout)))
    assert not found, "\n".join(found)
    messages = sum(len(folder["messages"]) for account in before.values() for folder in account["folders"].values())
    assert len(before) >= 7 and messages >= 70
    print(f"\n{messages} messages of {len(before)} accounts are as they were")


@without_originals()
def check_site() -> None:
    service, backup, health = commands_of(8)
    expect(8, "MAIL WORKS", playbook(NEW.site, service))
    assert "offsite has what was here" in one_line(playbook(NEW.site, backup).stdout)
    # A single run may catch a seat that is moving.
    healthy = wait_for_value(
        lambda: playbook(NEW.site, health, check=False), lambda result: result.returncode == 0, 300, Result.describe
    )
    expect(8, "FULL STRENGTH", healthy)


def compare_replies() -> None:
    """Senders were told to retry until the restore, and none is rejected afterwards."""
    assert recall("reply").startswith("450 b'4.4.3"), recall("reply")
    # The smtpd process that gave that reply repeats it until it exits.
    reply = wait_for_value(reply_to_recipient, lambda reply: not reply.startswith("450 b'4.4.3"), 300)
    assert reply.startswith("250 "), reply


STEPS = [
    fill_mailboxes,
    back_up,
    lose_everything,
    recover_control_node,
    build_site,
    restore_too_early,
    restore,
    compare_mailboxes,
    check_site,
    compare_replies,
]


def test_steps_2_to_4_with_local_files(tmp_path: pathlib.Path) -> None:
    """Needs no lab: LAB=none SITES=1 tools/run pytest -k local_files FILE"""
    old, new, repository = tmp_path / "old/site", NewControlNode(tmp_path / "new"), str(tmp_path / "repository")
    write_site(old, repository, new.make_key())
    key = old / SECRETS / "backup_archive"
    key.parent.mkdir(parents=True)
    key.write_text("the key\n", encoding="ascii")
    shutil.copy(key, new.kept)
    (old / "requirements.yml").write_text("collections: []\n", encoding="ascii")
    files, present = checksums(old), tmp_path / "present"
    present.mkdir()
    (tmp_path / "group_vars").symlink_to(ROOT / "playbooks/group_vars")
    (tmp_path / "pack.yml").write_text(PACK, encoding="utf-8")
    variables = {"program": str(ROOT / "roles/backup/files/pack-control-node"), "present": str(present)}
    playbooks.run(tmp_path / "pack.yml", variables=variables, cwd=old, env=SITE_SETTINGS)
    for arguments in (["init"], ["backup", str(present)]):
        commands.run("restic", "--no-cache", "-r", repository, "-p", key, *arguments)
    shutil.rmtree(old.parent)

    assert new.unpack(repository, str(present)).stdout.splitlines()[-1] == str(new.site / "ansible.cfg")
    # lab/files and lab/hosts.yml are no part of this inventory.
    assert checksums(new.site) == {name: files[name] for name in files if not re.match("lab/(files|hosts)", name)}
    assert (new.site / SECRETS).stat().st_mode & 0o077 == 0
    expect(4, "The inventory has no errors", playbook(new.site, *commands_of(4)))
    assert not old.exists()


@pytest.fixture(name="work", scope="module")
def fixture_work() -> None:
    put_secrets_back()
    if os.environ.get("RESUME") != "1":
        shutil.rmtree(WORK, ignore_errors=True)
    WORK.mkdir(mode=0o700, parents=True, exist_ok=True)


@pytest.mark.usefixtures("work")
@pytest.mark.parametrize("action", STEPS, ids=lambda action: action.__name__)
def test_recovery(action: Callable[[], None]) -> None:
    done = [(WORK / f"{one.__name__}.done").exists() for one in STEPS[: STEPS.index(action) + 1]]
    if done.pop():
        pytest.skip("it passed in the run that is resumed")
    assert all(done), "an earlier step has not passed"
    began = time.monotonic()
    action()
    print(f"\n{action.__name__}: {time.monotonic() - began:.0f} s")
    (WORK / f"{action.__name__}.done").touch()
