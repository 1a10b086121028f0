"""Addresses of the overlay network, the rules for its inventory, and the objectives of combined machines."""

from __future__ import annotations

import copy

import pytest

from ansible_collections.mail.ha.plugins.plugin_utils._inventory import overlay as inventory_overlay
from ansible_collections.mail.ha.plugins.plugin_utils._objectives import objectives, objectives_members
from ansible_collections.mail.ha.plugins.plugin_utils._topology import overlay

NAMES = ["mail1", "mail2", "mail3"]
GROUPS = {"loadbalancers": NAMES, "mailservers": NAMES, "databases": NAMES}
HOSTS = {
    name: {"groups": list(GROUPS), "mail_address": f"10.250.0.1{number}", "mail_public_address": f"203.0.113.{number}"}
    for number, name in enumerate(NAMES, 1)
}
SITE = {
    "mail_overlay_network": "10.250.0.0/24",
    "mail_service_vips": [],
    "mail_seats": [{"name": "seat01", "address": "10.250.0.201", "vrid": 101}],
}
FLOATING = {"mail_floating_addresses": ["198.51.100.9"], "mail_floating_commands": {"who_has": "a", "bring_here": "b"}}


def messages(site=None, host=None):
    hosts = copy.deepcopy(HOSTS)
    hosts["mail2"].update(host or {})
    return [found["message"] for found in inventory_overlay.check_overlay(hosts, GROUPS, SITE | (site or {}))]


def test_a_member_does_not_depend_on_the_others():
    expected = {
        "name": "mail2",
        "address": "10.250.0.12",
        "public_address": "203.0.113.2",
        "tunnel_address": "169.254.64.12",
        "mac": "02:00:0a:fa:00:0c",
    }
    assert overlay.members(GROUPS, HOSTS)[1] == expected
    assert overlay.members({"backups": ["mail2"]}, HOSTS) == [expected]


def test_good_sites_pass():
    assert messages() == []
    assert messages(FLOATING, {"mail_bind_address": "172.16.0.4", "mail_public_address6": "2001:db8::2"}) == []


@pytest.mark.parametrize(
    ("site", "host", "message"),
    [
        ({"mail_overlay_network": "10.250.0.0/16"}, {}, "a private IPv4 /24"),
        ({"mail_overlay_network": "8.8.8.0/24"}, {}, "a private IPv4 /24"),
        ({"mail_overlay_network": "10.250.0.1/24"}, {}, "write 10.250.0.0/24"),
        ({"mail_overlay_network": ""}, {}, "but mail_overlay_network is not"),
        ({"mail_service_vips": [{"name": "vip1"}]}, {}, "clients cannot reach"),
        ({}, {"mail_public_address": None}, "mail_public_address of mail2: it is not set"),
        ({}, {"mail_public_address": "203.0.113.2/24"}, "without prefix length"),
        ({}, {"mail_public_address": "203.0.113.1"}, "belongs to host mail1 and host mail2"),
        ({}, {"mail_public_address": "2001:db8::2"}, "some are IPv4 and some IPv6"),
        ({}, {"mail_bind_address": "10.250.0.5"}, "choose another mail_overlay_network"),
        ({}, {"mail_address": "10.251.0.12"}, "is outside mail_overlay_network"),
        ({}, {"ansible_host": "10.250.0.12"}, "exists only after mail.ha.site"),
        ({"mail_floating_addresses": ["198.51.100.9"]}, {}, "mail_floating_commands: it is not set"),
        (FLOATING, {"mail_address": "10.250.0.101"}, "needs 10.250.0.101, which host mail2 has"),
        (FLOATING | {"mail_floating_secrets": {"../x": ""}}, {}, "no plain file name"),
    ],
)
def test_mistakes_are_named(site, host, message):
    assert message in " ".join(messages(site, host))


def rows(groups, public):
    failures = objectives_members.of_site(objectives.derive(None, False), groups, public)["failures"]
    return {(row["fault"], row["service"]): row for row in failures}


def test_the_loss_of_a_combined_machine_is_that_of_both_its_parts():
    separate, combined = rows(GROUPS | {"loadbalancers": ["lb1", "lb2"]}, False), rows(GROUPS, False)
    parts = [separate[fault, "smtp"]["worst"] for fault in ("loadbalancer-cut", "mailserver-cut")]
    for fault in ("loadbalancer-cut", "mailserver-cut"):
        assert combined[fault, "smtp"]["worst"] == pytest.approx(sum(parts))
    assert ("loadbalancer-cut", "directory_write") in combined.keys() - separate.keys()
    assert combined["dovecot-killed", "imap"] == separate["dovecot-killed", "imap"]


def test_public_addresses_are_excused_only_when_their_machine_or_haproxy_fails():
    found = rows(GROUPS, True)
    assert "waits for its own timeout" in found["mailserver-power-off", "imap"]["note"]
    assert found["haproxy-killed", "smtp"]["other_addresses"]
    assert "other_addresses" not in found["dovecot-killed", "imap"]
