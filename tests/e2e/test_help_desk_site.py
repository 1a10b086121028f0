"""The recipes of docs/help-desk.md that change the site. Needs a lab with Internet mail."""

import json

import pytest

from lab.internet.relays import DOMAIN, LOGIN, PORTS
from lab.internet.relays import PASSWORD as RELAY_PASSWORD
from tests.support import playbooks
from tests.support.lab import internet, relays
from tests.support.lab.help_desk import fixture_desk, send, wait_for_mail  # noqa: F401
from tests.support.waiting import wait_for


@pytest.fixture(scope="module", autouse=True)
def restored_site(desk):
    desk.create("anna")
    desk.write_accounts()
    yield
    internet.republish()
    playbooks.run("mail.ha.site", timeout=2400)


def test_a_domain_is_added_and_its_mail_is_signed(desk):
    steps, domain = desk.steps("Add a domain"), f"net{desk.suffix}"
    next(steps)
    assert f"_domainkey.{domain}" in next(steps)
    internet.republish("-e", json.dumps(desk.variables))
    assert len(list(steps)) == 2
    desk.write_accounts(mail_accounts=[{"address": desk["anna"], "send_as": [f"anna@{domain}"]}])
    assert send("someone@foreign.test", domain, f"anna@{domain}", desk["anna"]).startswith("250")
    assert f"d={domain}".encode() in internet.wait_for(f"Subject: {domain}", 120).raw


def test_a_sender_is_blocked_with_an_exception(desk):
    desk.follow("Allow or block a sender", **{"spam.example": "foreign.test"})
    assert send(desk["anna"], "blocked", "shop@foreign.test").startswith("55")
    assert send(desk["anna"], "allowed", "friend@foreign.test").startswith("250")
    wait_for_mail(desk["anna"], "allowed")


def test_mail_leaves_through_a_smarthost(desk):
    ca = json.dumps(relays.start("relay1"))
    provider = {"smtp.provider.example": f"relay1.{DOMAIN}, port: {PORTS['relay1'][0]}, ca: {ca}", "example-org": LOGIN}
    try:
        desk.follow("Send through a smarthost", **provider, **{"{{ vault_relay_password }}": RELAY_PASSWORD})
        assert send("relayed@foreign.test", "relayed", desk["anna"], desk["anna"]).startswith("250")
        wait_for(lambda: "to=<relayed@foreign.test>" in relays.log("relay1"), 120)
    finally:
        relays.kill("relay1")
