"""The expressions by which role postgresql judges Patroni's /cluster and /config."""

from pathlib import Path
from typing import Any

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.mail.ha.plugins.filter.differing_paths import differing_paths

VARIABLES = Path(__file__).resolve().parents[2] / "roles/postgresql/vars/main.yml"


def evaluate(name: str, this: str, members: list[dict[str, Any]]) -> object:
    variables = DataLoader().load_from_file(str(VARIABLES), trusted_as_template=True) | {
        "__postgresql_cluster": {"json": {"members": members}},
        "__postgresql_self": {"name": this},
        "postgresql_members": members,
        "postgresql_health_max_lag": 1000,
    }
    return Templar(variables=variables).template(variables[name])


@pytest.mark.parametrize(
    ("role", "state", "timeline", "expected"),
    [
        ("leader", "running", 2, True),
        ("leader", "running", 3, False),
        ("standby_leader", "streaming", 2, True),
        ("standby_leader", "streaming", 3, False),
        ("standby_leader", "running", 1, True),
        ("standby_leader", "starting", 2, False),
        ("replica", "running", 2, False),
    ],
)
def test_a_replica_needs_a_working_leader(role: str, state: str, timeline: int, expected: bool) -> None:
    members = [
        {"name": "db1", "role": role, "state": state, "timeline": timeline},
        {"name": "db2", "role": "replica", "state": "streaming", "timeline": 2, "lag": 0},
    ]
    assert evaluate("__postgresql_complete", "db2", members) is expected
    assert evaluate("__postgresql_leads", "db2", members) is False


@pytest.mark.parametrize("state", ["streaming", "running"])
def test_a_standby_leader_alone_is_a_complete_cluster(state: str) -> None:
    members = [{"name": "db1", "role": "standby_leader", "state": state, "timeline": 1}]
    assert evaluate("__postgresql_complete", "db1", members) is True
    assert evaluate("__postgresql_leads", "db1", members) is True


@pytest.mark.parametrize(
    ("found", "expected"),
    [
        ({"parameters": {"jit": "off"}, "slots": {}}, []),
        ({"parameters": {"jit": "on"}, "slots": {"old": {"type": "physical"}}}, ["parameters.jit", "slots.old"]),
        ({"parameters": {"jit": "off"}, "pause": None}, ["pause", "slots"]),
        ({"parameters": None, "slots": {}}, ["parameters"]),
    ],
)
def test_changed_added_and_removed_settings_differ(found: dict[str, Any], expected: list[str]) -> None:
    wanted = {"slots": {}, "parameters": {"jit": "off"}}
    assert differing_paths(wanted, found) == differing_paths(found, wanted) == expected
