"""What a site may say about senders, accounts and their number, with the specs that users have."""

import pytest
from inventory_with_specs import site

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.rules import check_inventory


def told(**values):
    data = site()
    for name, value in values.items():
        data["values"][name] = [*data["values"].get(name, []), value] if isinstance(value, dict) else value
    return [item["message"] for item in check_inventory(data)]


REFUSED = {"sender": ".example.com", "action": "refuse", "reason": "We have had enough of your offers"}


@pytest.mark.parametrize(
    "values",
    [
        {"mail_senders": REFUSED},
        {"mail_senders": []},
        {"mail_senders": {"sender": "ben@example.com", "action": "accept"}},
        {"mail_domains": {"name": "example.com", "senders": [REFUSED]}},
        {
            "mail_accounts": {
                "address": "eve@example.org",
                "send_as": ["office@example.net"],
                "forward": ["eve@example.com"],
            }
        },
        {"mail_accounts": {"address": "eve@example.org", "forward": ["eve@example.com"], "keep": False}},
        {"mail_postmaster": "anna@example.org"},
        {"mail_expected_accounts": 5000},
    ],
    ids=str,
)
def test_settings(values):
    assert told(**values) == []


@pytest.mark.parametrize(
    "values, words",
    [
        (
            {"mail_senders": REFUSED | {"sender": "exmaple,com"}},
            "mail_senders (exmaple,com): 'exmaple,com' is no mail domain",
        ),
        (
            {"mail_senders": REFUSED | {"reason": "No.\n"}},
            "mail_senders[0].reason: found 'No. ' with a line end, expected a text of one line",
        ),
        (
            {"mail_senders": REFUSED | {"action": "reject"}},
            "mail_senders[0].action: found 'reject', expected one of refuse and accept",
        ),
        ({"mail_senders": {"sender": "example.com"}}, "mail_senders[0]: key 'action' is missing"),
        (
            {"mail_domains": {"name": "example.com", "senders": [REFUSED | {"sender": "x y"}]}},
            "mail_domains[2] (example.com).senders (x y): 'x y' is no",
        ),
        (
            {"mail_domains": {"name": "example.com", "senders": "x"}},
            "mail_domains[2] (example.com).senders: found 'x', expected a list",
        ),
        ({"mail_accounts": {"address": "eve@example.org", "send_as": "office@example.net"}}, "send_as"),
        ({"mail_accounts": {"address": "eve@example.org", "forward": ["x@example.com"], "keep": "perhaps"}}, "keep"),
        ({"mail_expected_accounts": "5.000"}, "mail_expected_accounts: found '5.000', expected a whole number"),
        ({"mail_postmaster": "anna"}, "mail_postmaster: 'anna' is no mail address"),
    ],
)
def test_what_is_refused(values, words):
    found = told(**values)
    assert len(found) == 1 and words in found[0], found
