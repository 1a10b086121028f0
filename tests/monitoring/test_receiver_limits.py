"""Pages stay within the limits of hosted receivers that docs/alerts.md lists, and none is late or lost for that."""

import contextlib
import functools
import json
import re
import time
import urllib.parse

import pytest
from alert_rules import alerts
from alerting_servers import HOST, NTFY_POLL_SECONDS, Servers, published

from ansible_collections.mail.ha.plugins.module_utils._monitoring.acknowledgement import acknowledge, page_ended
from ansible_collections.mail.ha.plugins.module_utils._monitoring.alertmanager_api import from_now
from ansible_collections.mail.ha.plugins.plugin_utils._monitoring.alertmanager import alertmanager_config
from tests.support import commands, waiting

# Refused pages exceed PagerDuty's limit, which docs/alerts.md says.
REQUESTS_PER_MINUTE = {"ntfy": 45, "slack": 60}
NTFY_MESSAGES_PER_DAY = 250
OPEN_PAGES = 5

wait_for = functools.partial(waiting.wait_for, interval=0.1)


@pytest.fixture(name="servers")
def fixture_servers(tmp_path):
    with Servers(tmp_path) as servers:
        yield servers


def page(number, seconds=600):
    """As large as a real one: Prometheus puts the rule into the URL, and ServiceDown has the longest."""
    return {
        "labels": {"alertname": "SeatDown", "severity": "page", "seat": f"seat{number:02}"},
        "annotations": {"summary": f"Seat {number} is down.", "runbook_url": "https://127.0.0.1/#seatdown"},
        "generatorURL": "https://127.0.0.1/graph?g0.expr=" + urllib.parse.quote_plus(alerts()["ServiceDown"]["expr"]),
        "startsAt": from_now(0),
        "endsAt": from_now(seconds),
    }


def test_refused_pages_of_two_monitors_stay_below_each_limit(tmp_path):
    with contextlib.ExitStack() as stack:
        refusing = {}
        for kind in REQUESTS_PER_MINUTE:
            (tmp_path / kind).mkdir()
            servers = refusing[kind] = stack.enter_context(Servers(tmp_path / kind))
            monitors = servers.pair([servers.hook("429", type=kind)])
            for monitor in monitors:
                wait_for(lambda one=monitor: len(one.api("GET", "status")["cluster"]["peers"]) == 2, 60)
                wait_for(lambda one=monitor: one.api("GET", "status")["cluster"]["status"] == "ready", 60)
            for monitor in monitors:
                monitor.api("POST", "alerts", [page(number) for number in range(OPEN_PAGES)])
        began = {kind: wait_for(lambda one=one: one.posts, 60)[0]["at"] for kind, one in refusing.items()}
        # Until each has been asked again after that minute: a refused page must not be given up.
        wait_for(lambda: all(one.posts[-1]["at"] > began[kind] + 60 for kind, one in refusing.items()), 120)
    counts = {kind: sum(post["at"] < began[kind] + 60 for post in one.posts) for kind, one in refusing.items()}
    print("requests in the first minute:", counts)
    assert all(counts[kind] <= limit for kind, limit in REQUESTS_PER_MINUTE.items()), counts


@pytest.mark.parametrize("after_minutes", [0, 15])
def test_repeats_leave_room_in_the_daily_quota_of_ntfy(after_minutes):
    receiver = {"name": "a", "type": "ntfy", "url": "http://127.0.0.1/a", "after_minutes": after_minutes}
    root = alertmanager_config([receiver])["route"]
    route = root | root["routes"][0]
    number, unit = re.fullmatch(r"(\d+)([mh])", route["repeat_interval"]).groups()
    minutes = int(number) * {"m": 1, "h": 60}[unit]
    groups = 1 if route["group_by"] == ["site"] else OPEN_PAGES
    assert groups * 24 * 60 / minutes <= NTFY_MESSAGES_PER_DAY - 100
    assert groups == OPEN_PAGES or not after_minutes, "a page that joins a group skips the delay"
    windows = re.findall(r"requests_total\S*\[(\d+)m\]", alerts()["PagesUndeliverable"]["expr"])
    assert max(map(int, windows)) > minutes


def test_a_page_that_joins_others_is_sent_at_once_and_each_end_is_told(servers):
    ntfy = servers.ntfy()
    monitor = servers.monitor([ntfy, servers.hook("slack", type="slack")])
    monitor.api("POST", "alerts", [page(1)])
    wait_for(lambda: published(ntfy) and servers.posts, 60, interval=NTFY_POLL_SECONDS)
    began = time.monotonic()
    monitor.fire("DiskFull", node="mail1")
    wait_for(lambda: len(published(ntfy)) == 2 and len(servers.posts) == 2, 60, interval=NTFY_POLL_SECONDS)
    assert servers.posts[1]["at"] - began < 8
    seat = "Seat 1 is down.\nRunbook: https://127.0.0.1/#seatdown"
    disk = "Größe <b> {{ .x }}\nRunbook: https://127.0.0.1/#runbook"
    push = published(ntfy)[1]
    assert (push["title"], push["message"]) == ("page: several alerts", f"{disk}\n\n{seat}")
    assert servers.posts[1]["attachments"][0]["text"] == f"{disk}\n\n{seat}".replace("<b>", "&lt;b&gt;")

    monitor.end("DiskFull", node="mail1")
    wait_for(lambda: len(published(ntfy)) == 3, 60, interval=NTFY_POLL_SECONDS)
    push = published(ntfy)[2]
    assert (push["title"], push["message"]) == ("page: several alerts", f"{seat}\n\nResolved: DiskFull node=mail1")


