"""What the supported commits offered is still offered, and their inventories and role inputs still work."""

import ast
import json
import os
import socket
import subprocess
import sys
import types
import typing

import interface
import pytest
import python_interface
import yaml
from interface import SUPPORTED_COMMITS

from tests.support import ROOT, playbooks
from tests.support.ansible_settings import isolated
from tests.support.playbook_cases import Case, Outcome, run_cases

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


def run(scratch, *arguments, **options):
    """Run a playbook with today's roles and plugins. Every ssh connection fails."""
    environment = isolated(ANSIBLE_SSH_EXECUTABLE="false", ANSIBLE_LOCAL_TEMP=scratch / "tmp", LAB="compatibility-test")
    return playbooks.run(*arguments, env=environment, **options)


class Question(typing.NamedTuple):
    """An expression to evaluate for a host after these tasks."""

    expression: str
    tasks: typing.Sequence[dict] = ()
    host: str = "mail1"


def evaluate(questions, directory, inventory):
    """Evaluate all in one run, on the control node and beside the group_vars of `directory`; a function of a name."""
    cases = {}
    for name, (expression, tasks, host) in questions.items():
        save = {"copy": {"content": f"{{{{ ({expression}) | to_json }}}}", "dest": f"{directory}/{name}.json"}}
        cases[name] = Case([{"hosts": host, "gather_facts": False, "tasks": [*tasks, save]}])

    def run_plays(plays):
        (directory / "evaluate.yml").write_text(yaml.safe_dump(plays), encoding="utf-8")
        local = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
        return Outcome.of(run(directory, "-i", inventory, directory / "evaluate.yml", variables=local, check=False))

    outcomes = run_cases(run_plays, cases)

    def value(name):
        assert outcomes[name].code == 0, outcomes[name].output
        return json.loads((directory / f"{name}.json").read_text(encoding="utf-8"))

    return value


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
def test_old_inventories_pass_the_check(checkouts, tmp_path, commit, inventory):
    screen = run(tmp_path, "-i", checkouts[commit] / inventory, "playbooks/check-inventory.yml").output
    predates_monitoring = commit in ("c9baed2", "9194cbd")
    assert screen.count("mail_monitoring: true") == int(predates_monitoring)


def with_inputs(role, host, expression, *tasks):
    """Validate the inputs that the wiring gives a role, and evaluate an expression with them."""
    spec = interface.load(ROOT / "roles" / role / "meta/argument_specs.yml")["argument_specs"]["main"]["options"]
    load_defaults = {"import_role": {"name": role}, "when": False}
    return Question(expression, [load_defaults, {"validate_argument_spec": {"argument_spec": spec}}, *tasks], host)


def templates(role, host):
    # Templates that are rendered in a loop need its item, and old inputs never turn on those of Internet mail.
    paths = [
        str(path)
        for path in (ROOT / "roles" / role / "templates").glob("*.j2")
        if "item" not in path.read_text(encoding="utf-8").replace("items", "")
        and path.name not in ("web.cfg.j2", "main-internet.cf.j2", "master-internet.cf.j2")
    ]
    return with_inputs(role, host, f"query('template', *{paths})")


@pytest.fixture(name="with_old_wiring", scope="module")
def fixture_with_old_wiring(checkouts):
    """What today's roles make of the wiring of c9baed2."""
    old = checkouts["c9baed2"]
    derived = "[dovecot_address, mail_address, dovecot_guard_secret, dovecot_directory_password]"
    options = interface.load(old / "roles/cluster_gate/vars/main.yml")["__cluster_gate_options"]
    questions = {
        "haproxy": templates("haproxy", "lb1"),
        "postfix": templates("postfix", "mail1"),
        "dovecot": templates("dovecot", "mail2"),
        **{f"derived-{host}": with_inputs("dovecot", host, derived) for host in ("mail1", "mail2")},
        "gate": with_inputs(
            "cluster_gate",
            "mail1",
            "[old_options, __cluster_gate_check_options]",
            {"set_fact": {"old_options": options}},
        ),
    }
    return evaluate(questions, old / "playbooks", old / "inventories/lab/hosts.yml")


@pytest.mark.parametrize(
    ("role", "expected"),
    [
        (
            "haproxy",
            [f"\nfrontend {name}\n" for name in ("smtp", "submissions", "submission", "imaps", "pop3s", "sieve")],
        ),
        ("postfix", ["\n10025 inet ", "\n10465 inet ", "\n10587 inet "]),
        ("dovecot", ["port = 10993\n", "port = 10995\n", "port = 14190\n", "login-guard 10102 10."]),
    ],
)
def test_roles_render_their_templates_from_old_inputs(with_old_wiring, role, expected):
    text = "\n".join(with_old_wiring(role))
    assert [part for part in expected if part not in text] == []


