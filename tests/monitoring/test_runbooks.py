"""Every alert has a complete runbook, and the programs and units in it exist. test_docs.py checks the playbooks."""

import re
import subprocess

import pytest
from alert_rules import ROOT, RUNBOOK_URL, THRESHOLDS, alerts

TEXT = (ROOT / "docs/runbooks.md").read_text()
RUNBOOKS = dict(re.findall(r"(?ms)^### (\w+)\n(.*?)(?=^##|\Z)", TEXT))
COMMAND = re.compile(r"(control\$|(?:node|loadbalancers|mailservers|databases|monitors)#) (.+)")


def steps(name: str) -> dict[str, str]:
    return dict(re.findall(r"(?s)\*\*([\w ]+)\*\*:(.*?)(?=\*\*|\Z)", RUNBOOKS[name]))


def test_every_alert_links_to_its_section_and_no_section_is_left_over() -> None:
    links = {name: rule["annotations"]["runbook_url"] for name, rule in alerts().items()}
    assert links == {name: f"{RUNBOOK_URL}#{name.lower()}" for name in RUNBOOKS}


@pytest.mark.parametrize(
    ("heading", "severities"), [("Pages", ["page"]), ("Tickets", ["ticket"]), ("Notes", ["note", "heartbeat"])]
)
def test_alerts_are_listed_under_their_level(heading: str, severities: list[str]) -> None:
    chapters = "".join(chapter for chapter in TEXT.split("\n## ") if chapter.startswith(heading))
    assert set(re.findall(r"### (\w+)", chapters)) == set(alerts(*severities))


def test_pages_and_tickets_have_all_steps() -> None:
    for name in alerts("page", "ticket"):
        assert list(steps(name)) == ["Meaning", "Effect on users", "Diagnosis", "Repair", "Verify"], name


@pytest.mark.parametrize("name", alerts("page"))
def test_commands_of_a_page_say_where_they_run(name: str) -> None:
    for step in ("Diagnosis", "Repair", "Verify"):
        commands = [COMMAND.fullmatch(line) for line in re.findall(r"(?m)^    (.*)", steps(name)[step])]
        assert commands, step
        assert all(commands), step
        script = "\n".join(command[2] for command in commands if command)
        subprocess.run(["sh", "-n"], input=script, text=True, check=True)


def test_programs_and_units_exist() -> None:
    programs = set(re.findall(r"/usr/local/lib/ha-mail/([\w-]+)", TEXT))
    assert programs <= {path.name for path in ROOT.glob("node/bin/*")}
    tasks = "".join(path.read_text() for path in ROOT.glob("roles/*/*/*.yml"))
    assert set(re.findall(r" (ha-mail-[\w-]+)", TEXT)) <= set(re.findall(r"ha-mail-[\w-]+", tasks))


def test_every_threshold_is_explained() -> None:
    assert [name for name in THRESHOLDS if f"`{name}`" not in TEXT] == []
