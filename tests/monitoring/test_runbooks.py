"""Every alert has a complete runbook, and the programs and units in it exist. test_docs.py checks the playbooks."""

import re

import pytest
from alert_rules import ROOT, RUNBOOK_URL, THRESHOLDS, alerts

from lab.game_day.runbooks import RUNBOOKS, TEXT, commands, steps
from tests.support.commands import run
from tests.support.runbook_cases import CASES

# The lab of test_runbooks_repair.py is a single site.
OF_TWO_SITES = {"OtherSiteDown", "BothSitesActive", "SiteClosed"}
# It is on a LAN. No lab runs this runbook, which docs/monitoring.md says.
OF_HOSTERS = {"OnlyLocalAddressAnswers"}
# That lab lacks these features, so their cases are in test_archive.py and test_ldap.py of tests/e2e.
OF_OPTIONS = {"ArchiveSpoolFilling", "LdapLoginsFail"}


def test_every_alert_links_to_its_section_and_no_section_is_left_over() -> None:
    links = {name: rule["annotations"]["runbook_url"] for name, rule in alerts().items()}
    assert links == {name: f"{RUNBOOK_URL}#{name.lower()}" for name in RUNBOOKS}


@pytest.mark.parametrize(
    ("heading", "severities"),
    [("Pages", ["page"]), ("Tickets", ["ticket"]), ("Notes", ["note", "resolved", "heartbeat"])],
)
def test_alerts_are_listed_under_their_level(heading: str, severities: list[str]) -> None:
    chapters = "".join(chapter for chapter in TEXT.split("\n## ") if chapter.startswith(heading))
    assert set(re.findall(r"### (\w+)", chapters)) == set(alerts(*severities))


def test_pages_and_tickets_have_all_steps() -> None:
    for name in alerts("page", "ticket"):
        assert list(steps(name)) == ["Meaning", "Effect on users", "Diagnosis", "Repair", "Verify"], name


def test_the_runbook_of_every_page_is_executed_on_the_lab() -> None:
    expected = set(alerts("page")) - OF_TWO_SITES - OF_HOSTERS
    assert set(CASES) | OF_OPTIONS == expected, "add a case to tests/support/runbook_cases.py"


@pytest.mark.parametrize("name", alerts("page"))
def test_commands_of_a_page_say_where_they_run(name: str) -> None:
    labels = {} if name in OF_TWO_SITES | OF_HOSTERS | OF_OPTIONS else CASES[name].labels
    for step in ("Diagnosis", "Repair", "Verify"):
        script = "\n".join(command for _, command in commands(step, {"alertname": name, **labels}))
        assert script, step
        assert set(re.findall(r"\b[A-Z]{3,}\b", script)) <= {"KILL"}, "a word in capitals is no label of the alert"
        run("sh", "-n", stdin=script, timeout=None)


def test_programs_and_units_exist() -> None:
    programs = set(re.findall(r"/usr/local/lib/ha-mail/([\w-]+)", TEXT))
    assert programs <= {path.name for path in ROOT.glob("node/bin/*")}
    tasks = "".join(path.read_text() for path in ROOT.glob("roles/*/*/*.yml"))
    assert set(re.findall(r" (ha-mail-[\w-]+)", TEXT)) <= set(re.findall(r"ha-mail-[\w-]+", tasks))


def test_every_threshold_is_explained() -> None:
    assert [name for name in THRESHOLDS if f"`{name}`" not in TEXT] == []
