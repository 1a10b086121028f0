"""The prober's accounting, history and reports."""

import dataclasses
import json
import random

import pytest

from ha_mail import Problem
from ha_mail.monitoring.prober import history, pauses, render, report, service, sites, timeline
from ha_mail.monitoring.prober.accounting import Tally, Target
from ha_mail.monitoring.prober.cli import inherit
from ha_mail.monitoring.prober.settings import Settings
from ha_mail.monitoring.prober.timeline import BAD, GOOD, UNKNOWN, Span

SITE = Settings("ops1", "mail.test", ["127.0.0.1"], [{"protocol": "smtp"}], ["seat01"], "probe.test", "secret")


def state_at(spans, time):
    return next((span.state for span in spans if span.start <= time < span.end), UNKNOWN)


@pytest.mark.parametrize("seed", range(30))
def test_combination_agrees_with_counting_each_second(seed):
    chance = random.Random(seed)
    states = [chance.choices([GOOD, BAD, UNKNOWN], [8, 1, 1], k=80) for _ in range(3)]
    parts = [timeline.join(Span(at, at + 1, one) for at, one in enumerate(row) if one != UNKNOWN) for row in states]
    combined = timeline.all_of(parts)
    for at, column in enumerate(zip(*states, strict=True)):
        assert state_at(combined, at) == min(column, key=[BAD, UNKNOWN, GOOD].index)


@pytest.mark.parametrize("seed", range(30))
def test_outage_is_accurate_to_one_interval_and_a_freeze_is_unknown(seed):
    chance = random.Random(seed)
    start, length = chance.uniform(20, 50), chance.uniform(5, 60)
    tally, spans = Tally([Target(name, 5, 17, 0) for name in "abcde"], 0), []
    for now in [*range(200), *range(300, 400)]:
        tally.targets[now % 5].record(now, now, "refused" if now % 5 == 2 and start <= now < start + length else "")
        if chance.random() < 0.5:
            spans += tally.settle(now)
    spans += tally.settle(400, final=True)
    assert tally.totals[BAD] == pytest.approx(length, abs=5)
    assert 100 <= tally.totals[UNKNOWN] <= 120
    assert sum(tally.totals.values()) == pytest.approx(400)
    assert not timeline.clip(spans, 200, 300)


def test_a_stuck_probe_hides_no_outage_of_another_target():
    tally = Tally([Target(name, 5, 17, 0) for name in "ab"], 0)
    for now in range(101):
        tally.targets[0].record(now, now, "refused" if now > 50 else "")
        tally.settle(now)
    assert tally.totals == {GOOD: 0, BAD: 49.5, UNKNOWN: 50.5}


@pytest.mark.parametrize("count", [1, 6, 48])
def test_every_seat_is_probed_within_15_seconds(count):
    targets = service.targets(dataclasses.replace(SITE, seats=list(map(str, range(count)))), "imap", 0)
    assert [target.interval <= 15 for target in targets] == [True] * count


def test_a_line_torn_at_any_byte_loses_only_itself(tmp_path):
    line = b'["smtp", 100, 200, "good", ""]'
    for size in range(len(line)):
        (tmp_path / history.FINISHED).write_bytes(b'\0\xff\n7\n["smtp", 0, Infinity, "good", ""]\n' + line[:size])
        (tmp_path / history.CURRENT).write_text('["smtp", 200, 210, "bad", "x"]\n')
        writer = history.Writer(str(tmp_path))
        writer.add("smtp", [Span(300, 310, GOOD)])
        writer.save()
        assert history.read(str(tmp_path)) == {"smtp": [Span(200, 210, BAD, "x"), Span(300, 310, GOOD)]}


@pytest.mark.parametrize(("step", "good"), [(0, 149.5), (5000, 149.5), (-60, 89.5)])
def test_a_clock_step_adds_no_good_time_and_hides_no_outage(tmp_path, monkeypatch, step, good):
    now = 0
    monkeypatch.setattr(service, "clock", lambda: now)
    monkeypatch.setattr(service.time, "time", lambda: 1e9 + now + (step if now >= 100 else 0))
    daemon = service.Service(dataclasses.replace(SITE, state=str(tmp_path), metrics=str(tmp_path / "metrics")))
    for now in range(201):
        daemon.tallies["smtp"].targets[0].record(now, now, "refused" if 60 <= now < 80 or now == 200 else "")
        daemon.publish()
    spans = history.read(str(tmp_path))["smtp"]
    assert (timeline.seconds(spans, GOOD), timeline.seconds(spans, BAD)) == (good, 20.5)
    assert len((tmp_path / history.FINISHED).read_text().splitlines()) < 10


def test_monitors_fill_gaps_and_overrule_only_long_disagreements():
    first = [Span(0, 4, BAD), Span(100, 500, BAD), Span(600, 650, BAD)]
    result = report.build(SITE, {"a": {"smtp": first}, "b": {"smtp": [Span(0, 600, GOOD)]}}, 0, 1000)
    assert [(one["start"], one["end"]) for one in result["outages"]] == [(0, 4), (600, 650)]
    assert list(result["overall"].values()) == pytest.approx([596, 54, 350, 59.6, 2, 27, 298])
    assert (result["verdict"], result["budget"]["is_spent"]) == ("missed", False)


@pytest.mark.parametrize(("cut_off", "bad"), [([], 300), ([Span(1030, 1290, BAD)], 0), ([Span(10, 200, BAD)], 300)])
def test_a_failed_round_trip_is_overruled_only_while_its_monitor_is_cut_off(cut_off, bad):
    site = dataclasses.replace(SITE, endpoints=[{"protocol": "smtp"}, {"protocol": "imap"}])
    good = {name: [Span(0, 2000, GOOD)] for name in site.services}
    failing = {"smtp": cut_off, "round_trip": [Span(1000, 1300, BAD)]}
    assert report.build(site, {"a": failing, "b": good}, 0, 2000)["overall"]["bad_seconds"] == bad


