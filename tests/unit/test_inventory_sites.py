"""The rules for a second site, with the specs that users have: a good pair, and one thing wrong in each case."""

from __future__ import annotations

import copy
from collections.abc import Callable
from typing import Any

import pytest
import yaml
from inventory_with_specs import site

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.rules import check_inventory

Data = dict[str, Any]

SECRET = "c2VjcmV0IG9mIHRoZSB6b25l"
NODES = {f"mail{number}": f"192.0.2.2{number}" for number in (1, 2, 3)}
SITE_A = {
    "name": "site_a",
    "mailservers": NODES,
    "databases": dict(NODES),
    "seats": {f"seat0{number}": f"192.0.2.20{number}" for number in range(1, 7)},
    "client_addresses": ["192.0.2.101", "192.0.2.102", "2001:db8::101", "2001:DB8::102"],
    "mx_name": "mx-a.example.org",
}
SITE_B = {
    "name": "site_b",
    "mailservers": {"far1": "203.0.113.21"},
    "databases": {"far1": "203.0.113.21"},
    "seats": {f"seat0{number}": f"203.0.113.20{number}" for number in range(1, 7)},
    "client_addresses": ["203.0.113.101"],
    "mx_name": "mx-b.example.org",
}
SHARED = {
    "mail_sites": [SITE_A, SITE_B],
    "mail_objectives": {"rpo": {"queue": 0}},
    "mail_witness": {"name": "witness1", "address": "203.0.113.9"},
    "mail_site_dns": {"server": "203.0.113.53", "zone": "example.org", "key_name": "k", "key_secret": SECRET},
}


def site_a() -> Data:
    data = site(mail_store_strategy="replicated", values=copy.deepcopy(SHARED))
    data["groups"]["witnesses"] = ["witness1"]
    data["hosts"]["witness1"] = {"groups": ["witnesses"], "mail_address": "203.0.113.9"}
    return data


def site_b() -> Data:
    data = site_a()
    data["groups"] = {name: ["far1"] for name in ("site_b", "loadbalancers", "mailservers", "databases", "monitors")}
    data["hosts"] = {"far1": {"groups": list(data["groups"]), "mail_address": "203.0.113.21"}}
    data["values"] |= {
        "mail_networks": [{"name": "lan", "cidr": "203.0.113.0/24"}],
        "mail_service_vips": [{"name": "vip1", "address": "203.0.113.101", "vrid": 51, "prefers": "far1"}],
        "mail_seats": [
            {"name": name, "address": address, "vrid": vrid, "holders": ["far1"]}
            for vrid, (name, address) in enumerate(SITE_B["seats"].items(), 101)
        ],
        "mail_monitoring": True,
        "mail_alert_receivers": [{"name": "pager", "type": "webhook", "url": "https://198.51.100.60/"}],
    }
    return data


def changed(data: Data, changes: dict[str, Any]) -> Data:
    """Set values by paths such as mail_sites.1.name; None removes one."""
    for path, value in changes.items():
        *parents, last = (int(part) if part.isdigit() else part for part in path.split("."))
        target = data["values"]
        for part in parents:
            target = target[part]
        if value is None:
            del target[last]
        else:
            target[last] = value
    return data


def told(data: Data, severity: str = "error") -> list[str]:
    return [item["message"] for item in check_inventory(data) if item["severity"] == severity]


@pytest.mark.parametrize(
    "changes",
    [
        {},
        {"mail_witness": None},
        {"mail_witness": {}, "mail_site_dns": {}},
        {"mail_sites": [], "mail_witness": {}, "mail_site_dns": {}},
        {"mail_sites": [SITE_B, SITE_A], "mail_first_site": "site_b", "mail_site_bandwidth_mbit": 100},
        {"mail_sites.0.mx_name": None, "mail_sites.1.mx_name": None},
        {"mail_sites.1.inventory": ["/etc/shared.yml", "/etc/b"], "mail_sites.1.fence_command": "off 1\noff 2\n"},
        {"mail_site_dns": {"command": "set -e\nupdate\n", "ttl": 30}},
        {"mail_objectives.rpo.site": 0},
        {"mail_objectives.rpo.site": 30},
        {"mail_objectives.rto": {"site": 20}, "mail_witness": None},
        {"mail_dns": {"service_addresses": ["198.51.100.200"]}, "mail_sites.0.client_addresses": ["198.51.100.200"]},
    ],
    ids=str,
)
def test_accepted(changes: dict[str, Any]) -> None:
    assert check_inventory(changed(site_a(), changes)) == []


