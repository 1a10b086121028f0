"""Which inventory changes make a node outdated: site.yml's own plays and wiring, with the records in a directory."""

import json
import re
import shutil
import sys

import pytest
import yaml
from replicated_site import plays_of

from ansible_collections.mail.ha.plugins.plugin_utils import secret_files
from tests.support import ROOT
from tests.support.sites import Site

(END,) = plays_of("_site_end.yml", "Check and record")
START = {**END, "tasks": [{"ansible.builtin.import_tasks": "tasks/plan-roles.yml"}]}
FINISH = {**END, "tasks": [task for task in END["tasks"] if "mail.ha.node_configuration" in task]}
SECRETS = (
    "ca/ca.key ca/ca.crt directory_reader directory_writer login_guard dovecot_backup postgresql_superuser "
    "postgresql_replication postgresql_rewind patroni_api backup_archive overlay service.crt service.key "
    "monitoring prober srs/0 srs/1 srs/2 valkey_admin valkey_client valkey_backup"
)
KEYS = {
    **{f"acme/{name}.key": secret_files.new_private_key() for name in ("account", "service-1", "service-2")},
    **{f"dkim/{name}": secret_files.new_rsa_key() for name in ("dkim1", "dkim2")},
}


class RecordingSite(Site):
    def __init__(self, directory, source="small"):
        super().__init__(source, directory)
        self.playbook = directory / "playbooks/test.yml"
        self.playbook.parent.mkdir()
        for name in ("group_vars", "roles", "tasks"):
            (directory / "playbooks" / name).symlink_to(ROOT / "playbooks" / name)
        for name, content in {**{name: f"secret of {name}\n" for name in SECRETS.split()}, **KEYS}.items():
            self.file(f"secrets/{name}").parent.mkdir(parents=True, exist_ok=True)
            self.file(f"secrets/{name}").write_text(content)
        self.variables = {
            "mail_service_certificate_file": "{{ mail_secrets_dir }}/service.crt",
            "mail_service_certificate_key_file": "{{ mail_secrets_dir }}/service.key",
            "ansible_connection": "local",
            "ansible_python_interpreter": sys.executable,
            "__configuration_path": f"{directory}/{{{{ inventory_hostname }}}}.json",
            "__records_path": f"{directory}/records-{{{{ inventory_hostname }}}}",
        }

    def records(self):
        return {
            f"{path.stem} {role}": checksum
            for path in self.directory.glob("*.json")
            for role, checksum in json.loads(path.read_text()).items()
        }

    def run(self, *arguments, plays=(START, FINISH), **variables):
        """The checksums that the run has changed, as 'node role'."""
        before = self.records()
        self.playbook.write_text(yaml.safe_dump(list(plays), sort_keys=False))
        (self.directory / "extra.yml").write_text(json.dumps({**self.variables, **variables}))
        run = self.play_forked(
            self.playbook, "--limit=lb1,mail1,ops1", "-e", f"@{self.directory}/extra.yml", "--diff", "-v", *arguments
        )
        assert run.returncode == 0 and "secret of" not in run.stdout, run.stdout
        self.applied = set(re.findall(r"(?m)^ +(\w+): .*\)$", run.stdout.partition("Roles to apply:")[2]))
        return {name for name, _checksum in before.items() ^ self.records().items()}

    def reverse_hosts(self):
        hosts = yaml.safe_load(self.file("hosts.yml").read_text())
        for group in hosts["all"]["children"].values():
            group["hosts"] = dict(reversed(group.get("hosts", {}).items()))
        self.file("hosts.yml").write_text(yaml.safe_dump(hosts, sort_keys=False))


def with_backup_host(site):
    site.edit("hosts.yml", "backups: {}", "backups: {hosts: {ops1: {mail_address: 192.0.2.31}}}")
    site.edit("hosts.yml", "hosts: {mail2: {}, mail3: {}}", "hosts: {ops1: {}, mail3: {}}")  # a monitor within --limit
    return site


@pytest.fixture(name="configured", scope="module")
def fixture_configured(tmp_path_factory):
    site = with_backup_host(RecordingSite(tmp_path_factory.mktemp("configured")))
    assert {"lb1 haproxy", "mail1 postfix", "mail1 site.yml", "ops1 backup"} <= site.run()
    return site


@pytest.fixture(name="site")
def fixture_site(configured, tmp_path):
    """The same site at another path."""
    for path in configured.directory.glob("*.json"):
        shutil.copy(path, tmp_path)
    return with_backup_host(RecordingSite(tmp_path))