def test_probes_that_fail_slowly_are_one_outage():
    (target,) = service.targets(SITE, "smtp", 0)
    tally = Tally([target], 0)
    for now in range(1, 201):
        if now % 20 == 0:  # four responses of 4 s each, then a refusal
            target.record(now - 20, now, "451")
        tally.settle(now)
    assert target.down_seconds(200) == 180
    assert tally.totals[GOOD] == 0
    target.record(900, 901, "451")
    assert target.down_seconds(901) == 0


@pytest.mark.parametrize(("until", "verdict"), [(1000, "met"), (1001, "unknown")])
def test_unknown_time_does_not_meet_the_objective(until, verdict):
    assert report.build(SITE, {"a": {"smtp": [Span(0, 1000, GOOD)]}}, 0, until)["verdict"] == verdict


def test_default_period_does_not_hide_a_stopped_prober():
    monitors = {"a": {"smtp": [Span(100, 1000, GOOD)]}}
    assert report.period(SITE, monitors, "", "", 1060) == (100, 1000)
    assert report.period(SITE, monitors, "", "", 9000) == (100, 9000)
    assert report.period(SITE, monitors, "2 hours ago", "1970-01-01T02:00+01:00", 9000) == (1800, 3600)


@pytest.mark.parametrize("since", ["soon", "2026", "nan", "2026-13-01", "2999-01-01", "{{ 1 }}"])
def test_invalid_period_is_refused(since):
    with pytest.raises(Problem, match="since: found"):
        report.period(SITE, {}, since, "", 2e9)


def test_errors_stay_text_in_the_page():
    result = report.build(SITE, {"a": {"smtp": [Span(0, 400, BAD, "550 <a@b>")]}}, 0, 400) | {"missing_monitors": ["b"]}
    assert result["budget"]["is_spent"]
    assert "550 &lt;a@b&gt;" in render.page(result)
    assert "Monitor b did not answer" in render.text(result)


@pytest.mark.parametrize(
    "since", ["-12h", "today", "00:00", "@1798416000", "1798416000.0", "20261228", "2026-12-28 UTC"]
)
def test_times_of_incident_reports_are_accepted_too(since):
    assert report.period(SITE, {}, since, "", 1798459200)[0] == 1798416000


@pytest.mark.parametrize(
    ("name", "failing", "bad"),
    [
        ("imap", range(25, 60), 0),
        ("smtp", range(25, 60), 35),
        ("imap", range(10, 60), 50),
        ("imap", range(25, 190), 49.5),
    ],
)
def test_a_pause_excuses_only_new_mailbox_failures_and_expires(tmp_path, monkeypatch, name, failing, bad):
    now = 0
    monkeypatch.setattr(service, "clock", lambda: now)
    monkeypatch.setattr(service.time, "time", lambda: 1e9 + now)
    daemon = service.Service(dataclasses.replace(SITE, state=str(tmp_path), endpoints=[{"protocol": name}]))
    tally = daemon.tallies[name]
    for now in range(201):
        if now == 20:
            pauses.announce(str(tmp_path), pauses.LONGEST_SECONDS)
        daemon.record(name, tally.targets[0], now, "unavailable" if now in failing else "")
    tally.settle(now)
    assert tally.totals[BAD] == bad
    assert tally.totals[GOOD] <= 200 - len(failing)


@pytest.mark.parametrize(("second_until", "outage"), [(200, [Span(200, 300, BAD)]), (300, [])])
def test_a_returning_monitor_keeps_its_history_and_inherits_what_the_others_agree_on(tmp_path, second_until, outage):
    own = {"smtp": [Span(0, 50, BAD)], "imap": [Span(0, 50, GOOD)]}
    history.replace(str(tmp_path), own)
    texts = {"a": json.dumps(["smtp", 200, 300, BAD, ""]), "b": json.dumps(["smtp", 100, second_until, GOOD, ""])}
    texts["c"] = json.dumps(["submission", 0, 9, BAD, ""])
    inherit(dataclasses.replace(SITE, state=str(tmp_path)), texts)
    smtp = [*own["smtp"], Span(100, second_until, GOOD), *outage]
    assert history.read(str(tmp_path)) == own | {"smtp": smtp, "submission": [Span(0, 9, BAD)]}


def test_failures_count_only_at_the_site_that_clients_use(tmp_path, monkeypatch):
    now, answers = 0, {0: "a", 40: "b", 80: "a"}
    monkeypatch.setattr(service, "clock", lambda: now)
    monkeypatch.setattr(
        sites.status_client, "ask", lambda *_: {"site": "a", "active": answers[now]} if now in answers else None
    )
    config = dataclasses.replace(SITE, state=str(tmp_path), site_agents=["mail1:1"])
    daemon = service.Service(config)
    tally = daemon.tallies["smtp"]
    for now in range(101):
        daemon.site.refresh()
        daemon.record("smtp", tally.targets[0], now, "unavailable")
        if now == 79:
            assert tally.targets[0].down_seconds(now) == 0
            assert sites.Site(config).is_other_active, "a restart knows it before an agent answers"
            assert not sites.Site(dataclasses.replace(config, site_agents=[])).is_other_active
    tally.settle(now)
    assert (tally.totals[BAD], tally.totals[UNKNOWN], tally.targets[0].down_seconds(now)) == (59, 41, 20)
    assert not sites.Site(config).is_other_active
