"""What monitoring may and may not block in rebuild-node.yml and remove-node.yml: their plays, on local hosts."""

import os
import sys

import pytest
import yaml

from tests.support import ROOT, playbooks
from tests.support.commands import one_line

PLAYBOOKS = ROOT / "playbooks"


def run(directory, playbook, steps, groups, child="true", **variables):
    """Run the numbered plays, without the tasks that lock or write to a node. Host "dead" cannot be reached."""
    plays = [play for play in yaml.safe_load((PLAYBOOKS / playbook).read_text()) if play["name"][0] in steps]
    for play in plays:
        play["tasks"] = [task for task in play["tasks"] if not {"new_machine", "lock"} & set(yaml.dump(task).split())]
    variables = {
        "ansible_connection": "local",
        "ansible_python_interpreter": sys.executable,
        "cluster_gate_nodes": {host: {"groups": groups[host], "address": "", "checks": ["node"]} for host in groups},
        "cluster_gate_addresses": [],
        "cluster_gate_checks": {},
        "cluster_gate_commands": [],
        "maintenance_exit_switched": [],
        "mail_state_dir": str(directory),
        "__monitored": True,
        "__replicated": False,
        "__site_root": str(directory),
        "__two_sites": False,
        "__only_machine": "",
        "__mailserver_order": [],
        "__rebuild_began": 0,
        "__rebuild_record": {"recoveries": []},
        "__rebuild_recovers": False,
        "__rebuild_remaining": [],
    } | variables
    inventory = {"all": {"vars": variables}}
    for host, names in groups.items():
        dead = {"ansible_connection": "ssh", "ansible_ssh_executable": str(directory / "ssh")}
        for name in names:
            inventory.setdefault(name, {"hosts": {}})["hosts"][host] = dead if host == "dead" else {}
    for name, text in {
        "hosts.yml": yaml.dump(inventory),
        "play.yml": yaml.dump(plays, sort_keys=False),
        "ansible.cfg": f"[defaults]\nroles_path={ROOT}/roles\ncollections_path={ROOT}/collections\n",
    }.items():
        (directory / name).write_text(text)
    for name, script in {"ssh": "exit 255", "ansible-playbook": child}.items():
        (directory / name).write_text(f"#!/bin/sh\n{script}\n")
        (directory / name).chmod(0o755)
    (directory / "tasks").symlink_to(PLAYBOOKS / "tasks")
    environment = {name: None for name in os.environ if name.startswith("ANSIBLE_")}
    environment["PATH"] = f"{directory}:{os.environ['PATH']}"
    done = playbooks.run(
        "-i",
        "hosts.yml",
        "play.yml",
        variables={"cluster_gate_patience": 0},
        cwd=directory,
        env=environment,
        check=False,
        timeout=None,
    )
    return done.returncode, one_line(done.output)


@pytest.mark.parametrize(
    ("groups", "expected"), [(["monitors"], "new is in sync"), (["monitors", "backups"], "cannot do without new")]
)
def test_a_dead_host_blocks_a_rebuild_unless_it_only_monitors(tmp_path, groups, expected):
    _, output = run(tmp_path, "rebuild-node.yml", "234567", {"new": ["monitors"], "dead": groups}, node="new")
    assert expected in output, output


@pytest.mark.parametrize(("failing", "in_service"), [(-3, False), (-2, True), (-1, False)])
def test_a_rebuilt_node_goes_into_service_if_only_monitoring_failed(tmp_path, failing, in_service):
    """The child has the stages of site.yml. On a new node, role node_monitor has a task in the first one too."""
    early = {"name": "node_monitor : Prepare", "debug": {}}
    stages = yaml.safe_load((PLAYBOOKS / "site.yml").read_text())
    plays = [{"name": stage["name"], "hosts": "all", "gather_facts": False, "tasks": [early]} for stage in stages]
    plays[failing]["tasks"].append({"fail": {"msg": "no such package"}})
    (tmp_path / "stages.yml").write_text(yaml.dump(plays))
    child = f"cd {tmp_path} && exec {sys.executable} -m ansible playbook -i hosts.yml --limit=new stages.yml"
    code, output = run(tmp_path, "rebuild-node.yml", "234567", {"new": ["monitors"]}, child, node="new")
    assert code == 2 and "failed, new: no such package" in output, output
    assert ("new is in sync" in output, "its monitoring is not set up" in output) == (in_service, in_service)


@pytest.mark.parametrize(("nodes", "refused"), [("a", False), ("a,b", True)])
def test_the_last_monitor_is_not_removed(tmp_path, nodes, refused):
    code, output = run(tmp_path, "remove-node.yml", "1", {"a": ["monitors"], "b": ["monitors"]}, node=nodes)
    assert (code != 0, "no monitor is left" in output) == (refused, refused), output


def test_a_monitor_is_not_removed_while_the_other_is_dead(tmp_path):
    monitors = {"a": ["monitors"], "dead": ["monitors"]}
    code, output = run(tmp_path, "remove-node.yml", "2", monitors, node="a", __is_monitor=True)
    assert code != 0 and "a stays a monitor: found no running monitor on dead" in output, output
    assert "out of service" not in output, output


def test_a_node_that_was_never_a_monitor_leaves(tmp_path):
    (tmp_path / "systemctl").write_text("#!/bin/sh\necho ssh.service enabled\n")
    (tmp_path / "systemctl").chmod(0o755)
    tls = tmp_path / "etc/ha-mail/tls"
    tls.mkdir(parents=True)
    for name in ("node.key", "node.key.new", "ca.crt"):
        (tls / name).touch()
    code, output = run(tmp_path, "remove-node.yml", "67", {"a": ["monitors"], "b": ["loadbalancers"]}, node="b")
    assert code == 0 and "b has left the cluster" in output, output
    assert [path.name for path in tls.iterdir()] == ["ca.crt"]


def test_a_node_that_dropped_out_of_the_run_is_not_reported_as_removed(tmp_path):
    code, output = run(tmp_path, "remove-node.yml", "7", {"a": ["monitors"], "b": ["loadbalancers"]}, node="b")
    assert code != 0 and "Do not switch it off" in output and "has left the cluster" not in output, output


def test_replicas_are_not_moved_if_the_leaving_node_became_unreachable(tmp_path):
    hosts = {"a": ["mailservers"], "dead": ["mailservers"]}
    code, output = run(tmp_path, "remove-node.yml", "34", hosts, node="dead", __replicated=True)
    assert code != 0 and "UNREACHABLE" in output and "Move the replicas" not in output, output


def test_an_unreachable_node_is_not_reported_as_drained(tmp_path):
    hosts = {"a": ["monitors"], "b": ["loadbalancers"], "dead": ["monitors"]}
    wiring = {f"maintenance_enter_{name}": [] for name in ("loadbalancers", "mailservers")}
    wiring |= {"maintenance_enter_switched": ["dead"], "__maintenance_began": 0}
    code, output = run(tmp_path, "maintenance.yml", "24", hosts, node="dead", state="enter", **wiring)
    assert code != 0 and "Hand over its work" in output and "Show the result" not in output, output


@pytest.mark.parametrize("name", ["add-node", "maintenance", "rebuild-node", "remove-node", "upgrade-node", "upgrade"])
def test_each_guarded_play_ends_the_run_after_an_unreachable_host(name):
    plays = yaml.safe_load((PLAYBOOKS / f"{name}.yml").read_text())
    guarded = [play for play in plays if play.get("any_errors_fatal") and play["hosts"] != "localhost"]
    assert {play.get("max_fail_percentage") for play in guarded} == {99}
