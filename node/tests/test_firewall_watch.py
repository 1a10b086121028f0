"""ha-mail-firewall-watch: its verdicts, the repair of overruns, and the whole program beside a stand-in for fping."""

import contextlib
import os
import random
import socket
import subprocess
import sys
import threading
import time

import pytest

PROGRAM = "node/bin/ha-mail-firewall-watch"
CONFIGURATION = """# For the program of 0123, so that another one is started anew.
sides="dmz wan"
period=200
silent_after=800
sync_peer=127.0.0.3
sync_port={port}
dmz_device=lo
dmz_peer=192.0.2.2
dmz_neighbours="192.0.2.8 2001:db8::9"
wan_peer=198.51.100.2
wan_neighbours=""
"""
SYNC, DMZ, WAN, NEIGHBOUR = "127.0.0.3", "192.0.2.2", "198.51.100.2", "2001:db8::9"
ANSWER = "{}   : [0], 64 bytes, 0.05 ms (0.05 avg, 0% loss)"


@pytest.fixture(name="program")
def fixture_program(load):
    return load(PROGRAM)


@pytest.fixture(name="seen")
def fixture_seen(program):
    return program.Observations(program.parse_settings(CONFIGURATION.format(port=3781)), 0)


@pytest.mark.parametrize(
    ("role", "answering", "message", "age", "fault"),
    [
        ("MASTER", [NEIGHBOUR, WAN], "peer BACKUP \n", 0, False),
        ("MASTER", [DMZ], "peer BACKUP \n", 0.9, True),
        ("MASTER", [DMZ], "peer BACKUP \n", 1.1, False),
        ("MASTER", [DMZ], "peer FAULT dmz \n", 0, False),
        ("MASTER", [], "peer FAULT dmz \n", 0, True),
        ("MASTER", [], "", 0, False),
        ("BACKUP", [DMZ, WAN], "", 0, False),
        ("BACKUP", [DMZ], "", 0, True),
        ("FAULT", [SYNC], "peer MASTER dmz wan \n", 0, True),
        ("BACKUP", [NEIGHBOUR], "peer MASTER \n", 0, False),
    ],
)
def test_a_member_steps_back_only_for_a_peer_that_is_there(seen, *, role, answering, message, age, fault):
    for address in answering:
        seen.record_ping(ANSWER.format(address), 10)
    seen.record_message(message, 10 - age)
    assert seen.is_fault(role, 10) == fault


def test_a_side_is_silent_exactly_when_its_last_answer_is_too_old(seen):
    rng, last = random.Random(1), {"dmz": 0.0, "wan": 0.0}
    for tick in range(3000):
        now, (side, address) = tick / 16, rng.choice([("dmz", DMZ), ("dmz", NEIGHBOUR), ("wan", WAN)])
        if rng.random() < 0.2:
            seen.record_ping(ANSWER.format(address), now)
            last[side] = now
        seen.record_ping(f"{address} : [3], timed out (NaN avg, 100% loss)", now)
        seen.record_message(" ".join(rng.choices(["peer", "states", "\0", ANSWER.format(WAN)], k=tick % 4)), now)
        assert seen.silent_sides(now) == [name for name, at in last.items() if now - at > 0.8]


def test_reports_of_the_peer_expire(seen):
    seen.record_message("peer MASTER \n", 0)
    seen.record_message("states silent\n", 0)
    assert [(seen.peer_role(now), seen.peer_states(now)) for now in (1.9, 2.1, 5.1)] == [
        ("MASTER", "silent"),
        ("absent", "silent"),
        ("absent", "unknown"),
    ]


@pytest.mark.parametrize(("counts", "states"), [([1, 2], "heard"), ([1, 1], "silent"), ([1, None, 2], "silent")])
def test_states_are_heard_while_the_count_of_packets_changes(seen, counts, states):
    for count in counts:
        seen.record_packets(count, 10)
    assert (seen.own_states(14), seen.own_states(16)) == (states, "silent")


HEADER = "sk               Eth Pid        Groups   Rmem     Wmem     Dump  Locks    Drops    Inode\n"
# A routing listener and a netfilter socket without subscriptions: their drops are no missed connection events.
OTHER_SOCKETS = "000000003080df34 0 95 00000111 0 0 0 2 7 11\n00000000f14e1ca9 12 96 00000000 0 0 0 2 7 12\n"
FLUSH = ["conntrackd -f internal"]
RESYNC = [*FLUSH, "/usr/local/lib/ha-mail/firewall-states"]
POLLS_IN_A_PAUSE = 15


def poll(drops=0, queued_bytes=0, inode=50, role="MASTER"):
    return [(role, f"{HEADER}{OTHER_SOCKETS}000000000a7ecdef 12 97 00000007 {queued_bytes} 0 0 2 {drops} {inode}\n")]


