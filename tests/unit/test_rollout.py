"""The decisions of a staged rollout. tests/e2e/test_rollout.py has the daemons."""

import pytest

from ansible_collections.mail.ha.plugins.module_utils._health import mail_path
from ansible_collections.mail.ha.plugins.plugin_utils._operations import rollout
from tests.support import ROOT

GROUPS = {"mailservers": ["mail1", "mail2"], "loadbalancers": ["lb1", "lb2"], "databases": ["db1", "mail1", "mail2"]}
NODES = ["db1", "lb1", "lb2", "mail1", "mail2", "ops1"]
SERVICES = [
    {"name": "smtp", "protocol": "smtp", "port": 25, "proxied_port": 10025, "tls": "starttls"},
    {"name": "submissions", "protocol": "submission", "port": 465, "proxied_port": 10465, "tls": "implicit"},
    {"name": "imaps", "protocol": "imap", "port": 993, "proxied_port": 10993, "tls": "implicit"},
]
FLOWS = [
    {"from": ["loadbalancers"], "to": ["mailservers"], "ports": [10025, "49152-49251"]},
    {"from": ["any"], "to": ["loadbalancers"], "ports": ["25"]},
    {"from": ["mailservers"], "to": ["mailservers"], "protocol": "udp", "ports": [10102]},
    {"from": ["mailservers"], "to": ["databases"], "ports": [5432]},
]


def found(reconfigured, new=False):
    return {"new": new, "apply": {"postfix": "why", "replicator": "why"}, "reconfigured": reconfigured}


def probes(name, role, held=(), reachable=NODES, only=None):
    node = {
        "name": name,
        "groups": [group for group, members in GROUPS.items() if name in members],
        "members": GROUPS,
        "reachable": reachable,
        "addresses": {node: f"192.0.2.{number}" for number, node in enumerate(NODES)},
        "vips": ["192.0.2.101"],
        "services": SERVICES,
        "flows": FLOWS,
        "seats": ["seat1", "seat2"],
        "domain": "probe.test",
    }
    calls = rollout.probes(node, role, held, only)
    return {call["source"]: {probe["name"]: probe for probe in call["probes"]} for call in calls}


@pytest.mark.parametrize(
    ("second", "obstacle", "reason"),
    [
        (found({}), "", ""),
        (found({"postfix": ["ports"]}), "", "all nodes must agree on: ports"),
        (found({"postfix": None}), "", "no earlier run is recorded"),
        (found({}, new=True), "", "a node is new"),
        (found({}), "secrets are replaced", "secrets are replaced"),
    ],
)
def test_a_role_is_staged_unless_any_node_objects(second, obstacle, reason):
    plan = rollout.plan({"a": found({"postfix": [], "replicator": []}), "b": second}, obstacle)
    assert plan["staged"] == ([] if reason else ["postfix"])
    assert not reason or "postfix" in plan["parallel"][reason]


def test_drift_is_repaired_in_parallel():
    assert rollout.plan({"a": found({})}) == {"staged": [], "parallel": {"no new settings": ["postfix", "replicator"]}}


def test_one_working_node_of_each_kind_goes_first_and_alone():
    assert rollout.waves(NODES, NODES, GROUPS) == [["mail1"], ["lb1"], ["db1", "lb2", "mail2", "ops1"]]
    assert rollout.waves(["mail1", "mail2"], ["mail2"], GROUPS) == [["mail2"], ["mail1"]]
    assert rollout.waves(["mail1", "mail2"], [], GROUPS) == [["mail1", "mail2"]]
    assert rollout.waves(["mail2"], ["mail2"], GROUPS) == [["mail2"]]


def test_a_mail_server_is_asked_by_a_load_balancer_that_answers_for_its_own_seat_and_another():
    asked = probes("mail1", "postfix", ["seat2"], reachable=["lb2", "mail1"])["lb2"]
    assert {name: (probe["port"], probe["account"]) for name, probe in asked.items()} == {
        "message through smtp": (10025, "seat2@probe.test"),
        "message through submissions": (10465, "seat1@probe.test"),
        "login to imaps": (10993, "seat2@probe.test"),
    }
    assert "message from outside through smtp" in probes("mail1", "rspamd")["lb1"]
    assert list(probes("mail1", "rspamd", only=["login to imaps"])["lb1"]) == ["login to imaps"]


def test_a_load_balancer_asks_its_own_haproxy():
    assert all(probe["local"] and probe["port"] < 1000 for probe in probes("lb1", "haproxy")["lb1"].values())


def test_the_firewall_is_tried_from_each_kind_of_node_that_it_must_admit():
    asked = probes("mail1", "host_firewall")
    ports = {source: [p["port"] for p in each.values() if p["protocol"] == "tcp"] for source, each in asked.items()}
    assert ports == {"lb1": [10025], "mail2": [5432]}
    assert probes("ops1", "host_firewall") == {}


def test_a_probe_that_did_not_run_has_failed():
    item = {"source": "lb1", "probes": [{"name": "message through smtp"}, {"name": "login to imaps"}]}
    result = {"item": item, "errors": {"message through smtp": "451", "login to imaps": ""}, "seconds": 3}
    assert not rollout.verdict([result])["works"]
    assert rollout.verdict([result], {"passed": ["login to imaps"]})["failures"] == []
    assert rollout.verdict([{"item": item, "unreachable": True}], {"passed": ["login to imaps"]})["failures"]
    assert rollout.verdict([], {"passed": ["login to imaps"]})["failures"]


@pytest.mark.parametrize(("score", "fails"), [(-2, False), (15, False), (15.3, True)])
def test_a_message_that_arrives_with_a_much_higher_spam_score_has_failed(score, fails):
    def result(score):
        item = {"source": "lb1", "probes": [{"name": "message"}]}
        return [{"item": item, "errors": {"message": ""}, "scores": {"message": score}}]

    assert bool(rollout.verdict(result(score), rollout.verdict(result(8.25)))["failures"]) == fails


def test_the_archive_knows_the_sender_of_the_checks():
    assert f'ROLLOUT_SENDER = "{mail_path.OUTSIDE_SENDER}"' in (ROOT / "node/ha_mail/archive/feed.py").read_text()
