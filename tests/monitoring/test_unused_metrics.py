"""Prometheus drops no metric that an alert or a runbook needs; the rule cases would not notice that."""

import re

import yaml
from alert_rules import ROOT, TEMPLATES


def test_no_dropped_metric_is_used():
    patterns = yaml.safe_load((ROOT / "roles/monitoring/vars/main.yml").read_text())["__monitoring_unused_metrics"]
    names = {name for path in [*TEMPLATES, ROOT / "docs/runbooks.md"] for name in re.findall(r"\w+", path.read_text())}
    assert "etcd_server_has_leader" in names
    assert not [name for name in names if re.fullmatch("|".join(patterns), name)]
