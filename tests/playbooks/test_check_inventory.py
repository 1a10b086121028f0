"""check-inventory.yml as a user runs it: exit code, message, and that no host is touched."""

from __future__ import annotations

import json
import os
import re
import shutil

import pytest
import yaml

from tests.support import ROOT
from tests.support.sites import CHECK_INVENTORY, Site, words


@pytest.fixture(name="site")
def fixture_site(tmp_path):
    return Site("example", tmp_path)


@pytest.mark.parametrize("source", ["example", "lab"])
def test_inventories_of_the_repository_are_good(source, tmp_path):
    site = Site(source, tmp_path)
    run = site.check()
    assert run.returncode == 0, run.stdout
    assert "The inventory has no errors; no host was touched." in run.stdout
    assert not site.touched.exists()
    assert not (site.inventory / "secrets").exists(), "the check has made secrets"
    assert "Monitoring is off" not in run.stdout


@pytest.mark.parametrize(("setting", "hints"), [("", 1), ("mail_monitoring: false", 0)])
def test_only_a_site_that_has_not_decided_is_told_of_monitoring(site, setting, hints):
    site.edit("group_vars/all/site.yml", "mail_monitoring: true", setting)
    run = site.check()
    assert run.returncode == 0 and run.stdout.count("Monitoring is off") == hints, run.stdout


# In layout "pair" one host stands for the whole service, so it is not a valid site.
@pytest.mark.parametrize("layout", sorted(set(os.listdir(ROOT / "tests/layouts")) - {"pair"}))
def test_layouts_are_valid_with_the_settings_that_they_inherit(layout, tmp_path):
    site = Site("lab", tmp_path)
    site.inventory /= "shared.yml"
    run = site.check("-i", str(ROOT / "tests/layouts" / layout / "hosts.yml"))
    assert run.returncode == 0 and "The inventory has no errors" in run.stdout, run.stdout


def test_two_providers_as_the_example_shows_them(site):
    name = "group_vars/all/site.yml"
    lines = site.file(name).read_text(encoding="utf-8").splitlines(keepends=True)
    begin = next(number for number, line in enumerate(lines) if line == "    # - name: wan\n")
    end = next(number for number in range(begin, len(lines)) if not lines[number].startswith("    # "))
    shown = [line.replace("    # ", "    ", 1) for line in lines[begin:end]]
    site.file(name).write_text(
        "".join([line for line in lines[:begin] if "{name: wan, internet" not in line] + shown + lines[end:]),
        encoding="utf-8",
    )
    for last in (3, 4):
        site.edit("hosts.yml", f"wan: 192.0.2.{last}, ", f"wan_a: 192.0.2.{last}, wan_b: 192.0.2.{last + 64}, ")
    run = site.check()
    assert run.returncode == 0 and "WARNING" not in run.stdout, run.stdout
    run = site.check("-e", "mail_firewall_platform=vyos")
    assert (
        run.returncode == 2
        and "mail_firewall.zones (wan).uplinks: the platform is vyos, expected them with linux only" in words(run)
    ), run.stdout


