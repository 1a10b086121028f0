"""Ansible writes the message of an assert also where it holds. One that speaks of the result of a task that was skipped must do without its values."""

import pathlib
import re

import yaml

ROOT = pathlib.Path(__file__).resolve().parents[2]


def asserts():
    """(file, arguments) of every assert that bears a skipped task."""

    def within(value):
        if isinstance(value, dict):
            if "ansible.builtin.assert" in value:
                yield value["ansible.builtin.assert"]
            value = list(value.values())
        if isinstance(value, list):
            for item in value:
                yield from within(item)

    for path in sorted([*ROOT.glob("playbooks/*.yml"), *ROOT.glob("roles/*/tasks/**/*.yml")]):
        for arguments in within(yaml.safe_load(path.read_text(encoding="utf-8"))):
            if "is skipped" in str(arguments["that"]):
                yield path.relative_to(ROOT), arguments


def test_messages_about_skipped_tasks_can_be_written():
    found = list(asserts())
    assert found
    for path, arguments in found:
        for name in re.findall(r"(\w+) is skipped", str(arguments["that"])):
            # One with a default is enough: the condition that asks for it keeps the others from being looked at.
            used = re.findall(rf"{name}\.\w+(?P<default> \| default)?", arguments["fail_msg"])
            assert not used or any(used), f"{path}: {arguments['fail_msg']}"
