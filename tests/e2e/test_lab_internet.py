"""The lab's Internet itself: other tests rely on its verdicts. Needs only `outside`, in a lab with mail_internet."""

import ipaddress
import re
import uuid

import pytest

from tests.support.lab import internet

FRIEND, STRICT, FORWARDER = "friend@foreign.test", "someone@strict.test", "forwarder@plain.test"
PASSING = [{"domain": "foreign.test", "selector": "lab", "result": "pass"}]


@pytest.fixture
def token():
    return uuid.uuid4().hex


@pytest.fixture
def message(token):
    return internet.compose(FRIEND, STRICT, token)


def send(message, sender, recipient=STRICT, **options):
    """The reply of the foreign MX, as one line."""
    return "{} {}".format(*internet.send(message, sender, recipient, server="mx.foreign.test", **options))


def dig(*question):
    return internet.on_outside("kdig", "+dnssec", *question)


@pytest.mark.parametrize(
    ("name", "status", "signed", "valid"),
    [
        ("foreign.test", "NOERROR", True, True),
        ("alpha.test", "NOERROR", True, True),
        ("missing.test", "NXDOMAIN", True, True),
        ("insecure.test", "NOERROR", False, False),
        ("bogus.test", "NOERROR", True, False),
    ],
)
def test_dnssec(name, status, signed, valid):
    answer = dig(name, "MX")
    assert f"status: {status}" in answer
    assert ("RRSIG" in answer, bool(re.search("Flags:[^;]* ad", answer))) == (signed, valid), answer


def test_records_change_at_once_and_return():
    assert "NXDOMAIN" in dig("new.test", "MX")
    with internet.records(("NEW.test.", "CNAME", ["insecure.test."]), ("foreign.test", "MX", [])):
        assert "mx.insecure.test." in dig("new.test", "MX")
        assert "ANSWER: 0" in dig("foreign.test", "MX")
    assert "NXDOMAIN" in dig("new.test", "MX")
    assert "10 mx.foreign.test." in dig("foreign.test", "MX")


def test_a_bad_record_changes_nothing():
    with pytest.raises(AssertionError, match="SyntaxError"), internet.records(("new.test", "A", ["no address"])):
        pass
    assert internet.published("new.test", "A") == []


def test_web_servers_are_trusted():
    assert "https://acme.test/" in internet.on_outside("curl", "-fsS", "https://acme.test/dir")
    policy = internet.on_outside("curl", "-fsS", "https://mta-sts.sts.test/.well-known/mta-sts.txt")
    assert "mode: enforce\nmx: mx.sts.test\n" in policy


@pytest.mark.parametrize("sender", [FRIEND, "", '"a,b"@FOREIGN.test', "jörg@foreign.test"])
def test_aligned_spf_is_enough(message, token, sender):
    assert send(message, sender).startswith("250")
    found = internet.wait_for(token)
    assert (found.spf, found.dkim, found.dmarc, found.arc) == ("pass", [], "pass", "none")
    assert (found.sender, found.recipient, found.ptr, found.tls) == (sender, STRICT, "mx.foreign.test", True)


def test_aligned_dkim_is_enough_and_no_byte_is_altered(message, token):
    signed = internet.sign(b"Bcc:x@foreign.test\r\n" + message + b".dot \r\n\xff" + b"long" * 50000 + b"\r\n")
    assert send(signed, FORWARDER).startswith("250")
    found = internet.wait_for(token)
    assert (found.dkim, found.dmarc) == (PASSING, "pass")
    assert found.raw.endswith(signed.replace(b"\r\n", b"\n"))


