"""A gate refuses what is really wrong: a node that hangs, an address that is held twice, a database without a leader.

Runs on the control host of a lab (LAB) that is up and whole, and leaves it so. Each case asks through playbooks/check-health.yml, which
is the gate without the play behind it; that nothing behind a gate runs is held by tests/playbooks/test_cluster_gate.py.
"""

import functools
import json
import subprocess
import time

import pytest

from tests.support import nodes
from tests.support.lab.cluster import check_health
from tests.support.waiting import wait_for, wait_for_value

DATABASES = ["mail1", "mail2", "mail3"]
HEALED = 120  # seconds until the cluster must be whole again

on = functools.partial(nodes.on, timeout=90)


def stop_database(name):
    """Stop Patroni and PostgreSQL on a node. Where that takes too long, say what they did meanwhile."""
    try:
        on(name, "systemctl", "stop", "patroni")
    except subprocess.TimeoutExpired as late:
        said = on(name, "journalctl", "--unit=patroni", "--no-pager", "--output=cat", "--lines=40", check=False)
        left = on(name, "ps", "-u", "postgres", "-o", "pid,stat,etimes,wchan:20,args", check=False)
        raise AssertionError(f"patroni on {name} did not stop within {late.timeout} s.\n{said}\n{left}") from None


WHOLE = []  # whether the test before has left the cluster whole, which need not be asked again


@pytest.fixture(name="ask")
def fixture_ask(tmp_path):
    """Ask for the verdict, with further arguments if there are any -> (exit code, verdict)."""

    def ask(*arguments):
        path = tmp_path / f"verdict{''.join(arguments)}.json"
        path.unlink(missing_ok=True)
        done = check_health("-e", f"check_health_json={path}", *arguments, timeout=180)
        assert path.exists(), done.stdout[-3000:] + done.stderr[-1000:]
        return done.returncode, json.loads(path.read_text(encoding="utf-8"))

    if not WHOLE:
        code, verdict = ask()
        assert code == 0, verdict["problems"]
    WHOLE.clear()
    yield ask
    wait_for_value(
        ask, lambda answer: answer[0] == 0, HEALED, lambda answer: "\n".join(answer[1]["problems"]), interval=0
    )
    WHOLE.append(True)


def test_a_node_that_hangs(ask):
    """Its sshd is stopped, with the connections that are kept for the next question: new ones are accepted by the kernel, and nothing is ever said."""
    on("ops1", "pkill", "-STOP", "^sshd")
    try:
        # One after the other, for together they keep a small machine so busy that nodes answer late.
        code, verdict = ask()
        spared, _verdict = ask("-e", "check_health_may_lose=ops1")
        refused, _verdict = ask("-e", "check_health_may_lose=lb1")
    finally:
        on("ops1", "pkill", "-CONT", "^sshd")
    assert code != 0 and refused != 0 and spared == 0, "\n".join(verdict["problems"])
    assert verdict["strength"] == "degraded" and verdict["can_lose"] == ["ops1"], "\n".join(verdict["problems"])
    assert any(sentence.startswith("ops1 gave no report") for sentence in verdict["problems"])


def test_an_address_that_is_held_twice(ask):
    vip, holder = json.loads(on("lb1", "/usr/local/lib/ha-mail/vrrp-addresses", "status"))[0]["address"], "lb1"
    interface = json.loads(on("lb2", "ip", "-json", "route", "get", vip))[0]["dev"]
    on("lb2", "ip", "address", "add", f"{vip}/32", "dev", interface)
    try:
        code, verdict = ask()
    finally:
        on("lb2", "ip", "address", "del", f"{vip}/32", "dev", interface)
        on(holder, "systemctl", "reload", "keepalived")  # neighbours may have learnt the wrong one
    assert code != 0 and verdict["strength"] == "down" and verdict["can_lose"] == []
    assert verdict["holders"]["vip1"] is None
    assert any("has 2 VRRP masters: lb1, lb2 say that they hold it" in sentence for sentence in verdict["problems"])


def test_no_leader(ask):
    try:
        for name in DATABASES:
            stop_database(name)
        stopped_at = time.monotonic()
        code, verdict = ask()
        # After 31 s, Dovecot's auth workers wait 125 s before they reconnect.
        time.sleep(max(0, stopped_at + 40 - time.monotonic()))
    finally:
        for name in DATABASES:
            on(name, "systemctl", "start", "patroni")
    assert code != 0 and verdict["strength"] == "down" and verdict["can_lose"] == []
    assert "databases that take writes: none, expected exactly one." in verdict["problems"]
    probe = ("/usr/local/lib/ha-mail/dovecot-health-probe", "10100")
    wait_for(
        lambda: all(on(name, *probe, check=False).strip() == "PONG" for name in DATABASES),
        45,
        "Dovecot has not reconnected to the directory",
    )
