"""The overlay network is private, and reports and repairs what breaks it. Needs the lab of LAYOUT=hoster."""

import contextlib
import re
import time

import pytest

from tests.support import nodes
from tests.support.lab.cluster import is_healthy, wait_for_health
from tests.support.lab.hoster import NODES, address, greets, public
from tests.support.waiting import wait_for

CHECK = "/usr/local/lib/ha-mail/overlay check"
# A VXLAN packet with one broadcast frame.
SEND_FRAME = """python3 -c '
import socket, sys
frame = bytes.fromhex("0800000000000100" "ffffffffffff" "02aabbccddee" "88b5") + bytes(50)
socket.socket(socket.AF_INET, socket.SOCK_DGRAM).sendto(frame, (sys.argv[1], 4789))'"""


@contextlib.contextmanager
def router_rules(rules):
    table = f"table inet test {{\nchain forward {{\ntype filter hook forward priority -1;\n{rules}\n}}\n}}\n"
    nodes.shell("router1", "nft -f -", stdin=table)
    try:
        yield
    finally:
        nodes.shell("router1", "nft delete table inet test")


def counted(node, what):
    return sum(map(int, re.findall(r"packets (\d+)", nodes.shell(node, f"nft list {what}").stdout)))


@pytest.mark.parametrize("node", NODES)
def test_a_scan_from_outside_finds_only_the_intended_ports(node):
    nodes.shell("outside", "command -v nmap || apt-get -qq install --no-install-recommends nmap")
    scan = nodes.shell("outside", f"nmap -n -Pn -p- --min-rate 5000 --max-retries 1 -oG - {public(node)}").stdout
    assert {int(port) for port in re.findall(r"(\d+)/open/", scan)} == {22, 25, 465, 587, 993, 995, 4190}
    # A silent UDP port cannot be told from a filtered one, so the firewall is asked too.
    ports = "53,123,4789,5353,5355,10102,51820"
    assert (
        "/open/"
        not in nodes.shell("outside", f"nmap -n -Pn -sU -p {ports} --max-retries 1 -oG - {public(node)}").stdout
    )
    rules = nodes.shell(node, "nft list chain inet ha_mail_host input").stdout
    assert re.findall(r"^\s*udp dport (\d+) counter", rules, re.MULTILINE) == ["51820"]


def test_only_wireguard_crosses_the_router():
    nodes = f"{{ {', '.join(map(public, NODES))} }}"
    between = f"ip saddr {nodes} ip daddr {nodes}"
    with router_rules(f"{between} udp dport 51820 accept\n{between} counter"):
        assert is_healthy()
        assert all(greets(public(node)) for node in NODES)
        assert counted("router1", "table inet test") == 0


def test_a_neighbour_at_the_hoster_cannot_reach_into_the_overlay():
    inside, before = address("mail1", "hamail0"), counted("mail1", "chain inet ha_mail_overlay tunnel_only")
    nodes.shell("router1", f"{SEND_FRAME} {public('mail1')}")
    assert counted("mail1", "chain inet ha_mail_overlay tunnel_only") == before + 1
    nodes.shell("router1", f"ip route add {inside} via {public('mail1')}")
    try:
        assert nodes.shell("router1", f"ping -c1 -w2 {inside}", check=False).returncode
        nodes.shell("router1", f"ping -c1 -w2 {public('mail1')}")
    finally:
        nodes.shell("router1", f"ip route del {inside}")


def test_the_check_names_a_path_that_drops_large_packets_and_a_closed_port():
    assert "1370 bytes" in nodes.shell("mail1", CHECK).stdout
    with router_rules(f"ip daddr {public('mail2')} udp dport 51820 meta length > 1400 drop"):
        result = nodes.shell("mail1", CHECK, check=False)
    assert result.returncode == 1 and "mail2 answers small packets" in result.stdout and "mail3" not in result.stdout
    with router_rules(f"ip daddr {public('mail2')} udp dport 51820 drop"):
        assert "mail2 does not answer" in nodes.shell("mail1", CHECK, check=False).stdout
        # As in a run that is limited to one node.
        assert "1 peers answer" in nodes.shell("mail1", f"{CHECK} mail1").stdout
    wait_for_health(180, timeout=900)


def test_wireguard_comes_back_after_a_crash_and_a_restart_moves_no_seat():
    nodes.shell("mail2", "systemctl kill --signal KILL ha-mail-wireguard")
    wait_for(
        lambda: nodes.shell("mail2", CHECK, check=False).returncode == 0, 10, "mail2 reaches its peers", interval=0.2
    )
    wait_for_health(180, timeout=900)
    transitions = nodes.shell("mail2", "cat /run/ha-mail/vrrp/*").stdout
    nodes.shell("mail2", f"systemctl restart ha-mail-overlay; sleep 3; {CHECK}")
    assert nodes.shell("mail2", "cat /run/ha-mail/vrrp/*").stdout == transitions


def test_a_bulk_transfer_from_postgresql_keeps_to_the_rate_limit():
    began = time.monotonic()
    received = nodes.shell(
        "mail1",
        """export PGSERVICEFILE=/etc/ha-mail/pg_service.conf PGOPTIONS=-cstatement_timeout=0
                               psql -XAt 'service=mail-any host=mail2.nodes.ha.test' \
                               -c "SELECT repeat('x', 1000) FROM generate_series(1, 25000)" | wc -c""",
    ).stdout
    assert int(received) == 25000 * 1001
    # 10 s at 20 Mbit/s.
    assert time.monotonic() - began > 8
