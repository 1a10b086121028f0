"""A floating address follows the healthy load balancer, by the commands of the README. Needs LAYOUT=hoster."""

import json
import os
import re
import time

import pytest
import yaml
from hoster_lab import NODES, ROOT, address, greets, is_healthy, on, public, run, until

STATUS = "/usr/local/lib/ha-mail/floating-address status"
TAGS = "--tags=haproxy,keepalived,floating_address"


def routed_to(floating):
    gateway = json.loads(on("router1", f"ip -json route show {floating}").stdout)[0]["gateway"]
    return next(node for node in NODES if public(node) == gateway)


@pytest.fixture(name="floating", scope="module")
def fixture_floating(tmp_path_factory):
    api = address("router1", "wan0")
    floating = api.rsplit(".", 2)[0] + ".20.9"
    readme = (ROOT / "roles/floating_address/README.md").read_text(encoding="utf-8")
    example = re.search(r"```yaml\n(.*?)```", readme, re.DOTALL)[1]
    site = yaml.safe_load(example.replace("https://api.hetzner.cloud", f"http://{api}:8080"))
    site |= {"mail_floating_addresses": [floating], "vault_hetzner_token": "stand-in"}
    folder = tmp_path_factory.mktemp("floating")
    (folder / "hosts.yml").write_text(
        yaml.safe_dump({"all": {"vars": site, "hosts": {node: {"mail_hoster_id": node[-1]} for node in NODES}}})
    )
    sources = [
        f"--inventory={source}" for source in (folder / "hosts.yml", *os.environ["ANSIBLE_INVENTORY"].split(","))
    ]
    on(
        "router1",
        f"cat >/root/api.py; systemd-run --unit=api python3 /root/api.py {api} {floating} "
        + " ".join(map(public, NODES)),
        input=(ROOT / "tests/e2e/hoster_api.py").read_text(encoding="utf-8"),
    )
    try:
        run("ansible-playbook", *sources, "playbooks/site.yml", TAGS)
        until(lambda: is_healthy(*sources), 120, "the cluster is fully redundant")
        yield floating
    finally:
        on("router1", f"systemctl stop api; ip route flush {floating}")
        run("ansible-playbook", "playbooks/site.yml", TAGS)
    for node in NODES:
        assert floating not in on(node, "ip address; ss -ltn").stdout
        assert address(node, "lo") == "127.0.0.1"


def test_it_follows_a_failed_haproxy_and_the_seats_stay(floating):
    assert routed_to(floating) == "mail1" and greets(floating)
    seats = on("mail1", "cut -d' ' -f1,3 /run/ha-mail/vrrp/seat*").stdout
    on("mail1", "systemctl stop haproxy")
    try:
        print(f"served again after {until(lambda: greets(floating), 20, 'the address is served'):.1f} s")
        assert routed_to(floating) == "mail2"
        assert on("mail1", "cut -d' ' -f1,3 /run/ha-mail/vrrp/seat*").stdout == seats
    finally:
        on("mail1", "systemctl start haproxy")
    until(lambda: routed_to(floating) == "mail1", 60, "the address returns")


def test_a_partitioned_node_that_reaches_the_hoster_leaves_the_address_to_the_others(floating):
    on("mail3", "systemctl stop ha-mail-wireguard")
    try:
        until(lambda: "partitioned" in on("mail3", STATUS, check=False).stdout, 20, "mail3 reports the partition")
        time.sleep(12)  # one more attempt
        assert routed_to(floating) == "mail1" and greets(floating)
    finally:
        on("mail3", "systemctl start ha-mail-wireguard")
    until(lambda: on("mail3", STATUS, check=False).returncode == 0, 30, "mail3 is a VRRP backup again")