def test_nothing_after_it_runs_and_no_host_is_touched(site):
    site.edit(
        "group_vars/all/site.yml",
        "seat04, address: 203.0.113.204, vrid: 104",
        "seat04, address: 203.0.113.203, vrid: 103",
    )
    site.edit("group_vars/all/site.yml", "mail_internal_domain:", "mail_internal_domian:")
    following = site.directory / "site.yml"
    following.write_text(
        yaml.safe_dump(
            [
                {"import_playbook": str(ROOT / "playbooks/check-inventory.yml")},
                {
                    "name": "Touch",
                    "hosts": "all",
                    "gather_facts": False,
                    "tasks": [{"name": "Touch", "ansible.builtin.raw": "true"}],
                },
            ]
        ),
        encoding="utf-8",
    )
    run = site.play(following)
    assert run.returncode == 2, run.stdout
    text = words(run)
    assert "The inventory has 4 errors; no host was touched." in text
    assert (
        "mail_seats: seat03 and seat04 have vrid 103 in network 'service' (IPv4), expected a vrid of its own for each; "
        "give seat04 a free one, for instance 104."
    ) in text
    assert "mail_seats: 203.0.113.203 belongs to seat seat03 and seat seat04" in text
    lines = site.file("group_vars/all/site.yml").read_text(encoding="utf-8").splitlines()
    number = next(number for number, line in enumerate(lines, 1) if line.startswith("mail_internal_domian"))
    assert (
        f"group_vars/all/site.yml:{number}, but nothing reads a variable of this name, expected mail_internal_domain;"
        in text
    )
    assert (
        "mail_internal_domain: it is not set, expected a text; set it in group_vars/all of the inventory: Domain of the nodes' own names"
        in text
    )
    assert "PLAY [Touch]" not in run.stdout
    assert not site.touched.exists()


@pytest.mark.parametrize("play", [Site.play, Site.play_forked], ids=["process", "fork"])
def test_the_trace_of_a_touched_host_would_be_seen(site, play):
    """The counterpart of the test above: with a good inventory the same second play does reach for the hosts."""
    following = site.directory / "site.yml"
    following.write_text(
        yaml.safe_dump(
            [
                {"import_playbook": str(ROOT / "playbooks/check-inventory.yml")},
                {
                    "name": "Touch",
                    "hosts": "lb-a1",
                    "gather_facts": False,
                    "tasks": [{"name": "Touch", "ansible.builtin.raw": "true"}],
                },
            ]
        ),
        encoding="utf-8",
    )
    assert play(site, following).returncode == 4
    assert "198.51.100.11" in site.touched.read_text(encoding="utf-8")


def test_even_number_of_databases(site):
    site.edit("hosts.yml", "hosts: {db-a1: {}, db-a2: {}, db-a3: {}}", "hosts: {db-a1: {}, db-a2: {}}")
    run = site.check()
    assert run.returncode == 2
    assert (
        "group databases: 2 members of etcd (db-a1 and db-a2), expected an odd number, as in 3 or 5; "
        "add one or take one out: 2 members survive no more failures than 1."
    ) in words(run)


def test_single_point_is_an_error_or_a_warning(site):
    site.edit("hosts.yml", "hosts: {fw-a1: {}, fw-a2: {}}", "hosts: {fw-a1: {}}")
    line = (
        "        fw-a2: {ansible_host: 198.51.100.6, "
        "mail_firewall_addresses: {wan: 192.0.2.4, service: 203.0.113.6, sync: 10.255.255.2}, mail_rack: r2}\n"
    )
    site.edit("hosts.yml", line, "")
    sentence = "group firewalls: fw-a1 is alone in it, expected at least two hosts, so that one can fail;"
    run = site.check()
    assert run.returncode == 2
    assert sentence in words(run)
    run = site.check("-e", "mail_allow_single_points=true")
    assert run.returncode == 0, run.stdout
    assert f"[WARNING]: {sentence}" in words(run)


def test_templates_and_variables_of_roles_and_secrets(site):
    (site.inventory / "group_vars/mailservers").mkdir()
    site.file("group_vars/mailservers/postfix.yml").write_text(
        yaml.safe_dump(
            {
                "mail_nameservers": ["{{ undefined_resolver }}", "192.0.2.54"],
                "validate_inventory_certificate_days": "two weeks",
                "validate_inventory_days": 3,
            }
        ),
        encoding="utf-8",
    )
    site.edit(
        "group_vars/all/accounts.yml",
        "office@example.org, quota: 5GB",
        "office@example.org, password_hash: '{MD4}0123456789abcdef'",
    )
    run = site.check()
    assert run.returncode == 2
    text = words(run)
    assert "mail_nameservers of mail-a1: its template fails" in text and "undefined_resolver" in text
    assert (
        "validate_inventory_certificate_days: found 'two weeks', expected a whole number; write a whole number."
    ) in text
    assert "validate_inventory_days: set for mail-a1, mail-a2 and mail-a3 in" in text
    assert "mail_accounts[0] (office@example.org): the password hash has the unknown or too weak scheme MD4" in text
    assert "0123456789abcdef" not in run.stdout


