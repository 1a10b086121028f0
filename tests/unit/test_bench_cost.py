"""The arithmetic of `make bench`."""

import json

import pytest

from tests.bench.cost import cpu, report


def write(root, seconds_by_group):
    for name, seconds in seconds_by_group.items():
        (root / name).mkdir(parents=True, exist_ok=True)
        (root / name / "cpu.stat").write_text(f"usage_usec {int(seconds * 1e6)}\nuser_usec 1\n")
    return cpu.read([root / "a", root / "b"])


def test_units_add_up_to_the_nodes_despite_a_restart_and_nested_groups(tmp_path):
    units = ("a/s.slice/dovecot.service", "b/s.slice/dovecot.service", "b/s.slice/ha-mail-x@1.service")
    nested = f"{units[0]}/inner.service"
    before = write(tmp_path, {"a": 10, "b": 20, units[0]: 4, units[1]: 9, units[2]: 1, nested: 1})
    after = write(tmp_path, {"a": 14, "b": 26, units[0]: 7, units[1]: 2, units[2]: 2, nested: 3})
    assert cpu.between(before, after).units == {"dovecot": 5, "x": 1, "other": 4}


def test_the_idle_load_is_subtracted_for_the_time_of_the_workload():
    idle = cpu.per_second(cpu.Usage(20, {"dovecot": 2, "etcd": 1}))
    assert cpu.per_operation(cpu.Usage(10, {"dovecot": 5, "etcd": 0.5}), idle, 100) == pytest.approx(
        {"dovecot": 40, "etcd": 0}
    )


def test_a_ratio_is_taken_within_each_round():
    def turn(**units):
        return {"units": units, "per_second": 9}

    rounds = [
        {"idle": {"etcd": 0.1}, "workloads": {"w": {"cluster": turn(a=ours - 1, b=1), "plain": turn(a=plain)}}}
        for ours, plain in ((20, 10), (90, 30), (40, 8))
    ]
    summary = json.loads(json.dumps(report.summarize(rounds)))
    assert summary["workloads"]["w"]["ratio"] == {"median": 3, "min": 2, "max": 5}
    assert "w: 3.0 (2.0 to 5.0) times" in report.text(summary) and "a 98%, b 2%" in report.text(summary)
    assert "Too low" not in report.text(summary)
    rounds[1]["workloads"]["w"]["cluster"]["units"]["ssh"] = -20
    assert "Too low" in report.text(report.summarize(rounds))
