"""What the supported commits offered is still offered, and their inventories and role inputs still work."""

import ast
import json
import os
import socket
import subprocess
import sys
import types

import interface
import pytest
import python_interface
import yaml
from interface import PROGRAMS, ROOT, SUPPORTED_COMMITS

INVENTORIES = [
    *((commit, f"inventories/{name}") for commit in SUPPORTED_COMMITS for name in ("example", "lab/hosts.yml")),
    ("9194cbd", "inventories/small"),
    ("53e58ff", "inventories/small"),
]
# Prints the shapes of results, because messages may be reworded.
OLD_CALLER = """
import json
from ansible_collections.mail.ha.plugins.module_utils import cluster_evidence, cluster_metrics, cluster_share, cluster_spare
from ansible_collections.mail.ha.plugins.module_utils import cluster_health as health
from ansible_collections.mail.ha.plugins.module_utils.checks import certificates, vrrp

def shape(value):
    if isinstance(value, dict):
        return {key: shape(item) for key, item in value.items()}
    if isinstance(value, list):
        return list(map(shape, value))
    return "text" if isinstance(value, str) and " " in value else value

nodes = {host: {"groups": ["monitors"], "address": "192.0.2.1", "checks": ["node"]} for host in "ab"}
expected, good = {"nodes": nodes, "addresses": []}, {"node": {"results": [], "problems": []}}
for reports in ({"a": good, "b": good}, {"a": good}, {"a": good, "b": {"node": {"failed": True}}}):
    answers, verdict = health.useful(reports), health.verdict(reports, expected)
    missing, told = health.silent(reports, answers, expected), cluster_evidence.evidence(answers, expected, verdict)
    print(json.dumps(shape([
        answers, verdict, missing, told, health.down(answers, expected), health.by_check(answers, "node"),
        health.active_firewall(answers), cluster_evidence.screen(verdict, told), vrrp.line({"vip": "a"}),
        cluster_spare.reasons(answers, expected, missing), cluster_spare.leader_doubts(answers, expected),
        cluster_share.in_use(answers, nodes, {"vip": "a"}), cluster_share.unwell(answers, expected, {}, missing),
        cluster_metrics.metrics(answers, expected, verdict, 0), cluster_metrics.family("a", "b", [({}, 1)]),
        certificates.answer({"endpoints": [], "ca_file": None, "min_days": 1, "timeout": 1})["problems"],
    ]), sort_keys=True))
"""
ANSIBLE_LOADER = "from ansible.plugins.loader import init_plugin_loader; init_plugin_loader()"


@pytest.fixture(name="checkouts", scope="module")
def fixture_checkouts(tmp_path_factory):
    return {commit: interface.export(commit, tmp_path_factory.mktemp(commit)) for commit in SUPPORTED_COMMITS}


@pytest.fixture(name="today", scope="module")
def fixture_today():
    return interface.read(ROOT)


@pytest.fixture(name="ansible_playbook")
def fixture_ansible_playbook(tmp_path):
    """Run ansible-playbook with today's roles and plugins. Every ssh connection fails."""

    def run(*arguments):
        environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
        environment |= {
            "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"),
            "ANSIBLE_SSH_EXECUTABLE": "false",
            "ANSIBLE_LOCAL_TEMP": str(tmp_path / "tmp"),
            "LAB": "compatibility-test",
        }
        done = subprocess.run(
            [PROGRAMS / "ansible-playbook", *arguments],
            cwd=ROOT,
            env=environment,
            text=True,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            timeout=900,
            check=False,
        )
        assert done.returncode == 0, done.stdout
        return done.stdout

    return run


@pytest.fixture(name="evaluate")
def fixture_evaluate(tmp_path, ansible_playbook):
    """Run tasks for one host on the control node, beside the group_vars of `directory`; the value of an expression."""

    def run(tasks, expression, directory=tmp_path, inventory="mail1,", host="mail1"):
        result = tmp_path / "result.json"
        save = {"copy": {"content": f"{{{{ ({expression}) | to_json }}}}", "dest": str(result)}}
        play = {"hosts": host, "gather_facts": False, "tasks": [*tasks, save]}
        (directory / "evaluate.yml").write_text(yaml.safe_dump([play]), encoding="utf-8")
        ansible_playbook(
            "-i",
            inventory,
            directory / "evaluate.yml",
            "-e",
            json.dumps({"ansible_connection": "local", "ansible_python_interpreter": sys.executable}),
        )
        return json.loads(result.read_text(encoding="utf-8"))

    return run


@pytest.mark.parametrize("commit", SUPPORTED_COMMITS)
def test_the_interface_is_still_offered(checkouts, today, commit):
    old = interface.read(checkouts[commit])
    assert {
        "playbook site.yml",
        "tag postfix of site.yml",
        "make target lab",
        "playbook variable mail_ports",
        "role validate_inventory (site)",
        "module mail.ha.mail_account",
        "filter mail.ha.members",
        "test mail.ha.dovecot_password_verify",
    } <= set(old), "a reader found nothing"
    assert list(interface.breaks(old, today)) == []