@pytest.mark.parametrize(
    ("changes", "words"),
    [
        ({"mail_sites.1": None}, "mail_sites: found site_a, expected two sites"),
        ({"mail_sites.1.name": "site_a"}, "expected two sites with different names"),
        ({"mail_sites.1.name": "mailservers"}, "expected names that start with site_"),
        ({"mail_sites.0.name": "site_c"}, "none of site_c and site_b are groups"),
        ({"mail_sites.1.seats": None}, "key 'seats' is missing"),
        ({"mail_sites": "site_b"}, "mail_sites: found 'site_b', expected a list"),
        ({"mail_sites.1.databases": {}}, "(site_b).databases: it is empty"),
        ({"mail_sites.1.seats.seat01": ["x"]}, "seats.seat01: found ['x'], expected an IPv4 or IPv6 address"),
        ({"mail_sites.1.databases": {"DB_1": "203.0.113.31"}}, "the name 'DB_1'"),
        ({"mail_sites.1.databases.far1": "203.0.113.22"}, "far1 has 203.0.113.21 in mailservers and 203.0.113.22"),
        ({"mail_sites.1.inventory": "../b"}, "expected an absolute path"),
        ({"mail_sites.0.databases.mail3": None}, "its databases differ from this inventory"),
        ({"mail_sites.0.client_addresses": ["192.0.2.101"]}, "set mail_dns.service_addresses first"),
        ({"mail_sites.1.seats.seat06": None}, "(site_b).seats: it lacks seat06 of site_a"),
        ({"mail_sites.1.seats.seat07": "203.0.113.207"}, "(site_a).seats: it lacks seat07 of site_b"),
        ({"mail_sites.1.seats.seat01": "2001:db8:b::1"}, "both IPv4 and IPv6"),
        ({"mail_sites.1.databases": {"lb1": "203.0.113.31"}}, "host lb1 of site_b has the name of host lb1"),
        ({"mail_sites.1.seats.seat01": "192.0.2.11"}, "192.0.2.11 belongs to seat seat01 of site_b and to host lb1"),
        ({"mail_sites.1.seats.seat01": "203.0.113.21"}, "to seat seat01 of site_b and to host far1 of site_b"),
        ({"mail_sites.1.client_addresses": ["192.0.2.101"]}, "to the clients of site_b and to VIP vip1"),
        ({"mail_sites.1.client_addresses": ["203.0.113.9"]}, "mail_witness: 203.0.113.9 belongs to the witness and"),
        ({"mail_sites.1.mx_name": None}, "(site_b).mx_name: it is not set"),
        ({"mail_sites.1.mx_name": "MX.example.org"}, "expected a full host name in lower-case ASCII"),
        ({"mail_sites.1.mx_name": "mx-a.example.org"}, "is the mx_name of site_a"),
        ({"mail_sites.1.mx_name": "mail.example.org"}, "is a name of the service"),
        ({"mail_first_site": "a"}, "mail_first_site: found 'a', expected site_a or site_b"),
        ({"mail_site_bandwidth_mbit": -1}, "mail_site_bandwidth_mbit: found -1"),
        ({"mail_objectives": {}}, "the queue journal is off"),
        ({"mail_objectives.rpo.site": 29}, "expected 30 s or more"),
        ({"mail_objectives.rto": {"site": 96}}, "rto.site: 96 s asked, but a takeover takes longer"),
        ({"mail_witness.address": None}, "mail_witness.address: found nothing"),
        ({"mail_witness.address": "203.0.113.10"}, "mail_address of witness1: found '203.0.113.9'"),
        ({"mail_site_dns.zone": None}, "mail_site_dns: it lacks zone"),
        ({"mail_site_dns.command": "update"}, "found command and server"),
        ({"mail_site_dns.zone": "example.net"}, "it does not contain mail.example.org"),
        ({"mail_site_dns.ttl": 0}, "mail_site_dns.ttl: it is out of range"),
        ({"mail_site_dns.port": 70000}, "mail_site_dns.port: it is out of range"),
        # The secret in every wrong form and place.
        ({"mail_site_dns.key_secret": f"{SECRET}!"}, "key_secret: it is not in Base64"),
        ({"mail_site_dns.key_secret": f"{SECRET}\n"}, "with a line end"),
        ({"mail_site_dns.key_secret": [SECRET]}, "a value of another type"),
        ({"mail_site_dns.server": SECRET}, "server: it is no IP address"),
        ({"mail_site_dns.key_algorithm": SECRET}, "found another value"),
        ({"mail_site_dns": [SHARED["mail_site_dns"]]}, "a value of another type"),
        ({"mail_site_dns": {f"key_secret:{SECRET}": None}}, "may be part of a secret"),
    ],
    ids=str,
)
def test_refused(changes: dict[str, Any], words: str) -> None:
    data = changed(site_a(), changes)
    found = told(data)
    assert len(found) == 1 and words in found[0], found
    assert SECRET not in str(check_inventory(data))


