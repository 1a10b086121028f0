"""--limit must not skip a playbook's guards, work or verdict."""

import pytest
from test_check_inventory import ROOT, Site, words

CHECKS = ["check-health", "check-certificates", "check-drift", "check-redundancy", "check-service"]
REPORTS = ["show-queues", "trace-message"]
CHANGES = ["accounts", "restore", "drill", "upgrade", "upgrade-node", "add-node", "remove-node", "rebuild-node"]


@pytest.mark.parametrize("name", CHECKS + REPORTS + CHANGES)
def test_a_limit_that_would_skip_a_required_play_is_refused(tmp_path, name):
    site = Site("small", tmp_path)
    run = site.play(ROOT / f"playbooks/{name}.yml", "--limit=mail2")
    assert run.returncode == 2 and "Found --limit, expected none" in words(run), run.stdout
    assert not site.touched.exists()
