"""The game, with local shells for nodes and files for faults. tests/e2e/test_game_day_played.py uses a lab."""

import dataclasses
import json
import os
import signal
import subprocess
import time

import pytest

from lab.game_day import __main__ as command_line
from lab.game_day import faults, game, score, traffic
from lab.game_day.cluster import Cluster
from lab.game_day.injector import exclusive
from lab.game_day.scenarios import NUMBERS, Scenario, scenarios
from tests.torture.lab import LabError, run

MESSAGES = {"sent": 9, "accepted": 8, "lost": 0, "wrongly_refused": 0}
FAULT = faults.Fault(["lb1"], "the secret", "touch broken", "test -e broken", "rm -f broken")


class LocalNode:
    pid = 1

    def __init__(self, directory):
        self.directory = directory

    def run(self, *command):
        if command[0] == "sh":
            return run("env", "-C", str(self.directory), *command).stdout
        page = {
            "received": time.time(),
            "status": "firing",
            "labels": {"alertname": "ServiceDown", "severity": "page"},
            "annotations": {"summary": "It is down."},
        }
        others = [{"received": 1}, {"status": "resolved"}, {"labels": {"alertname": "NodeDown", "severity": "ticket"}}]
        return "".join(json.dumps(page | change) + "\n" for change in [*others, {}]) + '{"rece'

    def start(self, *_):
        return ""

    inspect = failure_of = start


class LocalCluster(Cluster):
    def __init__(self, directory):
        self.name, self.state, self.broken, self.outside = "unit", directory, directory / "broken", LocalNode(directory)
        self.nodes, self.mailservers = {"lb1": self.outside}, []
        self.seats = {"seat01": ["mail1", "mail2"], "seat02": ["mail2", "mail3"]}
        self._members = {f"lb{n}": {"groups": ["loadbalancers"]} for n in (1, 2)}
        self._members |= {f"mail{n}": {"groups": ["mailservers"]} for n in (1, 2, 3)}
        self.screen = ""

    def verdict(self):
        return self.screen


@pytest.fixture(name="cluster")
def fixture_cluster(tmp_path):
    return LocalCluster(tmp_path)


@pytest.fixture(name="play")
def fixture_play(cluster, monkeypatch, capsys):
    """Plays with moves, which are lines to type or functions to call. The input ends after the last one."""
    monkeypatch.setattr(command_line, "Cluster", lambda: cluster)
    monkeypatch.setattr(traffic, "start", lambda _: None)
    monkeypatch.setattr(traffic, "exists", lambda _: False)
    monkeypatch.setattr(traffic, "finish", lambda _: MESSAGES)
    monkeypatch.setattr(game, "READY_SECONDS", 0)
    monkeypatch.setattr(game, "CHECK_SECONDS", 0)

    def play(*moves, fault=FAULT):
        remaining = iter(moves)

        def answer(_prompt):
            for move in remaining:
                if isinstance(move, str):
                    return move
                move()
            raise EOFError

        monkeypatch.setattr("builtins.input", answer)
        monkeypatch.setattr(command_line, "scenarios", lambda *_: {1: Scenario([fault], ["Look.", "Act."])})
        return command_line.main(["--scenario=1", "--seed=7"]), "".join(capsys.readouterr())

    return play


def test_only_the_page_is_shown_until_the_player_has_won(cluster, play):
    code, text = play("", "what?", "done", cluster.broken.unlink, "done")
    before, after = text.split("Repaired.")
    assert before.count(" PAGE ") == 1 and "ServiceDown: It is down." in before and "Not yet" in before
    assert "the secret" not in before and "the secret" in after
    assert code == 0 and "Score: 100 of 100" in after and "SCENARIO=1 SEED=7" in after


def test_each_hint_costs_once(cluster, play):
    assert "Score: 80 of" in play("", "hint", "hint", "hint", cluster.broken.unlink, "done")[1]


def test_a_repair_that_leaves_the_lab_degraded_does_not_win(cluster, play):
    def screen(text):
        return lambda: setattr(cluster, "screen", text)

    text = play("", cluster.broken.unlink, screen("DEGRADED"), "done", screen(""), "give up")[1]
    assert "Not yet:\nDEGRADED" in text and "Score: 0 of" in text


@pytest.mark.parametrize(("moves", "code"), [(["", "give up"], 0), ([], 130), ([""], 130)])
def test_giving_up_and_the_end_of_input_restore_the_lab(cluster, play, moves, code):
    assert play(*moves)[0] == code
    assert os.listdir(cluster.state) == ["lock"]


def test_ctrl_c_waits_for_the_injection_and_then_undoes_it(cluster, play):
    slow = dataclasses.replace(FAULT, inject=f"kill -{signal.SIGINT:d} {os.getpid()}; sleep 0.5; touch broken ended")
    assert play("", "give up", fault=slow)[0] == 130
    assert sorted(os.listdir(cluster.state)) == ["ended", "lock"]


