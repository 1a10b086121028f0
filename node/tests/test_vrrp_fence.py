"""What keepalived's fence finds at an address: real sockets of this machine."""

import os
import signal
import socket
import subprocess
import sys
import time

import pytest

TALK = """
import socket, sys, time
kept = open(sys.argv[3], "w"), socket.create_connection((sys.argv[1], int(sys.argv[2])))
time.sleep(60)
"""


@pytest.fixture(name="fence", scope="module")
def fixture_fence(load):
    return load("node/ha_mail/cluster/vrrp_fence.py")


@pytest.mark.parametrize("address", ["127.0.0.1", "::1"])
def test_only_who_stores_a_delivery_is_found(fence, address, tmp_path):
    (tmp_path / "lmtp").symlink_to(sys.executable)
    (tmp_path / "store").mkdir()
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    with socket.create_server((address, 0), family=family) as server:

        def start(program, file):
            return subprocess.Popen([program, "-c", TALK, address, str(server.getsockname()[1]), tmp_path / file])

        storing, asking, other = (
            start(tmp_path / "lmtp", "store/u.1"),
            start(tmp_path / "lmtp", "storehouse"),
            start(sys.executable, "store/log"),
        )
        try:
            ours = [server.accept()[0] for _ in range(3)]
            inodes = fence.sockets(address)
            assert {str(os.fstat(end.fileno()).st_ino) for end in ours} <= inodes
            assert str(os.fstat(server.fileno()).st_ino) not in inodes  # who only listens has nothing to end
            assert list(fence.deliveries(inodes, str(tmp_path / "store"))) == [storing.pid]
            assert list(fence.deliveries(set(), str(tmp_path / "store"))) == []
            assert list(fence.deliveries(None, str(tmp_path / "store"))) == [storing.pid]
        finally:
            for process in (storing, asking, other):
                process.kill()
                process.wait()


def test_a_connection_without_its_other_end_was_for_the_last_holder(fence, monkeypatch):
    """The table of two real connections; then without the row of one's other end, as when that is on another node."""
    with (
        socket.create_server(("127.0.0.1", 0)) as server,
        socket.create_connection(server.getsockname()) as one,
        socket.create_connection(server.getsockname()) as other,
        server.accept()[0],
        server.accept()[0],
    ):
        assert not {one.getsockname()[1], other.getsockname()[1]} & fence.stranded("127.0.0.1")
        rows = fence.tcp_table.read("127.0.0.1")
        port = f":{one.getsockname()[1]:04X}"
        monkeypatch.setattr(fence.tcp_table, "read", lambda _: [row for row in rows if not row.remote.endswith(port)])
        assert one.getsockname()[1] in fence.stranded("127.0.0.1") and other.getsockname()[1] not in fence.stranded(
            "127.0.0.1"
        )


@pytest.mark.parametrize("address", ["127.0.0.1", "::1"])
@pytest.mark.parametrize("action", ["fence", "arrive"])
def test_ss_selects_the_connections_to_close(fence, action, address, monkeypatch, tmp_path):
    """The real ss, without --kill: other programs have connections on the loopback addresses."""
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    with (
        socket.create_server((address, 0), family=family) as server,
        socket.create_connection(server.getsockname()[:2]) as client,
    ):
        port, commands = client.getsockname()[1], []
        with monkeypatch.context() as patch:
            patch.setattr(fence.subprocess, "Popen", lambda command, **_: commands.append(command))
            patch.setattr(fence, "stranded", lambda _: {port})
            getattr(fence, action)(address, *([str(tmp_path)] if action == "fence" else []))
        (command,) = commands
        command.remove("--kill")
        rows = [line.split() for line in subprocess.check_output(command, text=True).splitlines()]
    local_ends = [row[3].rsplit(":", 1) for row in rows]
    assert "LISTEN" not in {row[0] for row in rows}
    assert all(host.strip("[]").removeprefix("::ffff:").startswith(address) for host, _ in local_ends)
    ports = {int(number) for _, number in local_ends}
    assert ports == {port} if action == "arrive" else port in ports


def test_keepalived_gets_real_time_priority_and_what_it_starts_does_not(fence, monkeypatch):
    """As the kernel is asked for it; who may not have it is told."""
    asked, said = [], []
    monkeypatch.setattr(fence.os, "sched_setscheduler", lambda *what: asked.append(what))
    monkeypatch.setattr(fence.syslog, "syslog", said.append)
    fence.hasten(4711)
    ((pid, policy, parameters),) = asked
    assert (pid, policy, parameters.sched_priority, said) == (4711, os.SCHED_RR | os.SCHED_RESET_ON_FORK, 10, [])

    def refuse(*_what):
        raise PermissionError(1, "Operation not permitted")

    monkeypatch.setattr(fence.os, "sched_setscheduler", refuse)
    fence.hasten(4711)
    assert len(said) == 1 and said[0].startswith(
        "keepalived has no real-time priority (Operation not permitted), so addresses may move "
    )


WATCH = """
import importlib.machinery, importlib.util, os, sys
loader = importlib.machinery.SourceFileLoader("vrrp_fence", sys.argv[1])
fence = importlib.util.module_from_spec(importlib.util.spec_from_loader("vrrp_fence", loader))
loader.exec_module(fence)
fence.syslog.syslog = lambda text: print(text, flush=True)
fence.kill = lambda inodes, store: 7
print("watching", flush=True)
for line in fence.watch(0, 0.6, "/store"):
    print("event", line, flush=True)
"""


def test_a_standstill_is_noticed_and_a_pause_for_breath_is_none(fence):
    with subprocess.Popen(
        [sys.executable, "-c", WATCH, fence.__file__], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as watcher:
        try:
            assert watcher.stdout.readline() == "watching\n"
            watcher.stdin.write("one\ntwo")
            watcher.stdin.flush()
            assert watcher.stdout.readline() == "event one\n"
            for seconds in (0.2, 1.5):
                time.sleep(0.5)
                watcher.send_signal(signal.SIGSTOP)
                time.sleep(seconds)
                watcher.send_signal(signal.SIGCONT)
            said = watcher.stdout.readline()
            assert said.startswith("stood still for 1.") and said.endswith(" s: 7 deliveries killed\n"), said
            watcher.stdin.write("\n")
            watcher.stdin.flush()
            assert watcher.stdout.readline() == "event two\n"
        finally:
            watcher.kill()
