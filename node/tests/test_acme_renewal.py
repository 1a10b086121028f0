"""Renewal with real files and openssl. A local CA stands in for uacme; tests/e2e/test_acme.py uses the real one."""

import dataclasses
import datetime
import random
import subprocess
import threading

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import rsa

from ha_mail import Problem
from ha_mail.internet.acme import install, metrics, pem, renewal, schedule, settings, uacme

NAME, NODE_NAME = "mail.example.test", "acme-one.mail.example.test"
FAR_NAME = "mx-b.example.test"


def sign(subject, key, issuer, issuer_key, extension, *, days=45):
    end = datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=days, hours=-1)
    builder = x509.CertificateBuilder(
        x509.Name.from_rfc4514_string(f"CN={issuer}"),
        x509.Name.from_rfc4514_string(f"CN={subject}"),
        serialization.load_pem_private_key(key, None).public_key(),
        x509.random_serial_number(),
        end - datetime.timedelta(days=45),
        end,
    ).add_extension(extension, critical=False)
    return builder.sign(serialization.load_pem_private_key(issuer_key, None), hashes.SHA256()).public_bytes(pem.PEM)


class Node:
    def __init__(self, root):
        self.root, self.orders, self.result, self.unreachable = root, [], {}, []
        self.ca_keys = {"public": pem.new_key(), "ca": pem.new_key()}
        for name, key in self.ca_keys.items():
            (root / f"{name}.crt").write_bytes(sign(name, key, name, key, x509.BasicConstraints(True, None)))
        for folder in ("web", "reload.d"):
            (root / folder).mkdir()
        (root / "acme.key").write_bytes(pem.new_key())
        (root / "service.key").write_bytes((root / "acme.key").read_bytes())
        (root / "service.crt").write_bytes(self.chain(issuer="ca"))
        self.settings = settings.Settings("", "", [NAME], NODE_NAME, [], 3, 2, tls=str(root), state=f"{root}/state")

    def chain(self, names=(NAME,), key=None, issuer="public", days=45):
        extension = x509.SubjectAlternativeName(map(x509.DNSName, names))
        return sign(
            "leaf", key or (self.root / "acme.key").read_bytes(), issuer, self.ca_keys[issuer], extension, days=days
        )

    def order(self, _settings, certificate, names, **_options):
        self.orders.append(names)
        if isinstance(self.result, Exception):
            raise self.result
        if failed := [name for name in self.unreachable if name in names]:
            raise uacme.Unvalidated(f"{failed[0]} does not answer.", failed[:1])
        arguments = {"names": names, "key": certificate.key.read_bytes()} | self.result
        uacme.chain_path(certificate).write_bytes(self.chain(**arguments))
        return True

    def run(self, domain="", **options):
        certificate = self.settings.web_certificate(domain) if domain else self.settings.service_certificate()
        result = renewal.Renewal(self.settings, certificate)
        result.run(threading.Semaphore(1), **options)
        return result

    def served(self):
        return [(self.root / name).read_bytes() for name in ("service.crt", "service.key")]


@pytest.fixture(name="node")
def fixture_node(tmp_path, monkeypatch):
    node = Node(tmp_path)
    monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "public.crt"))
    monkeypatch.setattr(uacme, "order", node.order)
    monkeypatch.setattr(renewal, "resolves", lambda name: "missing" not in name)
    return node


def test_one_order_is_enough_even_if_the_file_is_overwritten(node):
    assert node.run().changed and not node.run().changed
    (node.root / "service.crt").write_text("damaged")
    assert node.run().is_public() and node.orders == [[NAME, NODE_NAME]]


@pytest.mark.parametrize("result", [{"key": pem.new_key()}, {"names": ["other.test"]}, {"days": -1}, {"issuer": "ca"}])
def test_a_bad_certificate_is_not_installed(node, result):
    before, node.result = node.served(), result
    assert "not installed" in node.run().error and "not installed" in node.run().error
    assert node.served() == before and len(node.orders) == 1


def test_a_refused_certificate_is_installed_once_it_is_trusted(node, monkeypatch):
    with monkeypatch.context() as patch:
        patch.delenv("SSL_CERT_FILE")
        assert node.run().error
    result = node.run()
    assert result.changed and not result.error and len(node.orders) == 1


def test_a_failure_backs_off_and_the_next_order_leaves_out_the_node_name(node):
    node.result = Problem("refused.")
    assert all("refused. Next attempt" in node.run().error for _ in range(3))
    node.result = {}
    assert node.run(retry=True).is_public() and node.orders == [[NAME, NODE_NAME], [NAME]]


def test_the_name_of_a_lost_site_does_not_stop_a_renewal(node):
    node.settings = dataclasses.replace(node.settings, optional_names=["mx-b.example.test", "missing.example.test"])
    node.result = Problem("mx-b.example.test does not answer.")
    assert node.run().error
    node.result = {}
    assert node.run(retry=True).is_public() and node.orders == [[NAME, NODE_NAME, "mx-b.example.test"], [NAME]]


def test_a_site_gets_its_certificate_at_once_while_the_other_one_is_not_built(node):
    node.settings, node.unreachable = dataclasses.replace(node.settings, optional_names=[FAR_NAME]), [FAR_NAME]
    result = node.run()
    assert result.is_public() and not result.error and len(result.schedule.issued) == 1
    node.unreachable = []
    assert not node.run().changed and node.run(retry=True).changed
    assert node.orders == [[NAME, NODE_NAME, FAR_NAME], [NAME, NODE_NAME], [NAME, NODE_NAME, FAR_NAME]]