def test_awx_accounts_and_options_of_one_run_change_no_mail_server(site):
    site.reverse_hosts()
    groups = yaml.safe_load(site.file("hosts.yml").read_text())["all"]["children"]
    listing = {name: {"hosts": list(group["hosts"])} for name, group in groups.items()}
    listing["_meta"] = {"hostvars": {**groups["site_a"]["hosts"], **groups["backups"]["hosts"]}}
    listing["all"] = {
        "vars": {
            name: value
            for path in site.inventory.glob("group_vars/all/*.yml")
            for name, value in yaml.safe_load(path.read_text()).items()
        }
    }
    listing["mailservers"]["vars"] = yaml.safe_load(site.file("group_vars/mailservers/postfix.yml").read_text())
    listing["all"]["vars"]["mail_domains"].append({"name": "example.net"})
    listing["all"]["vars"]["mail_accounts"] += [{"address": f"user{number}@example.org"} for number in range(10000)]
    project, site.inventory = site.inventory, site.directory / "script"
    site.inventory.write_text(f"#!/bin/sh\ncat <<'END'\n{json.dumps(listing, sort_keys=True)}\nEND\n")
    site.inventory.chmod(0o755)
    changed = site.run(
        awx_job_id=7,
        inventory_dir=str(project),
        mail_secrets_make=False,
        ansible_user="admin",
        mail_store_renew_copy=True,
        node="mail1",
        configure=True,
        haproxy_retries=3,
    )
    assert changed == {"lb1 acme"}, "the new domain needs a certificate for MTA-STS and autoconfig"


def test_a_value_a_secret_and_a_certificate_change_only_the_roles_that_use_them(site):
    site.file("secrets/login_guard").write_text("another\n")
    site.file("secrets/service.crt").write_text("renewed\n")
    site.file("secrets/patroni_api").unlink()
    assert site.run(plays=[START], haproxy_retries=4) == {
        "lb1 haproxy",
        "mail1 dovecot",
        "mail1 certificates",
        "mail1 postgresql",
    }
    assert "lb1 haproxy" not in site.records(), "after an interrupted run, the old inventory must not look applied"
    assert not site.file("secrets/patroni_api").exists()


def test_an_awx_job_without_monitoring_needs_none_of_its_secrets(site):
    for name in ("monitoring", "prober"):
        site.file(f"secrets/{name}").unlink()
    plays = [START, *plays_of("site.yml", "11. Monitoring"), FINISH]
    assert site.run("--check", plays=plays, mail_monitoring=False, mail_secrets_make=False) == set()


def test_only_changed_and_forced_roles_are_applied(site):
    site.run()
    everything = site.applied
    assert {"base", "postfix", "backup"} <= everything, "the nodes have checksums, but no records"
    site.run("--check", certificates_renew_days=100, haproxy_retries=4)
    assert site.applied == {"certificates", "haproxy"}
    site.run("--tags=postfix", plays=[START])
    assert site.applied == {"postfix"}
    site.run()
    assert site.applied == {"postfix"}, "the run before was interrupted"
    site.run(plays=[START], mail_force_roles="yes")
    assert site.applied == everything


def test_a_secret_that_is_replaced_during_a_run_is_applied_by_the_next(site):
    replace = {"ansible.builtin.raw": f"echo replaced >{site.file('secrets/login_guard')}", "run_once": True}
    site.run(plays=[START, {**END, "tasks": [replace]}, FINISH])
    site.run("--check")
    assert site.applied == {"dovecot"}


def test_a_removal_stays_due_until_a_run_without_tags(site):
    record = site.directory / "records-mail1/site_agent.json"
    record.parent.mkdir()
    record.touch()
    site.run("--skip-tags=firewall_pair")
    assert record.exists()
    site.run()
    assert not record.exists()


def test_a_run_with_tags_records_only_its_roles(site):
    site.edit("hosts.yml", "192.0.2.23", "192.0.2.24")
    roles = site.records().keys()
    assert site.run("--tags=haproxy", "--check") == set()
    assert site.run("--tags=haproxy,etcd,base", "--skip-tags=base") == {"lb1 haproxy", "mail1 etcd"}
    assert site.records().keys() == roles


@pytest.mark.parametrize("source", ["three", "hoster"])
def test_a_stated_order_keeps_priorities_and_bricks_when_hosts_are_sorted(tmp_path, source):
    site = RecordingSite(tmp_path, source)
    site.variables.update(mail_store_strategy="shared", mail_floating_addresses=["192.0.2.99"])
    site.reverse_hosts()
    site.run()
    site.reverse_hosts()
    order = ["mail3", "mail2", "mail1"]
    assert site.run(awx_job_id=7, mail_host_order={"loadbalancers": order, "mailservers": order}) == set()
    assert {"mail1 keepalived", "mail1 mail_store"} <= site.run(plays=[START])
