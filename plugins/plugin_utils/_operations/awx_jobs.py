# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What AWX has to know of a site's jobs, as arguments for the modules of the collection awx.awx."""

from __future__ import annotations

import re
import typing as t

from ansible.utils.vars import merge_hash

Arguments = dict[str, t.Any]

# Lists, mappings and paths on the control node are nothing for a form; a job template can set them as extra variables.
_QUESTIONS = {"str": "text", "int": "integer", "float": "float", "bool": "multiplechoice"}
_JOB = "unified_job_template"
_LINKS = ("success_nodes", "failure_nodes", "always_nodes")


def jobs(
    specs: t.Mapping[str, Arguments],
    wanted: t.Mapping[str, t.Any],
    common: Arguments,
    changes: Arguments | None = None,
    directory: str = "playbooks",
) -> dict[str, list[Arguments]]:
    """Arguments of each object, in the order in which AWX can take them.

    :param specs: ``{playbook: entry point}`` as in playbooks/meta/argument_specs.yml; each gets a job template of its name
    :param wanted: ``{templates, workflows, schedules}`` as in awx/jobs.yml. What runs a playbook that is not described is left out.
    :param common: arguments of every job template, with ``organization``
    :param changes: what a site adds to ``wanted`` or changes in it, in the same form
    :param directory: where the playbooks are in the project
    :returns: ``{templates, workflows, nodes, links, schedules}``. Links have a call of their own, for AWX wants both ends to be there, and refuses an
        approval that has some.
    """
    wanted = _merge(wanted, changes or {}, specs)
    templates = [
        merge_hash(
            {
                **common,
                "name": name,
                "description": spec["short_description"],
                "playbook": f"{directory}/{name}.yml",
                **survey(spec.get("options") or {}),
            },
            wanted["templates"].get(name, {}),
        )
        for name, spec in specs.items()
    ]
    workflows = {
        name: workflow
        for name, workflow in wanted["workflows"].items()
        if {node["unified_job_template"] for node in workflow["nodes"].values() if "unified_job_template" in node}
        <= specs.keys()
    }
    organization = {"organization": common["organization"]}
    nodes, links = [], []
    for name, workflow in workflows.items():
        for identifier, node in workflow["nodes"].items():
            place = {**organization, "workflow_job_template": name, "identifier": identifier}
            nodes.append(
                {
                    **place,
                    "lookup_organization": common["organization"],
                    **{key: value for key, value in node.items() if key not in _LINKS},
                }
            )
            links.append({**place, **{key: node.get(key, []) for key in _LINKS}})
    return {
        "templates": templates,
        "workflows": [
            {**organization, "name": name, "description": workflow["description"]}
            for name, workflow in workflows.items()
        ],
        "nodes": nodes,
        "links": links,
        "schedules": [
            {**organization, **schedule}
            for schedule in wanted["schedules"]
            if schedule["unified_job_template"] in {*specs, *workflows}
        ],
    }


def _merge(wanted: t.Mapping[str, t.Any], changes: Arguments, playbooks: t.Iterable[str]) -> Arguments:
    """Apply a site's changes. As in AWX, a schedule is identified by its job and its name."""
    _refuse_unknown("key", changes, wanted)
    merged: Arguments = merge_hash(dict(wanted), changes)
    nodes = [node for workflow in changes.get("workflows", {}).values() for node in workflow.get("nodes", {}).values()]
    _refuse_unknown("job", changes.get("templates", {}), playbooks)
    _refuse_unknown("job", [node[_JOB] for node in nodes if _JOB in node], playbooks)
    _refuse_unknown(
        _JOB, [schedule.get(_JOB, "") for schedule in changes.get("schedules", [])], [*playbooks, *merged["workflows"]]
    )
    schedules: dict[tuple[str, str], Arguments] = {}
    for schedule in [*wanted["schedules"], *changes.get("schedules", [])]:
        schedules.setdefault((schedule[_JOB], schedule["name"]), {}).update(schedule)
    return {**merged, "schedules": list(schedules.values())}


def _refuse_unknown(kind: str, found: t.Iterable[str], known: t.Iterable[str]) -> None:
    if unknown := set(found) - set(known):
        raise ValueError(
            f"awx_site_jobs: found the {kind} '{min(unknown)}', expected one of {', '.join(sorted(known))}; correct it."
        )


def survey(options: t.Mapping[str, Arguments]) -> Arguments:
    """The survey that asks for the options of a playbook, as arguments of a job template.

    No question has a default: AWX would hand it to the job as an extra variable, which wins over what the inventory sets.
    """
    questions = [_question(name, option) for name, option in options.items() if option["type"] in _QUESTIONS]
    return (
        {"survey_enabled": True, "survey_spec": {"name": "", "description": "", "spec": questions}}
        if questions
        else {"survey_enabled": False}
    )


def _question(name: str, option: Arguments) -> Arguments:
    kind = "password" if option.get("no_log") else _QUESTIONS[option["type"]]
    choices = ["true", "false"] if option["type"] == "bool" else option.get("choices")
    words = re.sub(r"\b[A-Z]\(([^()]*)\)", r"\1", option["description"].strip())
    return {
        "question_name": name,
        "question_description": f"{words} By default {option['default']}."
        if option.get("default", "") != ""
        else words,
        "variable": name,
        "required": option.get("required", False),
        "type": "multiplechoice" if choices else kind,
        **({"choices": choices} if choices else {}),
    }
