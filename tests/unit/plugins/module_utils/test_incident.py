"""Incident reports. The journals are from drills in the lab."""

import dataclasses
import json
import os
import pathlib
import random

import pytest
from markdown_it import MarkdownIt

from ansible_collections.mail.ha.plugins.module_utils._incident import alerts, journal
from ansible_collections.mail.ha.plugins.module_utils._incident.events import Event, utc
from ansible_collections.mail.ha.plugins.module_utils._incident.evidence import Evidence
from ansible_collections.mail.ha.plugins.plugin_utils._reports import incident, incident_text
from ansible_collections.mail.ha.plugins.plugin_utils._reports.incident_period import period

FIXTURES = pathlib.Path(__file__).parent / "fixtures"
NOW = 1798459200  # 2026-12-28 12:00 UTC


def digest(lines):
    result = journal.Digest()
    result.read(lines)
    return result


def recorded(name):
    return digest((FIXTURES / name).read_text().splitlines()).events()


def answer(*events, **more):
    return {"events": list(map(dataclasses.asdict, events)), "problems": [], **more}


def program(path, script):
    path.write_text(f"#!/bin/sh\n{script}\n")
    path.chmod(0o755)
    return str(path)


@pytest.mark.parametrize(
    "text",
    [
        "12 hours ago",
        "-720m",
        "today",
        "00:00",
        "2026-12-28",
        "2026-12-28T01:00+01:00",
        "@1798416000",
        "1798416000",
        "20261228",
    ],
)
def test_forms_of_a_time(text):
    assert period(text, "", NOW) == {"since": NOW - 12 * 3600, "until": NOW}


@pytest.mark.parametrize(
    "since, until, message",
    [
        ("", "", "since: found nothing"),
        ("2", "", "two pairs of quotes"),
        ("2026-02-30", "", "expected a time such as"),
        ("today", "soon", "until: found 'soon'"),
        ("13:00", "", "in the future"),
        ("today", "yesterday", "expected since to be earlier"),
        ("32 days ago", "", "at most 31 days"),
    ],
)
def test_bad_periods_are_refused(since, until, message):
    with pytest.raises(ValueError, match=message):
        period(since, until, NOW)


def test_any_text_is_a_period_or_is_refused_by_name():
    rng = random.Random(41)
    parts = ["2026-12-28", "9999-12-31", "T", " ", "08:00", "-", "+", "@", "2", "9" * 30, "h", " ago", "Z", "\0"]
    for _round in range(5000):
        try:
            times = period("".join(rng.choices(parts, k=rng.randint(1, 4))), "", NOW)
        except ValueError as error:
            assert str(error).startswith("since")
        else:
            assert period(utc(times["since"]), utc(NOW), NOW) == times


def test_seats_that_move_together_share_a_row_and_flapping_stays_visible():
    texts = [event.text for event in recorded("drill/journal-mail2") if event.kind == "failover"]
    assert texts[1] == "seat02, seat05, seat08, seat11 MASTER"
    assert [text.split()[-1] for text in texts[:4]] == ["BACKUP", "MASTER", "FAULT", "BACKUP"]


def test_a_power_failure_shows_the_new_leader_without_haproxys_duplicates():
    events = recorded("incident/journal-power-off")
    assert any(event.kind == "failover" and "promoted self" in event.text for event in events)
    assert any(event.kind == "detection" for event in events) and any(event.count > 1 for event in events)
    assert not any(" via " in event.text or "[WARNING]" in event.text for event in events)


def test_repeats_collapse_but_not_across_nodes_or_pauses():
    lines = [
        f"{time}.0 a postfix/lmtp[{time}]: 4jYxc{time}mCkzFKVv: u{time}@a.test: {node} timed out after {time}ms"
        for time, node in [(1, "mail1"), (2, "mail2"), (3, "mail1"), (900, "mail1")]
    ]
    assert [(event.count, event.last) for event in digest(lines).events()] == [(2, 3), (1, 2), (1, 900)]


def test_a_quoted_failover_is_only_a_log_line():
    (event,) = digest(["1.0 a dovecot[1]: user vrrp-notify[1]: seat01 MASTER priority 1 at 1.2.3"]).events()
    assert event.kind == "log"