def test_ntfy_accepts_any_number_of_pages_and_their_end_is_not_announced_early(servers):
    ntfy = servers.ntfy()
    monitor = servers.monitor([ntfy])
    monitor.api("POST", "alerts", [page(number) for number in range(40)])
    (push,) = wait_for(lambda: published(ntfy), 60, interval=NTFY_POLL_SECONDS)
    assert push["title"] == "page: many alerts" and push["message"].endswith("34 more: see the status page.")
    monitor.api("POST", "alerts", [page(number, seconds=0) for number in range(39)])
    monitor.api("POST", "alerts", [page_ended(page(number)["labels"]) for number in range(39)])
    wait_for(lambda: len(published(ntfy)) == 2, 60, interval=NTFY_POLL_SECONDS)
    push = published(ntfy)[1]
    assert push["title"] == "page: many alerts" and push["message"].startswith("Seat 39 is down.")


def slack(servers):
    """The text of each message, without the runbooks."""
    return [re.sub(r"\nRunbook: .*", "", post["attachments"][0]["text"]) for post in servers.posts]


def test_each_end_and_each_return_beside_an_open_page_is_sent_at_once(servers):
    monitor = servers.monitor([servers.hook("slack", type="slack")])
    monitor.api("POST", "alerts", [page(1), page(2)])
    wait_for(lambda: servers.posts, 60)
    # Twice, because PageEnded still fires when the page returns and ends again.
    for count in (2, 4):
        monitor.end("SeatDown", seat="seat02")
        wait_for(lambda count=count: len(servers.posts) == count, 8)
        monitor.api("POST", "alerts", [page(2)])
        wait_for(lambda count=count: len(servers.posts) == count + 1, 8)
    both, one = "Seat 1 is down.\n\nSeat 2 is down.", "Seat 1 is down.\n\nResolved: SeatDown seat=seat02"
    assert slack(servers) == [both, one, both, one, both]


def test_an_end_is_inhibited_like_its_page_and_inhibits_nothing(servers):
    monitor = servers.monitor([])
    monitor.fire("NodeDown", severity="ticket", node="a")
    monitor.fire("NodeInMaintenance", severity="note", node="b")
    monitor.end("ServiceDown", service="imap")
    monitor.fire("SeatDown", seat="seat01")
    for node in "ab":
        monitor.end("DiskFull", node=node)
    wait_for(lambda: monitor.suppressed("inhibitedBy") == {("DiskFull", "b")}, 10)


def test_the_end_of_an_acknowledged_page_is_sent_when_that_is_withdrawn(servers):
    request = {"alert": "SeatDown", "node": "", "minutes": 60, "author": "anna", "comment": ""}
    monitor = servers.monitor([servers.hook("slack", type="slack")])
    monitor.api("POST", "alerts", [page(1)])
    wait_for(lambda: servers.posts, 60)
    acknowledge(monitor, request, check_mode=False)
    monitor.end("SeatDown", seat="seat01")
    assert [bool(alert["status"]["silencedBy"]) for alert in monitor.api("GET", "alerts")] == [True]
    assert acknowledge(monitor, request, check_mode=True) == {"alerts": [], "open": []}
    login = {"basic_auth": {"username": "admin", "password_file": "password"}, "tls_config": {"ca_file": "crt"}}
    (servers.directory / "client.yml").write_text(json.dumps(login))
    amtool = ["amtool", f"--alertmanager.url=https://{HOST}:{monitor.params['port']}", "--http.config.file=client.yml"]
    # As a game day looks for acknowledgements.
    query = ["silence", "query", 'severity=~"page|resolved"']
    assert "anna" in commands.run(*amtool, *query, cwd=servers.directory, timeout=None).stdout
    # PageEnded is over before the withdrawal.
    monitor.api("POST", "alerts", [page_ended(page(1)["labels"]) | {"endsAt": from_now(0)}])
    assert acknowledge(monitor, request | {"minutes": 0}, check_mode=False)["alerts"] == ["SeatDown seat=seat01"]
    wait_for(lambda: len(servers.posts) == 2, 8)
    monitor.api("POST", "alerts", [page(1)])
    wait_for(lambda: len(servers.posts) == 3, 8)
    assert slack(servers) == ["Seat 1 is down.", "Resolved: SeatDown seat=seat01", "Seat 1 is down."]
    assert [post["attachments"][0]["color"] for post in servers.posts] == ["danger", "good", "danger"]


def test_pagerduty_gets_every_refused_page_once_it_accepts_them(servers):
    monitors = servers.pair([servers.hook("duty", type="pagerduty", routing_key="key")])
    for monitor in monitors:
        wait_for(lambda one=monitor: len(one.api("GET", "status")["cluster"]["peers"]) == 2, 60)
    servers.refuses_until = float("inf")
    for monitor in monitors:
        monitor.api("POST", "alerts", [page(number) for number in range(OPEN_PAGES)])
    # Longer than one round of retries, after which Alertmanager logs that it has given up.
    servers.refuses_until = wait_for(lambda: servers.posts, 60)[0]["at"] + 20
    wait_for(lambda: len({post["dedup_key"] for post in servers.posts if not post["refused"]}) == OPEN_PAGES, 30)
    print("refused in 20 s:", sum(post["refused"] for post in servers.posts))
    print(f"all accepted {time.monotonic() - servers.refuses_until:.1f} s later")


def test_an_outage_that_returns_reaches_pagerduty_at_once(servers):
    monitor = servers.monitor([servers.hook("duty", type="pagerduty", routing_key="key")])
    for count, seconds in enumerate([600, 0, 600], start=1):
        monitor.api("POST", "alerts", [page(1, seconds)])
        wait_for(lambda count=count: len(servers.posts) == count, 15)
    assert [post["event_action"] for post in servers.posts] == ["trigger", "resolve", "trigger"]
