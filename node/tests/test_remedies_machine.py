"""The remedies' probes against real sockets and processes, and what they read from the machine."""

import json
import os
import pathlib
import signal
import socket
import ssl
import subprocess
import sys
import time

import pytest

from ha_mail.monitoring.remedies import probes
from ha_mail.monitoring.remedies.machine import Machine

SERVER = """
import socket
listener = socket.socket(socket.AF_UNIX)
listener.bind("private/discard")
listener.listen(1)
print(flush=True)
while True:
    with listener.accept()[0] as client:
        client.sendall(b"protocol\\0delivery_request_protocol\\0\\0")
"""


def test_a_stopped_process_hangs_and_a_dead_one_does_not(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    for folder in ("private", "pid"):
        (tmp_path / folder).mkdir()
    with subprocess.Popen([sys.executable, "-c", SERVER], stdout=subprocess.PIPE) as server:
        try:
            server.stdout.readline()
            assert probes.postfix(10, ".") == probes.OK
            assert probes.unix_socket("private/discard", b"", b"PONG", 10) == probes.FAILING
            server.send_signal(signal.SIGSTOP)
            os.waitpid(server.pid, os.WUNTRACED)
            # More probes than the backlog holds.
            assert {probes.postfix(0.05, ".") for _ in range(5)} == {probes.HUNG}
            (tmp_path / "private/discard").unlink()
            (tmp_path / "pid/master.pid").write_text(f"{server.pid:32}\n")
            assert probes.postfix(1, ".") == probes.HUNG
        finally:
            server.kill()
    assert probes.postfix(1, ".") == probes.FAILING


def test_patroni_refuses_or_hangs():
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    with socket.socket() as listener:
        listener.bind(("127.0.0.1", 0))
        url = f"https://127.0.0.1:{listener.getsockname()[1]}"
        assert probes.patroni(url, context, 5) == probes.FAILING
        listener.listen()
        assert probes.patroni(url, context, 0.1) == probes.HUNG


@pytest.mark.parametrize(
    ("active", "freezer", "expected"),
    [
        ("active", "running", "1f"),
        ("deactivating", "running", ""),
        ("inactive", "running", ""),
        ("active", "frozen", ""),
    ],
)
def test_only_a_running_unit_has_an_invocation(stand_ins, monkeypatch, active, freezer, expected):
    stand_ins.put("systemctl", f"printf 'ActiveState={active}\\nFreezerState={freezer}\\nInvocationID=1f\\n'")
    monkeypatch.setenv("PATH", stand_ins.path)
    assert Machine("", None).invocation("dovecot") == expected


def test_a_valid_or_damaged_lease_locks(tmp_path):
    machine = Machine("", None)
    machine.lease_file = tmp_path / "lease.json"
    assert not machine.locked()
    boot_id = pathlib.Path("/proc/sys/kernel/random/boot_id").read_text().strip()
    lease = {"boot_id": boot_id, "renewed": time.clock_gettime(time.CLOCK_BOOTTIME) - 20}
    for record, expected in [(lease | {"seconds": 600}, True), (lease | {"seconds": 10}, False), ([], True)]:
        machine.lease_file.write_text(json.dumps(record))
        assert machine.locked() == expected


@pytest.mark.parametrize(("states", "marker", "expected"), [("DDDDD", 0, True), ("DDS", 0, False), ("T", 1, True)])
def test_waiting_for_a_disk(tmp_path, monkeypatch, states, marker, expected):
    machine, samples = Machine("", None), iter(states)
    machine.cgroups, machine.disk_hung_file, machine.sleep = tmp_path, tmp_path / "hung", lambda _: None
    (tmp_path / "dovecot.service").mkdir()
    (tmp_path / "dovecot.service/cgroup.procs").write_text("7\n")
    if marker:
        machine.disk_hung_file.touch()
    monkeypatch.setattr(probes, "process_state", lambda _: next(samples))
    assert machine.waits_for_disk("dovecot") == expected


@pytest.mark.parametrize(
    ("status", "expected"),
    [
        ({"state": "running", "role": "replica", "replication_state": "streaming"}, True),
        ({"state": "running", "role": "primary"}, True),
        ({"state": "running", "role": "standby_leader"}, True),
        ({"state": "running", "role": "replica"}, False),
        ({"state": "starting", "role": "primary"}, False),
        ([], False),
    ],
)
def test_a_database_has_rejoined_if_it_streams_or_leads(tmp_path, status, expected):
    machine = Machine(tmp_path.as_uri(), None)
    assert not machine.database_has_rejoined(1)
    (tmp_path / "patroni").write_text(json.dumps(status))
    assert machine.database_has_rejoined(1) == expected
