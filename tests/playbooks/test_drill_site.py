"""drill-site.yml against a simulated pair: its own playbooks are real, and those that it calls are stand-ins."""

from __future__ import annotations

import json
import os
import sys

import pytest
import yaml

from tests.support import ROOT, playbooks
from tests.support.ansible_settings import isolated
from tests.support.playbook_cases import Case, Outcome, run_cases

NODES = {"site_a": ["mail1", "mail2"], "site_b": ["far1"]}
ADDRESSES = {"site_a": ["192.0.2.1"], "site_b": ["192.0.2.2"]}
# The nodes' status command, the power, the line, the ledger and the other playbooks. Its state is in pair.json.
PAIR = '''
import fcntl, json, pathlib, sys, time
here = pathlib.Path(__file__).parent
lock = open(here / "pair.lock", "w")
fcntl.flock(lock, fcntl.LOCK_EX)
pair = json.loads((here / "pair.json").read_text())
command, *words = sys.argv[1:]
if command == "playbook":
    given, inventory = json.loads(words[-1]), next(word for word in words if word.startswith("--inventory="))
    command = pathlib.Path(words[-3]).stem
    words = [pathlib.Path(inventory).stem, given.get("to") or given.get("site", "-"), given.get("confirm", "-")]
if command == "status" and pair.get("silent"):
    (here / "pair.json").write_text(json.dumps(pair | {"silent": pair["silent"] - 1}))
    sys.exit("the daemon does not answer")
if command == "status":
    mode = "active" if words[0] == pair["active"] else "passive" if pair["standby"] else pair["old_mode"]
    status = {key: pair[key] for key in ("active", "epoch", "standby", "quorum")}
    print(json.dumps(status | {"mode": mode, "directory": {"lag_seconds": 0.5}, "mailbox_lag_seconds": pair["lag"]}))
    sys.exit()
if command == "verify":
    words = [words[words.index("--addresses") + 1]] + ["count"] * ("--before" in words)
    print(json.dumps({"count": {"accepted": 9, "missing": 0, "seconds": 0}} if "count" in words else {}))
pair["calls"].append(" ".join([command, *words[:2]]))
if pair["calls"][-1] != pair["failing"]:
    if command == "switch-site":
        pair.update(active=words[1], epoch=pair["epoch"] + 1, standby=words[2] == "-")
    elif command == "rejoin-site":
        pair["standby"] = True
    elif command == "off" and pair["quorum"] and pair["standby"]:
        pair.update(active={"site_a": "site_b", "site_b": "site_a"}[pair["active"]], epoch=2, standby=False)
    elif command == "ledger-report":
        gaps = {"192.0.2.1": 1, "192.0.2.2": 30}
        service = {"resolution": 1, "longest_gap": {"seconds": pair["gap"]}, "outages": [], "longest_gap_at": gaps}
        report = {
            "verdict": {"ok": True}, "prober": {"starts": [0], "finished": True}, "messages": {"lost": 0, "duplicated": 0},
            "sites": {"services": dict.fromkeys(["imap", "smtp", "submission"], service), "dns": None},
        }
        pathlib.Path(given["__ledger_results"]).mkdir()
        pathlib.Path(given["__ledger_results"], "report.json").write_text(json.dumps(report))
(here / "pair.json").write_text(json.dumps(pair))
sys.exit("it broke" if pair["calls"][-1] == pair["failing"] else 0)
'''
BEFORE = ["check-health site_a -", "check-health site_b -", "ledger-start site_a -", "verify 192.0.2.1"]
AFTER = ["ledger-stop site_a -", "ledger-report site_a -"]


