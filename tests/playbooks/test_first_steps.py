"""What a new site's first runs print and decide: accounts.yml, the last screen, check-service.yml, another MTA.

The nodes are this machine. What needs a cluster (the directory, the round trip, systemctl) is replaced by a recorder.
"""

import json
import os
import sys

import pytest

from tests.support import ROOT
from tests.support.sites import Site, words

ADDRESS = "postmaster@example.org"
ROUND_TRIP = """#!/usr/bin/python3
# WANT_JSON
import json, os, sys
with open(sys.argv[1]) as arguments, open(os.environ["TRIPS"], "a") as trips:
    trips.write(arguments.read().strip() + "\\n")
print(json.dumps({"accepted_seconds": 0.1, "delivered_seconds": 0.2}))
"""
EMPTY_DIRECTORY = """#!/usr/bin/python3
# WANT_JSON
import json, os, sys
with open(sys.argv[1]) as file:
    given = json.load(file)
new = [one["address"] for one in given.get("accounts", []) if not os.path.exists(given["path"] + one["address"])]
print(json.dumps({"generated": new, "exempt": [], "pending": []}))
"""
DIRECTORY = """
- set_fact: {__directory_written: {waiting: [], disturbed: [], count: "{{ __directory_accounts | length }}"}}
"""


class LocalSite(Site):
    """The small site, with a copy of the playbooks under test."""

    def __init__(self, directory, source="small"):
        super().__init__(source, directory)
        self.password_file = self.file(f"secrets/accounts/{ADDRESS}")
        self.playbooks = directory / "playbooks"
        self.environment["TRIPS"] = str(directory / "trips")
        self.write("library/round_trip.py", ROUND_TRIP)
        self.write("library/empty_directory.py", EMPTY_DIRECTORY)
        self.write("roles/directory/tasks/accounts.yml", DIRECTORY)
        self.write("roles/replicator/tasks/main.yml", "[]")
        self.write(
            "show-last.yml",
            "- {hosts: localhost, gather_facts: false, tasks: [import_tasks: tasks/show-next-steps.yml]}",
        )
        for name in ("group_vars", "tasks", "templates"):
            (self.playbooks / name).symlink_to(ROOT / "playbooks" / name)
        for name in ("accounts.yml", "check-limit.yml", "check-release.yml", "check-service.yml"):
            text = (ROOT / "playbooks" / name).read_text().replace("mail.ha.mail_round_trip", "round_trip")
            text = text.replace("/etc/ha-mail-probe", f"{directory}/probe").replace("when: __replicated", "when: false")
            for module in ("mail.ha.mail_password_files", "mail.ha.mail_revocations"):
                text = text.replace(module, "empty_directory")
            self.write(name, text)
        self.file("secrets/ca").mkdir(parents=True)
        self.file("secrets/ca/ca.crt").write_text("certificate\n")

    def write(self, name, text):
        path = self.playbooks / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def run(self, name, *arguments, code=0):
        run = self.play_forked(
            self.playbooks / name, "-c", "local", "-e", f"ansible_python_interpreter={sys.executable}", *arguments
        )
        assert run.returncode == code, run.stdout
        return words(run)

    def trips(self):
        return [json.loads(line) for line in (self.directory / "trips").read_text().splitlines()]


@pytest.fixture(name="site")
def fixture_site(tmp_path):
    return LocalSite(tmp_path)


def test_from_accounts_to_a_checked_service(site):
    assert "Run mail.ha.accounts first" in site.run("check-service.yml", code=2)
    assert f"A real run generates a password for {ADDRESS}." in site.run("accounts.yml", "--check")
    assert not site.password_file.exists()

    output = site.run("accounts.yml")
    password = site.password_file.read_text().strip()
    assert f"Generated a password for {ADDRESS}. Each is in {site.password_file.parent}/ADDRESS." in output
    assert f"password cat {site.password_file} CERTIFICATE" in output and "creates the accounts" not in output
    assert password not in output
    output = site.run("accounts.yml")
    assert "Generated a password" not in output and "MAIL CLIENTS" not in output

    output = site.run("check-service.yml", "--limit=mail1")
    assert f"MAIL WORKS: mail.example.org, tested from mail1 with the mailbox {ADDRESS}." in output
    assert "submission at 192.0.2.102: accepted in 0.1 s, read by IMAP at 192.0.2.101 after 0.2 s" in output
    assert [(trip["smtp_address"][-3:], trip.get("smtp_password"), trip["imap_password"]) for trip in site.trips()] == [
        ("101", password, password),
        ("102", password, password),
        ("101", None, password),
    ]


