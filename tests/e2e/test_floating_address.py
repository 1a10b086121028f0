"""A floating address follows the healthy load balancer, by the commands of the README. Needs LAYOUT=hoster."""

import functools
import json
import os
import re
import time

import pytest
import yaml

from tests.support import ROOT, nodes, playbooks, waiting
from tests.support.lab.cluster import fail_back, wait_for_health
from tests.support.lab.hoster import NODES, address, greets, public

STATUS = "/usr/local/lib/ha-mail/floating-address status"
TAGS = "--tags=haproxy,keepalived,floating_address"

wait_for = functools.partial(waiting.wait_for, interval=0.2)


def routed_to(floating):
    gateway = json.loads(nodes.shell("router1", f"ip -json route show {floating}").stdout)[0]["gateway"]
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
    nodes.shell(
        "router1",
        f"cat >/root/api.py; systemd-run --unit=api python3 /root/api.py {api} {floating} "
        + " ".join(map(public, NODES)),
        stdin=(ROOT / "tests/e2e/hoster_api.py").read_text(encoding="utf-8"),
    )
    try:
        playbooks.run(*sources, "playbooks/site.yml", TAGS)
        wait_for_health(120, *sources, timeout=900)
        yield floating
    finally:
        nodes.shell("router1", f"systemctl stop api; ip route flush {floating}")
        playbooks.run("playbooks/site.yml", TAGS)
    for node in NODES:
        assert floating not in nodes.shell(node, "ip address; ss -ltn").stdout
        assert address(node, "lo") == "127.0.0.1"


def test_it_follows_a_failed_haproxy_and_the_seats_stay(floating):
    assert routed_to(floating) == "mail1" and greets(floating)
    seats = nodes.shell("mail1", "cut -d' ' -f1,3 /run/ha-mail/vrrp/seat*").stdout
    nodes.shell("mail1", "systemctl stop haproxy")
    try:
        began = time.monotonic()
        wait_for(lambda: greets(floating), 20, "the address is served")
        print(f"served again after {time.monotonic() - began:.1f} s")
        assert routed_to(floating) == "mail2"
        assert nodes.shell("mail1", "cut -d' ' -f1,3 /run/ha-mail/vrrp/seat*").stdout == seats
    finally:
        nodes.shell("mail1", "systemctl start haproxy")
    fail_back()
    wait_for(lambda: routed_to(floating) == "mail1", 60, "the address returns")


def test_a_partitioned_node_that_reaches_the_hoster_leaves_the_address_to_the_others(floating):
    nodes.shell("mail3", "systemctl stop ha-mail-wireguard")
    try:
        wait_for(
            lambda: "partitioned" in nodes.shell("mail3", STATUS, check=False).stdout, 20, "mail3 reports the partition"
        )
        time.sleep(12)  # one more attempt
        assert routed_to(floating) == "mail1" and greets(floating)
    finally:
        nodes.shell("mail3", "systemctl start ha-mail-wireguard")
    wait_for(lambda: nodes.shell("mail3", STATUS, check=False).returncode == 0, 30, "mail3 is a VRRP backup again")
