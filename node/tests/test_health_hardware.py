"""Hardware against the inventory. The samples are handwritten, in the formats of Linux, multipathd and smartctl."""

import json
import os
import random

import pytest

from ha_mail.monitoring.health import hardware

MDSTAT = """\
Personalities : [raid0] [raid1] [raid6] [raid5] [raid4]
md10 : active raid1 sdc1[2](S) sdb1[1] sda1[0]
      976630464 blocks super 1.2 [2/2] [UU]
      bitmap: 2/8 pages [8KB], 65536KB chunk

md1 : active (auto-read-only) raid1 sda2[0]
      523712 blocks super 1.2 [2/1] [U_]

md2 : active raid5 sdg1[4] sdf1[2](F) sde1[1] sdd1[0]
      1953260544 blocks super 1.2 level 5, 512k chunk, algorithm 2 [3/2] [UU_]
      [==>..................]  recovery = 12.6% (123055360/976630272) finish=127.5min speed=111540K/sec

md3 : inactive sdh1[0](S)
      976630464 blocks super 1.2

md4 : active raid0 nvme1n1[1] nvme0n1[0]
      1953260544 blocks super 1.2 512k chunks

unused devices: <none>
"""
BOND = """\
Ethernet Channel Bonding Driver: v6.12.43+deb13-amd64

Bonding Mode: fault-tolerance (active-backup)
Currently Active Slave: eno0
MII Status: up
MII Polling Interval (ms): 100
"""
LACP = """\
Bonding Mode: IEEE 802.3ad Dynamic link aggregation
MII Status: up

802.3ad info
LACP rate: fast
Active Aggregator Info:
\tAggregator ID: 1
\tNumber of ports: 2
"""
LINK = "\nSlave Interface: eno{}\nMII Status: {}\nSpeed: 10000 Mbps\nDuplex: full\nSlave queue ID: 0\n"
PATHS = """\
[orphan]|undef|undef
mpatha|active|ready
mpatha|active|ghost
mpatha|failed|faulty
mpatha|active|i/o pending
mpatha|failed|ready
mpathaa|active|ready
"""


@pytest.fixture
def machine(tmp_path, monkeypatch):
    def program(name, output, code=0):
        (tmp_path / name).write_text(f"#!/bin/sh\ncat <<'END'\n{output}\nEND\nexit {code}\n")
        (tmp_path / name).chmod(0o755)

    (tmp_path / "mdstat").write_text(MDSTAT)
    monkeypatch.setattr(hardware, "PROC", tmp_path)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=os.pathsep)
    return program


@pytest.mark.parametrize(
    ("name", "working"), [("md10", 2), ("/dev/md1", 1), ("md2", 2), ("md3", 0), ("md4", 2), ("md5", 0)]
)
def test_raid(machine, name, working):
    result = hardware.examine({"kind": "raid", "name": name})
    assert (result["working"], bool(result["problems"])) == (working, working < 2)


@pytest.mark.parametrize("seed", range(20))
def test_bond(seed):
    chance = random.Random(seed)
    links = [(chance.choice(["up", "up", "down", "going back"]), chance.choice([1, 12])) for _ in range(seed % 6)]
    plain = "".join(LINK.format(number, state) for number, (state, _) in enumerate(links))
    lacp = "".join(f"{LINK.format(number, link[0])}Aggregator ID: {link[1]}\n" for number, link in enumerate(links))
    assert hardware.bond_links(BOND + plain) == sum(state == "up" for state, _ in links)
    assert hardware.bond_links(LACP + lacp) == links.count(("up", 1))


def test_missing_bond(machine):
    assert "No such file" in hardware.examine({"kind": "bond", "name": "bond0"})["problems"][0]


@pytest.mark.parametrize(("output", "code", "working"), [(PATHS, 0, 2), ("error -104 receiving packet", 1, 0)])
def test_multipath(machine, output, code, working):
    machine("multipathd", output, code)
    result = hardware.examine({"kind": "multipath", "name": "mpatha", "expected": 4})
    assert result["working"] == working
    assert "expected 4" in result["problems"][0]


@pytest.mark.parametrize(
    ("report", "code", "problem"),
    [
        ({"smart_status": {"passed": True}}, 32, None),
        ({"smart_status": {"passed": False, "nvme": {"value": 4}}}, 8, "found 0 working, expected 1"),
        ({"smartctl": {"messages": [{"string": "No such device", "severity": "error"}]}}, 2, "No such device"),
    ],
)
def test_smart(machine, report, code, problem):
    machine("smartctl", json.dumps({"json_format_version": [1, 0], **report}, indent=2), code)
    result = hardware.examine({"kind": "smart", "name": "sda"})
    assert problem in result["problems"][0] if problem else result == {"working": 1, "problems": []}
