"""The commands of docs/disaster-recovery.md on the lab two-sites, without a witness, in the order of a disaster."""

import json
import os
import pathlib
import re
import uuid

from tests.support.lab.two_sites import (
    SITES,
    find,
    link,
    power,
    run,
    save,
    sql,
    status,
    wait_for_leader,
    wait_for_modes,
)
from tests.support.waiting import wait_for

# The aim for a planned switch. The drill itself only judges by rto.site, which is meant for a disaster.
PLANNED_SWITCH_SECONDS = 15
# At 15 the playbooks' own timeouts expire.
CONTROL_NODE_NICENESS = 7


def test_adding_the_site_again_changes_nothing():
    output = run("site_a mail.ha.add_site")
    assert not re.search(r"changed=[1-9]", output), output[-3000:]
    assert "site_a is ACTIVE, and the other site is its standby" in run("site_a mail.ha.show_sites")


def test_an_unknown_site_is_refused():
    assert "expected site_a or site_b" in run("site_a mail.ha.switch_site -e to=site_c", succeeds=False)


def test_a_planned_switch_keeps_uids_and_flags():
    subject = save("mail1")
    before = find("mail1", subject)
    assert [flagged for _uid, flagged in before] == [True]
    assert "points to" in run("site_a mail.ha.switch_site -e to=site_b")
    wait_for_modes(site_a="passive", site_b="active")
    assert find("far1", subject) == find("mail2", subject) == before
    run("site_a mail.ha.accounts")
    run("site_a mail.ha.check_health", tries=5)
    run("site_a mail.ha.switch_site -e to=site_a")
    wait_for_modes(site_a="active", site_b="passive")
    assert find("mail1", subject) == before


def test_a_disaster_after_a_cut_line_and_the_way_back():
    domain = f"d{uuid.uuid4().hex[:8]}.test"
    link("cut")
    try:
        only_at_a = save("mail1")
        leader = next(name for name in SITES["site_a"] if status(name)["directory"]["primary"])
        sql(leader, f"INSERT INTO mail.domains (name) VALUES ('{domain}')")
        power("site_a", "off")
        assert "Account changes after" in run("site_b mail.ha.switch_site -e to=site_b --check")
        assert "-e confirm=site_a" in run("site_b mail.ha.switch_site -e to=site_b", succeeds=False)
        assert status("far1")["mode"] == "passive"
        run("site_b mail.ha.switch_site -e to=site_b -e confirm=site_a")
        only_at_b = save("far1")
        assert not find("far1", only_at_a)
    finally:
        power("site_a", "on")
        link("restore")
    wait_for(lambda: status("mail1").get("active") == "site_b", 90, "site_a to learn of the switch", interval=0.5)
    wait_for_modes(site_a="closed", site_b="active")
    wait_for_leader()
    assert "site_a is not ready" in run("site_b mail.ha.switch_site -e to=site_a", succeeds=False)
    assert f"domain {domain} was added" in run("site_b mail.ha.rejoin_site -e site=site_a")
    run("site_a mail.ha.switch_site -e to=site_a")
    wait_for_modes(site_a="active")
    assert [len(find("mail1", subject)) for subject in (only_at_a, only_at_b)] == [1, 1]
    assert sql("mail1", f"SELECT count(*) FROM mail.domains WHERE name = '{domain}'") == "0"


def test_a_lone_site_is_forced_open():
    power("site_b", "off")
    try:
        power("site_a", "off")
        power("site_a", "on")
        wait_for_modes(site_a="closed")
        wait_for_leader()
        assert "may have taken over" in run("site_a mail.ha.switch_site -e to=site_a", succeeds=False)
        run("site_a mail.ha.switch_site -e to=site_a -e force=true -e confirm=site_b")
        subject = save("mail1")
    finally:
        power("site_b", "on")
    wait_for_modes(site_a="active", site_b="passive")
    run("site_a mail.ha.rejoin_site -e site=site_b")
    wait_for(lambda: len(find("far1", subject)) == 1, 30, "far1 has the message", interval=0.5)


def test_the_drill_passes_with_a_short_outage(request):
    # A real control node has CPUs of its own. Here its forks would take those of the mail servers, and delay logins.
    os.nice(CONTROL_NODE_NICENESS)
    request.addfinalizer(lambda: os.nice(-CONTROL_NODE_NICENESS))
    directory = pathlib.Path(re.findall(r"The report: (\S+)/report.html", run("site_a mail.ha.drill_site"))[-1])
    wait_for_modes(site_a="active", site_b="passive")
    services = json.loads((directory / "ledger/report.json").read_text(encoding="utf-8"))["sites"]["services"]
    gaps = {name: service["longest_gap"]["seconds"] for name, service in services.items()}
    assert max(gaps.values()) <= PLANNED_SWITCH_SECONDS, gaps
