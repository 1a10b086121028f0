"""The README's path, on three stock machines at a hoster, with encrypted secrets. One has no sudo, two no root login.

The tests build on each other. They make and remove the machines of LAYOUT=hoster themselves; KEEP=1 leaves them.
"""

import os
import re
import secrets
import shutil
import time

import pytest

from tests.support import ROOT, commands, nodes, playbooks
from tests.support.lab.cluster import fail_back
from tests.support.lab.hoster import NODES, public
from tests.support.lab.stock_site import (
    LAB_SECRETS,
    USER,
    answers,
    assert_both_monitors_page,
    create_machines,
    lab_up,
    log_in_as_root_without_sudo,
    pages,
    publish_all_records,
    publish_first_records,
    send_in_and_out,
    store_url_command,
    use_lab_internet,
)
from tests.support.waiting import wait_for

FOLDER = ROOT / ".cache/first-site"
SITE, KNOWN_HOSTS, VAULT = FOLDER / "mysite", FOLDER / "known_hosts", FOLDER / "vault-password"
RECORDS = FOLDER / "records.json"
# Only options, as a user gives them.
OPTIONS = [
    "-i",
    SITE,
    "--vault-password-file",
    VAULT,
    "--become-password-file",
    LAB_SECRETS / "sudo",
    "--private-key",
    LAB_SECRETS / "id_ed25519",
    f"--ssh-common-args=-o UserKnownHostsFile={KNOWN_HOSTS}",
]
# A user has none of these.
ENVIRONMENT = dict.fromkeys(("ANSIBLE_INVENTORY", "LAB", "LAYOUT"))


def playbook(name, *arguments, check=True):
    began = time.monotonic()
    result = playbooks.run(*OPTIONS, f"playbooks/{name}.yml", *arguments, timeout=3600, env=ENVIRONMENT, check=False)
    with open(FOLDER / f"{name}.log", "a", encoding="utf-8") as log:
        log.write(result.output)
    assert not check or result.returncode == 0, result.describe()
    if check:
        print(f"\n{name}.yml {' '.join(arguments)}: {time.monotonic() - began:.0f} s", flush=True)
    return result


def carries_mail(subject):
    password = commands.run(
        "ansible-vault", "view", "--vault-password-file", str(VAULT), str(SITE / "secrets/accounts" / USER), timeout=900
    )
    send_in_and_out(subject, password.stdout)


def wait_until_healthy():
    wait_for(
        lambda: playbook("check-health", check=False).returncode == 0,
        300,
        "the cluster is fully redundant",
        interval=5,
    )
    fail_back()


def boots():
    return [
        nodes.podman("inspect", "--format={{.State.Pid}}", nodes.container(node), timeout=900).stdout for node in NODES
    ]


@pytest.fixture(scope="module", autouse=True)
def fixture_machines():
    yield
    if not os.environ.get("KEEP"):
        commands.run("lab/down", timeout=900)
        shutil.rmtree(FOLDER / "mysite", ignore_errors=True)


def test_new_site():
    shutil.rmtree(FOLDER, ignore_errors=True)
    FOLDER.mkdir(parents=True, mode=0o700)
    VAULT.write_text(secrets.token_hex())
    KNOWN_HOSTS.write_text(create_machines())
    screen = commands.run("tools/new-site", str(SITE), *answers(), "encrypt=yes", timeout=900).stdout
    use_lab_internet(SITE)
    log_in_as_root_without_sudo(SITE)
    commands.run(*store_url_command(screen), timeout=900, env=ENVIRONMENT | {"ANSIBLE_VAULT_PASSWORD_FILE": str(VAULT)})
    playbook("check-inventory")


def test_check_mode_leaves_nothing():
    playbook("site", "--check", "--diff")
    assert [path.name for path in SITE.glob("secrets/**/*") if path.is_file()] == ["alert_url"]
    for node in NODES:
        nodes.shell(node, "test ! -e /etc/ha-mail")


def test_build():
    publish_first_records(lambda *options: playbook("show-dns", *options), RECORDS)
    screen = playbook("site").stdout
    assert all(text in screen for text in ("ansible-vault view", "ca.crt", "mail.ha.accounts", "mail.ha.show_dns"))
    assert all(public(node) in RECORDS.read_text() for node in NODES)
    assert USER in playbook("accounts").stdout
    assert "Could not match supplied host pattern, ignoring: backups" not in (FOLDER / "site.log").read_text()
    plain = [
        path.name
        for path in SITE.glob("secrets/**/*")
        if path.is_file() and path.stat().st_size and not path.read_bytes().startswith(b"$ANSIBLE_VAULT")
    ]
    assert plain == ["ca.crt"]
    for node in NODES:
        assert (
            nodes.shell(node, "systemctl list-units --failed --no-legend 'exim*' 'ha-mail*'; ! pgrep exim").stdout == ""
        )


def test_dns_is_right():
    publish_all_records(RECORDS)
    assert "DNS is right" in playbook("check-dns").stdout


def test_a_message_in_and_out():
    assert "MAIL WORKS" in playbook("check-service").stdout
    carries_mail("built")
    wait_until_healthy()
    playbook("check-drift")


def test_a_second_run_changes_nothing():
    for name in ("site", "accounts"):
        changes = re.findall(r"changed=(\d+)", playbook(name, "-e", "mail_force_roles=true").stdout)
        assert changes and set(changes) == {"0"}


def test_a_test_page_arrives_and_no_other():
    assert_both_monitors_page(lambda: playbook("check-alerts"))
    assert [page for page in pages() if page["alertname"] != "TestPage"] == []
    assert [log.name for log in FOLDER.glob("*.log") if ":8099/" in log.read_text()] == [], "the URL is a secret"


def test_upgrade_with_reboots_and_certificates_that_are_due():
    before = boots()
    with nodes.restarting_nodes():
        screen = playbook("upgrade", "-e", "reboot=always", "-e", "certificates_renew_days=398").stdout
    assert not set(before) & set(boots())
    assert all(f"Renewing on {node}" in screen for node in NODES)
    carries_mail("upgraded")


def test_reboot_of_all_three():
    before = boots()
    with nodes.restarting_nodes():
        for node in NODES:
            nodes.shell(node, "systemctl reboot", check=False)
        wait_for(lambda: not {*before, "0\n"} & set(boots()), 300, "all three have started again", interval=0.2)
    wait_until_healthy()
    carries_mail("rebooted")
    assert_both_monitors_page(lambda: playbook("check-alerts"))


def test_rebuild_of_one():
    nodes.remove("mail2", timeout=900)
    lab_up("-e", "lab_only=mail2")
    key = nodes.shell("mail2", "ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub").stdout.split()[1]
    playbook("rebuild-node", "-e", "node=mail2", "-e", f"host_key={key}")
    wait_until_healthy()
    carries_mail("rebuilt")
    assert_both_monitors_page(lambda: playbook("check-alerts"))
