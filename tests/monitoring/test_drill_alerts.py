"""The alerts that drills name exist, and the faults last long enough for them."""

import pytest
import yaml
from alert_rules import ROOT, alerts


@pytest.mark.parametrize("path", sorted(ROOT.glob("roles/drill/vars/faults/*.yml")), ids=lambda path: path.stem)
def test_a_fault_outlasts_the_delay_of_its_alerts(path):
    fault = yaml.safe_load(path.read_text())
    for pattern, seconds in fault["__drill_alerts"].items():
        rule = alerts()[pattern.split()[0]]
        if delay := rule.get("for"):
            assert seconds >= int(delay[:-1]) * {"s": 1, "m": 60}[delay[-1]] + 50, "one scrape and evaluation on top"
        if rule["labels"]["severity"] == "page":
            assert pattern in fault["__drill_may_page"]
