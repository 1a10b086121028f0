"""The recipes of docs/help-desk.md."""

from __future__ import annotations

import re

from . import ROOT

STEP = re.compile(r"^```yaml\n(?P<yaml>.*?)^```|^    (?P<command>[^\n]+)", re.MULTILINE | re.DOTALL)


def recipes() -> dict[str, list[tuple[str, str]]]:
    """By heading, its steps: ("yaml", an addition to the inventory) or ("command", a line for the shell)."""
    _introduction, *parts = re.split(r"^## (.*)\n", (ROOT / "docs/help-desk.md").read_text(), flags=re.MULTILINE)
    return {
        title: [(str(step.lastgroup), step["yaml"] or step["command"]) for step in STEP.finditer(text)]
        for title, text in zip(parts[::2], parts[1::2], strict=True)
    }
