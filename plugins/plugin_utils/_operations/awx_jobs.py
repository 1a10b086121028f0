# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What AWX has to know of a site's jobs, as arguments for the modules of the collection awx.awx."""

from __future__ import annotations

import re
import typing as t

Arguments = dict[str, t.Any]

# Lists, mappings and paths on the control node are nothing for a form; a job template can set them as extra variables.
_QUESTIONS = {"str": "text", "int": "integer", "float": "float", "bool": "multiplechoice"}
_LINKS = ("success_nodes", "failure_nodes", "always_nodes")


def jobs(specs: t.Mapping[str, Arguments], wanted: t.Mapping[str, t.Any], common: Arguments) -> dict[str, list[Arguments]]:
    """Arguments of each object, in the order in which AWX can take them.

    :param specs: ``{playbook: entry point}`` as in playbooks/meta/argument_specs.yml; each gets a job template of its name
    :param wanted: ``{templates, workflows, schedules}`` as in awx/jobs.yml. What runs a playbook that is not described is left out.
    :param common: arguments of every job template, with ``organization``
    :returns: ``{templates, workflows, nodes, links, schedules}``. Links have a call of their own, for AWX wants both ends to be there, and refuses an
        approval that has some.
    """
    templates = [{**common, "name": name, "description": spec["short_description"], "playbook": f"playbooks/{name}.yml",
                  **survey(spec.get("options") or {}), **wanted["templates"].get(name, {})} for name, spec in specs.items()]
    workflows = {name: workflow for name, workflow in wanted["workflows"].items()
                 if {node["unified_job_template"] for node in workflow["nodes"].values() if "unified_job_template" in node} <= specs.keys()}
    organization = {"organization": common["organization"]}
    nodes, links = [], []
    for name, workflow in workflows.items():
        for identifier, node in workflow["nodes"].items():
            place = {**organization, "workflow_job_template": name, "identifier": identifier}
            nodes.append({**place, "lookup_organization": common["organization"], **{key: value for key, value in node.items() if key not in _LINKS}})
            links.append({**place, **{key: node.get(key, []) for key in _LINKS}})
    return {
        "templates": templates,
        "workflows": [{**organization, "name": name, "description": workflow["description"]} for name, workflow in workflows.items()],
        "nodes": nodes,
        "links": links,
        "schedules": [{**organization, **schedule} for schedule in wanted["schedules"] if schedule["unified_job_template"] in {*specs, *workflows}],
    }


def survey(options: t.Mapping[str, Arguments]) -> Arguments:
    """The survey that asks for the options of a playbook, as arguments of a job template.

    No question has a default: AWX would hand it to the job as an extra variable, which wins over what the inventory sets.
    """
    questions = [_question(name, option) for name, option in options.items() if option["type"] in _QUESTIONS]
    return {"survey_enabled": True, "survey_spec": {"name": "", "description": "", "spec": questions}} if questions else {"survey_enabled": False}


def _question(name: str, option: Arguments) -> Arguments:
    choices = ["true", "false"] if option["type"] == "bool" else option.get("choices")
    words = re.sub(r"\b[A-Z]\(([^()]*)\)", r"\1", option["description"].strip())
    return {
        "question_name": name,
        "question_description": f"{words} By default {option['default']}." if option.get("default", "") != "" else words,
        "variable": name,
        "required": option.get("required", False),
        "type": "multiplechoice" if choices else _QUESTIONS[option["type"]],
        **({"choices": choices} if choices else {}),
    }
