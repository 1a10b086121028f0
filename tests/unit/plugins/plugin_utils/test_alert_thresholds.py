"""Alert thresholds follow the objectives, and only usable overrides reach the rules."""

import pytest
from ansible.errors import AnsibleFilterError

from ansible_collections.mail.ha.plugins.filter.alert_thresholds import alert_thresholds
from ansible_collections.mail.ha.plugins.plugin_utils._objectives.objectives import derive


@pytest.mark.parametrize(("rto", "page"), [(5, 30), (15, 30), (40, 80), (600, 1200)])
def test_a_failover_within_the_objective_never_pages(rto, page):
    found = alert_thresholds(derive({"rto": {"imap": rto}}))
    assert rto < found["imap_failover_seconds"] < found["imap_down_seconds"] == page <= found["round_trip_down_seconds"]
    assert found["smtp_down_seconds"] == 30


def test_lag_follows_the_recovery_point_objective():
    assert alert_thresholds(derive({"rpo": {"mailbox": 120}}))["replication_lag_seconds"] == 120


def test_an_override_changes_only_its_threshold():
    assert alert_thresholds(derive(), {"drill_days": 100}) == {**alert_thresholds(derive(), {}), "drill_days": 100}


@pytest.mark.parametrize(
    "overrides",
    [
        [],
        {"dril_days": 1},
        {"cpu_busy_percent": 101},
        *({"drill_days": value} for value in ("1 or up", True, None, 0, -1, float("nan"), float("inf"))),
    ],
)
def test_unusable_overrides_are_refused(overrides):
    with pytest.raises(AnsibleFilterError, match=r"found .*, expected "):
        alert_thresholds(derive(), overrides)