@pytest.mark.parametrize("seed", range(5))
def test_in_a_flood_every_line_is_counted_and_the_failover_is_kept(seed):
    rng = random.Random(seed)
    lines = [f"{time}.0 a p{rng.randint(0, seed)}: x{rng.randrange(200)} {'y ' * 200}" for time in range(1, 1001)]
    result = digest([*lines, "2000.0 a ha-mail-firewall: this member is MASTER"])
    *logs, last = result.events()
    assert last.kind == "failover" and len(logs) <= 150 and all(len(event.text) <= 300 for event in logs)
    assert sum(event.count for event in logs) + int(result.problems()[0].split()[0]) == 1000


def test_an_alert_is_resolved_only_if_a_monitor_saw_it_end():
    one = {"step": 10, "series": {"Heartbeat": [[0, 300]], "A": [[100, 300]]}}
    two = {"step": 10, "series": {"Heartbeat": [[200, 900]], "A": [[200, 500]]}}
    alone = incident.merge({"m1": answer(alerts=one)}, 0, 900, True)
    assert alone.timeline[-1].text == "last seen before the monitor stopped: A"
    assert f"from {utc(300)} to {utc(900)}" in dict(alone.missing)["alerts"]
    both = {"m1": one, "m2": two}
    assert [(row.time, row.text) for row in alerts.events(both, 0, 900)] == [(100, "firing: A"), (500, "resolved: A")]
    assert not alerts.unobserved(both, 0, 900)


def test_a_long_timeline_loses_logs_first_and_says_so():
    logs = [Event(time, "log", "x") for time in range(700)]
    merged = incident.merge({"a": answer(*logs), "b": answer(Event(800, "remedy", "y"))}, 0, 900, False)
    assert len(merged.timeline) == 600 and merged.timeline[-1].node == "b"
    assert "101 log rows" in dict(merged.missing)["timeline"]


def test_text_stays_text_in_markdown():
    text = "a | b \\| ` <img src=x> [c](d)\n# e \x1b end"
    merged = incident.merge({"a": answer(Event(1, "log", text)), "b": {"msg": text}}, 0, 9, False)
    html = MarkdownIt().enable("table").render(incident_text.markdown(merged, [{"name": text}]))
    assert "<img" not in html and "<a " not in html and "\x1b" not in html
    assert html.count("# e end") == 3 and html.count("<h1>") == 1


@pytest.mark.parametrize(
    "script, problem",
    [("sleep 9", "no answer within 1 s"), ("echo broken >&2; exit 1", "broken"), ("exit 1", "begins")],
)
def test_a_failing_journal_keeps_what_was_read(tmp_path, monkeypatch, script, problem):
    program(tmp_path / "journalctl", f'echo "5.0 a b: c"; case "$*" in *--grep*) {script};; esac')
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    evidence = Evidence(0, 9, 1)
    evidence.read_journal()
    assert evidence.result()["events"] and problem in evidence.result()["problems"][0]


def test_remedies_and_outages_reach_the_draft(tmp_path):
    acts = [{"time": time, "remedy": "dovecot", "outcome": "repaired", "evidence": "/e"} for time in (50, 160)]
    (tmp_path / "remedies.jsonl").write_text("\n".join(map(json.dumps, acts)) + '\n{"ti')
    report = {
        "services": {"imap": {"good_seconds": 30, "bad_seconds": 65, "unknown_seconds": 5}},
        "outages": [{"service": "imap", "start": 90, "end": 165, "detail": "timeout"}],
    }
    evidence = Evidence(100, 200, 30)
    evidence.read_remedies(str(tmp_path / "remedies.jsonl"))
    evidence.read_prober(program(tmp_path / "prober", f"echo '{json.dumps(report)}'"))
    text = incident_text.markdown(incident.merge({"m1": evidence.result()}, 100, 200, True), [])
    assert "| imap | m1 | 65.0 | 30.0 | 5.0 |" in text and "imap down for 65.0 s" in text
    assert text.count("dovecot: repaired") == 1 and "damaged lines" in text


def test_sources_that_are_not_installed_are_named(tmp_path):
    evidence = Evidence(100, 200, 30)
    evidence.read_remedies(str(tmp_path / "none/remedies.jsonl"))
    evidence.read_prober(str(tmp_path / "none"))
    text = incident_text.markdown(incident.merge({"m1": evidence.result()}, 100, 200, True), [])
    assert "remedies are missing" in text and "no prober answered" in text and "Not measured" in text