@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        ({"options": {"a": {}}}, {"options": {"a": {}, "b": {}}}, []),
        ({"options": {"a": {"required": True}}}, {"options": {"a": {}}}, []),
        ({"choices": ["a"]}, {}, []),
        ({"contains": {"a": {"contains": {"b": {}}}}}, {"contains": {"a": {}}}, ["x: a: b is gone"]),
        ({"options": {"a": {}}}, {"options": {"a": {"required": True}}}, ["x: a is newly required"]),
        ({}, {"suboptions": {"a": {"required": True}}}, ["x: a is newly required"]),
        ({"type": "str"}, {"type": "int"}, ["x: type was str, and is int"]),
        ({"choices": ["a", "b"]}, {"choices": ["a"]}, ["x no longer has b among its choices"]),
        ({"aliases": ["a"]}, {}, ["x no longer has a among its aliases"]),
    ],
)
def test_what_counts_as_a_break(before, after, expected):
    assert list(interface.breaks({"x": before}, {"x": after})) == expected


@pytest.mark.parametrize("commit", SUPPORTED_COMMITS)
def test_python_names_and_arguments_are_still_offered(checkouts, commit):
    assert f"{python_interface.COLLECTION}.plugins.module_utils.cluster_health" in python_interface.modules(
        checkouts[commit]
    )
    assert list(python_interface.breaks(checkouts[commit])) == []


@pytest.mark.parametrize(
    ("names", "count"),
    [
        ({"f": lambda a, b=1, c=2: (a, b, c), "C": 1}, 0),
        ({}, 2),
        ({"f": lambda a: a, "C": 1}, 1),
        ({"f": lambda a, b: (a, b), "C": 1}, 1),
        ({"f": lambda b=1, a=1: (a, b), "C": 1}, 1),
        ({"f": lambda a, *, b=1: (a, b), "C": 1}, 1),
    ],
)
def test_what_counts_as_a_python_break(names, count):
    old = ast.parse("C = _private = 1\ndef f(a, b=1): pass").body
    assert len(list(python_interface.lost(old, types.SimpleNamespace(**names), "m"))) == count


@pytest.mark.parametrize("prelude", ["", ANSIBLE_LOADER], ids=["plain", "ansible"])
def test_old_python_calls_give_results_of_the_old_shape(checkouts, prelude):
    def results(root, code):
        environment = {**os.environ, "PYTHONPATH": str(root / "collections")}
        return subprocess.check_output([sys.executable, "-c", code], cwd=root, env=environment, text=True)

    assert results(ROOT, prelude + OLD_CALLER) == results(checkouts["9194cbd"], OLD_CALLER)


def test_a_missing_commit_is_a_failure(tmp_path):
    with pytest.raises(AssertionError, match="git fetch --unshallow"):
        interface.export("0" * 40, tmp_path)


@pytest.mark.parametrize(("commit", "inventory"), INVENTORIES)
def test_old_inventories_pass_the_check(checkouts, ansible_playbook, commit, inventory):
    screen = ansible_playbook("-i", checkouts[commit] / inventory, "playbooks/check-inventory.yml")
    predates_monitoring = commit in ("c9baed2", "9194cbd")
    assert screen.count("mail_monitoring: true") == int(predates_monitoring)


@pytest.fixture(name="with_old_wiring")
def fixture_with_old_wiring(checkouts, evaluate):
    """Validate the inputs that the wiring of c9baed2 gives today's role, and evaluate an expression with them."""

    def run(role, host, expression, tasks=()):
        spec = interface.load(ROOT / "roles" / role / "meta/argument_specs.yml")["argument_specs"]["main"]["options"]
        load_defaults = {"import_role": {"name": role}, "when": False}
        old = checkouts["c9baed2"]
        return evaluate(
            [load_defaults, {"validate_argument_spec": {"argument_spec": spec}}, *tasks],
            expression,
            old / "playbooks",
            old / "inventories/lab/hosts.yml",
            host,
        )

    return run


@pytest.mark.parametrize(
    ("role", "host", "expected"),
    [
        (
            "haproxy",
            "lb1",
            [f"\nfrontend {name}\n" for name in ("smtp", "submissions", "submission", "imaps", "pop3s", "sieve")],
        ),
        ("postfix", "mail1", ["\n10025 inet ", "\n10465 inet ", "\n10587 inet "]),
        ("dovecot", "mail2", ["port = 10993\n", "port = 10995\n", "port = 14190\n", "login-guard 10102 10."]),
    ],
)
def test_roles_render_their_templates_from_old_inputs(with_old_wiring, role, host, expected):
    # Templates that are rendered in a loop need its item, and old inputs never turn on those of Internet mail.
    templates = [
        str(path)
        for path in (ROOT / "roles" / role / "templates").glob("*.j2")
        if "item" not in path.read_text(encoding="utf-8").replace("items", "")
        and path.name not in ("web.cfg.j2", "main-internet.cf.j2", "master-internet.cf.j2")
    ]
    text = "\n".join(with_old_wiring(role, host, f"query('template', *{templates})"))
    assert [part for part in expected if part not in text] == []