class Pair:
    """Two inventories whose hosts are all this machine."""

    def __init__(self, directory):
        self.directory = directory
        self.program = f"{sys.executable} {directory}/pair.py"
        (directory / "pair.py").write_text(PAIR)
        self.state = {"active": "site_a", "epoch": 1, "standby": True, "quorum": None, "old_mode": "closed"}
        self.state |= {"gap": 40, "lag": 2, "failing": "", "calls": []}
        self.variables = {
            "ansible_connection": "local",
            "ansible_python_interpreter": sys.executable,
            "mail_drills_allowed": True,
            "mail_monitoring": True,
            "mail_service_name": "mail.example.org",
            "mail_sites": [
                {"name": name, "inventory": f"{directory}/{name}.yml", "client_addresses": ADDRESSES[name]}
                for name in NODES
            ],
            "mail_power_commands": {key: f"{self.program} {key} {{{{ inventory_hostname }}}}" for key in ("on", "off")},
            "mail_state_dir": f"{directory}/state",
            "__site_program": f"{self.program} status {{{{ __site.name }}}}",
            "__ledger_command": self.program,
            "__ledger_program": str(directory),
            "__lock_dir": f"{directory}/lock-{{{{ __site.name }}}}",
            "__lock_nodes": ["localhost"],
            "__release_path": f"{directory}/release",
            "__publish_directory": f"{directory}/{{{{ __site.name }}}}",
            "__drill_pause": 0,
        }
        (directory / "release").write_text('{"version": "1.0.0", "format": 1}')
        self.systemctl("")
        copies = directory / "playbooks"
        copies.mkdir()
        for name in ("group_vars", "host_vars", "tasks"):
            (copies / name).symlink_to(ROOT / "playbooks" / name)
        for name in ("drill-site.yml", "drill-site-part.yml", "check-limit.yml"):
            (copies / name).write_text((ROOT / "playbooks" / name).read_text())
        (directory / "ansible-playbook").write_text(
            f'#!/bin/sh\ncase "$*" in */drill-site-part.yml*) exec {playbooks.PROGRAM} "$@" ;; esac\n'
            f'exec {self.program} playbook "$@"\n'
        )
        (directory / "ansible-playbook").chmod(0o755)
        for name in NODES:
            (directory / name).mkdir()

    def systemctl(self, output):
        (self.directory / "systemctl").write_text(f"#!/bin/sh\necho '{output}'\n")
        (self.directory / "systemctl").chmod(0o755)

    def witness(self):
        self.variables["mail_witness"] = {"name": "witness1", "address": "192.0.2.9"}
        self.state["quorum"] = True

    def save_state(self):
        (self.directory / "pair.json").write_text(json.dumps(self.state))

    def cases(self, cases, inventory="site_a"):
        """Run cases with the plays of a real playbook, in one process."""

        def run(plays):
            (self.directory / "playbooks/cases.yml").write_text(yaml.safe_dump(plays, sort_keys=False))
            return self.drill(inventory, "cases.yml")

        return run_cases(run, cases)

    def drill(self, inventory="site_a", playbook="drill-site.yml", **variables):
        """The exit code, and the output on one line."""
        self.save_state()
        for name, nodes in NODES.items():
            groups = {group: {"hosts": dict.fromkeys(nodes)} for group in (name, "mailservers", "databases")}
            groups["monitors"] = {"hosts": {nodes[0]: None}}
            everything = {"vars": self.variables, "hosts": {"outside": None}, "children": groups}
            (self.directory / f"{name}.yml").write_text(yaml.safe_dump({"all": everything}))
        result = playbooks.run(
            "-i",
            f"{inventory}.yml",
            f"playbooks/{playbook}",
            variables=variables,
            check=False,
            timeout=3600,
            cwd=self.directory,
            env=isolated(PATH=f"{self.directory}:{playbooks.PROGRAM.parent}:{os.environ['PATH']}"),
        )
        (self.directory / "output").write_text(result.output)
        self.state = json.loads((self.directory / "pair.json").read_text())
        return Outcome.of(result)

    @property
    def calls(self):
        """Without the hosts of power commands, which run in any order."""
        return [call.split()[0] if call.startswith(("on ", "off ")) else call for call in self.state["calls"]]

    def report(self):
        (path,) = self.directory.glob("state/drills/*/report.json")
        return json.loads(path.read_text())

    def published(self):
        """The value of ha_mail_site_drill_passed at each site that has one."""
        return [path.read_text().split()[-1] for path in self.directory.glob("site_?/ha-mail-site-drill.prom")]


def play_of(playbook, name):
    return next(play for play in yaml.safe_load((ROOT / "playbooks" / playbook).read_text()) if play["name"] == name)


@pytest.fixture(name="pair")
def fixture_pair(tmp_path):
    return Pair(tmp_path)


def test_a_planned_switch_and_back(pair):
    code, output = pair.drill()
    assert code == 0, output
    there = ["switch-site site_b site_b", "verify 192.0.2.2 count"]
    assert pair.calls == [*BEFORE, *there, "switch-site site_a site_a", "verify 192.0.2.1", *AFTER]
    report = pair.report()
    assert (report["passed"], report["releases"]) == (True, ["1.0.0"])
    assert report["lag_seconds"] == {"directory": 0.5, "mailboxes": 2}
    assert "epoch 3, site_a is active, mode passive" in [event["state"] for event in report["timeline"]]
    assert pair.published() == ["1", "1"]
    assert not list(pair.directory.glob("lock-*/lease.json"))


def test_a_power_loss_without_a_witness_from_the_other_inventory(pair):
    code, output = pair.drill("site_b", drill_fault="site-powered-off", drill_return=False)
    assert code == 0, output
    assert pair.calls[4:] == [
        *["off", "off", "switch-site site_b site_b", "verify 192.0.2.2 count", "on", "on"],
        *["rejoin-site site_b site_a", "check-health site_a -", "verify 192.0.2.2"],
        *["ledger-stop site_b -", "ledger-report site_b -"],
    ]
    assert {"off mail1", "off mail2"} <= set(pair.state["calls"]) and pair.state["active"] == "site_b"


def test_an_old_site_that_opens_after_a_takeover_is_not_rejoined(pair):
    pair.witness()
    pair.state["old_mode"] = "active"
    code, output = pair.drill(drill_fault="site-powered-off")
    assert code == 2 and "Found the modes active at the old site, expected only closed" in output, output
    assert pair.calls == [*BEFORE, "off", "off", "verify 192.0.2.2 count", "on", "on", *AFTER]
    assert not pair.report()["passed"] and pair.published() == ["0", "0"]


