# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Alerts and reported outages in a drill's verdict. The fault hits mail3 from 100 to 160."""

from __future__ import annotations

import pytest

from ansible_collections.mail.ha.plugins.module_utils._operations.drill_monitoring import (
    Evidence,
    Fault,
    extend,
    findings,
)

RUN = {"begun": 100, "mended": 160, "watched": 200, "targets": ["mail3"]}
ASKED = {"probe_interval": {"imap": 1}, "vips": ["a", "b"], "accounts": ["anna", "ben", "cora"]}
NOTE, PAGE = "NodeUnreachable (note) node=mail3", "ServiceDown (page) service=imap"
NEEDED = {"NodeUnreachable": 30}


def monitor(series=None, outage=0, until=300):
    spans = [[0, 100, "good", ""], [100, 100 + outage, "bad", "timeout"], [100 + outage, until, "good", ""]]
    return {
        "alerts": {"step": 10, "series": {"Heartbeat": [[70, 300]], **(series or {})}},
        "prober": {"imap": {"interval": 15, "timeout": 5, "spans": spans}},
        "pinged": [],
    }


def problems(monitors, failed=(), events=(), excused=(), allowance=0, **fault):
    records = [
        {"e": "probe", "p": "imap", "vip": "ab"[time % 2], "t": time, "s": 0, "ok": time not in failed}
        for time in range(80, 220)
    ]
    evidence = Evidence(monitors, records, {"asked": ASKED}, list(events))
    expected = Fault(**{"hold": 60, "alerts": {}, "may_page": {}, **fault})
    found = findings(expected, [{**RUN, "excused": excused}], evidence, allowance)
    verdict = extend({"ok": True, "sentences": ["fine"]}, found)
    return "" if verdict["ok"] else " ".join(verdict["sentences"])


@pytest.mark.parametrize("series", [{}, {NOTE: [[70, 110]]}, {NOTE: [[220, 260]]}, {NOTE + "0": [[120, 180]]}])
def test_an_alert_must_fire_in_time_and_for_the_target(series):
    assert "NodeUnreachable did not fire" in problems({"ops1": monitor(series)}, alerts=NEEDED)
    assert not problems({"ops1": monitor(series), "ops2": monitor({NOTE: [[210, 260]]})}, alerts=NEEDED)


def test_an_alert_is_required_only_where_it_is_certain():
    quiet = {"mail3": monitor()}
    assert problems(quiet, alerts=NEEDED, hold=30)
    for reason in ({"hold": 29}, {"impairs_host": True}, {"firewall": True}):
        assert not problems(quiet, alerts=NEEDED, **reason)
    assert problems({"ops1": monitor() | {"pinged": ["mail3"]}}, alerts=NEEDED, firewall=True)
    assert not problems(quiet, alerts={"AddressMoved": 35, "SeatDown": None})
    takeover = {"time": 102, "kind": "takeover", "text": "mail1: vip1 MASTER"}
    assert problems(quiet, events=[takeover], alerts={"AddressMoved": 35})


def test_only_named_pages_may_fire_and_not_early():
    paged = {"ops1": monitor({PAGE: [[140, 150]]})}
    for may_page in ({}, {"ServiceDown": 41}, {"ServiceDown service=round_trip": 0}):
        assert "expected no such page" in problems(paged, may_page=may_page)
    assert not problems(paged, may_page={"ServiceDown": 40})


def test_a_page_belongs_to_the_run_in_which_it_began():
    assert not problems({"ops1": monitor({PAGE: [[70, 300]]})})
    late = {"ops1": monitor({PAGE: [[70, 120], [280, 290]]})}
    assert problems(late)
    assert not problems(late, events=[{"time": 250, "kind": "fault", "text": "next"}])


def test_only_a_partitioned_monitor_may_find_the_service_down():
    paged, cut = (monitor({PAGE: [[140, 170]]}, outage=60), {"impairs_host": True, "isolates": True})
    assert not problems({"mail3": paged, "ops1": monitor()}, **cut)
    assert "no such page" in problems({"ops1": paged}, **cut)
    assert problems({"mail3": paged}, impairs_host=True)
    assert problems({"mail3": monitor({"SplitBrain (page)": [[140, 170]]})}, **cut)


def test_silence_is_no_pass():
    assert problems({})
    assert "refused" in problems({"ops1": monitor(), "mail3": {"msg": "refused"}})
    assert "no rules for 50 s" in problems({"ops1": monitor({"Heartbeat": [[70, 110], [160, 300]]})})
    assert not problems({"ops1": monitor({"Heartbeat": [[70, 210], [290, 300]]})})
    assert "50 s are unknown" in problems({"ops1": monitor(until=150)})


@pytest.mark.parametrize(("outage", "ok"), [(0, False), (39, False), (40, True), (84, True), (85, False)])
def test_a_reported_outage_must_agree_with_the_ledger(outage, ok):
    found = problems({"ops1": monitor(outage=outage)}, range(101, 162))
    assert not found if ok else f"reports {outage}.0 s, the ledger 60.0 to 64.0 s" in found


def test_what_one_instrument_cannot_see():
    blind, alarmed, one_address = ({"ops1": monitor()}, {"ops1": monitor(outage=60)}, range(102, 160, 2))
    assert problems(blind, one_address)
    assert not problems(blind, one_address, excused=["a"])
    assert not problems(blind, one_address, firewall=True)
    assert problems(alarmed, firewall=True)
    assert not problems(alarmed, range(102, 160, 6)), "one seat"
    assert problems(alarmed, [101, 160]), "failover and failback are two outages"
    assert not problems(alarmed, may_page={"SeatDown": 0})
    assert not problems(alarmed, allowance=40)


def test_lost_mail_stays_the_first_problem():
    lost = {"ok": False, "sentences": ["lost"]}
    assert extend(lost, [{"ok": False, "text": "paged"}])["sentences"] == ["lost", "paged"]
    assert not extend(lost, [])["ok"]
