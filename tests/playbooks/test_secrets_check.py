"""A run without the site's secrets stops before its first change. The nodes are directories, and ssh is a stand-in."""

import json

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret
from replicated_site import ReplicatedSite, plays_of, tasks_of

from tests.support import ROOT
from tests.support.sites import Site

NODES = ["mail1", "mail2"]
(CHECK,) = plays_of("check-release.yml", "Check")
CHANGE = {
    "name": "Change",
    "hosts": "mailservers",
    "gather_facts": False,
    "tasks": tasks_of("admit-node.yml", "mail.ha.node_release"),
}


@pytest.fixture(name="site")
def fixture_site(tmp_path):
    """mail1 is new, and mail2 was built by a release that recorded nothing."""
    site = ReplicatedSite(tmp_path)
    site.write("mail2/etc/ha-mail/login-guard.key", "hunter2\n")
    return site


def run(site, plays, *arguments):
    variables = {
        "__release_path": "{{ __replicator_root }}/release",
        "__secrets_root": "{{ __replicator_root }}",
        "__release_timeout": 200,
        "mail_secrets_dir": "{{ inventory_dir }}/secrets",
    }
    return site.play(plays, NODES, "-e", json.dumps(variables), *arguments)


def test_a_clone_is_refused_under_any_limit_and_generates_nothing(site):
    code, output = run(site, [CHECK, CHANGE], "--limit=mail1", "--tags=postfix", "--skip-tags=always")
    assert code == 2 and "in use on mail2, expected the same. Missing: login_guard." in output, output
    assert "PLAY [Change]" not in output and not (site.directory / "secrets").exists()


def test_a_node_that_missed_the_check_refuses_another_secret(site):
    skipped = {**CHECK, "vars": {**CHECK["vars"], "__release_skip": True}}
    code, output = run(site, [skipped, CHANGE], "-e", "dovecot_guard_secret=other")
    assert code == 2 and "Different: login_guard." in output, output
    assert site.read("mail1/release") and not site.read("mail2/release")


def test_encrypted_secrets_and_replacements_pass_and_are_not_shown(site):
    site.write("secrets/login_guard", VaultLib().encrypt("hunter2\n", VaultSecret(b"vault")).decode())
    (site.directory / "password").write_text("vault")
    site.write("mail2/etc/dovecot/backup.conf", 'doveadm_password = "hunter2"\n')
    site.write("mail2/etc/ha-mail/overlay/wireguard.conf", "PrivateKey = hunter2\n")
    variables = "mail_secrets_replace=dovecot_backup mail_overlay_network=192.0.2.0/24"
    code, output = run(
        site, [CHECK, CHANGE], "--vault-password-file=password", "--tags=overlay", "-vvv", "-e", variables
    )
    assert code == 0 and "hunter2" not in output and site.read("mail2/release"), output
    assert '"dovecot_backup": "replaced", "login_guard": "same", "overlay": "replaced"' in output


def test_a_limit_to_the_witness_does_not_skip_the_check(site):
    (site.directory / "witness.yml").write_text("witnesses: {hosts: {witness1: {}}}")
    code, output = run(site, [CHECK], "-i", "witness.yml", "--limit=witness1")
    assert code == 2 and "Missing: login_guard." in output, output


def test_a_report_in_a_clone_generates_no_secret(tmp_path):
    clone = Site("small", tmp_path)
    output = clone.play_forked(ROOT / "playbooks/check-health.yml").stdout
    assert clone.touched.exists(), output
    assert not list(clone.inventory.glob("secrets/*"))
