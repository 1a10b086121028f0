"""Receivers, escalation, inhibition and the two playbooks, against the real Alertmanager."""

import functools
import json
import re
import sys
import time

import pytest
from alerting_servers import HOST, NTFY_POLL_SECONDS, STATUS_URL, Servers, published

from ansible_collections.mail.ha.plugins.module_utils._monitoring.acknowledgement import acknowledge
from ansible_collections.mail.ha.plugins.module_utils._monitoring.alertmanager_api import AlertmanagerError, from_now
from ansible_collections.mail.ha.plugins.module_utils._monitoring.receiver_check import (
    check_receivers,
    wait_for_prometheus,
)
from tests.support import ROOT, waiting
from tests.support.ports import free_port
from tests.support.sites import Site, words

REQUEST = {"alert": "", "node": "", "minutes": 60, "author": "anna", "comment": ""}

wait_for = functools.partial(waiting.wait_for, interval=0.1)


@pytest.fixture(name="servers")
def fixture_servers(tmp_path):
    with Servers(tmp_path) as servers:
        yield servers


def names(posts):
    return sorted(post["commonLabels"]["alertname"] for post in posts if post["status"] == "firing")


def test_every_type_gets_a_readable_page_its_end_and_a_test_page(servers):
    ntfy = servers.ntfy()
    receivers = [
        ntfy,
        servers.hook("hook", token="abc"),
        servers.hook("duty", type="pagerduty", routing_key="k{{{ey}}"),
        servers.hook("slack", type="slack"),
        servers.email("anna", username="anna", password="secret"),
    ]
    monitor = servers.monitor(receivers)
    began = time.monotonic()
    monitor.fire("DiskFull", node="mail1")
    wait_for(lambda: servers.posts, 60)
    assert 1.9 < time.monotonic() - began < 8
    wait_for(lambda: len(servers.posts) == 3 and servers.mails, 60)
    title, text = ("page: DiskFull on mail1", "Größe <b> {{ .x }}\nRunbook: https://127.0.0.1/#runbook")
    push = wait_for(lambda: published(ntfy), 60)[0]
    assert (push["title"], push["message"], push["priority"], push["click"]) == (title, text, 5, STATUS_URL)
    assert servers.got("hook")[0]["login"] == "Bearer abc"
    event = servers.got("duty")[0]
    assert (event["routing_key"], event["payload"]["severity"]) == ("k{{{ey}}", "critical")
    assert servers.got("slack")[0]["attachments"][0]["text"] == text.replace("<b>", "&lt;b&gt;")
    assert servers.mails[0]["Subject"] == title
    assert text in servers.mails[0].get_body().get_content().replace("\r", "")

    monitor.end("DiskFull", node="mail1")
    wait_for(lambda: published(ntfy)[-1]["title"] == "resolved: DiskFull on mail1", 60, interval=NTFY_POLL_SECONDS)
    wait_for(lambda: servers.got("duty")[-1]["event_action"] == "resolve", 60)
    expected = {receiver["name"]: "" for receiver in receivers}
    assert check_receivers(monitor, list(expected), "ops1", 30, check_mode=False) == expected
    assert published(ntfy)[-1]["message"] == "Test of receiver ntfy from ops1. No action is needed."


def test_only_open_unacknowledged_alerts_escalate(servers):
    monitor = servers.monitor(
        [servers.hook("first"), servers.hook("second", after_minutes=0.15), servers.hook("desk", levels=["ticket"])]
    )
    for name in ("Acknowledged", "Ended", "Open"):
        monitor.fire(name)
    wait_for(lambda: len(servers.got("first")) == 3, 60)
    assert not servers.got("second")
    acknowledge(monitor, REQUEST | {"alert": "acknowledged", "minutes": 0.2}, check_mode=False)
    monitor.fire("Ended", seconds=0)
    monitor.fire("Open", seat="later")
    assert len(wait_for(lambda: servers.got("second"), 60)[0]["alerts"]) == 1
    assert names(servers.got("second")) == ["Open"]
    wait_for(lambda: names(servers.got("second")) == ["Acknowledged", "Open", "Open"], 60)  # the silence has expired
    assert not servers.got("desk")


