"""Which failures of uacme are retried, and what the operator is told. The messages are those of its source, 1.7.6."""

import random
import subprocess

import pytest

from ha_mail import Problem
from ha_mail.internet.acme import failures, pem, settings, uacme

URL = "https://ca.test/1"


def output(message, error_type=""):
    problem = f'{{\n "type": "urn:ietf:params:acme:error:{error_type}",\n "detail": "the \\"reason\\""\n}}\n'
    return f"uacme: {message}\n" + (f"uacme: the server reported the following error:\n{problem}" if error_type else "")


LOST = [
    output(f"unexpected order status (processing) at {URL}"),
    output(f"unexpected order status (valid) at {URL}"),
    output("invalid order status (processing)"),
    output(f"failed to finalize order at {URL}", "orderNotReady"),
]
TRANSIENT = [
    output(f"failed to start challenge at {URL}", "malformed"),
    output("no challenge completed"),
    output(f"unexpected auth status (invalid) at {URL}"),
    output(f"unexpected order status (invalid) at {URL}"),
    output(f"failed to fetch new nonce at {URL}"),
    output(f"acme_post: curl_post failed\nuacme: failed to poll challenge status at {URL}"),
    output(f"failed to create new order at {URL}", "serverInternal"),
    output(f"failed to retrieve auth {URL}", "badNonce"),
]
FINAL = [
    (output(f"challenge {URL} failed with status invalid", "connection"), 'the "reason"). Expected mta-sts'),
    (output(f"challenge {URL} failed with status invalid", "unauthorized"), "port 80"),
    (output(f"challenge {URL} failed with status invalid", "caa"), "CAA records"),
    (output(f"challenge {URL} failed with status invalid", "serverInternal"), "CA's status"),
    (output(f"failed to create new order at {URL}", "rateLimited"), "rate limits"),
    (output(f"failed to start challenge at {URL}", "rateLimited"), "rate limits"),
    (output(f"failed to create new order at {URL}", "rejectedIdentifier"), "and the names"),
    (output(f"failed to retrieve certificate at {URL}"), "CA's status"),
]


@pytest.fixture(name="order")
def fixture_order(tmp_path, monkeypatch):
    config = settings.Settings(URL, "", [], "", ["a.test"], 3, 2, tls=str(tmp_path), state=str(tmp_path))
    certificate = config.web_certificate("a.test")
    certificate.workspace.mkdir(parents=True)
    certificate.key.write_bytes(pem.new_key())
    monkeypatch.setattr(uacme.time, "sleep", lambda _seconds: None)

    def order(*errors):
        """uacme fails with these outputs, and then succeeds."""
        results = iter([subprocess.CompletedProcess([], 2 if error else 0, "", error) for error in (*errors, "")])
        monkeypatch.setattr(uacme.commands, "run", lambda *_arguments, **_options: next(results))
        return uacme.order(config, certificate, certificate.names, force=False)

    return order


@pytest.mark.parametrize("error", LOST + TRANSIENT)
def test_a_transient_failure_is_retried_at_once(order, error):
    assert order(error, error)


@pytest.mark.parametrize("error", LOST)
def test_a_node_that_always_loses_does_not_back_off(order, error):
    with pytest.raises(uacme.Unreachable, match=r"same order.*again\.$"):
        order(*[error] * 10)


@pytest.mark.parametrize("error", TRANSIENT)
def test_a_lasting_failure_backs_off(order, error):
    with pytest.raises(Problem) as raised:
        order(*[error] * 10)
    assert raised.type is Problem and ("port 80" in str(raised.value)) == ("(invalid)" in error)


@pytest.mark.parametrize(("error", "advice"), FINAL)
def test_other_failures_are_not_retried_and_name_their_cause(order, error, advice):
    with pytest.raises(Problem) as raised:
        order(error)
    assert raised.type is Problem and advice in str(raised.value)
    assert ("port 80" in str(raised.value)) == ("connection" in error or "unauthorized" in error)


@pytest.mark.parametrize(
    ("detail", "expected"),
    [
        # Pebble, and Let's Encrypt.
        ('Get \\"http://autoconfig.a.test:80/.well-known/acme-challenge/t\\": dial tcp', ["autoconfig.a.test"]),
        ("192.0.2.1: Fetching http://mta-sts.a.test/.well-known/acme-challenge/t: Timeout", ["mta-sts.a.test"]),
        ("no valid A records found for mta-sts.a.test.", ["mta-sts.a.test"]),
        ("Fetching http://x.mta-sts.a.test/, then http://mta-sts.a.test.example/", []),
    ],
)
def test_a_failed_validation_says_which_name_failed(order, detail, expected):
    error = output(f"challenge {URL} failed with status invalid", "connection").replace('the \\"reason\\"', detail)
    with pytest.raises(Problem) as raised:
        order(error)
    assert getattr(raised.value, "names", []) == expected


def test_a_name_in_another_error_has_not_failed_its_validation():
    error = output(f"failed to create new order at {URL}", "rateLimited").replace("reason", "mta-sts.a.test")
    assert failures.unvalidated_names(error, ["mta-sts.a.test"]) == []


def test_scrambled_output_is_described_and_a_rate_limit_is_never_retried():
    generator, words = random.Random(1), " ".join(LOST + TRANSIENT).split()
    for _ in range(500):
        text = " ".join(generator.choices(words, k=generator.randrange(40)))
        assert failures.describe(text, ["a.test"]).startswith("the order failed")
        assert not failures.is_transient(f"urn:ietf:params:acme:error:rateLimited {text}")