def test_objectives_and_a_timer_set_by_hand(site):
    (site.inventory / "group_vars/loadbalancers").mkdir()
    site.file("group_vars/loadbalancers/keepalived.yml").write_text("keepalived_advert_interval: 3\n", encoding="utf-8")
    with site.file("group_vars/all/site.yml").open("a", encoding="utf-8") as file:
        file.write("mail_objectives: {rto: {directory_write: 5}, rpo: {site: 60}}\n")
    run = site.check()
    assert run.returncode == 2
    text = words(run)
    assert "The inventory has 3 errors; no host was touched." in text
    assert (
        "keepalived_advert_interval: set for lb-a1 and lb-a2 in " in text
        and "keepalived.yml:1, expected no value, because it is derived" in text
    )
    assert "mail_objectives.rto.directory_write: 5 s asked, but " in text
    assert "mail_objectives.rpo.site: 60 s asked, but " in text


def test_show_objectives(site):
    table = site.play_forked(ROOT / "playbooks/show-objectives.yml")
    assert table.returncode == 0, table.stdout
    assert re.search(r"^loadbalancer-cut +smtp, submission +1.5 s +3 s +met$", table.stdout, re.M)
    shown = site.play_forked(
        ROOT / "playbooks/show-objectives.yml",
        "-e",
        "show_objectives_format=json",
        "-e",
        '{"mail_objectives": {"rto": {"imap": 10}}}',
    )
    assert shown.returncode == 0, shown.stdout
    assert json.loads(shown.stdout)["timers"]["mail_store_gluster_ping_timeout"] == 7
    refused = site.play_forked(
        ROOT / "playbooks/show-objectives.yml", "-e", '{"mail_objectives": {"rto": {"directory_write": 5}}}'
    )
    assert refused.returncode == 2
    assert "mail_objectives.rto.directory_write: 5 s asked, but postgresql-leader-cut takes 8.5 s" in words(refused)
    assert site.play_forked(ROOT / "playbooks/show-objectives.yml", "-e", "show_objectives_format=xml").returncode == 2
    assert not site.touched.exists()


def test_certificate_that_is_not_there(site):
    with site.file("group_vars/all/site.yml").open("a", encoding="utf-8") as file:
        file.write('mail_service_certificate_file: "{{ inventory_dir }}/files/mail.pem"\n')
    run = site.check()
    assert run.returncode == 2
    text = words(run)
    path = site.inventory / "files/mail.pem"
    assert (
        f"mail_service_certificate_file: '{path}' cannot be read (No such file or directory), expected a PEM file on the control node"
        in text
    )
    assert (
        "mail_service_certificate_key_file: it is not set, but mail_service_certificate_file is, expected both or neither;"
        in text
    )


def test_second_site_cannot_hold_what_moves_within_one_network(site):
    site_b = "    site_b:\n      hosts:\n        mail-b1: {ansible_host: 198.51.100.121, mail_address: 192.0.2.21}\n\n"
    site.edit("hosts.yml", "    # What a host does.", f"{site_b}    # What a host does.")
    site.edit(
        "hosts.yml",
        "hosts: {mail-a1: {}, mail-a2: {}, mail-a3: {}}",
        "hosts: {mail-a1: {}, mail-a2: {}, mail-a3: {}, mail-b1: {}}",
    )
    service = "  - {name: service, cidr: 203.0.113.0/24}"
    site.edit("group_vars/all/site.yml", service, f"{service}\n  - {{name: site-b, cidr: 192.0.2.0/25}}")
    run = site.check()
    assert run.returncode == 2
    assert (
        "mail_seats (seat01): 203.0.113.201 is in network 'service', without mail-b1, expected an address of all mailservers there"
        in words(run)
    )


