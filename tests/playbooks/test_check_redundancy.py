"""check-redundancy.yml as a user runs it: exit code, message, picture, JSON, and that no host is touched."""

from __future__ import annotations

import json

import pytest
import yaml

from tests.support import ROOT
from tests.support.offline_playbooks import run_offline
from tests.support.playbook_cases import Case, run_cases

ACCEPTED = {
    "too little": {"mail_accepted_single_points": ["dns"], "mail_allow_single_points": False},
    "everything": {"mail_accepted_single_points": [], "mail_allow_single_points": True},
    "an unknown name": {"mail_accepted_single_points": ["site_a", "dns", "lb9"], "mail_allow_single_points": False},
}


@pytest.fixture(name="check")
def fixture_check(tmp_path):
    def run(*arguments, inventory="lab", playbook="check-redundancy.yml"):
        return run_offline(tmp_path, playbook, *arguments, inventory=inventory)

    return run


@pytest.fixture(name="outcomes", scope="module")
def fixture_outcomes(tmp_path_factory):
    """The play that judges, for each entry of ACCEPTED and for an unknown format."""
    scratch = tmp_path_factory.mktemp("cases")
    (scratch / "group_vars").symlink_to(ROOT / "playbooks/group_vars")
    judge = yaml.safe_load((ROOT / "playbooks/check-redundancy.yml").read_text(encoding="utf-8"))[-1]
    # The play reads the site's settings from a mail server's hostvars, which have facts but no variables of a play.
    cases = {
        name: Case([{"hosts": "mailservers", "gather_facts": False, "tasks": [{"set_fact": settings}]}, judge])
        for name, settings in ACCEPTED.items()
    }

    def run(plays):
        (scratch / "cases.yml").write_text(yaml.safe_dump(plays, sort_keys=False), encoding="utf-8")
        result = run_offline(scratch, scratch / "cases.yml")
        return result.returncode, result.output

    return run_cases(run, cases | {"xml": Case([judge], {"check_redundancy_format": "xml"})})


@pytest.mark.parametrize("inventory, racks", [("lab", ["rack1", "rack2", "rack3"]), ("example", ["r1", "r2", "r3"])])
def test_inventories_of_the_repository_are_redundant(check, inventory, racks):
    """By any host and by any rack; that the site may go is accepted."""
    run = check(inventory=inventory)
    assert run.returncode == 0, run.output
    assert all(f"rack {rack} " in run.output for rack in racks) and "mail_rack: " not in run.output
    assert "Every service survives the loss of any one part, or the inventory accepts that it does not." in run.output


def test_what_nobody_accepted_fails_and_is_named(outcomes):
    code, output = outcomes["too little"]
    assert code == 2
    assert "site_a (site): smtp, imap, accounts and monitoring lost with it" in output
    assert outcomes["everything"].code == 0


def test_an_unknown_accepted_name_is_refused(outcomes):
    code, output = outcomes["an unknown name"]
    assert code == 2
    assert "mail_accepted_single_points: lb9 is nothing that can fail here" in output


def test_json_and_picture_on_request(check, tmp_path):
    picture = tmp_path / "site.md"
    run = check("-e", "check_redundancy_format=json", "-e", f"check_redundancy_picture={picture}")
    assert run.returncode == 0, run.output
    assert {"losses", "single_points", "warnings", "failures"} == set(json.loads(run.output))
    assert picture.read_text(encoding="utf-8").startswith("```mermaid")


def test_another_format_is_refused(outcomes):
    code, output = outcomes["xml"]
    assert code == 2
    assert "check_redundancy_format: found 'xml', expected text or json; give one of them." in output


def test_two_mailservers_in_one_rack_fail(check, tmp_path):
    moved = tmp_path / "moved.yml"
    moved.write_text("all:\n  hosts:\n    mail2: {mail_rack: rack1}\n", encoding="utf-8")
    run = check("-i", moved)
    assert run.returncode == 2
    assert (
        "rack1 (rack): smtp and accounts lost with it" in run.output
        and "mail_accepted_single_points: [rack1]" in run.output
    )


def test_racks_are_no_mistake_of_an_inventory(check, tmp_path):
    racks = tmp_path / "racks.yml"
    racks.write_text("all:\n  hosts:\n    mail1: {mail_rack: r1}\n    mail2: {mail_rack: r2}\n", encoding="utf-8")
    run = check("-i", racks, "-e", "mail_secrets_dir=/nowhere", playbook="check-inventory.yml")
    assert run.returncode == 0, run.output
