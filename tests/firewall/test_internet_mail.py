"""The flows of Internet mail, from the example inventories through the wiring to each kind of firewall."""

import functools
import json
import re

import pytest

from ansible_collections.mail.ha.plugins.plugin_utils._firewall import nftables
from ansible_collections.mail.ha.plugins.plugin_utils._firewall.policy import decide
from tests.support import commands

MEMBER = {"interfaces": {"wan": "wan0", "service": "dmz0", "management": "eth0"}, "local": []}
# Without the site's own rules, which open some of the same ports.
POLICY = """mail_service_catalogue | mail.ha.firewall_policy(
    mail_firewall | combine({'rules': [], 'admin_networks': mail_admin_networks, 'vips': mail_service_vips}),
    groups, hostvars)"""
HOST = "{'rules': host_firewall_rules, 'groups': group_names, 'address': mail_address}"


@functools.cache
def evaluate(inventory, hosts, expression, internet=True):
    """The value of an expression by host. The debug action connects to none of them."""
    command = ["ansible", hosts, "-i", f"inventories/{inventory}/hosts.yml", "--playbook-dir=playbooks", "-c", "local"]
    command += ["-m", "debug", "-a", json.dumps({"msg": "{{ " + expression + " }}"})]
    command += ["-e", json.dumps({"mail_internet": internet})]
    environment = {"ANSIBLE_STDOUT_CALLBACK": "ansible.posix.json", "ANSIBLE_LOAD_CALLBACK_PLUGINS": "1"}
    done = commands.run(*command, env=environment, timeout=300)
    output = json.JSONDecoder().raw_decode(done.stdout, done.stdout.index("{"))[0]
    return {host: result["msg"] for host, result in output["plays"][0]["tasks"][0]["hosts"].items()}


def example_policy(internet=True):
    policy = evaluate("example", "lb-a1", POLICY, internet)["lb-a1"]
    assert policy["problems"] == []
    return policy


@pytest.mark.parametrize(
    ("prefix", "remote"), [("203.0.113.", "192.0.2.200"), ("2001:db8:a:1::", "2001:db8:f::1")], ids=["IPv4", "IPv6"]
)
def test_what_internet_mail_opens_at_the_pair(prefix, remote):
    hosts = {"remote": remote} | {
        name: f"{prefix}{number}" for name, number in {"lb": 11, "mail": 21, "db": 31, "vip1": 101, "vip2": 102}.items()
    }

    def allowed(policy):
        return {
            f"{source} {target} {protocol}/{port}"
            for source in hosts
            for target in hosts
            for protocol in ("tcp", "udp")
            for port in (25, 53, 80, 443, 6379, 8406, 11335, 26379)
            if decide(
                policy, {"source": hosts[source], "destination": hosts[target], "protocol": protocol, "port": port}
            )
        }

    before, after = allowed(example_policy(False)), allowed(example_policy())
    assert before < after
    assert after - before == {
        *(f"remote {vip} tcp/{port}" for vip in ("vip1", "vip2") for port in (80, 443)),
        *("lb remote tcp/443", "mail remote tcp/443", "mail remote tcp/53", "mail remote udp/53"),
        "mail remote udp/11335",
    }


@pytest.mark.parametrize("inventory", ["example", "lab"])
def test_the_flows_agree_with_the_rules_of_the_site(inventory):
    (policy,) = evaluate(inventory, "loadbalancers[0]", "__firewall_policy").values()
    assert policy["problems"] == []
    assert any(rule["ports"] == ["80", "443"] and rule["from"] == "wan" for rule in policy["rules"])


def test_the_linux_pair():
    text = nftables.render(example_policy(), MEMBER)
    assert re.search(r"ip daddr \{ 203.0.113.101/32, 203.0.113.102/32 \}.*tcp dport \{ 80, 443 \}.*accept", text)
    assert re.search(r"ip6 saddr \{ 2001:db8:a:1::21/128.*udp dport \{ 53 \}.*accept", text)


def test_an_appliance_gains_the_flows_and_loses_them_again(pair):
    """A device may show a port by its name, which must not look like a difference."""
    device = pair.of(0)
    for internet in (True, False):
        lines = pair.dialect.render(example_policy(internet), MEMBER)[0]
        device.apply(lines, 120)
        device.confirm()
        assert device.running() == lines
        for port in (53, 80):
            assert any(re.search(rf"(eq|port|portrange) '?{port}\b", line) for line in lines) == internet


def sources(host, port):
    """The IPv4 sources of each rule that opens a port; an empty list is the whole Internet."""
    return [rule["sources4"] for rule in host["rules"] if str(port) in map(str, rule["ports"])]


@pytest.mark.parametrize("inventory", ["example", "hoster"])
def test_the_host_firewalls(inventory):
    hosts = list(evaluate(inventory, "all:!firewalls", HOST).values())
    members = [host for host in hosts if {"mailservers", "databases"} & set(host["groups"])]
    backups = {f"{host['address']}/32" for host in hosts if "backups" in host["groups"]}
    assert len(members) >= 3
    for host in hosts:
        assert sources(host, 80) == sources(host, 443) == ([[]] if "loadbalancers" in host["groups"] else [])
        assert not any(sources(host, port) for port in (53, 6380, 6381, 8406, 10110))
        expected = {f"{member['address']}/32" for member in members if host in members}
        for port in (6379, 26379):
            assert [] not in sources(host, port)
            assert set().union(*sources(host, port)) - backups == expected


def test_without_internet_mail_a_host_opens_none_of_the_ports():
    host = evaluate("hoster", "mail1", HOST, internet=False)["mail1"]
    assert [port for port in (25, 80, 443, 6379, 26379) if sources(host, port)] == [25]
