"""The alert rules under "promtool test rules". The cases are in rule_cases/."""

import json
import re
from pathlib import Path

import pytest
import yaml
from alert_rules import RUNBOOK_URL, TEMPLATES, THRESHOLDS, alerts, groups

from ansible_collections.mail.ha.plugins.plugin_utils._monitoring.alertmanager import PAGE_LABELS
from tests.support import commands

FOLDER = Path(__file__).with_name("rule_cases")
CASES = yaml.safe_load("".join(path.read_text() for path in sorted(FOLDER.glob("*.yml")) if path.stem != "scenarios"))
SCENARIOS = yaml.safe_load((FOLDER / "scenarios.yml").read_text())
NODE = {"node": "n"}
# promtool needs minutes for a day of all rules, so a longer case loads only its alert's group.
LONG_CASE_MINUTES = 1000


def input_series(series: dict, minutes: int, faulty: bool = True) -> list[dict]:
    result = []
    for selector, given in series.items():
        values = given[0 if faulty else 1] if isinstance(given, list) else given
        name, _, labels = selector.rstrip("}").partition("{")
        result.append(
            {
                "series": selector if "node=" in labels else f'{name}{{node="n",{labels}}}',
                "values": values if isinstance(values, str) else f"{values}x{minutes}",
            }
        )
    return result


def expect(expression: str, minute: int, label_sets: list[dict]) -> dict:
    texts = [",".join(f'{key}="{value}"' for key, value in labels.items()) for labels in label_sets]
    samples = [{"labels": f"{{{text}}}", "value": 1} for text in texts]
    return {"expr": expression, "eval_time": f"{minute}m", "exp_samples": samples}


def promtool(folder: Path, tests: list[dict], only_with: str = "") -> None:
    loaded = [
        group for group in groups() if not only_with or only_with in (rule.get("alert") for rule in group["rules"])
    ]
    # The other groups read what "cluster" records.
    order = sorted((group["name"] for group in loaded), key=lambda name: name != "cluster")
    suite = {"rule_files": ["rules.yml"], "evaluation_interval": "1m", "group_eval_order": order, "tests": tests}
    (folder / "rules.yml").write_text(json.dumps({"groups": loaded}))
    (folder / "test.yml").write_text(json.dumps(suite))
    commands.run("promtool", "test", "rules", "test.yml", cwd=folder, timeout=None)


def test_every_alert_has_a_case_and_a_unique_name() -> None:
    names = [rule["alert"] for group in groups() for rule in group["rules"] if "alert" in rule]
    assert sorted(names) == sorted(name for name, cases in CASES.items() if cases)


@pytest.mark.parametrize("name", CASES)
def test_alert_fires_on_time_and_not_below_its_threshold(name: str, tmp_path: Path) -> None:
    firing = f'sum without (alertname, alertstate, severity) (ALERTS{{alertname="{name}",alertstate="firing"}})'
    tests = []
    for case in CASES[name]:
        minute = case["at"]
        checks = [expect(firing, minute, [case.get("labels", NODE)])]
        if minute:
            checks.append(expect(firing, minute - 1, []))
        tests.append({"input_series": input_series(case["series"], minute), "promql_expr_test": checks})
        if name != "Heartbeat":
            healthy = input_series(case["series"], minute, faulty=False)
            tests.append({"input_series": healthy, "promql_expr_test": [expect(firing, minute, [])]})
    is_long = max(case["at"] for case in CASES[name]) > LONG_CASE_MINUTES
    promtool(tmp_path, tests, only_with=name if is_long else "")


@pytest.mark.parametrize("name", SCENARIOS)
def test_scenario_raises_exactly_its_alerts(name: str, tmp_path: Path) -> None:
    fired = 'group by (alertname) (max_over_time(ALERTS{alertstate="firing"}[2h]))'
    check = expect(fired, 60, [{"alertname": alert} for alert in SCENARIOS[name]["alerts"]])
    promtool(tmp_path, [{"input_series": input_series(SCENARIOS[name]["series"], 60), "promql_expr_test": [check]}])


@pytest.mark.parametrize(
    ("name", "summary"),
    [
        ("ServiceDown", "Service smtp has been down for 30s."),
        ("DiskFull", "/ on n is full or will be within hours: 1 % free."),
    ],
)
def test_page_as_it_is_sent(name: str, summary: str, tmp_path: Path) -> None:
    case = CASES[name][0]
    alert = {
        "exp_labels": {**case["labels"], "severity": "page"},
        "exp_annotations": {"summary": summary, "runbook_url": f"{RUNBOOK_URL}#{name.lower()}"},
    }
    check = {"alertname": name, "eval_time": f"{case['at']}m", "exp_alerts": [alert]}
    promtool(tmp_path, [{"input_series": input_series(case["series"], case["at"]), "alert_rule_test": [check]}])


def test_a_seat_outage_does_not_resolve_an_earlier_page_for_deliveries(tmp_path: Path) -> None:
    series = {'ha_mail_probe_down_seconds{service="round_trip"}': 300, "ha_mail_probe_seat_down_seconds": "0+60x3"}
    check = expect('group by (service) (ALERTS{alertname="ServiceDown"})', 3, [{"service": "round_trip"}])
    promtool(tmp_path, [{"input_series": input_series(series, 3), "promql_expr_test": [check]}])


def test_only_a_seat_that_outlasts_an_outage_of_all_has_its_end_reported(tmp_path: Path) -> None:
    series = {
        'ha_mail_probe_down_seconds{service="imap"}': "60 60 0x6",
        'ha_mail_probe_seat_down_seconds{seat="early"}': "60 60 0x6",
        'ha_mail_probe_seat_down_seconds{seat="late"}': "60x4 0x3",
    }
    ended = 'group by (ended, seat) (max_over_time(ALERTS{alertname="PageEnded"}[1h]))'
    checks = [
        expect(ended, 8, [{"ended": "ServiceDown"}, {"ended": "SeatDown", "seat": "late"}]),
        expect('ALERTS{alertname="PageEnded"}', 8, []),
    ]
    promtool(tmp_path, [{"input_series": input_series(series, 8), "promql_expr_test": checks}])


def test_an_open_page_inhibits_only_its_own_end() -> None:
    labels = {label for name in alerts("page") for case in CASES[name] for label in case.get("labels", NODE)}
    assert {"alertname", *labels} == set(PAGE_LABELS)


def test_summaries_name_only_labels_that_the_alert_has() -> None:
    for name, rule in alerts().items():
        labels = {label for case in CASES[name] for label in case.get("labels", NODE)}
        assert set(re.findall(r"\$labels\.(\w+)", rule["annotations"]["summary"])) <= labels, name


def test_every_threshold_is_used() -> None:
    text = "".join(path.read_text() for path in TEMPLATES)
    assert set(re.findall(r"monitoring_thresholds\.(\w+)", text)) == set(THRESHOLDS)
