"""What a site may say in mail_help_desk and mail_webmail."""

import pytest

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.daily_work import check_daily_work

SAM = {"name": "sam", "key": "ssh-ed25519 " + "A" * 68 + " sam@laptop", "domains": ["Example.ORG"]}
ON = {"enabled": True}


def test_good_values_pass():
    second_key = SAM | {"key": "ssh-ed25519 " + "B" * 68}
    assert check_daily_work({"mail_help_desk": [SAM, second_key], "mail_webmail": ON | {"port": 443}}) == []


@pytest.mark.parametrize(
    ("values", "expected"),
    [
        ({"mail_help_desk": [SAM | {"name": 'x" ssh'}]}, "name is not valid"),
        ({"mail_help_desk": [SAM | {"key": "command=x " + SAM["key"]}]}, "no public SSH key"),
        ({"mail_help_desk": [SAM, SAM | {"name": "kim"}]}, "another person has this key"),
        ({"mail_help_desk": [SAM | {"domains": []}]}, "domains is empty"),
        ({"mail_help_desk": [SAM | {"domains": ["*"]}]}, "found the domain"),
        ({"mail_help_desk": [SAM, {"name": "sam", "key": "ssh-ed25519 " + "B" * 68}]}, "different domains"),
        ({"mail_webmail": ON | {"port": 443}, "mail_internet": True}, "no other service"),
        ({"mail_webmail": ON | {"port": 8443}, "mail_password_page": ON}, "no other service"),
        ({"mail_webmail": ON, "mail_services_off": ["sieve"]}, "mail_services_off"),
    ],
)
def test_mistakes_are_named(values, expected):
    [found] = check_daily_work(values)
    assert expected in str(found)
