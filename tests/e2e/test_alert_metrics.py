"""Every metric and label that the alert rules use exists in Prometheus. A rule with a wrong name would never fire.

Runs on the control host of a healthy lab (LAB) with monitoring.
"""

import functools
import re
import time

import pytest
import yaml

from tests.support import ROOT, nodes, playbooks
from tests.support.lab.alerts import CONFIGURATION, query
from tests.support.waiting import wait_for

CASES = ROOT / "tests/monitoring/rule_cases"
# Not functions, recorded series or ALERTS.
SELECTOR = re.compile(r'(?<![\w:"])(up|[a-z]+_\w+)(?![\w:(])(?:\{(.*?)\})?')
# Lists of labels, whose names can look like those of metrics.
GROUPING = re.compile(r"\b(?:by|without|on|ignoring) \([\w, ]*\)")
MATCHER = re.compile(r'(\w+)(=~|!~|!=|=)"(.*?)"')
MAY_BE_ABSENT = {
    "ha_mail_dns_block_list_listings": "the lab uses no block lists; test_check_dns.py turns some on",
    "ha_mail_dns_block_list_refusals": "the same",
    "ha_mail_filesystem_errors": "the host may have no ext4",
    "ha_mail_firewall_provider_alive": "the lab has only one provider",
    "ha_mail_hardware_expected": "containers have no RAID, multipath, SMART or bonds",
    "ha_mail_hardware_working": "the same",
    "ha_mail_probe_address_up": "the lab is not at a hoster",
    "ha_mail_queue_oldest_seconds": "an empty queue has no oldest message",
    "ha_mail_relay_up": "the lab has no relays; test_relays.py adds some",
    "ha_mail_remedy_last_timestamp_seconds": "it appears with the first remedy",
    "ha_mail_replicator_further_oldest": "the lab has no additional replicas",
    "ha_mail_sending_limit_reached_timestamp_seconds": "it appears when an account reaches its limit",
    "ha_mail_site_mode": "the lab has only one site",
}
# The lab has no e-mail receiver. tests/monitoring/test_alerting.py checks these values with one.
EMAIL_ONLY = {
    ("alertmanager_notifications_failed_total", "receiver_name", ".+/failures"),
    ("alertmanager_notifications_total", "integration", "email"),
}
# Rules exclude these values, which belong to features that the lab does not have.
OTHER_FEATURES = {
    ("ha_mail_command_ok", "command", "archive"),
    ("ha_mail_command_ok", "command", "import"),
    ("ha_mail_command_ok", "command", "password page"),
    ("up", "job", "site"),
}

on = functools.partial(nodes.on, timeout=60, strip=True)


def requirements(monitor):
    """Yields (metric, label, pattern): some series of that metric must have a matching value."""
    for group in yaml.safe_load(on(monitor, "cat", f"{CONFIGURATION}/rules.yml"))["groups"]:
        expressions = GROUPING.sub("", "\n".join(rule["expr"] for rule in group["rules"]))
        for name, matchers in SELECTOR.findall(expressions):
            yield name, "node", ".+"
            # Excluded values too, because a misspelled one excludes nothing. File systems depend on the host.
            for label, _operator, values in MATCHER.findall(matchers):
                for pattern in [".+"] if label == "fstype" else re.split(r"\|(?![^(]*\))", values):
                    yield name, label, pattern
    # The cases prove that grouping, joins and summaries work with the labels that they give to each metric.
    for cases in yaml.safe_load((CASES / "alerts.yml").read_text() + (CASES / "events.yml").read_text()).values():
        for name, matchers in SELECTOR.findall("\n".join(series for case in cases for series in case["series"])):
            yield from ((name, label, ".+") for label, _operator, _value in MATCHER.findall(matchers))


def unmet(monitor, required):
    series = {name: [] for name, _label, _pattern in required}
    for labels in query(monitor, f'{{__name__=~"{"|".join(series)}"}}'):
        series[labels["__name__"]].append(labels)
    return sorted(
        f'{name}{{{label}=~"{pattern}"}}'
        for name, label, pattern in required
        if name not in MAY_BE_ABSENT
        and not any(re.fullmatch(pattern, labels.get(label, "")) for labels in series[name])
    )


@pytest.fixture(scope="module", autouse=True)
def fixture_firewall_metrics():
    playbooks.run("playbooks/check-health.yml", timeout=400)


@pytest.fixture(scope="module", autouse=True)
def fixture_metrics_of_timers():
    """After a boot, these metrics are missing until the timers have run."""
    on("mail1", "systemctl", "start", "ha-mail-dns-check.service", "ha-mail-acme.service")


@pytest.mark.parametrize("monitor", ["ops1", "mail3"])
def test_the_rules_use_only_metrics_and_labels_that_exist(monitor):
    required = set(requirements(monitor)) - EMAIL_ONLY - OTHER_FEATURES
    assert ("ha_mail_check_ok", "check", "postfix_queue") in required
    wait_for(lambda: not unmet(monitor, required), 60, lambda: "\n".join(unmet(monitor, required)), interval=3)


def test_metrics_that_appear_only_after_an_event_reach_the_other_monitor():
    """A monitor drops most metrics of the other one. These values raise no alert."""
    samples = {
        "ha_mail_sending_limit_reached_timestamp_seconds": 0,
        "ha_mail_virus_signatures_timestamp_seconds": int(time.time()),
    }
    text = "".join(f'{name}{{account="test"}} {value}\n' for name, value in samples.items())
    path = "/run/ha-mail-metrics/test.prom"
    on("mail3", "sh", "-c", 'printf %s "$1" > "$2"', "sh", text, path)
    try:
        wait_for(
            lambda: all(query("ops1", f'{name}{{account="test"}}') for name in samples), 60, lambda: text, interval=3
        )
    finally:
        on("mail3", "rm", path)


def test_no_rule_has_failed_on_real_series():
    assert query("ops1", "prometheus_rule_evaluations_total > 0")
    assert query("ops1", "increase(prometheus_rule_evaluation_failures_total[5m]) > 0") == []
