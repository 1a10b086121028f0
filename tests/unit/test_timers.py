"""Timers come from mail_objectives through the wiring, and from nowhere else."""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml
from ansible_collections.mail.ha.plugins.plugin_utils._objectives.objectives import RPO, RTO, derive

ROOT = Path(__file__).resolve().parents[2]
# The TTL is for people who write the zone, and several roles share the timers of the second site.
TIMERS = sorted(name for name in derive()["timers"] if name != "dns_ttl" and not name.startswith("site_"))
LATER_TIMERS = ["postgresql_fence_timeout", "replicator_sync_timeout"]


def load(path):
    return yaml.safe_load(path.read_text(encoding="utf-8")) or {}


def test_wiring_takes_each_from_the_objectives():
    wiring = {name: value for file in (ROOT / "playbooks/group_vars/all/wiring").glob("*.yml") for name, value in load(file).items()}
    assert {name: wiring.get(name) for name in TIMERS} == {name: f"{{{{ __objectives.timers.{name} }}}}" for name in TIMERS}


@pytest.mark.parametrize("name", LATER_TIMERS)
def test_a_timer_that_an_earlier_version_did_not_require_has_the_default_of_the_objectives(name):
    assert load(ROOT / "roles" / name.split("_")[0] / "defaults/main.yml")[name] == derive()["timers"][name]


@pytest.mark.parametrize("name", sorted(set(TIMERS) - set(LATER_TIMERS)))
def test_the_role_has_no_value_of_its_own(name):
    role = next(path for path in (ROOT / "roles").iterdir() if name.startswith(f"{path.name}_"))
    assert load(role / "meta/argument_specs.yml")["argument_specs"]["main"]["options"][name].get("required") is True
    files = [file for folder in ("defaults", "vars") for file in (role / folder).glob("*.yml")]
    assert [str(file) for file in files if name in load(file)] == []


def test_the_lab_asks_for_the_defaults():
    """Its figures are those that docs/objectives.md shows and the drills measure; timers do not move because it says so."""
    asked = load(ROOT / "inventories/lab/group_vars/all/site.yml")["mail_objectives"]
    assert {part: set(wanted) for part, wanted in asked.items()} == {"rto": set(RTO), "rpo": set(RPO)}
    # Whoever tries the lab sees all that there is; what a site has is as it was.
    assert asked["rpo"].pop("queue") == 0
    assert derive(asked) == derive()


def test_no_inventory_sets_one():
    files = [file for file in (ROOT / "inventories").rglob("*.yml") if "secrets" not in file.parts]
    assert files
    assert [str(file) for file in files for name in TIMERS if f"{name}:" in file.read_text(encoding="utf-8")] == []