@pytest.mark.parametrize(
    ("alter", "results"),
    [
        (lambda message: message, "spf=pass dkim=none dmarc=fail arc=none"),
        (lambda message: internet.sign(message, "plain.test"), "dkim=pass dmarc=fail"),
        (lambda message: internet.sign(message) + b"more\r\n", "dkim=fail dmarc=fail"),
        (lambda message: internet.sign(message).replace(b"Subject: ", b"Subject: x"), "dkim=fail dmarc=fail"),
        (lambda message: b"DKIM-Signature: \xff;;\r\n" + message, "dkim=fail dmarc=fail"),
        (lambda message: b"From: x@plain.test\r\n" + message, "dmarc=permerror"),
        (lambda message: b"no header\r\n" + message, "dmarc=permerror"),
        (lambda message: message.replace(b"@foreign", b"@plain"), "dmarc=none arc=none"),
        (lambda message: internet.seal(message) + b"more\r\n", "dmarc=fail arc=fail"),
        (lambda message: internet.seal(message, results="dmarc=fail"), "dmarc=fail arc=pass"),
    ],
)
def test_unauthenticated_mail_is_refused(message, alter, results):
    reply = send(alter(message), FORWARDER)
    assert reply.startswith("550 5.7.26") and results in reply


def test_a_sealed_forward_is_accepted(message, token):
    assert send(internet.seal(message, "plain.test"), FORWARDER).startswith("250")
    found = internet.wait_for(token)
    assert (found.dmarc, found.arc, found.arc_domain, found.arc_dmarc) == ("fail", "pass", "plain.test", "pass")


def test_spf_fails_for_another_address(message):
    with internet.records(("foreign.test", "TXT", ['"v=spf1 ip4:192.0.2.1 -all"'])):
        assert "spf=fail dkim=none dmarc=fail" in send(message, FRIEND)


def test_a_subdomain_is_aligned_unless_the_policy_is_strict(token):
    signed = internet.sign(internet.compose("friend@sub.foreign.test", STRICT, token))
    assert send(signed, FRIEND).startswith("250")
    with internet.records(("_dmarc.foreign.test", "TXT", ['"v=DMARC1; p=reject; aspf=s; adkim=s"'])):
        assert "spf=pass dkim=pass dmarc=fail" in send(signed, FRIEND)


def test_tls_and_a_confirmed_ptr_are_required(message):
    assert send(message, FRIEND, tls=False).startswith("550 5.7.10")
    addresses = internet.published("mx.foreign.test", "A") + internet.published("mx.foreign.test", "AAAA")
    pointers = [ipaddress.ip_address(address).reverse_pointer for address in addresses]
    with internet.records(*((pointer, "PTR", ["mail.ha.test."]) for pointer in pointers)):
        assert send(message, FRIEND).startswith("550 5.7.25")


@pytest.mark.parametrize("name", ["_dmarc.foreign.test", "_domainkey.foreign.test"])
def test_a_dns_failure_defers(message, name):
    signed = internet.sign(message)
    with internet.failing(name):
        assert "SERVFAIL" in dig(name, "TXT")
        assert send(signed, FORWARDER).startswith("451")
    assert send(signed, FORWARDER).startswith("250")


def test_other_domains_refuse_only_in_strict_mode(message, token):
    with internet.strict():
        assert send(message, FORWARDER, FRIEND).startswith("550")
    assert send(message, FORWARDER, FRIEND).startswith("250")
    assert internet.wait_for(token).refusal.startswith("550 5.7.26")


@pytest.mark.parametrize(("recipient", "code"), [("refused@foreign.test", "550"), ("deferred@foreign.test", "450")])
def test_recipients_that_take_no_mail(message, recipient, code):
    assert send(message, FRIEND, recipient).startswith(code)


@pytest.mark.parametrize(
    ("domain", "level", "verified"),
    [
        ("dane.test", "dane-only", True),
        ("dane-wrong.test", "dane-only", False),
        ("sts-dane-wrong.test", "dane-only", False),
        ("sts-dane-wrong.test", "secure", True),
    ],
)
def test_certificates_of_the_mail_exchangers(domain, level, verified):
    log = internet.on_outside("posttls-finger", "-c", "-l", level, "-P", "/etc/ssl/certs", domain)
    assert f"{'Verified' if verified else 'Untrusted'} TLS connection established" in log
