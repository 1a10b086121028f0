"""A scripted player plays each scenario of `make game-day` with its own commands; select one with `-k scenario_07`.

Runs on the control host of a healthy default lab (LAB).
"""

import os
import re
import select
import signal
import subprocess
import sys
import time

import pytest

from lab.game_day import game, traffic
from lab.game_day.cluster import RECOVERY_SECONDS, Cluster
from lab.game_day.injector import exclusive
from lab.game_day.scenarios import NUMBERS
from tests.support import ROOT

SILENCE_SECONDS = 600
POWER_ON = "power on"
# One step for each cause, as the last hint describes it.
REPAIRS = {
    1: [("loadbalancers", "systemctl start haproxy")],
    2: [("mailservers", "systemctl start dovecot")],
    3: [("loadbalancers", "systemctl unmask keepalived; systemctl start keepalived")],
    4: [("mailservers", "/usr/local/lib/ha-mail/maintenance exit")],
    5: [("mailservers", "systemctl kill --signal=KILL postfix; systemctl restart postfix")],
    6: [("mailservers", "sed -i s,/run/queue,/run/ha-mail-queue, /etc/postfix/main.cf; systemctl reload postfix")],
    7: [("mailservers", "sed -i /chain_files/s/node/service/g /etc/postfix/main.cf; systemctl reload postfix")],
    8: [("loadbalancers", "nft delete table inet hardening")],
    9: [
        ("loadbalancers", "sed -i s/tpclog/tcplog/ /etc/haproxy/haproxy.cfg; systemctl start haproxy"),
        ("loadbalancers", POWER_ON),
    ],
    10: [
        ("mailservers", "systemctl reload ha-mail-host-firewall"),
        ("mailservers", "chmod 660 /run/dovecot/lmtp-postfix && chmod 700 /run/ha-mail-lmtp && postqueue -f"),
    ],
}


class Terminal:
    def __init__(self, scenario):
        self.process = subprocess.Popen(
            [sys.executable, "-u", "-m", "lab.game_day", f"--scenario={scenario}", "--seed=1"],
            cwd=ROOT,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            bufsize=0,
        )

    def read(self):
        """The output up to the next prompt, or to the end."""
        text = ""
        while not text.endswith("> "):
            assert select.select([self.process.stdout], [], [], SILENCE_SECONDS)[0], f"the game hangs after: {text}"
            if not (more := os.read(self.process.stdout.fileno(), 65536).decode(errors="replace")):
                break
            print(more, end="", flush=True)
            text += more
        return text

    def type(self, line):
        print(line)
        self.process.stdin.write(f"{line}\n".encode())
        return self.read()


@pytest.fixture(name="cluster")
def fixture_cluster():
    cluster = Cluster()
    cluster.require_ready(RECOVERY_SECONDS)
    return cluster


@pytest.fixture(name="start")
def fixture_start(cluster):
    terminals = []

    def start(scenario):
        terminals.append(Terminal(scenario))
        return terminals[-1]

    yield start
    for terminal in terminals:
        with terminal.process:
            terminal.process.kill()
    with exclusive(cluster) as injector:
        if injector.unfinished or traffic.exists(cluster):
            cluster.refresh()
            try:
                print(cluster.verdict())
            finally:
                game.clean_up(cluster, injector)
            pytest.fail("the game did not restore the lab")


@pytest.mark.parametrize("number", NUMBERS, ids="scenario_{:02}".format)
def test_a_player_wins(cluster, start, number):
    terminal = start(number)
    assert " PAGE " in terminal.read()
    terminal.type("")
    assert "Hint 1 of 3" in terminal.type("hint")
    cluster.refresh()
    for group, command in REPAIRS[number]:
        assert "a cause is still there" in terminal.type("done")
        for node in map(cluster.nodes.get, cluster.group(group)):
            if command == POWER_ON:
                node.start()
            elif node.pid:
                node.run("sh", "-c", command)
    sheet = terminal.type("done")
    assert re.search(r"Messages lost: 0 \(\d+ sent, [1-9]\d* accepted", sheet)
    assert int(re.search(r"paged after (\d+) s", sheet)[1]) <= 120
    assert 85 <= int(re.search(r"Score: (\d+)", sheet)[1]) <= 90
    assert terminal.process.wait(10) == 0


def test_the_next_run_restores_the_lab_after_a_kill(cluster, start):
    terminal = start(9)
    assert " PAGE " in terminal.read()
    assert "is running on lab" in start(1).read()
    cluster.run_playbook("acknowledge")
    assert cluster.silences()
    terminal.process.kill()
    terminal.process.wait()
    assert "The lab is healthy." in start(1).read()
    cluster.refresh()
    cluster.require_ready(60)


def test_ctrl_c_restores_the_lab(start):
    terminal = start(10)
    assert " PAGE " in terminal.read()
    # Python's input() misses a signal that arrives between its prompt and its read. No person is that quick.
    time.sleep(1)
    terminal.process.send_signal(signal.SIGINT)
    assert "The lab is healthy." in terminal.read()
    assert terminal.process.wait(10) == 130
