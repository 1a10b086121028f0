"""ha_mail.daemon, in real processes where the process is concerned."""

import subprocess
import sys
import threading
import types

import pytest

from ha_mail import daemon

PRELUDE = "import os, signal, sys, threading, time\nfrom ha_mail import daemon\n"


def run(code):
    return subprocess.run(
        [sys.executable, "-c", PRELUDE + code], capture_output=True, text=True, timeout=20, check=False
    )


@pytest.fixture(name="host")
def fixture_host(monkeypatch):
    host = types.SimpleNamespace(now=0.0, messages=[])
    monkeypatch.delenv("WATCHDOG_USEC", raising=False)
    monkeypatch.setattr(daemon, "time", types.SimpleNamespace(monotonic=lambda: host.now))
    monkeypatch.setattr(daemon.systemd, "notify", lambda state: host.messages.append((host.now, state)))
    return host


@pytest.mark.parametrize(("microseconds", "times"), [("20000000", [0, 2, 4]), (None, [0])])
def test_systemd_is_told_at_once_and_then_rarely(host, monkeypatch, microseconds, times):
    if microseconds:
        monkeypatch.setenv("WATCHDOG_USEC", microseconds)
    watchdog = daemon.Watchdog()
    for tick in range(20):
        host.now = tick / 4
        watchdog.feed()
    assert host.messages == [(time, "READY=1\nWATCHDOG=1") for time in times]


def test_a_daemon_is_ready_only_after_its_first_step(host):
    with pytest.raises(ZeroDivisionError):
        daemon.run(lambda: 1 / 0)
    assert not host.messages
    stopping, seen = threading.Event(), []

    def step():
        seen.append(len(host.messages))
        if len(seen) == 3:
            stopping.set()
        return 0

    daemon.run(step, stopping)
    assert seen == [0, 1, 1]


@pytest.mark.parametrize("before", ["", "sys.stdout.close()"], ids=["logged", "log is broken"])
def test_a_failing_thread_ends_the_process(before):
    done = run(f"{before}\ndaemon.spawn(int, 'x')\ntime.sleep(60)")
    assert done.returncode == 1
    assert before or ("<3>a thread failed" in done.stdout and "ValueError" in done.stderr)


def test_a_thread_may_end_and_does_not_keep_the_process():
    assert run("daemon.spawn(int, '1').join()\ndaemon.spawn(time.sleep, 60)").returncode == 0


def test_sigterm_lets_the_step_finish_and_ends_the_pause():
    done = run("""
def step():
    os.kill(os.getpid(), signal.SIGTERM)
    print("finished")
    return 60
daemon.run(step, daemon.stop_on_sigterm(threading.Event()))""")
    assert (done.returncode, done.stdout) == (0, "finished\n")


def test_sigterm_inside_the_events_own_lock_is_no_deadlock():
    done = run("""
stopping = daemon.stop_on_sigterm(threading.Event())
with stopping._cond:  # as at the beginning and the end of wait()
    signal.raise_signal(signal.SIGTERM)
print(stopping.wait(10))""")
    assert done.stdout == "True\n"
