"""What the roles register in the wiring is sound, and each does it in the file that bears its name."""

from __future__ import annotations

from pathlib import Path

import yaml

from ansible_collections.mail.ha.plugins.plugin_utils._health import registers

ROOT = Path(__file__).resolve().parents[2]
WIRING = {
    path.stem: yaml.safe_load(path.read_text(encoding="utf-8")) or {}
    for path in (ROOT / "playbooks/group_vars/all/wiring").glob("*.yml")
}
REGISTERS = {
    name: value
    for variables in WIRING.values()
    for name, value in variables.items()
    if name.endswith("_registers") and name != "__registers"
}


def test_nothing_is_wrong_with_what_roles_register():
    assert registers.problems(REGISTERS) == []


def test_every_role_with_a_health_registers_in_its_own_file():
    """But the firewall pair, which is asked over a connection of its own."""
    roles = {path.parents[1].name for path in (ROOT / "roles").glob("*/tasks/health.yml")} - {"firewall_pair"}
    assert {f"__{role}_registers" for role in roles} == set(REGISTERS)
    assert [role for role in roles if f"__{role}_registers" not in WIRING[role]] == []


def test_an_entry_that_is_not_enabled_registers_nothing():
    entry = {"groups": ["mailservers"], "commands": [{"name": "a"}], "drift": {"packages": ["a"]}}
    for enabled in (True, False):
        found = {"__a_registers": [entry | {"enabled": enabled}]}
        assert bool(registers.registered(found, "commands", ["mailservers"])) is enabled
        assert bool(registers.drift_groups(found, {"mailservers": ["mail1"]})) is enabled
