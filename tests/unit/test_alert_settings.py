"""The inventory check of monitors and receivers, with the real spec."""

import random

import pytest
from inventory_with_specs import site

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.rules import check_inventory
from ansible_collections.mail.ha.plugins.plugin_utils._monitoring.alertmanager import alertmanager_config

HOOK = {"name": "hook", "type": "webhook", "url": "https://hooks.test/s3cret"}
MAIL = {"name": "mail", "type": "email", "relay": "relay.test", "from": "a@example.org", "to": ["b@other.test"]}
DUTY = {"name": "duty", "type": "pagerduty", "routing_key": "s3cret"}
GOOD = [HOOK, MAIL, DUTY, HOOK | {"type": "ntfy"}, HOOK | {"type": "slack"}]
OWN = ["MAIL.example.org.", "imap.example.org", "2001:db8:0::101", "192.0.2.201", "192.0.2.21", "lb1", "127.0.0.1"]


def findings(*receivers, monitors=("ops1", "mail1"), **values):
    data = site(groups={"monitors": list(monitors)})
    data["values"] |= {"mail_monitoring": True, "mail_alert_receivers": list(receivers), **values}
    result = [f"{item['severity']}: {item['message']}" for item in check_inventory(data)]
    assert "s3cret" not in str(result)
    return result


@pytest.mark.parametrize("receiver", [*GOOD, MAIL | {"to": ["a@example.org", "b@other.test"]}])
def test_good_receivers(receiver):
    assert findings(receiver) == []


@pytest.mark.parametrize("monitors", [[], ["ops1"]])
def test_a_site_without_the_setting_gets_no_message(monitors):
    assert check_inventory(site(groups={"monitors": monitors})) == []


@pytest.mark.parametrize(
    ("receiver", "words"),
    [
        (HOOK["url"], "expected a mapping"),
        (HOOK | {"type": "sms"}, "one of webhook"),
        (HOOK | {"name": 'a"b'}, "invalid name"),
        (HOOK | {"url": ""}, "'url' is missing"),
        (HOOK | {"url": "hooks.test/s3cret"}, "invalid URL"),
        (HOOK | {"url": "https://user:s3cret/"}, "invalid URL"),
        (HOOK | {"url": "https://hooks.test/%s3cret"}, "invalid URL"),
        (HOOK | {"type": "ntfy", "url": "https://ntfy.test/"}, "no topic"),
        (HOOK | {"token:s3cret": None}, "unknown key"),
        (HOOK | {"tokn": "s3cret"}, "rename it to 'token'"),
        (HOOK | {"routing_key": "s3cret"}, "found key 'routing_key'"),
        (HOOK | {"password": "s3cret"}, "both or neither"),
        (HOOK | {"levels": []}, "empty"),
        (HOOK | {"after_minutes": -1}, "0 to 1440"),
        (MAIL | {"relay": "relay.test:25"}, "invalid host"),
        (MAIL | {"port": 0}, "1 to 65535"),
        (MAIL | {"to": ["Anna <a@example.org>"]}, "invalid address"),
        (MAIL | {"username": "a", "password": "s3cret", "tls": "no"}, "unencrypted"),
    ],
)
def test_bad_receivers(receiver, words):
    [message] = findings(receiver)
    assert message.startswith("error") and words in message


@pytest.mark.parametrize("change", [{"to": ["a@Example.ORG", "b@example.net"]}, *({"relay": relay} for relay in OWN)])
def test_a_page_needs_a_way_out_without_this_service(change):
    [message] = findings(MAIL | change, HOOK | {"levels": ["ticket"]})
    assert message.startswith("error") and "every page depends on this mail service" in message
    [message] = findings(MAIL | change, HOOK | {"after_minutes": 15})
    assert message.startswith("warning") and "after 15 minutes" in message
    assert findings(MAIL | change, HOOK) == []


@pytest.mark.parametrize(
    ("receivers", "settings", "beginning"),
    [
        ([HOOK], {"monitors": []}, "error: mail_monitoring"),
        ([HOOK], {"monitors": ["ops1"]}, "warning: group monitors"),
        ([HOOK], {"mail_alert_heartbeat_url": "s3cret"}, "error: mail_alert_heartbeat_url"),
        ([HOOK, HOOK], {}, "error: mail_alert_receivers: several"),
        ([], {}, "warning: mail_alert_receivers: there is no receiver"),
        ([HOOK | {"levels": ["note"]}], {}, "warning: mail_alert_receivers: no receiver takes pages"),
    ],
)
def test_the_site_as_a_whole(receivers, settings, beginning):
    [message] = findings(*receivers, **settings)
    assert message.startswith(beginning)


def test_any_receiver_is_refused_without_its_secrets_or_yields_a_configuration():
    generator = random.Random(41)
    keys = sorted(site()["site_options"]["mail_alert_receivers"]["options"].keys() - {"name"})
    values = [None, "", 0, "5", 1.5, float("nan"), True, [], [None], [1], ["s3cret"], {"s3cret": 1}, "http://[s3cret"]
    accepted = 0
    for _ in range(300):
        receiver = generator.choice(GOOD) | {generator.choice(keys): generator.choice(values)}
        if not any(message.startswith("error") for message in findings(receiver)):
            accepted += bool(alertmanager_config([receiver])["route"]["routes"])
    assert 20 < accepted < 280
