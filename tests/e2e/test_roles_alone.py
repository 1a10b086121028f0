"""Each role runs alone as mail.ha.ROLE in a site's own playbook, and changes nothing on a converged lab.

The plays are those of the Molecule scenarios. ROLES names the roles; the default is those of the default lab.
"""

import os
import re

import pytest
import yaml

from tests.support import ROOT, playbooks


def converge_play(role):
    return yaml.safe_load((ROOT / "molecule" / role / "converge.yml").read_text())[0]


def default_roles():
    parts = yaml.safe_load((ROOT / "tests/parts.yml").read_text())["parts"]
    roles = sorted(path.name for path in (ROOT / "roles").iterdir())
    in_lab = [role for role in roles if parts.get(f"role-{role}", {}).get("lab") == "cluster"]
    # The lab has no ClamAV, so that scenario's verify applies the role alone, and removes it again.
    return [role for role in in_lab if role != "clamav" and "roles" in converge_play(role)]


@pytest.mark.parametrize("role", os.environ.get("ROLES", "").split() or default_roles())
def test_a_role_alone_changes_nothing(tmp_path, role):
    play = converge_play(role)
    play["roles"][0]["role"] = f"mail.ha.{role}"
    (tmp_path / "own.yml").write_text(yaml.dump([play]))
    (tmp_path / "group_vars").symlink_to(ROOT / "playbooks/group_vars")
    if role == "node_library":
        # site.yml leaves old modules on a node whose programs do not import them; this role installs all.
        playbooks.run(str(tmp_path / "own.yml"))

    screen = playbooks.run(str(tmp_path / "own.yml")).stdout

    tasks = screen.split("\nTASK [")
    assert [task for task in tasks if "\nchanged: " in task] == []
    assert set(re.findall(r" changed=(\d+)", screen)) == {"0"}, screen[-4000:]
    own_tasks = [task for task in tasks if re.match(rf"mail\.ha\.{role} : (?!Validating arguments)", task)]
    assert any("\nok: " in task for task in own_tasks), "the role was skipped"
