"""The verdict on a site drill, from the report that the ledger writes for a simulated disaster."""

import json
import re

import pytest
from ledger_two_sites import ANNA, SITE, A, B, disaster

from ansible_collections.mail.ha.plugins.filter import drill_site as filters
from ledger import sites, summary


@pytest.fixture(name="ledger")
def fixture_ledger():
    return summary.summarise(SITE, disaster(), 0, {ANNA: list(sites.accepted_before(disaster(), 300))}, [])


def status(epoch, active, lag):
    return {"epoch": epoch, "active": active, "mode": "passive", "mailbox_lag_seconds": lag, "directory": None}


@pytest.fixture(name="steps")
def fixture_steps():
    nodes = {"a1": status(4, "site_a", None), "b1": status(4, "site_a", 1.5)}
    return [
        {"time": 90, "end": 95, "kind": "lag", "text": "Read", "nodes": nodes, "releases": ["1.2.0"]},
        {"time": 100, "end": 101, "kind": "fault", "text": "Break <it>"},
        {
            "time": 145,
            "end": 150,
            "kind": "step",
            "text": "Count",
            "count": {"accepted": 9, "missing": 0, "seconds": 0},
        },
        {"time": 290, "end": 300, "kind": "step", "text": "Wait", "nodes": {"a1": status(5, "site_b", 50)}},
    ]


def report(steps, ledger, fault="site-powered-off", *, rto=900, rpo="returns_with_site"):
    drill = {
        "name": "test",
        "fault": fault,
        "service": "mail.example.org",
        "operator": "anna on ops1",
        "active": {"name": "site_a", "addresses": A},
        "standby": {"name": "site_b", "addresses": B},
        "witnessed": True,
        "objectives": {"rto": {"site": rto, "smtp": 3, "submission": 3, "imap": 5}, "rpo": {"site": rpo}},
        "ttl": 60,
        "hold": 45,
        "allowance": 0,
    }
    return filters.report(steps, drill, ledger)


def test_a_drill_that_passes(steps, ledger):
    result = report(steps, ledger)
    data, page = json.loads(result["files"]["report.json"]), result["files"]["report.html"]
    assert result["metrics"] == ["ha_mail_site_drill_timestamp_seconds 300", "ha_mail_site_drill_passed 1"]
    assert [row["measured"] for row in data["results"]] == [41, 12, 41, 43, 103, 0, 0, 0]
    assert data["lag_seconds"] == {"directory": None, "mailboxes": 1.5}
    for text in ("PASSED", "anna on ops1", "1.2.0", "epoch 5, site_b is active", "No IMAP access", "Break &lt;it&gt;"):
        assert text in page
    assert not re.search(r"src=|href=|url\(|<script", page)


@pytest.mark.parametrize("rto, missed", [(103, 0), (102, 1), (42, 2), (40, 4), (11, 5)])
def test_the_rto(steps, ledger, rto, missed):
    result = report(steps, ledger, rto=rto)
    assert (len(result["problems"]), result["passed"]) == (missed, not missed)
    assert result["files"]["report.html"].count("MISSED") == missed


@pytest.mark.parametrize(
    "fault, rpo, seconds, passed",
    [
        ("site-powered-off", "returns_with_site", 1, False),
        ("site-powered-off", 60, 60, True),
        ("site-powered-off", 60, 61, False),
        ("site-powered-off", 0, 0, False),
        ("planned-switch", 60, 1, False),
    ],
)
def test_mail_that_only_the_old_site_had(steps, ledger, *, fault, rpo, seconds, passed):
    steps[2]["count"] |= {"missing": 1, "seconds": seconds}
    result = report(steps, ledger, fault, rpo=rpo)
    assert result["passed"] == passed and "1 of 9 messages were missing" in result["files"]["report.html"]


@pytest.mark.parametrize(
    "change, sentence",
    [
        (lambda ledger: ledger["messages"].update(lost=2), "lost at the end: found 2, expected at most 0."),
        (lambda ledger: ledger["messages"].update(duplicated=1), "duplicated at the end: found 1"),
        (lambda ledger: ledger["verdict"].update(ok=False), "The ledger failed"),
        (lambda ledger: ledger["prober"]["starts"].append(120), "The ledger was interrupted"),
        (lambda ledger: ledger["prober"].update(finished=False), "The ledger was interrupted"),
        (lambda ledger: ledger["sites"]["dns"].pop(), "DNS named the other site: found no measurement"),
        (lambda ledger: ledger.clear(), "nothing was measured"),
    ],
)
def test_what_the_ledger_fails(steps, ledger, change, sentence):
    change(ledger)
    result = report(steps, ledger)
    (problem,) = result["problems"]
    assert sentence in problem and result["metrics"][1] == "ha_mail_site_drill_passed 0"


def test_a_failed_step(steps, ledger):
    steps[3]["error"] = "Wait: no standby"
    assert report(steps, ledger)["problems"] == ["Wait: no standby"]


def test_after_a_failed_step_no_objective_is_met_and_a_miss_still_shows(steps, ledger):
    steps[3]["error"] = "Switch back: it broke"
    result = report(steps, ledger, rto=102)
    assert {row["met"] for row in json.loads(result["files"]["report.json"])["results"]} == {None, False}
    assert "<td>met</td>" not in result["files"]["report.html"] and "MISSED" in result["files"]["report.html"]


def test_missing_mail_without_a_numeric_objective_is_a_miss(steps, ledger):
    steps[2]["count"] |= {"missing": 1, "seconds": 500}
    (row,) = [row for row in json.loads(report(steps, ledger)["files"]["report.json"])["results"] if "count" in row]
    assert (row["allowed"], row["met"]) == (0, False)


@pytest.mark.parametrize(
    "service, address, gap, rpo, sentence",
    [
        ("imap", A[1], 6.5, 60, ""),
        ("imap", A[1], 6.6, 60, "IMAP access at an address of site_a: found 6.6 s, expected at most 6.5 s."),
        ("smtp", A[0], 45, 60, "SMTP acceptance at an address of site_a"),
        ("smtp", A[0], 45, 0, ""),
        ("imap", B[0], 2, 60, "site_b kept opening mailboxes"),
    ],
)
def test_a_line_cut(steps, ledger, *, service, address, gap, rpo, sentence):
    for measured in ledger["sites"]["services"].values():
        measured["longest_gap_at"] = dict.fromkeys(A, 2) | dict.fromkeys(B, 46)
    ledger["sites"]["services"][service]["longest_gap_at"][address] = gap
    problems = report(steps[:2], ledger, "line-cut", rpo=rpo)["problems"]
    assert len(problems) == bool(sentence) and sentence in "".join(problems)
    assert "site_a did not stay active" in "".join(report(steps, ledger, "line-cut", rpo=rpo)["problems"])


def test_the_commands_that_restore_the_pair():
    pair = [{"name": "site_a", "inventory": "/srv/site a"}, {"name": "site_b"}]
    text = "\n".join(filters.restore(pair, "site_b", ["x", "y"], "line up", "drill-7", "ops1"))
    assert "site_a is powered off: ansible-playbook -i '/srv/site a' mail.ha.drill_site_part -e drill_part=" in text
    assert "ansible-playbook -i x -i y mail.ha.ledger_stop -e ledger_name=drill-7 -e ledger_from=ops1" in text
    assert "If the line is cut: line up" in text