def test_a_node_inhibits_only_its_own_alerts(servers):
    monitor = servers.monitor([])
    monitor.fire("NodeInMaintenance", severity="note", node="a")
    for name, nodes in {"NodeDown": "ab", "MaintenanceTooLong": "ab", "CpuHigh": "abc"}.items():
        for node in nodes:
            monitor.fire(name, severity="ticket", node=node)
    # Only one monitor has lost node b, or no page about it could be open.
    monitor.fire("DiskFull", node="a")
    monitor.fire("DiskFull", node="b")
    monitor.fire("NodeDown")
    monitor.fire("ServiceDown")
    inhibited = {("NodeDown", "a"), ("DiskFull", "a"), ("CpuHigh", "a"), ("CpuHigh", "b")}
    wait_for(lambda: monitor.suppressed("inhibitedBy") == inhibited, 10)
    assert acknowledge(monitor, REQUEST | {"alert": "CpuHigh"}, check_mode=True)["alerts"] == ["CpuHigh node=c"]
    assert monitor.api("GET", "silences") == []


def test_only_an_outage_of_all_seats_inhibits_the_page_for_each(servers):
    monitor = servers.monitor([servers.hook("first")])
    monitor.fire("ServiceDown", service="smtp")
    monitor.fire("SeatDown", seat="seat01")
    wait_for(lambda: names(servers.posts) == ["SeatDown", "ServiceDown"], 60)
    monitor.fire("ServiceDown", service="imap")
    wait_for(lambda: monitor.suppressed("inhibitedBy") == {("SeatDown", None)}, 10)


def test_undeliverable_pages_stop_the_heartbeat(servers):
    monitor = servers.monitor([], f"{servers.url}/switch")
    monitor.fire("Heartbeat", severity="heartbeat")
    monitor.fire("ServiceDown")
    monitor.fire("PagesUndeliverable", severity="ticket")
    wait_for(lambda: monitor.suppressed("inhibitedBy") == {("Heartbeat", None)}, 10)


def test_an_outage_that_returns_after_a_withdrawn_acknowledgement_pages_again(servers):
    monitor = servers.monitor([servers.hook("first")])
    monitor.fire("Repaired")
    monitor.fire("Open")
    wait_for(lambda: len(servers.posts) == 2, 60)
    acknowledge(monitor, REQUEST, check_mode=False)
    monitor.fire("Repaired", seconds=0)
    wait_for(lambda: "\nalertmanager_dispatcher_aggregation_groups 1\n" in monitor.metrics(), 60)
    acknowledge(monitor, REQUEST | {"minutes": 0}, check_mode=False)
    wait_for(lambda: servers.posts[-1]["status"] == "resolved", 15)
    severities = {alert["labels"]["alertname"]: alert["labels"]["severity"] for alert in monitor.api("GET", "alerts")}
    assert severities == {"Open": "page", "Repaired": "resolved"}
    monitor.fire("Repaired")
    wait_for(lambda: names(servers.posts) == ["Open", "Repaired", "Repaired"], 15)


def test_failing_receivers_reveal_no_secret(capfd, servers):
    closed = f"http://{HOST}:{free_port()}"
    receivers = [
        *({"name": kind, "type": kind, "url": f"{closed}/s3cret"} for kind in ("webhook", "ntfy", "slack")),
        servers.hook("403", token="s3cret"),
        servers.hook("400", type="pagerduty", routing_key="s3cret"),
        servers.email("spam", username="anna", password="s3cret"),
    ]
    monitor = servers.monitor(receivers, f"{closed}/s3cret")
    monitor.fire("Heartbeat", severity="heartbeat")
    result = check_receivers(monitor, [item["name"] for item in receivers], "ops1", 5, check_mode=False)
    log = []

    def all_failures_are_logged():
        log.append(capfd.readouterr().err)
        return all(text in "".join(log) for text in ["receiver=heartbeat", *(f"{name}/test" for name in result)])

    wait_for(all_failures_are_logged, 20)
    assert "s3cret" not in f"{result} {log} {monitor.api('GET', 'status')} {monitor.metrics()}"