def test_the_check_uses_a_password_of_the_inventory_and_no_hash(site):
    site.edit("group_vars/all/accounts.yml", "quota: 5GB", "password: of the inventory")
    site.run("check-service.yml")
    assert {trip["imap_password"] for trip in site.trips()} == {"of the inventory"}
    site.edit("group_vars/all/accounts.yml", "password:", "password_hash:")
    assert "Found no account to test with" in site.run("check-service.yml", code=2)


def test_the_last_screen_of_a_build(site):
    output = site.run("show-last.yml")
    for part in (
        "IMAP port 993, SSL/TLS",
        "SMTP port 587, STARTTLS",
        f"user name {ADDRESS}",
        "(mail.ha.accounts generates it;",
        f"{site.inventory}/secrets/ca/ca.crt",
        f"ansible-playbook -i {site.inventory} mail.ha.show_dns",
        f"ansible-playbook -i {site.inventory} mail.ha.accounts",
        "MONITORING status page https://192.0.2.22:9090/consoles/status.html",
        f"password cat {site.inventory}/secrets/monitoring NOBODY IS PAGED",
        "THIS CONTROL NODE IS IN NO BACKUP",
    ):
        assert part in output
    assert not site.password_file.exists()

    site.password_file.parent.mkdir()
    site.password_file.write_text("$ANSIBLE_VAULT;1.1;AES256\n3132\n")
    variables = {"mail_service_certificate_file": "/public.pem", "mail_monitoring": False, "mail_internet": False}
    output = site.run("show-last.yml", "-e", json.dumps(variables))
    assert "mail.example.org. IN A 192.0.2.102 example.org. IN MX 10 mail.example.org." in output
    assert f"password ansible-vault view {site.password_file} DNS" in output
    assert "MONITORING" not in output


@pytest.mark.parametrize(
    ("places", "expected"),
    [([], "IS IN NO REMOTE BACKUP"), ([{"name": "far", "repository": "/far"}], "mail.ha.backup # saves this control")],
)
def test_the_last_screen_with_a_recipient(tmp_path, places, expected):
    backups = {"recipients": ["age1" + "q" * 58], "places": places}
    output = LocalSite(tmp_path, "example").run("show-last.yml", "-e", json.dumps({"mail_backups": backups}))
    assert expected in output and ("IS IN NO" in output) == (not places)


@pytest.mark.parametrize(("levels", "paged"), [({}, True), ({"levels": ["ticket"]}, False)])
def test_the_last_screen_at_a_hoster_with_a_receiver(tmp_path, levels, paged):
    receiver = {"name": "desk", "type": "webhook", "url": "https://pager.test/s3cret", **levels}
    output = LocalSite(tmp_path, "hoster").run("show-last.yml", "-e", json.dumps({"mail_alert_receivers": [receiver]}))
    assert "ssh -N -L 9090:10.250.0.12:9090 root@198.51.100.22 status page https://localhost:9090/" in output
    assert ("mail.ha.check_alerts" in output, "NOBODY IS PAGED" in output) == (paged, not paged)
    assert "s3cret" not in output


def test_another_mta_is_stopped_once_and_not_in_check_mode(site):
    log = site.directory / "systemctl.log"
    systemctl = site.write(
        "bin/systemctl",
        f"""#!/bin/sh
[ "$1" = list-units ] || {{ echo "$1 $2" >>{log}; exit; }}
[ -e {log} ] || echo "exim4.service loaded active running exim Mail Transport Agent"
""",
    )
    systemctl.chmod(0o755)
    site.environment["PATH"] = f"{systemctl.parent}:{os.environ['PATH']}"
    site.write(
        "mta.yml",
        "- {hosts: mail1, gather_facts: false, "
        f"tasks: [import_tasks: {ROOT}/roles/postfix/tasks/before_packages.yml]}}",
    )
    output = site.run("mta.yml", "--check")
    assert "Would stop exim4.service." in output and "changed=1" in output and not log.exists()
    assert "changed=1" in site.run("mta.yml")
    assert "changed=0" in site.run("mta.yml")
    assert log.read_text() == "stop exim4*\nreset-failed exim4*\n"
