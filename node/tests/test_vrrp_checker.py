"""vrrp-checker against a daemon that answers, fails and hangs, and what keepalived and the health check make of it."""

import math
import random
import socket
import threading
import time

import pytest

from ansible_collections.mail.ha.plugins.module_utils._health import vrrp
from ha_mail.cluster import vrrp_addresses, vrrp_checker, vrrp_results

TRACKS = [
    {"name": "alive", "expect": r"HTTP/1\.. (200|503)", "recovery": 10},
    {"name": "ready", "expect": r"HTTP/1\.. 200", "recovery": 10},
]
OK, NO_SERVERS = b"HTTP/1.1 200 OK\r\n\r\n", b"HTTP/1.1 503 Service Unavailable\r\n\r\n"


@pytest.fixture(autouse=True)
def fixture_directory(monkeypatch, tmp_path):
    monkeypatch.setattr(vrrp_results, "DIRECTORY", str(tmp_path))


def check(answer, reset=False):
    """One run of a new checker against a daemon that hangs if the answer is None; the numbers that keepalived reads."""

    def serve():
        with listener.accept()[0] as client:
            client.recv(100)
            client.sendall(answer)

    with socket.create_server(("127.0.0.1", 0)) as listener:
        if answer is not None:
            threading.Thread(target=serve).start()
        settings = {"address": "127.0.0.1", "port": listener.getsockname()[1], "request": "GET /\n", "interval": 1}
        [built] = vrrp_checker.build([settings | {"timeout": 0.1 if answer is None else 10, "tracks": TRACKS}])
        built.run(reset)
    return [int(vrrp_results.files.read_word(f"{vrrp_results.DIRECTORY}/{one['name']}")[:1] or 0) for one in TRACKS]


@pytest.mark.parametrize(
    ("answer", "numbers"), [(OK, [0, 0]), (NO_SERVERS, [0, 1]), (b"", [1, 1]), (b"\xff\n", [1, 1]), (None, [1, 1])]
)
def test_one_answer_decides_all_tracks(answer, numbers):
    assert check(answer) == numbers


def test_a_restart_neither_forgets_a_failure_nor_repeats_the_recovery(monkeypatch, capsys):
    clock = time.monotonic
    assert check(NO_SERVERS) == check(NO_SERVERS) == check(OK) == [0, 1]
    monkeypatch.setattr(time, "monotonic", lambda: clock() + 10)
    assert check(OK) == check(OK) == [0, 0]
    assert capsys.readouterr().out.splitlines() == [
        "<4>check ready failed: HTTP/1.1 503 Service Unavailable",
        "<5>check ready succeeded",
    ]


def test_one_good_check_is_enough_when_keepalived_starts():
    assert check(b"", reset=True) == [1, 1]
    assert check(OK, reset=True) == [0, 0]


@pytest.mark.parametrize("seed", range(20))
def test_results_are_those_of_keepalived_with_fall_1_and_rise(seed):
    rng = random.Random(seed)
    interval, recovery = rng.choice([0.2, 0.4, 0.7, 2]), rng.randint(1, 10)
    result, passed = vrrp_results.Result(), math.inf
    for number in range(500):
        failure = "failed" if rng.random() < 0.04 else ""
        passed = 0 if failure else passed + 1
        result = result.after(failure, (number + rng.uniform(0, 0.4)) * interval, interval, recovery)
        assert bool(result.reason) == (passed < math.ceil(recovery / interval))


@pytest.mark.parametrize(("age", "stale"), [(0, False), (60, True), (-60, True), (None, True)])
def test_keepalived_takes_over_from_a_stale_checker_and_the_health_check_says_so(stand_ins, tmp_path, age, stale):
    if age is not None:
        (tmp_path / "heartbeat").write_text(f"{time.time() - age:.0f}\n")
    failed = vrrp_addresses.failed_checks(f'track_file alive {{\n    file "{tmp_path}/alive"\n}}\n')
    assert len(vrrp.problems([{"good": True, "failed_checks": failed}])) == stale
    program = stand_ins.program(
        "roles/keepalived/files/vrrp-check",
        ("/run/ha-mail-checks", tmp_path),
        ("/usr/local/lib/ha-mail", stand_ins.folder),
    )
    stand_ins.put("logger")
    for code in (0, 1):
        stand_ins.put("vrrp-checker", f"exit {code}")
        assert stand_ins.run(program, "checker")[0] == (code if stale else 0)
        assert ("vrrp-checker once" in stand_ins.asked()) == stale


def test_a_configuration_without_the_checker_does_not_miss_it():
    assert not vrrp_addresses.failed_checks('track_file maintenance {\n    file "/run/ha-mail/vrrp-weight"\n}\n')