@pytest.mark.parametrize("ignored", [True, False], ids=["our ansible.cfg", "no ignore_patterns"])
def test_secrets_in_an_inventory_directory_are_not_hosts(site, ignored):
    secrets = site.inventory / "secrets"
    secrets.mkdir()
    (secrets / "postgresql_superuser").write_text("hunter2hunter2\n", encoding="utf-8")
    if not ignored:
        site.environment["ANSIBLE_INVENTORY_IGNORE_REGEX"] = "^nothing$"
    run = site.check() if ignored else site.play(CHECK_INVENTORY)
    assert "hunter2hunter2" not in run.stdout
    if ignored:
        assert run.returncode == 0, run.stdout
    else:
        assert run.returncode == 2
        assert (
            "add ^secrets$ to ignore_patterns in the section [inventory] of ansible.cfg, or name the hosts file with -i."
            in words(run)
        )


PASSWORD = "postgresql_superuser_password"


def seen(site, host, *arguments):
    """The password of the database's superuser as Ansible has it for a host, given inventories and the directory of the playbooks."""
    return json.loads(site.ansible_inventory("--host", host, *arguments))[PASSWORD]


def test_a_setting_of_the_whole_site_counts(site):
    """It was lost to the playbooks' own group_vars: Ansible's usual order lets these win over group_vars/all of an inventory, and over no other group's."""
    playbooks = ["--playbook-dir", ROOT / "playbooks"]
    assert "mail.ha.secret" in seen(site, "db-a1", "-i", site.inventory, *playbooks)
    site.file("group_vars/all/postgresql.yml").write_text(f"{PASSWORD}: of the site\n", encoding="utf-8")
    other = site.directory / "other.yml"
    other.write_text("all: {hosts: {spare1: {}}}\n", encoding="utf-8")
    # As Molecule has it: the playbooks' group_vars are those of a first inventory.
    linked = site.directory / "linked"
    linked.mkdir()
    (linked / "group_vars").symlink_to(ROOT / "playbooks/group_vars")
    (linked / "hosts.yml").write_text("all: {}\n", encoding="utf-8")
    # As AWX has it: a program that knows the variables, but no files.
    exported = site.ansible_inventory("-i", site.inventory, "--list", "--export")
    program = site.directory / "program"
    program.write_text(f"#!/bin/sh\ncat <<'END'\n{exported}\nEND\n", encoding="utf-8")
    program.chmod(0o755)
    for arguments in (
        ["-i", site.inventory, *playbooks],
        ["-i", site.file("hosts.yml"), *playbooks],
        ["-i", other, "-i", site.inventory, *playbooks],
        ["-i", site.inventory, "-i", other, *playbooks],
        ["-i", linked, "-i", site.file("hosts.yml")],
        ["-i", program, *playbooks],
    ):
        assert seen(site, "db-a1", *arguments) == "of the site", arguments
    assert seen(site, "localhost", "-i", site.inventory, *playbooks) == "of the site"
    site.environment["ANSIBLE_PRECEDENCE"] = USUAL
    assert "mail.ha.secret" in seen(site, "db-a1", "-i", site.inventory, *playbooks)


USUAL = (
    "all_inventory,groups_inventory,all_plugins_inventory,all_plugins_play,groups_plugins_inventory,groups_plugins_play"
)