def test_an_injection_that_fails_halfway_is_undone(cluster, play):
    assert play(fault=dataclasses.replace(FAULT, inject="touch broken; false"))[0] == 1
    assert not cluster.broken.exists()


@pytest.mark.parametrize(
    ("method", "answer", "message"),
    [
        ("verdict", "DEGRADED", "DEGRADED"),
        ("open_pages", [{"alertname": "DiskFull"}], "Open pages: DiskFull"),
        ("silences", ["abc"], "minutes=0"),
    ],
)
def test_a_lab_that_is_not_ready_is_refused(cluster, play, method, answer, message):
    setattr(cluster, method, lambda: answer)
    code, text = play(fault=dataclasses.replace(FAULT, undo=":"))
    assert code == 1 and message in text and not cluster.broken.exists()


def test_a_running_game_is_left_alone_and_a_killed_one_is_repaired(cluster, play):
    with exclusive(cluster) as injector:
        injector.inject(FAULT)
        assert "is running" in play()[1] and cluster.broken.exists()
    assert "only repairs" in play()[1] and not cluster.broken.exists()
    assert " PAGE " in play()[1]


def test_an_undo_that_fails_stops_no_other_and_stays_recorded(cluster):
    stuck = faults.Fault(["lb1"], "stuck", present="true", undo="false")
    with exclusive(cluster) as injector:
        injector.inject(FAULT)
        injector.inject(stuck)
        with pytest.raises(LabError, match="lb1: stuck"):
            injector.restore()
    with exclusive(cluster) as injector:
        assert injector.faults == [stuck] and not cluster.broken.exists()


@pytest.mark.usefixtures("play")
@pytest.mark.parametrize("value", ["0", "11", "easy"])
def test_an_unknown_scenario_is_refused(monkeypatch, value):
    monkeypatch.setenv("SCENARIO", value)
    with pytest.raises(SystemExit, match="2"):
        command_line.main([])


@pytest.mark.parametrize(
    ("result", "messages", "points"),
    [
        (score.Result(45, 90, 270), {}, 100),
        (score.Result(45, 195, 200), {}, 90),
        (score.Result(45, 60, 1050), {}, 75),
        (score.Result(45, 60, 70), {"lost": 1}, 70),
        (score.Result(45, 60, 70), {"wrongly_refused": 1}, 70),
        (score.Result(45, 60, 70), {"misdelivered": 1}, 70),
        (score.Result(45, 900, 9000), {}, 30),
        (score.Result(45, 900, 9000, hints=3), {"lost": 1}, 0),
    ],
)
def test_score(result, messages, points):
    assert score.report(result, MESSAGES | messages).endswith(f"Score: {points} of 100")


def test_the_scenarios_follow_the_seed_and_are_valid_shell(cluster):
    found = scenarios(cluster, 1)
    assert list(found) == list(NUMBERS) and [len(each.causes) for each in found.values()] == [1] * 8 + [2] * 2
    assert found == scenarios(cluster, 1) != scenarios(cluster, 5)
    for fault in (fault for scenario in found.values() for fault in scenario.causes):
        run("sh", "-n", stdin="\n".join([fault.inject, fault.present, fault.undo]))


def shell(script):
    stand_ins = "systemctl() { :; }; mount() { :; }; umount() { exit 9; }; mkfs.ext4() { :; }\n"
    return subprocess.run(["bash", "-ec", stand_ins + script], capture_output=True, text=True, check=False)


def test_a_configuration_is_restored_whatever_the_player_wrote(tmp_path, monkeypatch):
    monkeypatch.setattr(faults, "STATE", tmp_path / "state")
    file = tmp_path / "main.cf"
    file.write_text("right.key, right.crt\n")
    fault = faults.misconfigured([], "unit", str(file), "right", "wrong")
    assert [shell(step).returncode for step in (fault.undo, fault.present, fault.inject, fault.present)] == [0, 1, 0, 0]
    assert file.read_text() == "wrong.key, wrong.crt\n"
    file.write_text("worse")
    assert shell(fault.undo).returncode == 0 and file.read_text() == "right.key, right.crt\n"


def test_a_disk_that_is_not_the_image_is_neither_filled_nor_unmounted(tmp_path, monkeypatch):
    monkeypatch.setattr(faults, "STATE", tmp_path)
    monkeypatch.setattr(faults, "PACKAGE_CACHE", tmp_path)
    fault = faults.package_cache_full([])
    assert "it was not filled" in shell(fault.inject).stdout
    assert shell(fault.undo).returncode == 0 and not os.listdir(tmp_path)
