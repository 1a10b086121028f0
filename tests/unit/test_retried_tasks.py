"""Ansible applies `failed_when` before `until`, so a task that never fails has succeeded at its first attempt."""

import pathlib
import re

import yaml

ROOT = pathlib.Path(__file__).resolve().parents[2]


def mappings(value):
    if isinstance(value, dict):
        yield value
        value = list(value.values())
    for item in value if isinstance(value, list) else ():
        yield from mappings(item)


def test_a_task_that_never_fails_is_not_retried_until_it_succeeds():
    texts = {
        path.relative_to(ROOT): text
        for pattern in ("playbooks/**/*.yml", "roles/*/tasks/**/*.yml", "roles/*/handlers/*.yml")
        for path in ROOT.glob(pattern)
        if "retries:" in (text := path.read_text(encoding="utf-8"))
    }
    tasks = [
        (path, task)
        for path, text in texts.items()
        for task in mappings(yaml.load(text, yaml.BaseLoader))
        if task.get("failed_when") == "false" and "retries" in task
    ]
    assert tasks
    # Without `until`, Ansible waits for success too.
    assert not [
        f"{path}: {task['name']}"
        for path, task in tasks
        if re.search(r"is (succe|not fail)", str(task.get("until", "is succeeded")))
    ]
