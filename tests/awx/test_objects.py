"""What awx.yml sends to AWX is what the modules of awx.awx and AWX itself take. None of it needs an AWX."""

from __future__ import annotations

import importlib
import json
import re
import subprocess
from pathlib import Path
from unittest import mock

import pytest
import yaml
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ansible_collections.mail.ha.plugins.plugin_utils._operations import awx_jobs

ROOT = Path(__file__).resolve().parents[2]
MODULES = {
    "templates": "job_template",
    "workflows": "workflow_job_template",
    "nodes": "workflow_job_template_node",
    "links": "workflow_job_template_node",
    "schedules": "schedule",
}
COMMON = {
    "organization": "mysite",
    "project": "mysite",
    "inventory": "mysite",
    "execution_environment": "mysite",
    "credentials": ["mysite nodes"],
    "extra_vars": {"inventory_dir": "/runner/project/inventories/mysite"},
}
QUESTIONS = {"text": str, "password": str, "integer": int, "float": float, "multiplechoice": str}


def load(path):
    return yaml.safe_load((ROOT / path).read_text(encoding="utf-8"))


SPECS = load("playbooks/meta/argument_specs.yml")["argument_specs"]
WANTED = load("awx/jobs.yml")["awx_jobs"]
JOBS = awx_jobs.jobs(SPECS, WANTED, COMMON)
TASKS = [
    (name.removeprefix("awx.awx."), arguments)
    for task in load("awx/create.yml") + load("awx/remove.yml")
    for name, arguments in task.items()
    if name.startswith("awx.awx.") and arguments
]


def refusals(module, arguments):
    """What a module says to its arguments before it talks to AWX; templates in them are taken for good values."""
    code = importlib.import_module(f"ansible_collections.awx.awx.plugins.modules.{module}")
    with (
        mock.patch.object(code, "ControllerAPIModule", side_effect=InterruptedError) as made,
        pytest.raises(InterruptedError),
    ):
        code.main()
    rules = dict(made.call_args.kwargs)
    spec = {**rules.pop("argument_spec"), "request_timeout": {"type": "float"}}
    for name, value in arguments.items():
        if isinstance(value, str) and "{{" in value and name in spec:
            spec[name] = {"type": "raw"}
    return ArgumentSpecValidator(spec, **rules).validate(arguments).error_messages


@pytest.mark.parametrize("kind", MODULES)
def test_modules_take_what_is_in_the_data(kind):
    for arguments in JOBS[kind]:
        assert not refusals(MODULES[kind], arguments), arguments


def test_modules_take_what_is_in_the_playbook():
    assert len(TASKS) > 5
    for module, arguments in TASKS:
        assert not refusals(module, arguments), module


def test_a_wrong_argument_would_be_seen():
    assert refusals("schedule", {"name": "x", "rule": "DTSTART"}) and refusals(
        "job_template", {"name": "x", "verbosity": 9}
    )


def test_what_awx_runs_is_there():
    """Only what runs a playbook that has still to come is left out."""
    for template in JOBS["templates"]:
        assert (ROOT / template["playbook"]).is_file(), template["name"]
    runs = {
        node["unified_job_template"]
        for workflow in WANTED["workflows"].values()
        for node in workflow["nodes"].values()
        if "unified_job_template" in node
    }
    runs |= {schedule["unified_job_template"] for schedule in WANTED["schedules"]} - set(WANTED["workflows"]) | set(
        WANTED["templates"]
    )
    described = [name for name in runs - set(SPECS) if (ROOT / f"playbooks/{name}.yml").exists()]
    assert not described, "describe them in playbooks/meta/argument_specs.yml"
    assert runs - set(SPECS) <= {"upgrade"}
    names = [*SPECS, *WANTED["workflows"]]
    assert len(names) == len(set(names)), "AWX finds a job by its name"


def test_surveys_are_such_as_awx_takes():
    for template in JOBS["templates"]:
        questions = template.get("survey_spec", {"spec": []})["spec"]
        assert template["survey_enabled"] == bool(questions)
        for question in questions:
            option = SPECS[template["name"]]["options"][question["variable"]]
            assert question["type"] in QUESTIONS and question["required"] == option.get("required", False)
            assert ("choices" in question) == (question["type"] == "multiplechoice")
            assert "default" not in question, "it would win over what the inventory sets"
    assert {
        question["variable"] for question in awx_jobs.survey(SPECS["check-health"]["options"])["survey_spec"]["spec"]
    } == {"check_health_format", "check_health_may_lose"}, "files on the control node are no questions"


def test_jobs_that_start_by_themselves_bring_every_answer():
    """AWX refuses a schedule without them, and lets a workflow fail at its node."""
    for job in JOBS["schedules"] + [node for node in JOBS["nodes"] if "unified_job_template" in node]:
        questions = {
            question["variable"]: question
            for question in awx_jobs.survey(SPECS.get(job["unified_job_template"], {}).get("options", {})).get(
                "survey_spec", {"spec": []}
            )["spec"]
        }
        answers = job.get("extra_data", {})
        assert (
            {name for name, question in questions.items() if question["required"]} <= set(answers) <= set(questions)
        ), job
        for name, answer in answers.items():
            assert isinstance(answer, QUESTIONS[questions[name]["type"]]) and answer in questions[name].get(
                "choices", [answer]
            )


