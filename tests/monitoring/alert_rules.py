"""The alert rules, rendered for the default objectives."""

import functools
import json
import sys
from pathlib import Path

import yaml
from jinja2 import Environment, StrictUndefined

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "collections"))

from ansible_collections.mail.ha.plugins.plugin_utils._monitoring.thresholds import thresholds  # noqa: E402
from ansible_collections.mail.ha.plugins.plugin_utils._objectives.objectives import derive  # noqa: E402

TEMPLATES = sorted((ROOT / "roles/monitoring/templates/rules").glob("*.yml.j2"))
THRESHOLDS = thresholds(derive())
RUNBOOK_URL = "https://wiki.example.org/it's: here"


@functools.cache
def groups() -> list[dict]:
    """The rule groups of all templates."""
    environment = Environment(undefined=StrictUndefined, trim_blocks=True)
    environment.filters["to_json"] = json.dumps
    template = environment.from_string("".join(path.read_text() for path in TEMPLATES))
    text = template.render(
        monitoring_thresholds=THRESHOLDS, monitoring_runbook_url=RUNBOOK_URL, monitoring_firewalls={"n": []}
    )
    return yaml.safe_load(text)


def alerts(*severities: str) -> dict[str, dict]:
    """The alerting rules by name: those of the given severities, or all."""
    rules = [rule for group in groups() for rule in group["rules"] if "alert" in rule]
    return {rule["alert"]: rule for rule in rules if not severities or rule["labels"]["severity"] in severities}