def test_dovecot_derives_its_address_and_secret(with_old_wiring):
    expression = "[dovecot_address, mail_address, dovecot_guard_secret, dovecot_directory_password]"
    first, second = (with_old_wiring("dovecot", host, expression) for host in ("mail1", "mail2"))
    assert first[0] == first[1] != second[0] == second[1]
    assert first[2] == second[2] != first[3]


def test_the_gate_asks_with_its_old_options(evaluate, tmp_path):
    inputs = {
        "cluster_gate_expect": "nothing",
        "cluster_gate_addresses": [],
        "cluster_gate_near": [],
        "cluster_gate_nodes": {"mail1": {"groups": ["databases"], "address": "127.0.0.1"}},
        "cluster_gate_seats": {},
        "cluster_gate_commands": [],
        "cluster_gate_members": ["mail1"],
        "cluster_gate_patroni_url": "https://127.0.0.1:PORT/patroni",
        "cluster_gate_endpoints": [],
        "cluster_gate_etcd_urls": {"mail1": "https://127.0.0.1:PORT/etcd"},
        "cluster_gate_ca_file": "",
        "cluster_gate_mail_store_engine": "mounted",
        "cluster_gate_mail_store_path": str(tmp_path),
        "cluster_gate_mail_store_source": "",
        "cluster_gate_mail_store_volume": {},
        "cluster_gate_delivery_socket": str(tmp_path / "lmtp"),
        "cluster_gate_domains": [],
    }
    with socket.socket() as closed:  # bound, but not listening
        closed.bind(("127.0.0.1", 0))
        inputs = json.loads(json.dumps(inputs).replace("PORT", str(closed.getsockname()[1])))
        checks = evaluate([{"include_role": {"name": "cluster_gate"}, "vars": inputs}], "__cluster_gate_report.checks")
    assert list(checks) == ["node", "maintenance", "patroni", "etcd", "certificates"]
    assert inputs["cluster_gate_patroni_url"] in json.dumps(checks["patroni"])
    assert [member["name"] for member in checks["etcd"]["members"]] == ["mail1"]
    assert checks["certificates"]["certificates"] == []


def test_the_gate_gives_each_check_the_options_that_it_had(checkouts, with_old_wiring):
    old = interface.load(checkouts["c9baed2"] / "roles/cluster_gate/vars/main.yml")["__cluster_gate_options"]
    before, after = with_old_wiring(
        "cluster_gate", "mail1", "[old_options, __cluster_gate_check_options]", [{"set_fact": {"old_options": old}}]
    )
    assert after == before


def test_health_checks_of_groups(evaluate):
    groups = [["loadbalancers"], ["databases", "mailservers"], ["monitors"], ["firewalls"]]
    assert evaluate([], f"{groups} | map('mail.ha.health_checks')") == [
        ["node", "maintenance", "vrrp", "haproxy", "certificates"],
        ["node", "maintenance", "vrrp", "mail_store", "postfix_queue", "dovecot", "patroni", "etcd", "certificates"],
        ["node"],
        ["firewall"],
    ]


def test_cluster_health_info_takes_nodes_without_checks(evaluate):
    nodes = {
        "ops1": {"groups": ["monitors"], "address": "192.0.2.1"},
        "db1": {"groups": ["databases"], "address": "192.0.2.2"},
    }
    reports = {"ops1": {"round": "1", "checks": {"node": {"results": [], "problems": []}}}}
    judge = {
        "mail.ha.cluster_health_info": {"round": "1", "reports": reports, "nodes": nodes, "addresses": []},
        "register": "verdict",
    }
    verdict = evaluate([judge], "verdict")
    assert not verdict["healthy"] and verdict["answered"] == ["ops1"]
    assert verdict["evidence"]["patroni"].startswith("0 of 1 answered")


def test_drift_report_reads_one_variable_for_each_group(evaluate):
    hostvars = {
        host: {"drift_mailservers": {"state": {"packages": {"postfix": version}}, "errors": []}}
        for host, version in {"mail1": "1", "mail2": "1", "mail3": "2"}.items()
    }
    groups = {"mailservers": list(hostvars)}
    report = evaluate([], f"{groups} | mail.ha.drift_report({hostvars}, 'example.org', 'drift_')")
    assert report["problems"] == [] and [difference["odd"] for difference in report["differences"]] == [["mail3"]]