def test_the_power_returns_after_a_failed_switch(pair):
    pair.state["failing"] = "switch-site site_b site_b"
    code, output = pair.drill(drill_fault="site-powered-off")
    assert code == 2 and "mail.ha.rejoin_site" in output.partition("Fail if the verdict does")[2], output
    assert pair.calls == [*BEFORE, "off", "off", "switch-site site_b site_b", "on", "on", *AFTER]
    assert "it broke" in pair.report()["problems"][0]


def test_a_line_cut(pair):
    commands = {key: f"{pair.program} {key}" for key in ("cut", "restore")}
    code, output = pair.drill(drill_fault="line-cut", drill_line_commands=commands, drill_hold=1)
    assert code == 0, output
    assert pair.calls == [*BEFORE, "cut", "restore", "verify 192.0.2.1", *AFTER]


def test_nothing_is_broken_while_the_standby_lags(pair):
    pair.state["lag"] = 3600
    code, output = pair.drill(drill_fault="site-powered-off", drill_deadline=2)
    assert code == 2 and "This drill broke nothing." in output and "Found the standby's lag" in output, output
    assert pair.calls == [*BEFORE, *AFTER]


@pytest.fixture(name="waits", scope="module")
def fixture_waits(tmp_path_factory):
    """The part `await`. Each case asks the status command of a pair of its own."""
    passive = {"__drill_expect": {"mode": "passive"}, "__drill_seconds": 4}
    in_sync = {"__drill_expect": {"standby": True}, "__drill_seconds": 2}
    cases = {}
    for name, state, variables in (
        ("late", {"silent": 2}, passive),
        ("unknown lag", {"lag": None}, in_sync),
        ("silent", {"silent": 9}, passive),
    ):
        pair = Pair(tmp_path_factory.mktemp("pair"))
        pair.state |= state
        pair.save_state()
        own = {"__site_program": pair.variables["__site_program"], "__drill_output": f"{pair.directory}/x"}
        cases[name] = Case(
            [play_of("drill-site-part.yml", "Act on the site")], {"drill_part": "await", **variables, **own}
        )
    return Pair(tmp_path_factory.mktemp("pair")).cases(cases, "site_b")


@pytest.mark.parametrize("case, code", [("late", 0), ("silent", 2)])
def test_a_site_is_awaited_until_the_deadline(waits, case, code):
    found, output = waits[case]
    assert found == code and ("Found no status (the daemon does not answer)" in output) == bool(code), output


def test_an_unknown_lag_fails_the_wait_like_a_long_one(waits):
    code, output = waits["unknown lag"]
    assert code == 2 and "Found the standby's lag" in output, output


def test_a_repeat_after_a_kill_says_how_to_restore_the_pair(pair):
    pair.state.update(active="site_b", standby=False)
    pair.systemctl("{ argv[]=python3 -m ledger run --dir /var/lib/ha-mail-ledger/killed-one ; ignore_errors=no }")
    code, output = pair.drill()
    assert code == 2 and 'expected {"standby": true}' in output.replace("\\", ""), output
    assert "This drill broke nothing." in output and "mail.ha.ledger_stop -e ledger_name=killed-one" in output
    assert not pair.calls and not pair.published()
    assert pair.drill(playbook="drill-site-part.yml", drill_part="power-on")[0] == 0
    assert pair.drill(playbook="drill-site-part.yml", drill_part="power-off")[0] == 2
    assert pair.calls == ["on", "on"]


REFUSALS = {
    "This site does not allow drills": {"mail_drills_allowed": False},
    "Found no mail_sites": {"mail_sites": []},
    "line-cut needs drill_line_commands": {"drill_fault": "line-cut"},
    "line-cut needs": {"drill_fault": "line-cut", "drill_line_commands": {"cut": "true", "restore": None}},
    "drill_fault: found 'flood', expected one of planned-switch,": {"drill_fault": "flood"},
}


@pytest.fixture(name="refused", scope="module")
def fixture_refused(tmp_path_factory):
    pair = Pair(tmp_path_factory.mktemp("pair"))
    play = play_of("drill-site.yml", "Drill the two sites")
    return pair, pair.cases({sentence: Case([play], variables) for sentence, variables in REFUSALS.items()})


@pytest.mark.parametrize("sentence", REFUSALS)
def test_refusals(refused, sentence):
    pair, outcomes = refused
    code, output = outcomes[sentence]
    assert code == 2 and sentence in output, output
    assert not pair.calls and not pair.published()


def test_the_inspection_names_every_obstacle_to_a_power_loss(pair):
    code, output = pair.drill(drill_fault="site-powered-off", mail_power_commands={"off": "true"}, ledger_from="mail2")
    assert code == 2 and "off and on for mail1, mail2" in output and "mail2 would lose its power too" in output, output
    assert not pair.calls and not pair.published()