@pytest.mark.parametrize(
    "polls, calls_after_poll",
    [
        pytest.param(poll() * 3, {}, id="no overrun"),
        pytest.param(poll(9) * 20, {2: RESYNC}, id="once for an overrun"),
        pytest.param(poll(9, role="BACKUP") * 4, {2: FLUSH}, id="a standby only flushes"),
        pytest.param(poll(3) + poll(6) + poll(9) * 2, {4: RESYNC}, id="after the last drop"),
        pytest.param(poll(9, 800) * 3 + poll(9), {4: RESYNC}, id="after the queue is read"),
        pytest.param(poll(9) * 2 + poll(10) * 18, {2: RESYNC, 4 + POLLS_IN_A_PAUSE: RESYNC}, id="a second overrun"),
        pytest.param(
            poll(9) * 2 + poll(9, inode=51) * 18, {2: RESYNC, 4 + POLLS_IN_A_PAUSE: RESYNC}, id="after a restart"
        ),
        pytest.param(
            poll() + poll(0, 800, role="BACKUP") + poll(role="BACKUP") * 2, {3: FLUSH}, id="demoted with a backlog"
        ),
        pytest.param(poll(9) * 2 + poll(9, role="FAULT") * 3, {2: RESYNC, 3: FLUSH}, id="demoted in the pause"),
        pytest.param(poll(role="BACKUP") + poll() * 3, {}, id="promoted"),
    ],
)
def test_when_the_cache_is_repaired(program, monkeypatch, tmp_path, polls, calls_after_poll):
    program.RUN, program.NETLINK_SOCKETS = tmp_path, tmp_path / "netlink"
    repair, found, number = program.OverrunRepair(), {}, 0
    monkeypatch.setattr(subprocess, "run", lambda command, **_: found.setdefault(number, []).append(" ".join(command)))
    for role, table in polls:
        number += 1
        (tmp_path / "state").write_text(f"{role}\n")
        (tmp_path / "netlink").write_text(table)
        repair.poll()
    assert found == calls_after_poll


def test_the_count_of_packets_comes_from_the_socket_of_conntrackd(program, monkeypatch, tmp_path):
    monkeypatch.chdir(tmp_path)
    program.CONNTRACKD_SOCKET = "control"
    assert program.received_packets() is None
    with socket.create_server("control", family=socket.AF_UNIX) as listener:

        def serve():
            with listener.accept()[0] as client:
                if int.from_bytes(client.recv(4), sys.byteorder) == 28:
                    client.sendall(b"   8644 Bytes sent    9000 Bytes recv\n    401 Pckts sent    417 Pckts recv\n")

        threading.Thread(target=serve, daemon=True).start()
        assert program.received_packets() == 417


def test_the_program_follows_fping_and_the_peer_and_ends_with_fping(stand_ins, tmp_path):
    os.mkfifo(tmp_path / "pings")
    stand_ins.put("fping", f"exec cat {tmp_path}/pings")
    (tmp_path / "state").write_text("MASTER\n")
    program = stand_ins.program(
        PROGRAM,
        ("/etc/ha-mail-firewall/running", tmp_path),
        ("/run/ha-mail-firewall", tmp_path),
        ("/run/conntrackd.ctl", tmp_path / "control"),
        ("/proc/net/netlink", os.devnull),
        ('bind(("",', 'bind(("127.0.0.1",'),
    )
    with contextlib.ExitStack() as stack:
        peer, stranger = (stack.enter_context(socket.socket(type=socket.SOCK_DGRAM)) for _ in range(2))
        peer.bind((SYNC, 0))
        peer.settimeout(30)
        watch = ("127.0.0.1", peer.getsockname()[1])
        (tmp_path / "watch.conf").write_text(CONFIGURATION.format(port=watch[1]))
        pings = stack.enter_context(open(tmp_path / "pings", "r+b", buffering=0))
        process = stack.enter_context(subprocess.Popen([sys.executable, program], env={"PATH": stand_ins.path}))
        stack.callback(process.kill)

        def wait_for(expected, answering):
            deadline, files = time.monotonic() + 30, [tmp_path / name for name in ("fault", "yield", "peer")]
            while [file.read_text().strip() for file in files if file.exists()] != expected:
                assert time.monotonic() < deadline
                pings.write("".join(f"{ANSWER.format(address)}\n" for address in answering).encode())
                peer.sendto(b"peer BACKUP \n", watch)
                stranger.sendto(b"peer FAULT dmz wan\n", watch)
                time.sleep(0.02)

        wait_for(["0", "0", "BACKUP"], [DMZ, WAN])
        wait_for(["1", "1", "BACKUP"], [DMZ])
        deadline = time.monotonic() + 30
        while peer.recv(100) != b"peer MASTER wan\n":
            assert time.monotonic() < deadline
            pings.write(f"{ANSWER.format(DMZ)}\n".encode())
        wait_for(["0", "0", "BACKUP"], [DMZ, WAN])
        pings.close()
        assert process.wait(30) == 1
    assert stand_ins.asked() == [f"fping --loop --period=200 --timeout=200 {SYNC} {DMZ} 192.0.2.8 {NEIGHBOUR} {WAN}"]
