"""The decisions behind the cluster lock."""

import os
import random
import subprocess

import pytest

from ansible_collections.mail.ha.plugins.module_utils._operations import lease
from ansible_collections.mail.ha.plugins.modules import cluster_lock
from ansible_collections.mail.ha.plugins.plugin_utils._operations import process

SECONDS = 600
OWNER = {"user": "anna", "location": "AWX job 17", "operation": "upgrade.yml", "since": "03:00"}


def request(state, run, **options):
    return {"state": state, "id": run, "owner": OWNER, "seconds": SECONDS, "force": False, "replaces": None, **options}


class Simulation:
    """Runs whose requests interleave, on nodes with unrelated clocks that reboot and miss requests."""

    def __init__(self, seed):
        self.random = random.Random(seed)
        self.nodes = [f"db{number}" for number in range(self.random.choice([1, 3, 5]))]
        self.booted = {node: -self.random.randrange(10**6) for node in self.nodes}
        self.leases = dict.fromkeys(self.nodes)
        self.now = 0
        self.valid_until = {}
        self.winners = []

    def ask(self, state, run, nodes):
        answers = []
        for node in nodes:
            yield
            answer = {"status": "unavailable", "msg": "down"}
            if self.random.random() > 0.2:
                clock = lease.Clock(str(self.booted[node]), self.now - self.booted[node], self.now)
                self.leases[node], answer = lease.apply(self.leases[node], request(state, run), clock)
            answers.append({**answer, "node": node, "id": run})
        return answers

    def run(self, name):
        held = {}
        for _checkpoint in range(4):
            began, winners = self.now, list(self.winners)
            answers = yield from self.ask("renewed" if held else "acquired", name, held.get("nodes", self.nodes))
            verdict = lease.verdict(answers, self.nodes, held)
            held = verdict["lock"]
            if verdict["error"]:
                break
            assert name not in winners[:-1], "it continues although another run had the lock meanwhile"
            self.valid_until[name] = began + SECONDS
            if name not in winners and self.now < began + SECONDS:
                self.winners.append(name)
        if self.random.random() < 0.7:  # otherwise it is killed
            self.valid_until.pop(name, None)
            yield from self.ask("released", name, held["nodes"])


def test_two_runs_never_hold_the_lock_together():
    for seed in range(30):
        world, runs = Simulation(seed), {}
        for step in range(1500):
            world.now += SECONDS if world.random.random() < 0.02 else 1
            if world.random.random() < 0.02:
                world.booted[world.random.choice(world.nodes)] = world.now
            slot = world.random.randrange(3)
            if next(runs.setdefault(slot, world.run(f"run{step}")), "ended"):
                del runs[slot]
            assert sum(until > world.now for until in world.valid_until.values()) <= 1, seed
        assert len(world.winners) > 1, seed


@pytest.mark.parametrize(
    "now, options, status",
    [
        (("boot", 1599, 10**6), {}, "refused"),
        (("boot", 1600, 0), {}, "held"),
        (("next boot", 599, 0), {}, "refused"),
        (("next boot", 600, 0), {}, "held"),
        (("next boot", 5, 5599), {}, "refused"),
        (("next boot", 5, 5600), {}, "held"),
        (("boot", 1001, 0), {"force": True}, "held"),
        (("boot", 1001, 0), {"replaces": "first"}, "held"),
        (("boot", 1001, 0), {"replaces": "third"}, "refused"),
    ],
)
def test_when_a_lease_is_replaced(now, options, status):
    first = lease.apply(None, request("acquired", "first"), lease.Clock("boot", 1000, 5000))[0]
    assert lease.apply(first, request("acquired", "second", **options), lease.Clock(*now))[1]["status"] == status
    for state in ("renewed", "released"):
        assert lease.apply(first, request(state, "second", **options), lease.Clock(*now))[0] == first


def test_only_force_replaces_a_damaged_file(tmp_path):
    path = tmp_path / "lease.json"
    path.write_text("{")
    with pytest.raises(ValueError):
        cluster_lock.update(path, request("acquired", "run"), check_mode=False)
    assert cluster_lock.update(path, request("acquired", "run", force=True), check_mode=False)["status"] == "held"


def test_a_process_has_ended_only_with_evidence():
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE) as child:
        run = process.identify(child.pid)
        assert not process.has_ended(run)
        assert process.has_ended({**run, "started": "an earlier process with this number"})
        child.kill()
        os.waitid(os.P_PID, child.pid, os.WEXITED | os.WNOWAIT)
        assert process.has_ended(run), "a zombie"
    assert process.has_ended(run)
    assert not process.has_ended({**run, "machine": "another"})
