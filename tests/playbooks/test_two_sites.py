"""The wiring of two inventories: the example, with its firewall pair, and a second site of one machine."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
import yaml

from ansible_collections.mail.ha.plugins.plugin_utils._firewall.policy import decide
from tests.support import ROOT
from tests.support.sites import Site, words

SECRET = "c2VjcmV0IG9mIHRoZSB6b25l"
FAR, FAR_SEAT, WITNESS, NAME_SERVER = "192.0.2.130", "192.0.2.141", "192.0.2.209", "192.0.2.253"
MAIL, DATABASE, SEAT, BALANCER = "203.0.113.21", "203.0.113.31", "203.0.113.201", "203.0.113.11"
SITES = [
    {
        "name": "site_a",
        "mailservers": {f"mail-a{number}": f"203.0.113.2{number}" for number in (1, 2, 3)},
        "databases": {f"db-a{number}": f"203.0.113.3{number}" for number in (1, 2, 3)},
        "seats": {f"seat{number:02}": f"203.0.113.{200 + number}" for number in range(1, 13)},
        "client_addresses": ["203.0.113.101", "203.0.113.102", "2001:db8:a:1::101", "2001:db8:a:1::102"],
        "outgoing_addresses": ["203.0.113.101", "2001:db8:a:1::101"],
        "mx_name": "mx-a.example.org",
    },
    {
        "name": "site_b",
        "mailservers": {"mail-b1": FAR},
        "databases": {"mail-b1": FAR},
        "seats": {f"seat{number:02}": f"192.0.2.{140 + number}" for number in range(1, 13)},
        "client_addresses": ["192.0.2.131"],
        "mx_name": "mx-b.example.org",
    },
]
WITNESSES = {"witnesses": {"hosts": {"witness1": {"mail_address": WITNESS}}}}
ONE_MACHINE = {
    "mail_networks": [{"name": "lan", "cidr": "192.0.2.128/26"}],
    "mail_service_vips": "{{ ['192.0.2.131'] | mail.ha.vips_at(groups['loadbalancers']) }}",
    "mail_seats": f"{{{{ '{FAR_SEAT}' | mail.ha.seats_from }}}}",
    "mail_outgoing_addresses": ["192.0.2.131"],
    "mail_firewall": {"zones": []},
}
OF_A_MAIL_SERVER = [
    "__dns_records",
    "__dns_site",
    "__mta_sts_policy",
    "__nodes",
    "__objectives_of_site",
    "__seats",
    "acme_node_name",
    "acme_optional_names",
    "acme_service_names",
    "base_hosts",
    "certificates_service_names",
    "cluster_gate_nodes",
    "host_firewall_rules",
    "keepalived_instances",
    "postfix_helo_name",
    "rspamd_cluster_addresses",
    "rspamd_node_names",
    "valkey_sentinels",
]


def make(name: str, directory: Path, secrets: Path) -> Site:
    site = Site("example", directory)
    variables = {
        "mail_sites": SITES,
        "mail_witness": {"name": "witness1", "address": WITNESS},
        "mail_site_dns": {"server": NAME_SERVER, "zone": "example.org", "key_name": "k", "key_secret": SECRET},
        "mail_secrets_dir": str(secrets),
        "mail_accepted_single_points": [],
    }
    hosts = yaml.safe_load(site.file("hosts.yml").read_text(encoding="utf-8"))
    if name == "site_b":
        variables |= ONE_MACHINE
        groups = (name, "loadbalancers", "mailservers", "databases", "monitors")
        hosts["all"]["children"] = {group: {"hosts": {"mail-b1": {"mail_address": FAR}}} for group in groups}
    hosts["all"]["children"] |= WITNESSES
    site.file("hosts.yml").write_text(yaml.safe_dump(hosts, sort_keys=False), encoding="utf-8")
    settings = site.file("group_vars/all/site.yml")
    settings.write_text(yaml.safe_dump(yaml.safe_load(settings.read_bytes()) | variables), encoding="utf-8")
    return site


def wiring(site: Site) -> dict[str, Any]:
    """Variables as the first mail server sees them, from a playbook beside the project's group_vars."""
    content = {name: f"{{{{ {name} }}}}" for name in OF_A_MAIL_SERVER}
    content["policy"] = "{{ __firewall_policy if groups.firewalls is defined else {} }}"
    result = site.directory / "wiring.json"
    task = {"ansible.builtin.copy": {"content": "{{ content | to_json }}", "dest": str(result)}}
    play = {"hosts": "mailservers[0]", "connection": "local", "gather_facts": False, "tasks": [task]}
    play["vars"] = {"content": content, "ansible_python_interpreter": "{{ ansible_playbook_python }}"}
    (site.directory / "group_vars").symlink_to(ROOT / "playbooks/group_vars")
    (site.directory / "wiring.yml").write_text(json.dumps([play]), encoding="utf-8")
    # show-dns.yml checks the inventory, and creates the keys.
    for playbook in (ROOT / "playbooks/show-dns.yml", site.directory / "wiring.yml"):
        run = site.play_forked(playbook)
        assert run.returncode == 0 and SECRET not in run.stdout and not site.touched.exists(), run.stdout
    return json.loads(result.read_bytes())


@pytest.fixture(name="sites", scope="module")
def fixture_sites(tmp_path_factory: pytest.TempPathFactory) -> list[Site]:
    secrets = tmp_path_factory.mktemp("shared") / "secrets"
    return [make(name, tmp_path_factory.mktemp(name), secrets) for name in ("site_a", "site_b")]