def test_the_check_fails_while_no_prometheus_sends_alerts(servers):
    monitor = servers.monitor([])
    monitor.fire("TestPage")
    with pytest.raises(AlertmanagerError, match="found no Heartbeat"):
        wait_for_prometheus(monitor, 1)
    monitor.fire("Heartbeat", severity="heartbeat")
    wait_for_prometheus(monitor, 1)


def test_the_heartbeat_repeats_and_cannot_be_acknowledged(servers):
    monitor = servers.monitor([servers.hook("desk")], f"{servers.url}/switch")
    for level in ("heartbeat", "ticket", "note"):
        monitor.fire(level.title(), severity=level)
    assert acknowledge(monitor, REQUEST | {"alert": "Heartbeat"}, check_mode=False)["alerts"] == []
    wait_for(lambda: names(servers.got("switch")) == ["Heartbeat"] * 2, 60)
    assert names(servers.got("desk")) == ["Ticket"]


def test_only_an_accepted_test_page_counts(servers):
    receivers = [*map(servers.hook, ["good", "302", "403", "500", "hangs"]), servers.email("spam", tls=False)]
    monitor = servers.monitor(receivers)
    assert check_receivers(monitor, ["good"], "ops1", 5, check_mode=True) == {"good": ""}
    assert monitor.api("GET", "alerts") == []
    result = check_receivers(monitor, [item["name"] for item in receivers] + ["new"], "ops1", 5, check_mode=False)
    assert [name for name, problem in result.items() if not problem] == ["good"]
    assert "refused" in result["403"] and "hangs" in result["hangs"] and "site.yml" in result["new"]

    # Neither the earlier success nor a real page is evidence.
    silence = {"createdBy": "ben", "comment": "x", "startsAt": "2020-01-01T00:00:00Z", "endsAt": "2100-01-01T00:00:00Z"}
    monitor.api("POST", "silences", silence | {"matchers": [{"name": "monitor", "value": "ops1", "isRegex": False}]})
    monitor.fire("Real")
    assert "no confirmation" in check_receivers(monitor, ["good"], "ops1", 5, check_mode=False)["good"]
    assert names(servers.got("good")) == ["Real", "TestPage"]


def test_a_rejected_address_fails_the_test_page_but_blocks_no_real_one(servers):
    monitor = servers.monitor([servers.email("team", to=["gone@other.test", "anna@other.test"], tls=False)])
    monitor.fire("DiskFull", node="mail1")
    wait_for(lambda: servers.mails, 60)
    # Long enough for Alertmanager to give up on the rejected address and begin again.
    assert "refused" in check_receivers(monitor, ["team"], "ops1", 15, check_mode=False)["team"]
    assert [(mail["To"], mail["Subject"]) for mail in servers.mails] == [("anna@other.test", "page: DiskFull on mail1")]


def test_a_stalled_address_does_not_hold_back_later_mail_to_another(servers):
    monitor = servers.monitor([servers.email("team", to=["slow@other.test", "anna@other.test"], tls=False)])
    monitor.fire("DiskFull")
    wait_for(lambda: servers.mails, 60)
    (alert,) = monitor.api("GET", "alerts")
    monitor.api("POST", "alerts", [{"labels": alert["labels"], "startsAt": alert["startsAt"], "endsAt": from_now(0)}])
    wait_for(lambda: len(servers.mails) == 2, 60)
    assert servers.mails[1]["Subject"] == "resolved: DiskFull"


def test_the_ticket_about_failing_e_mail_takes_the_route_that_its_rule_ignores(servers):
    monitor = servers.monitor([servers.email("anna")])
    monitor.fire("NotificationsFailing", severity="ticket")
    assert monitor.api("GET", "alerts")[0]["receivers"] == [{"name": "anna/anna@other.test/failures"}]
    rules = (ROOT / "roles/monitoring/templates/rules/monitoring.yml.j2").read_text()
    metric, ignored = re.search(r'(\w+)\{receiver_name!~"(.*?)"', rules).groups()
    receivers = re.findall(rf'{metric}\{{.*receiver_name="(.*?)"', monitor.metrics())
    assert {name for name in receivers if re.fullmatch(ignored, name)} == {"anna/anna@other.test/failures"}
    assert 'alertmanager_notifications_total{integration="email",' in monitor.metrics(), "for PagesUndeliverable"


