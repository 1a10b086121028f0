"""Role certificates renews what is due, on two nodes that are directories of this machine."""

import datetime
import shutil
import sys

import pytest
import yaml
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from tests.support import commands, playbooks
from tests.support.playbook_cases import Outcome

NOW = datetime.datetime.now(datetime.UTC)
PEM = serialization.Encoding.PEM
CA_NAME = "ha-mail internal CA"
pytestmark = pytest.mark.skipif(not shutil.which("run-parts"), reason="the reload handler needs run-parts")


def create(path, name, days_left, ca_key=None):
    """Write PATH.key and PATH.crt, which is a CA without ``ca_key``. Returns the key."""
    key = ec.generate_private_key(ec.SECP256R1())
    subject, issuer = (x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, text)]) for text in (name, CA_NAME))
    end = NOW + datetime.timedelta(days=days_left, hours=6)
    certificate = x509.CertificateBuilder(issuer, subject, key.public_key(), 1, end - datetime.timedelta(days=397), end)
    certificate = certificate.add_extension(x509.BasicConstraints(ca_key is None, None), critical=True)
    if ca_key:
        certificate = certificate.add_extension(x509.SubjectAlternativeName([x509.DNSName(name)]), critical=False)
    path.parent.mkdir(parents=True, exist_ok=True)
    path.with_suffix(".crt").write_bytes(certificate.sign(ca_key or key, hashes.SHA256()).public_bytes(PEM))
    path.with_suffix(".key").write_bytes(
        key.private_bytes(PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    )
    return key


class Site:
    """Node one has nothing due yet; on node two, one certificate is due and the other has expired."""

    def __init__(self, root, days=(("one", 132, 300), ("two", 131, -5))):
        self.root = root
        ca_key = create(root / "ca/ca", CA_NAME, 300)
        for node, node_days, service_days in days:
            create(root / node / "node", node, node_days, ca_key)
            create(root / node / "service", "mail.test", service_days, ca_key)
            shutil.copy(root / "ca/ca.crt", root / node)
            hook = root / node / "reload.d/daemon"
            hook.parent.mkdir()
            hook.write_text(f"#!/bin/sh\n[ ! -e {root}/broken ] && echo {node} >>{root}/reloaded\n")
            hook.chmod(0o755)
        (root / "password").write_text("opens it\n")
        self.vault = ("--vault-password-file", root / "password")

    def run(self, *arguments):
        return Outcome.of(playbooks.run(*arguments, *self.vault, check=False))

    def variables(self):
        return {
            "ansible_python_interpreter": sys.executable,
            "certificates_authority_dir": str(self.root / "ca"),
            "certificates_node_names": ["{{ inventory_hostname }}"],
            "certificates_node_addresses": ["192.0.2.1"],
            "certificates_service_names": ["mail.test"],
            "certificates_service_wanted": True,
        }

    def job(self, *options, healthy):
        """Run renew-certificates.yml. The expression ``healthy`` replaces the health check."""
        gate = {
            "hosts": "localhost",
            "gather_facts": False,
            "tasks": [{"ansible.builtin.assert": {"that": healthy, "fail_msg": "The cluster is degraded."}}],
        }
        (self.root / "cluster").mkdir(exist_ok=True)
        (self.root / "gate.yml").write_text(yaml.safe_dump([gate]))
        (self.root / "hosts").write_text("[databases]\none ansible_connection=local\ntwo ansible_connection=local\n")
        (self.root / "vars.yml").write_text(
            yaml.safe_dump(
                self.variables()
                | {
                    "__certificates_dir": f"{self.root}/{{{{ inventory_hostname }}}}",
                    "__renew_retries": 0,
                    "__release_path": f"{self.root}/release",
                    "cluster_gate_playbook": f"{self.root}/gate.yml",
                    "__lock_nodes": ["localhost"],
                    "__lock_dir": f"{self.root}/cluster/lock",
                    "mail_state_dir": f"{self.root}/cluster/state",
                }
            )
        )
        return self.run(
            "-i",
            self.root / "hosts",
            "-e",
            f"@{self.root}/vars.yml",
            "playbooks/renew-certificates.yml",
            *options,
        )

    def play(self, *options, tasks_from="renew"):
        variables = self.variables()
        task = {
            "ansible.builtin.include_role": {"name": "certificates", "tasks_from": tasks_from},
            "vars": {"__certificates_dir": f"{self.root}/{{{{ inventory_hostname }}}}"},
        }
        play = {"hosts": "all", "connection": "local", "gather_facts": False, "vars": variables, "tasks": [task]}
        (self.root / "play.yml").write_text(yaml.safe_dump([play]))
        return self.run("-i", "one,two", self.root / "play.yml", *options)

    def files(self):
        return {str(path.relative_to(self.root)): path.read_bytes() for path in self.root.glob("*/*") if path.is_file()}

    def changed_since(self, before):
        after = self.files()
        return sorted(name for name in after | before if after.get(name) != before.get(name))

    def verifies(self, name, ca):
        """Whether openssl accepts a certificate now."""
        return (
            commands.run("openssl", "verify", "-CAfile", self.root / ca, self.root / name, check=False).returncode == 0
        )


@pytest.fixture(name="site")
def fixture_site(tmp_path):
    return Site(tmp_path)


def test_what_is_due_or_expired_is_announced_and_renewed_once(site):
    vault = playbooks.PROGRAM.with_name("ansible-vault")
    commands.run(vault, "encrypt", site.root / "ca/ca.key", site.root / "ca/ca.crt", *site.vault, timeout=900)
    before = site.files()
    code, output = site.play("--check")
    assert code == 0 and "Would renew on two, which stays in service: node.crt (expires on " in output, output
    assert "service.crt (expired on " in output and "renew on one" not in output
    assert site.changed_since(before) == [] and not (site.root / "reloaded").exists()

    code, output = site.play()
    assert code == 0 and site.changed_since(before) == ["two/node.crt", "two/service.crt"], output
    for name in site.changed_since(before):
        assert site.verifies(name, "one/ca.crt")
        assert (x509.load_pem_x509_certificate(site.files()[name]).not_valid_after_utc - NOW).days in (396, 397)
        start = x509.load_pem_x509_certificate(site.files()[name]).not_valid_before_utc
        assert datetime.datetime.now(datetime.UTC) - start > datetime.timedelta(minutes=59)

    code, output = site.play()
    assert code == 0 and output.count("changed=0") == 2, output
    assert (site.root / "reloaded").read_text() == "two\n"


def test_a_failed_reload_is_repeated_and_the_sites_own_certificate_is_left(site):
    options = ("--limit=two", "-e", "certificates_service_file=own.pem")
    before = site.files()
    (site.root / "broken").touch()
    assert site.play(*options)[0] == 2
    (site.root / "broken").unlink()
    code, output = site.play(*options)
    assert code == 0 and (site.root / "reloaded").read_text() == "two\n", output
    assert site.changed_since(before) == ["two/node.crt"]


def test_another_authority_renews_nothing(site):
    create(site.root / "ca/ca", CA_NAME, 300)
    before = site.files()
    code, output = site.play("--limit=two")
    assert code == 2 and "two trusts another CA than" in output and site.changed_since(before) == [], output


def test_a_renewed_authority_accepts_the_existing_certificates(site):
    (site.root / "ca/ca.crt").unlink()
    code, output = site.play("--limit=one", tasks_from="authority")
    assert code == 0 and site.verifies("one/node.crt", "ca/ca.crt"), output
    code, output = site.play("--limit=two")
    assert code == 0 and site.verifies("two/service.crt", "one/ca.crt"), output


def test_the_job_stops_when_the_first_node_degrades_the_cluster(tmp_path):
    site = Site(tmp_path, days=(("one", 100, 300), ("two", 14, 300)))
    before = site.files()
    code, output = site.job(healthy=f"'{tmp_path}/reloaded' is not exists")
    assert code == 2 and "The cluster is degraded." in output, output
    assert site.changed_since(before) == ["one/node.crt"]

    code, output = site.job("-e", "accept_degraded=true", healthy="false")
    assert code == 0 and site.changed_since(before) == ["one/node.crt", "two/node.crt"], output


def test_the_job_renews_an_expired_certificate_of_a_degraded_cluster_once(site):
    before = site.files()
    for expected in (2, 0):  # the first run reports that the cluster is still degraded
        code, output = site.job(healthy="false")
        assert code == expected and site.changed_since(before) == ["two/node.crt", "two/service.crt"], output
    assert "changed:" not in output and (site.root / "reloaded").read_text() == "two\n"


def test_the_job_does_not_apply_a_changed_name(site):
    before = site.files()
    code, output = site.job("-e", '{"certificates_service_names": ["new.test"]}', healthy="true")
    assert code == 2 and "service.crt is valid for mail.test" in output and site.changed_since(before) == [], output


def test_the_job_creates_no_ca(site):
    shutil.rmtree(site.root / "ca")
    before = site.files()
    code, output = site.job(healthy="true")
    assert code == 2 and "ca/ca.key" in output and site.changed_since(before) == [], output


def test_with_acme_only_an_internal_service_certificate_is_renewed(tmp_path):
    """Both nodes are due. Node one has a public service certificate, and node two an internal one."""
    site = Site(tmp_path, days=(("one", 131, -5), ("two", 131, -5)))
    options = ["-x509", "-subj", "/CN=public", "-days", "10", "-key", "service.key", "-out", "service.crt"]
    commands.run("openssl", "req", *options, cwd=site.root / "one")
    before = site.files()
    code, output = site.play("-e", "certificates_service_acme_key=set")
    assert code == 0 and site.changed_since(before) == ["one/node.crt", "two/node.crt", "two/service.crt"], output
