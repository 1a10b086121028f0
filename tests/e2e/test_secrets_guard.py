"""The secrets of a running lab are recognized in its nodes' real files. Changes nothing."""

import re

from tests.support import ROOT, playbooks
from tests.support.commands import one_line
from tests.support.lab import LAB
from tests.support.nodes import on

SECRETS = ROOT / "inventories/lab/secrets" / LAB
EXPECTED = (
    "acme/account.key acme/service-1.key acme/service-2.key backup_archive ca/ca.key directory_reader directory_writer "
    "dkim/dkim1 dkim/dkim2 dovecot_backup login_guard monitoring patroni_api postgresql_replication postgresql_rewind "
    "postgresql_superuser prober srs/0 srs/1 srs/2 valkey_admin valkey_backup valkey_client"
)


def test_the_sites_own_secrets_match_on_every_node():
    output = playbooks.run("playbooks/check-release.yml", "-v", timeout=600).stdout
    assert set(re.findall(r'"([\w/.-]+)": "same"', output)) >= set(EXPECTED.split())
    assert not re.search('"different"|could not be read', output), output


def test_a_clone_is_refused_and_generates_nothing(tmp_path):
    login = {"ssh", "known_hosts", "internet"}
    for name in login:
        (tmp_path / name).symlink_to(SECRETS / name)
    result = playbooks.run(
        "playbooks/check-release.yml", "-e", f"mail_secrets_dir={tmp_path}", timeout=600, check=False
    )
    missing = re.search(r"Missing: (.*?)\. ", one_line(result.stdout))
    assert result.returncode == 2 and missing, result.stdout
    assert set(missing[1].split(", ")) >= set(EXPECTED.split())
    assert {path.name for path in tmp_path.iterdir()} == login


def test_the_backup_host_accepts_only_a_key_of_its_repository():
    on(
        "ops1",
        "sh",
        "-c",
        "[ -e /srv/mail-backup/archive/config ] || systemctl start ha-mail-backup.service",
        timeout=600,
    )
    program = "/usr/local/lib/ha-mail/backup-check-key"
    assert on("ops1", program, "/etc/ha-mail/backup/archive.key", timeout=600) == ""
    assert "wrong password" in on("ops1", "sh", "-c", f"! {program} /etc/debian_version 2>&1", timeout=600)