def witness_in(group: str) -> Callable[[Data], None]:
    def apply(data: Data) -> None:
        data["groups"][group].append("witness1")
        data["hosts"]["witness1"]["groups"].append(group)

    return apply


@pytest.mark.parametrize(
    ("change", "words"),
    [
        (witness_in("site_a"), "it is a witness and in site_a"),
        (witness_in("monitors"), "it is in both 'witnesses' and 'monitors'"),
        (lambda data: data["values"]["mail_witness"].update(name="ops1"), "the witness has the name of host ops1"),
        (lambda data: data["values"]["mail_witness"].update(name="other"), "it has witness1, and mail_witness names"),
        (lambda data: data["groups"].update(site_b=[]), "both of site_a and site_b are groups"),
        (lambda data: data["role_values"].clear(), "the mail servers share one store"),
        (lambda data: data["role_values"][0].update(variable="mail_store_next_path", value="/srv/b"), "are moving"),
        (lambda data: data["values"].update(mail_overlay_network="10.9.0.0/24"), "mail_overlay_network is set too"),
    ],
)
def test_refused_layout(change: Callable[[Data], None], words: str) -> None:
    data = site_a()
    change(data)
    assert words in "\n".join(told(data))


def test_the_entry_in_the_error_is_the_right_one() -> None:
    data = changed(site_a(), {"mail_sites.0.mailservers.mail3": None, "mail_sites.0.seats.seat01": "192.0.2.99"})
    (message,) = told(data)
    data["values"]["mail_sites"][0] |= yaml.safe_load(message[message.index("{") : message.rindex("}") + 1])
    assert check_inventory(data) == []


def test_internet_mail_needs_every_outgoing_address_in_the_entry() -> None:
    data = changed(site_b(), {"mail_internet": True})
    (message,) = told(data)
    assert 'write outgoing_addresses: ["203.0.113.21"]' in message
    assert told(changed(data, {"mail_sites.1.outgoing_addresses": ["203.0.113.21"]})) == []


def test_one_machine_needs_a_second_site() -> None:
    data = site_b()
    assert told(data) == []
    (warning,) = told(data, "warning")
    assert "nothing is backed up while this site is the active one" in warning
    assert len([text for text in told(changed(data, {"mail_sites": []})) if "far1 is alone in it" in text]) == 3


def test_a_second_site_does_not_excuse_other_single_points() -> None:
    data = site_a()
    data["groups"]["loadbalancers"].remove("lb2")
    assert "lb1 is alone in it" in "\n".join(told(data))


def test_settings_without_sites_have_no_effect() -> None:
    assert [text.partition(",")[0] for text in told(changed(site_a(), {"mail_sites": None}), "warning")] == [
        "mail_witness: it has no effect without mail_sites",
        "mail_site_dns: it has no effect without mail_sites",
    ]