@pytest.fixture(name="both", scope="module")
def fixture_both(sites: list[Site]) -> list[dict[str, Any]]:
    return [wiring(site) for site in sites]


def test_both_inventories_have_the_same_records(both: list[dict[str, Any]]) -> None:
    first, second = (site["__dns_records"] for site in both)
    assert first == second and not any(site["__dns_site"]["warnings"] for site in both)

    def values(name: str, record_type: str) -> list[str]:
        return [record["value"] for record in first if (record["name"], record["type"]) == (name, record_type)]

    assert values("example.org", "MX") == ["10 mx-a.example.org.", "20 mx-b.example.org."]
    assert values("mail.example.org", "A") == values("mx-a.example.org", "A") == ["203.0.113.101", "203.0.113.102"]
    assert values("mail.example.org", "TXT") == [
        '"v=spf1 ip6:2001:db8:a:1::101 ip4:203.0.113.101 ip4:192.0.2.131 ~all"'
    ]
    assert values("131.2.0.192.in-addr.arpa", "PTR") == ["mx-b.example.org."]
    assert len(values("_25._tcp.mx-b.example.org", "TLSA")) == 2
    assert {(record["name"], record["ttl"]) for record in first if "ttl" in record} == {("mail.example.org", 60)}
    assert SECRET not in json.dumps(both)


def test_names_of_internet_mail(both: list[dict[str, Any]]) -> None:
    names = ["mx-a.example.org", "mx-b.example.org"]
    for site, own, far, node in zip(both, names, reversed(names), ("mail-a1", "mail-b1"), strict=True):
        assert site["postfix_helo_name"] == own
        assert site["certificates_service_names"][-2:] == names
        assert site["__mta_sts_policy"][2:-1] == [f"mx: {name}" for name in ("mail.example.org", *names)]
        assert site["acme_service_names"][-1] == own and far not in site["acme_service_names"]
        assert (site["acme_optional_names"], site["acme_node_name"]) == ([far], f"acme-{node}.mail.example.org")
        assert {"mail-a1.nodes.example.org", "mail-b1.nodes.example.org"} <= set(site["rspamd_node_names"])
        assert {MAIL, FAR} <= set(site["rspamd_cluster_addresses"])


def test_the_witness_is_no_node(both: list[dict[str, Any]]) -> None:
    for site in both:
        assert WITNESS not in str(
            [site[name] for name in ("__nodes", "cluster_gate_nodes", "rspamd_cluster_addresses")]
        )
        assert [host["name"] for host in site["base_hosts"]].count("witness1") == 1
        (lost,) = (item for item in site["__objectives_of_site"]["failures"] if item["fault"] == "site-lost")
        assert (lost["verdict"], lost["worst"]) == ("met", 112)


def test_one_machine_holds_everything(both: list[dict[str, Any]], sites: list[Site]) -> None:
    assert [instance["holders"] for instance in both[1]["keepalived_instances"]] == [["mail-b1"]] * 13
    assert both[1]["valkey_sentinels"] == [FAR]
    run = sites[1].play_forked(ROOT / "playbooks/check-redundancy.yml")
    assert run.returncode == 0 and "site_a takes over" in words(run) and "witness1" not in run.stdout, run.stdout


def admits(rules: list[dict[str, Any]], source: str, port: int) -> bool:
    return any(port in rule["ports"] and f"{source}/32" in rule["sources4"] for rule in rules)


def test_host_firewalls(both: list[dict[str, Any]]) -> None:
    far = both[1]["host_firewall_rules"]
    assert all(admits(far, MAIL, port) for port in (993, 2379, 2479, 5432, 24246, 24248, 24250, 24251))
    assert admits(far, WITNESS, 2480) and not admits(far, WITNESS, 5432) and not admits(far, BALANCER, 24250)


@pytest.mark.parametrize(
    ("source", "destination", "ports", "passes"),
    [
        (FAR, SEAT, [993, 995, 4190, 24245, 24251, 24252], True),
        (MAIL, FAR_SEAT, [993, 995, 4190, 24245, 24251, 24252], True),
        (FAR, MAIL, [24246, 24248, 24250], True),
        (MAIL, FAR, [2379, 2479, 5432, 24246, 24248, 24250], True),
        (FAR, DATABASE, [2379, 2479, 2480, 5432, 24250], True),
        (DATABASE, FAR, [2379, 2479, 2480, 5432, 24250], True),
        (WITNESS, DATABASE, [2480], True),
        (DATABASE, WITNESS, [2479, 2480], True),
        (MAIL, WITNESS, [2479], True),
        (DATABASE, NAME_SERVER, [53], True),
        (FAR, SEAT, [22, 2424, 12340], False),
        (WITNESS, SEAT, [993], False),
        (BALANCER, FAR, [5432, 24250], False),
        ("198.51.100.7", WITNESS, [22], False),
    ],
)
def test_the_firewall_pair(
    both: list[dict[str, Any]], source: str, destination: str, ports: list[int], passes: bool
) -> None:
    packet = {"source": source, "destination": destination, "protocol": "tcp"}
    assert [bool(decide(both[0]["policy"], packet | {"port": port})) for port in ports] == [passes] * len(ports)


def test_nat_towards_the_other_site_is_refused(tmp_path: Path) -> None:
    site = make("site_a", tmp_path, tmp_path / "secrets")
    site.edit("group_vars/all/site.yml", "    - '25'\n", "    - 25-6000\n")
    run = site.check()
    assert run.returncode != 0 and "(mail leaves as the service): it also replaces the source" in words(run), run.stdout
