"""Playbooks that print a report."""

from __future__ import annotations

import json
from typing import Any

from .. import playbooks


def report(name: str, *arguments: str) -> Any:
    """The JSON that a playbook prints, whatever else is printed around it."""
    output = playbooks.run(f"playbooks/{name}.yml", *arguments, timeout=300).stdout
    start = 0 if output.startswith("{") else output.index("\n{\n")
    return json.JSONDecoder().raw_decode(output[start:].lstrip())[0]