def test_settings_that_the_playbooks_derive(site):
    """Refused for the whole site, with what to change instead; for a group they have always counted."""
    site.file("group_vars/all/roles.yml").write_text(
        yaml.safe_dump(
            {
                PASSWORD: "hunter2hunter2",
                "postfix_helo_name": "out.example.org",
                "base_nameservers": ["192.0.2.1"],
                "drill_allowed": True,
                "mail_services": [],
            },
            sort_keys=False,
        ),
        encoding="utf-8",
    )
    (site.inventory / "group_vars/mailservers").mkdir()
    site.file("group_vars/mailservers/postfix.yml").write_text(
        "postfix_loadbalancers: []\ndirectory_reader_password: hunter3hunter3\n", encoding="utf-8"
    )
    run = site.check()
    text = words(run)
    assert run.returncode == 2 and "The inventory has 3 errors; no host was touched." in text, run.stdout
    where = "group_vars/all/roles.yml"
    assert (
        f"{where}:3, expected no value, because it is derived from mail_nameservers; remove it, and change that instead."
        in text
    )
    assert f"{where}:5, expected no value, because it is derived from mail_drills_allowed;" in text
    assert "mail_services: set in " in text
    assert (
        "expected no value, because it is the same at every site; remove it, and see playbooks/group_vars/all/services.yml:"
        in text
    )
    assert "[WARNING]: postfix_loadbalancers: set for mail-a1, mail-a2 and mail-a3 in " in text
    assert "[WARNING]: directory_reader_password: set for mail-a1, mail-a2 and mail-a3 in " in text
    assert "so that the control node and mail-a1 have different values, expected one value for both;" in text
    assert PASSWORD not in text and "postfix_helo_name" not in text and "hunter" not in text


def test_secrets_that_cannot_be_read(site):
    """Said before a host is touched, and not by the role that needs one."""
    secret = site.inventory / "secrets/directory_writer"
    secret.parent.mkdir()
    secret.write_text("hunter2hunter2\n", encoding="utf-8")
    vault = site.encrypt("secrets/directory_writer", "opens it")
    assert site.check(*vault).returncode == 0
    run = site.check()
    assert (
        run.returncode == 2
        and f"'{secret}' is encrypted with ansible-vault, and no vault password was given; give the one" in words(run)
    ), run.stdout
    secret.write_text("", encoding="utf-8")
    run = site.check(*vault)
    assert run.returncode == 2 and f"'{secret}' is empty, expected a secret; restore the file from a backup" in words(
        run
    ), run.stdout


def test_without_our_ansible_cfg(site):
    site.environment["ANSIBLE_PRECEDENCE"] = USUAL
    run = site.check()
    assert run.returncode == 0 and "[WARNING]: ansible.cfg: " in run.stdout, run.stdout
    site.file("group_vars/all/roles.yml").write_text(
        "postfix_helo_name: out.example.org\nbase_domain: example.org\n", encoding="utf-8"
    )
    run = site.check()
    text = words(run)
    assert (
        run.returncode == 2
        and "with which postfix_helo_name in " in text
        and "roles.yml:1 is ignored, expected that of the playbooks;" in text
    ), run.stdout
    assert "roles.yml:2, expected no value, because it is derived from mail_internal_domain;" in text


def test_empty_inventory(tmp_path):
    site = Site("example", tmp_path)
    shutil.rmtree(site.inventory / "group_vars")
    site.file("hosts.yml").write_text("all: {}\n", encoding="utf-8")
    run = site.check()
    assert run.returncode == 2
    assert (
        "inventory: it holds no hosts at all, expected the groups loadbalancers, mailservers and databases;"
        in words(run)
    )


def test_encrypted_secrets_without_a_vault_password_touch_nothing(site):
    site.without_firewalls()
    site.file("group_vars/all/secrets.yml").write_text("mail_secrets_encrypted: true\n", encoding="utf-8")
    run = site.play_forked(ROOT / "playbooks/site.yml")
    assert run.returncode == 2 and "mail_secrets_encrypted is true and no vault password was given" in words(run), (
        run.stdout
    )
    assert not site.touched.exists() and not site.file("secrets").exists()
    (site.directory / "password").write_text("opens it\n", encoding="utf-8")
    run = site.check("--vault-password-file", str(site.directory / "password"))
    assert run.returncode == 0, run.stdout