@pytest.mark.parametrize(
    ("unreachable", "node_name", "orders"),
    [([NAME], NODE_NAME, 1), ([NODE_NAME], NODE_NAME, 1), ([FAR_NAME, NAME], NODE_NAME, 2), ([FAR_NAME], "missing", 1)],
)
def test_only_the_other_sites_name_is_dropped_without_a_backoff(node, unreachable, node_name, orders):
    node.settings = dataclasses.replace(node.settings, optional_names=[FAR_NAME], node_name=node_name)
    node.unreachable = unreachable
    assert all("does not answer. Next attempt" in node.run().error for _ in range(2))
    assert len(node.orders) == orders


def test_missing_dns_and_an_unreachable_ca_cost_no_attempt(node):
    assert "DNS has no address" in node.run("missing.test").error and not node.orders
    node.result = uacme.Unreachable("down")
    assert node.run().error == "down"
    node.result = {}
    assert node.run().changed


@pytest.mark.parametrize("change", ["key", "key type", "names"])
def test_the_old_certificate_stays_until_the_changed_one_arrives(node, change):
    node.run()
    before, node.result = node.served(), Problem("refused.")
    if change == "key":
        (node.root / "acme.key").write_bytes(pem.new_key())
    elif change == "key type":
        form = (pem.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
        (node.root / "acme.key").write_bytes(rsa.generate_private_key(65537, 2048).private_bytes(*form))
    else:
        node.settings = dataclasses.replace(node.settings, service_names=[NAME, "imap.example.test"])
    assert node.run().error and node.served() == before
    node.result = {}
    assert node.run(retry=True).is_public() and node.served()[1] == (node.root / "acme.key").read_bytes()


def test_a_failed_reload_is_reported_and_repeated(node):
    for name, script in (("dovecot", "test -e $0.repaired"), ("postfix", "echo >>$0.log")):
        install.write(node.root / "reload.d" / name, f"#!/bin/sh\n{script}\n".encode(), 0o700)
    result = node.run()
    for _ in range(2):
        assert list(install.reload_daemons(node.settings)) == ["dovecot"]
    metrics.write(str(node.root), [result], {"dovecot"})
    text = (node.root / "acme.prom").read_text()
    assert 'ok{certificate="service"} 0.0' in text and 'lifetime_seconds{certificate="service"} 3.888e+06' in text
    (node.root / "reload.d/dovecot.repaired").touch()
    assert not install.reload_daemons(node.settings) and (node.root / "reload.d/postfix.log").read_text() == "\n"


def test_a_node_without_a_certificate_adopts_the_first_good_one(node):
    node.result, good = Problem("refused."), node.chain()
    offers = [b"", node.chain(issuer="ca"), node.chain(key=pem.new_key()), good, node.chain()]
    node.run().adopt([offer.decode() for offer in offers])
    assert node.run().error and node.served()[0] == good


def test_an_omitted_web_name_is_not_ordered(node, monkeypatch):
    monkeypatch.setattr(renewal, "resolves", lambda name: not name.startswith("autodiscover."))
    assert "DNS has no address" in node.run("a.test").error
    node.settings = dataclasses.replace(node.settings, omitted_names=["autodiscover.*"])
    assert node.run("a.test").changed and node.orders == [["mta-sts.a.test", "autoconfig.a.test"]]


def test_a_load_balancer_keeps_to_its_weekly_share(node):
    assert [node.run("a.test", retry=True).changed for _ in range(3)] == [True, True, False]


def test_only_our_own_files_are_removed_with_their_domain(node):
    assert node.run("a.test").changed and node.run("missing.test").error
    (node.root / "web/missing.test.pem").write_text("the site's own")
    assert install.remove_former_domains(node.settings) == ["a.test", "missing.test"]
    assert [path.name for path in (node.root / "web").iterdir()] == ["missing.test.pem"]


def test_a_challenge_without_a_token_does_not_fail_the_order(tmp_path, monkeypatch):
    results = [subprocess.CompletedProcess([], code, "", "uacme: failed to parse challenge") for code in (2, 2, 2, 0)]
    monkeypatch.setattr(uacme.commands, "run", lambda *_arguments, **_options: results.pop(0))
    config = Node(tmp_path).settings
    config.service_certificate().workspace.mkdir(parents=True)
    assert uacme.order(config, config.service_certificate(), [NAME], force=False)


def test_the_service_is_left_alone_without_the_shared_key(node):
    assert node.settings.certificates()
    (node.root / "acme.key").unlink()
    assert not node.settings.certificates()


@pytest.mark.parametrize("seed", range(20))
def test_failing_nodes_together_never_exhaust_the_limit_of_failed_validations(seed):
    generator = random.Random(seed)
    nodes = [schedule.Schedule() for _ in range(generator.randint(1, 5))]
    now, tokens = 1e9, 5.0
    for _ in range(3000):
        step = generator.uniform(0, 200)
        now, tokens = now + step, min(5, tokens + step / 720)
        node = generator.choice(nodes)
        if node.is_due(now):
            node.begin(now, len(nodes))
            tokens -= 1
            assert tokens >= 0
    assert all(node.failures > 6 for node in nodes)
