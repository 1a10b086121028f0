"""A playbook's name in a collection cannot have a hyphen, so mail.ha.check_health is a link to check-health.yml."""

import os
from pathlib import Path

PLAYBOOKS = Path(__file__).resolve().parents[2] / "playbooks"


def test_each_site_playbook_with_a_hyphen_has_a_link():
    expected = {
        path.name.replace("-", "_"): path.name
        for path in PLAYBOOKS.glob("*-*.yml")
        if not path.name.startswith(("lab-", "test-", "."))
    }
    assert "check_health.yml" in expected
    assert {path.name: os.readlink(path) for path in PLAYBOOKS.glob("*.yml") if path.is_symlink()} == expected
