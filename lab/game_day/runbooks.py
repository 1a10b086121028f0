"""The steps and commands of docs/runbooks.md."""

import re
import shlex

from tests.torture.lab import ROOT

TEXT = (ROOT / "docs/runbooks.md").read_text(encoding="utf-8")
RUNBOOKS = dict(re.findall(r"(?ms)^### (\w+)\n(.*?)(?=^##|\Z)", TEXT))
COMMAND = re.compile(r"(control\$|(?:node|loadbalancers|mailservers|databases|monitors|backups)#) (.+)")


def steps(alert: str) -> dict[str, str]:
    """The text of each step, by its title."""
    return dict(re.findall(r"(?s)\*\*([\w ]+)\*\*:(.*?)(?=\*\*|\Z)", RUNBOOKS[alert]))


def commands(step: str, labels: dict[str, str]) -> list[tuple[str, str]]:
    """Where to run what for an alert. Its labels replace the words in capitals."""
    values = {name.upper(): shlex.quote(value) for name, value in labels.items()}
    if "REMEDY" in values:
        values["UNIT"] = values["REMEDY"].removeprefix("restart_")
    found = []
    for line in re.findall(r"(?m)^    (.*)", steps(labels["alertname"])[step]):
        if not (match := COMMAND.fullmatch(line)):
            raise ValueError(f"docs/runbooks.md: found {line!r}, expected a prompt and a command; add the prompt")
        found.append((match[1][:-1], re.sub(r"\b[A-Z]+\b", lambda word: values.get(word[0], word[0]), match[2])))
    return found
