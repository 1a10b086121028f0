"""What playbooks take is described once, as it is; and none of them asks at a terminal."""

from __future__ import annotations

import ast
import re
from pathlib import Path

import pytest
import yaml

ROOT = Path(__file__).resolve().parents[2]
SPECS = yaml.safe_load((ROOT / "playbooks/meta/argument_specs.yml").read_text(encoding="utf-8"))["argument_specs"]
ROLES = {path.name for path in (ROOT / "roles").iterdir()}
GIVEN = re.compile(r"""-e (?:"|'?\{")?(\w+)(?:=|":)""")

playbooks = pytest.mark.parametrize("name", SPECS)


def text_of(path):
    return path.read_text(encoding="utf-8", errors="replace")


def first_lines(name):
    """The comment above the first play."""
    return re.match(r"(#.*\n)*", text_of(ROOT / f"playbooks/{name}.yml"))[0]


def code_of(name):
    """The playbook, its roles, and the variables that reach them."""
    playbook = text_of(ROOT / f"playbooks/{name}.yml")
    roles = {word for word in re.findall(r"(?:name|role): (\w+)", playbook) if word in ROLES}
    files = [
        *(ROOT / "playbooks/group_vars").rglob("*.yml"),
        *(ROOT / "playbooks" / path for path in re.findall(r"include_tasks: (tasks/help-desk\S+)", playbook)),
        *(path for role in roles for path in (ROOT / "roles" / role / "tasks").rglob("*.yml")),
    ]
    return re.sub(r"(?m)^ *#.*$", "", "\n".join([playbook, *map(text_of, files)]))


@playbooks
def test_the_first_lines_of_a_playbook_offer_what_is_described(name):
    assert set(GIVEN.findall(first_lines(name))) == set(SPECS[name]["options"])


@playbooks
def test_what_is_described_is_what_the_playbook_does(name):
    """It reads each variable, with this default, and refuses what is no choice."""
    code = code_of(name)
    for variable, option in SPECS[name]["options"].items():
        assert re.search(rf"\b{variable}\b", code), f"{variable}: nothing in {name}.yml or behind it reads it"
        for written in re.findall(rf"\b{variable} \| default\(([^()]*)\)", code):
            try:
                default = ast.literal_eval(written)
            except (SyntaxError, ValueError):  # it follows from something else, which the description tells
                continue
            assert option.get("default", "") == default, f"{variable}: {name}.yml takes {default!r} by default"
        for written in re.findall(rf"\b{variable} \| default\([^()]*\) in (\[[^]]*\])", code):
            assert option["choices"] == ast.literal_eval(written)


def test_inputs_of_a_role_are_described_as_there():
    options = {
        name: option
        for role in ROLES
        for spec in yaml.safe_load(text_of(ROOT / f"roles/{role}/meta/argument_specs.yml"))["argument_specs"].values()
        for name, option in (spec.get("options") or {}).items()
    }
    both = {name: option for spec in SPECS.values() for name, option in spec["options"].items() if name in options}
    assert both
    for name, option in both.items():
        assert (option["type"], option.get("default", "")) == (
            options[name]["type"],
            options[name].get("default", ""),
        ), name


def test_every_fault_can_be_chosen():
    assert SPECS["drill"]["options"]["drill_fault"]["choices"] == sorted(
        path.stem for path in (ROOT / "roles/drill/vars/faults").glob("*.yml")
    )


def entries(value):
    """All mappings in a file."""
    if isinstance(value, dict):
        yield value
    for inner in value.values() if isinstance(value, dict) else value if isinstance(value, list) else []:
        yield from entries(inner)


def test_nobody_is_asked_at_a_terminal():
    """Or a job that runs by itself would wait for ever."""
    for path in [
        *(ROOT / "playbooks").glob("*.yml"),
        *(ROOT / "roles").glob("*/tasks/**/*.yml"),
        *(ROOT / "roles").glob("*/handlers/*.yml"),
    ]:
        for entry in entries(yaml.safe_load(text_of(path))):
            assert "vars_prompt" not in entry, path
            # Modules have options of this name too.
            for name in [
                name for name in ("pause", "ansible.builtin.pause") if not isinstance(entry.get(name, ""), str)
            ]:
                assert {"seconds", "minutes"} & (entry[name] or {}).keys(), (
                    f"{path}: a pause without a time asks for a key"
                )