def test_the_unit_counts_requests_by_receiver():
    unit = ROOT / "roles/monitoring/templates/prometheus-alertmanager.service.j2"
    assert "receiver-name-in-metrics" in unit.read_text(), "check-alerts.yml needs this feature"


@pytest.fixture(name="play")
def fixture_play(tmp_path):
    """Runs a playbook on a site with two monitors; one that is not given is unreachable."""
    site = Site("example", tmp_path)
    site.without_firewalls()
    local = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable, "ansible_become": False}

    def play(playbook, monitors, **variables):
        hosts = {"ops-a1": {}, "db-a1": {}}
        for name, monitor in zip(hosts, monitors, strict=False):
            hosts[name] = local | {"__alertmanager_api": monitor.params}
        site.file("zz.yml").write_text(json.dumps({"monitors": {"hosts": hosts}}))
        given = {"mail_monitoring": True, "mail_alert_receivers": [], **variables}
        run = site.play(ROOT / f"playbooks/{playbook}.yml", "-e", json.dumps(given))
        print(run.stdout)
        return run.returncode, words(run)

    return play


def test_acknowledge_playbook(servers, play):
    monitors = servers.pair([])
    for monitor in monitors:
        monitor.fire("DiskFull", node="a")
        monitor.fire("DiskFull", node="b")
        monitor.fire("Slow", severity="ticket")
    code, output = play("acknowledge", monitors, node="a", comment="{{ 1 + 1 }}")
    assert code == 0 and "DiskFull node=a: acknowledged for 60 min" in output
    assert [monitor.suppressed() for monitor in monitors] == [{("DiskFull", "a")}] * 2
    assert monitors[0].api("GET", "silences")[0]["comment"] == "Acknowledged: {{ 1 + 1 }}"

    monitors[0].process.kill()
    code, output = play("acknowledge", monitors[1:])
    assert code == 0 and "db-a1 did not answer" in output
    assert monitors[1].suppressed() == {("DiskFull", "a"), ("DiskFull", "b")}
    assert play("acknowledge", monitors, minutes="0")[0] == 0
    assert not monitors[1].suppressed()
    code, output = play("acknowledge", monitors, alert=".*")
    assert code == 2 and "Open alerts: DiskFull node=a, DiskFull node=b, Slow." in output


def test_check_alerts_playbook(servers, play):
    receivers = [servers.hook("late", after_minutes=30, levels=["ticket"]), servers.hook("403", token="s3cret")]
    monitors = servers.pair(receivers)
    for monitor in monitors:
        monitor.fire("Heartbeat", severity="heartbeat")
    assert play("check-alerts", monitors, mail_alert_receivers=receivers, receiver="late")[0] == 0
    assert sorted(post["commonLabels"]["monitor"] for post in servers.posts) == ["db-a1", "ops-a1"]
    code, output = play("check-alerts", monitors, mail_alert_receivers=receivers, check_alerts_timeout=8)
    assert code == 2 and "ops-a1 -> 403: FAILED" in output and "ops-a1 -> late: accepted" in output
    assert "s3cret" not in output and servers.url not in output
    code, output = play("check-alerts", monitors[:1], mail_alert_receivers=receivers[:1])
    assert code == 2 and "db-a1: FAILED" in output


@pytest.mark.parametrize(
    ("playbook", "variables", "message"),
    [
        ("acknowledge", {}, "No monitor answered"),
        ("acknowledge", {"minutes": "2h"}, "minutes: found '2h'"),
        ("acknowledge", {"mail_monitoring": False}, "Found no monitoring"),
        ("check-alerts", {}, "Found no receiver to test"),
    ],
)
def test_playbook_refusals(play, playbook, variables, message):
    code, output = play(playbook, [], **variables)
    assert code == 2 and message in output