def test_times_are_such_as_awx_takes():
    for schedule in WANTED["schedules"]:
        assert re.fullmatch(
            r"DTSTART:\d{8}T\d{6}Z RRULE:FREQ=(MINUTELY|HOURLY|DAILY|WEEKLY|MONTHLY);INTERVAL=\d+(;BY\w+=\w+)*",
            schedule["rrule"],
        )


def test_certificates_are_renewed_daily():
    [schedule] = [entry for entry in JOBS["schedules"] if entry["unified_job_template"] == "renew-certificates"]
    assert "FREQ=DAILY" in schedule["rrule"] and schedule.get("enabled", True) and "extra_data" not in schedule


def test_a_site_changes_only_what_it_names():
    first, *others = JOBS["schedules"]
    added = {"name": first["name"], "unified_job_template": "backup", "rrule": first["rrule"]}
    jobs = awx_jobs.jobs(
        SPECS,
        WANTED,
        COMMON,
        directory="awx",
        changes={
            "templates": {"site": {"extra_vars": {"own": 1}}},
            "schedules": [{"name": first["name"], "unified_job_template": "check-health", "enabled": False}, added],
        },
    )
    assert jobs["schedules"] == [first | {"enabled": False}, *others, added | {"organization": "mysite"}]
    [site] = [template for template in jobs["templates"] if template["name"] == "site"]
    assert site["extra_vars"] == COMMON["extra_vars"] | {"own": 1}
    assert site["ask_limit_on_launch"] and site["playbook"] == "awx/site.yml"


@pytest.mark.parametrize(
    "changes",
    [
        {"typo": {}},
        {"templates": {"typo": {}}},
        {"schedules": [{"name": "x", "unified_job_template": "typo"}]},
        {"workflows": {"x": {"nodes": {"x": {"unified_job_template": "typo"}}}}},
    ],
)
def test_a_misspelt_change_is_refused(changes):
    with pytest.raises(ValueError, match="'typo', expected one of"):
        awx_jobs.jobs(SPECS, WANTED, COMMON, changes)


UPGRADE = {
    "upgrade": {
        "short_description": "Upgrade",
        "options": {"stop_after": {"type": "int", "default": 0, "description": "How many."}},
    }
}


def test_an_approval_has_its_links_in_a_second_call():
    jobs = awx_jobs.jobs({**SPECS, **UPGRADE}, WANTED, COMMON)
    approvals = [node for node in jobs["nodes"] if "approval_node" in node]
    assert approvals and len(jobs["links"]) == len(jobs["nodes"])
    for node in jobs["nodes"] + jobs["links"]:
        assert not refusals("workflow_job_template_node", node)
        assert not ("approval_node" in node and "success_nodes" in node)
    linked = {
        (link["workflow_job_template"], name)
        for link in jobs["links"]
        for kind, names in link.items()
        if kind.endswith("_nodes")
        for name in names
    }
    assert linked <= {(node["workflow_job_template"], node["identifier"]) for node in jobs["nodes"]}


def test_the_execution_environment_is_the_control_node():
    image = load("awx/execution-environment.yml")["dependencies"]
    pins = (ROOT / "requirements.txt").read_text(encoding="utf-8").split()
    assert (ROOT / "awx" / image["python"]).resolve() == ROOT / "requirements.txt"
    assert {image["ansible_core"]["package_pip"], image["ansible_runner"]["package_pip"]} <= set(pins)


def test_the_vault_password_comes_from_the_credential(tmp_path):
    """Every process of a job has it; a job without one has some text, for Ansible refuses to start with none."""
    (tmp_path / "password").write_text("höchst geheim\n", encoding="utf-8")
    for environment, told in (
        ({"HA_MAIL_VAULT_PASSWORD_FILE": str(tmp_path / "password")}, "höchst geheim\n"),
        ({}, "none\n"),
    ):
        assert (
            subprocess.run(
                [ROOT / "awx/vault-password"], env=environment, capture_output=True, encoding="utf-8", check=True
            ).stdout
            == told
        )


def test_collections_are_those_of_the_ansible_package():
    """Which is what the execution environment has of them."""
    top = Path(importlib.import_module("ansible_collections.awx.awx.plugins.modules.job_template").__file__).parents[4]
    for wanted in load("collections/requirements.yml")["collections"]:
        manifest = json.loads((top / wanted["name"].replace(".", "/") / "MANIFEST.json").read_text(encoding="utf-8"))
        version = [int(part) for part in manifest["collection_info"]["version"].split(".")]
        for bound in wanted["version"].split(","):
            sign, number = re.fullmatch(r"(>=|<|)(.+)", bound).groups()
            limit = [int(part) for part in number.split(".")]
            assert {">=": version >= limit, "<": version < limit, "": version == limit}[sign], (
                f"{wanted}, found {version}"
            )
