"""The rendered keepalived configuration, given to the real keepalived."""

from __future__ import annotations

import json
import re

import pytest
from rendering import on_node, render

PEERS = [{"name": f"lb{n}", "address": f"192.0.2.1{n}"} for n in (1, 2, 3)]
VIP1 = {"name": "vip1", "address": "192.0.2.101", "address6": "2001:db8::101", "vrid": 51, "holders": ["lb1", "lb2"]}
VIP2 = {"name": "vip2", "address": "192.0.2.102", "vrid": 52, "holders": ["lb2", "lb3", "lb1"]}
OTHERS = {"name": "vip3", "address": "192.0.2.103", "vrid": 53, "holders": ["lb2", "lb3"]}
SITE = {
    "keepalived_address": "192.0.2.11",
    "keepalived_interface": "eth0",
    "keepalived_peers": PEERS,
    "keepalived_instances": [VIP1, VIP2, OTHERS],
    "keepalived_checks": ["haproxy"],
    # A program that every node has, in the place of the mail store's own.
    "keepalived_mail_store_probe": "/usr/bin/true",
    "keepalived_mail_store_user": "nobody",
}
ONLY_V6 = {
    "keepalived_address": "2001:db8::11",
    "keepalived_peers": [{"name": "lb1", "address": "2001:db8::11"}, {"name": "lb2", "address": "2001:db8::12"}],
    "keepalived_instances": [VIP1],
}
DUAL_STACK = {
    "keepalived_address6": "2001:db8::11",
    "keepalived_peers": [peer | {"address6": f"2001:db8::1{n}"} for n, peer in enumerate(PEERS, 1)],
    "keepalived_instances": [
        VIP2,
        {"name": "vip2-v6", "address": "2001:db8::102", "vrid": 54, "holders": ["lb2", "lb1"]},
    ],
}
PING = "/usr/local/lib/ha-mail/vrrp-check ping 127.0.0.1 10101"
CHECKER = "keepalived --config-test --use-file $1"


def rendered(**changes):
    return render("keepalived", "keepalived.conf.j2", SITE | changes)


@pytest.mark.parametrize(
    "changes",
    [
        {},
        {"keepalived_checks": ["dovecot", "mail_store"]},
        {"keepalived_checks": ["dovecot", "mail_store"], "keepalived_mail_store_probe": PING},
        {"keepalived_checks": []},
        {"keepalived_peers": PEERS[:1], "keepalived_instances": [VIP1 | {"holders": ["lb1"]}]},
        ONLY_V6,
        DUAL_STACK,
    ],
    ids=["balancer", "custom probe", "mailserver", "no checks", "alone", "IPv6", "dual stack"],
)
def test_keepalived_accepts(changes):
    code, output = on_node(rendered(**changes), CHECKER)
    assert code == 0, output


def test_keepalived_refuses_a_check_that_is_not_there():
    text = rendered(keepalived_checks=["mail_store"], keepalived_mail_store_probe="/nowhere/probe")
    code, output = on_node(text, CHECKER)
    assert code != 0
    assert "mail_store since not found" in output


def test_others_wait_for_as_many_adverts_as_the_objectives_allow():
    text = rendered()
    assert "    vrrp_down_timer_adverts 6\n" in text and "    advert_int 0.2\n" in text
    # Its own real-time priority takes that of the checks away; vrrp-fence gives it.
    assert "    vrrp_priority -20\n" in text and "rt_priority" not in text


def test_priorities_follow_the_order_of_the_holders():
    text = rendered()
    found = re.findall(r"vrrp_instance (\S+) \{.*?priority (\d+)", text, re.S)
    assert found == [("vip1", "252"), ("vip2", "154")]  # first of two, last of three, and no part in vip3


def test_peers_are_the_other_holders_only():
    text = rendered()
    found = re.findall(r"unicast_peer \{\s+(.*?)\s+\}", text, re.S)
    assert [peers.split() for peers in found] == [["192.0.2.12"], ["192.0.2.12", "192.0.2.13"]]


def test_the_family_of_the_adverts_decides_what_is_advertised():
    four, six = rendered(), rendered(**ONLY_V6)
    assert re.search(
        r"virtual_ipaddress \{\s+192.0.2.101/32\s+\}\s+virtual_ipaddress_excluded \{\s+2001:db8::101/128\s+\}", four
    )
    assert re.search(
        r"virtual_ipaddress \{\s+2001:db8::101/128\s+\}\s+virtual_ipaddress_excluded \{\s+192.0.2.101/32\s+\}", six
    )


def test_each_instance_speaks_the_family_of_its_address():
    """keepalived refuses an IPv6 address alone beside IPv4 adverts: "No VIP specified; at least one is required"."""
    four, six = rendered(**DUAL_STACK).split("vrrp_instance ")[1:]
    assert re.search(
        r"unicast_src_ip 192.0.2.11\s+unicast_peer \{\s+192.0.2.12\s+192.0.2.13\s+\}\s+virtual_ipaddress \{\s+192.0.2.102/32\s",
        four,
    )
    assert re.search(
        r"unicast_src_ip 2001:db8::11\s+unicast_peer \{\s+2001:db8::12\s+\}\s+virtual_ipaddress \{\s+2001:db8::102/128\s",
        six,
    )


@pytest.mark.parametrize("count", [2, 3, 5])
def test_a_load_balancer_without_backends_ranks_below_every_working_one(count):
    peers = [{"name": f"lb{n}", "address": f"192.0.2.1{n}"} for n in range(1, count + 1)]
    names = [peer["name"] for peer in peers]
    text = rendered(
        keepalived_peers=peers, keepalived_instances=[VIP1 | {"holders": names}, VIP2 | {"holders": names[::-1]}]
    )
    first, last = map(int, re.findall(r"^    priority (\d+)", text, re.M))
    stopped, without_backends = map(int, re.findall(r"^ +weight -(\d+)", text, re.M))
    preferred_claim, last_claim = map(int, re.findall(r"claim\.\w+\"\n +weight (\d+)", text))
    assert (first, last + last_claim, first + preferred_claim) == (252, 253, 254)
    first += preferred_claim
    assert first - stopped < first - without_backends < last
    unchecked = int(re.findall(r"checker weight -(\d+)", text)[0])
    assert first - stopped < first - unchecked < last


@pytest.mark.parametrize(("probe", "scripts"), [(PING, []), ("/usr/bin/true", ["mail_store", "mail_store_settled"])])
def test_each_check_is_run_by_the_checker_or_by_keepalived(probe, scripts):
    site = SITE | {"keepalived_checks": ["haproxy", "dovecot", "mail_store"], "keepalived_mail_store_probe": probe}
    text, checks = rendered(**site), json.loads(render("keepalived", "vrrp-checker.json.j2", site))["checks"]
    written = [track["name"] for check in checks for track in check["tracks"]]
    assert written + scripts == ["haproxy", "haproxy_servers", "dovecot", "mail_store", "mail_store_settled"]
    assert re.findall(r'file "/run/ha-mail-checks/(\w+)"', text) == written
    assert re.findall(r"vrrp_script (\w+)", text) == [*scripts, "checker"]
    assert re.findall(r"track_file \{(.*?)\}", text, re.S)[0].split() == ["maintenance", "claim_vip1", *written]
    assert re.findall(r"track_script \{(.*?)\}", text, re.S)[0].split()[3:] == scripts