def test_dovecot_derives_its_address_and_secret(with_old_wiring):
    first, second = (with_old_wiring(f"derived-{host}") for host in ("mail1", "mail2"))
    assert first[0] == first[1] != second[0] == second[1]
    assert first[2] == second[2] != first[3]


def test_the_gate_gives_each_check_the_options_that_it_had(with_old_wiring):
    before, after = with_old_wiring("gate")
    assert after == before


def gate_with_old_options(port, directory):
    inputs = {
        "cluster_gate_expect": "nothing",
        "cluster_gate_addresses": [],
        "cluster_gate_near": [],
        "cluster_gate_nodes": {"mail1": {"groups": ["databases"], "address": "127.0.0.1"}},
        "cluster_gate_seats": {},
        "cluster_gate_commands": [],
        "cluster_gate_members": ["mail1"],
        "cluster_gate_patroni_url": f"https://127.0.0.1:{port}/patroni",
        "cluster_gate_endpoints": [],
        "cluster_gate_etcd_urls": {"mail1": f"https://127.0.0.1:{port}/etcd"},
        "cluster_gate_ca_file": "",
        "cluster_gate_mail_store_engine": "mounted",
        "cluster_gate_mail_store_path": str(directory),
        "cluster_gate_mail_store_source": "",
        "cluster_gate_mail_store_volume": {},
        "cluster_gate_delivery_socket": str(directory / "lmtp"),
        "cluster_gate_domains": [],
    }
    return Question("__cluster_gate_report.checks", [{"include_role": {"name": "cluster_gate"}, "vars": inputs}])


def verdict_of_nodes_without_checks():
    nodes = {
        "ops1": {"groups": ["monitors"], "address": "192.0.2.1"},
        "db1": {"groups": ["databases"], "address": "192.0.2.2"},
    }
    reports = {"ops1": {"round": "1", "checks": {"node": {"results": [], "problems": []}}}}
    judge = {
        "mail.ha.cluster_health_info": {"round": "1", "reports": reports, "nodes": nodes, "addresses": []},
        "register": "verdict",
    }
    return Question("verdict", [judge])


def drift_with_one_variable_for_each_group():
    hostvars = {
        host: {"drift_mailservers": {"state": {"packages": {"postfix": version}}, "errors": []}}
        for host, version in {"mail1": "1", "mail2": "1", "mail3": "2"}.items()
    }
    groups = {"mailservers": list(hostvars)}
    return Question(f"{groups} | mail.ha.drift_report({hostvars}, 'example.org', 'drift_')")


@pytest.fixture(name="closed_port", scope="module")
def fixture_closed_port():
    with socket.socket() as closed:  # bound, but not listening
        closed.bind(("127.0.0.1", 0))
        yield closed.getsockname()[1]


@pytest.fixture(name="old_calls", scope="module")
def fixture_old_calls(tmp_path_factory, closed_port):
    """What a role, a module and two filters answer when they are called as before, without any wiring."""
    directory = tmp_path_factory.mktemp("calls")
    groups = [["loadbalancers"], ["databases", "mailservers"], ["monitors"], ["firewalls"]]
    questions = {
        "checks": Question(f"{groups} | map('mail.ha.health_checks')"),
        "verdict": verdict_of_nodes_without_checks(),
        "drift": drift_with_one_variable_for_each_group(),
        "gate": gate_with_old_options(closed_port, directory),
    }
    return evaluate(questions, directory, "mail1,")


def test_the_gate_asks_with_its_old_options(old_calls, closed_port):
    checks = old_calls("gate")
    assert list(checks) == ["node", "maintenance", "patroni", "etcd", "certificates"]
    assert f"https://127.0.0.1:{closed_port}/patroni" in json.dumps(checks["patroni"])
    assert [member["name"] for member in checks["etcd"]["members"]] == ["mail1"]
    assert checks["certificates"]["certificates"] == []


def test_health_checks_of_groups(old_calls):
    assert old_calls("checks") == [
        ["node", "maintenance", "vrrp", "haproxy", "certificates"],
        ["node", "maintenance", "vrrp", "mail_store", "postfix_queue", "dovecot", "patroni", "etcd", "certificates"],
        ["node"],
        ["firewall"],
    ]


def test_cluster_health_info_takes_nodes_without_checks(old_calls):
    verdict = old_calls("verdict")
    assert not verdict["healthy"] and verdict["answered"] == ["ops1"]
    assert verdict["evidence"]["patroni"].startswith("0 of 1 answered")


def test_drift_report_reads_one_variable_for_each_group(old_calls):
    report = old_calls("drift")
    assert report["problems"] == [] and [difference["odd"] for difference in report["differences"]] == [["mail3"]]
