"""The commands of docs/operations.md are right: each runs in check mode against a whole cluster, or is refused for the reason that the page gives.

Runs on the control host of a lab (LAB) that is up. That they do what they say is tested by the scenarios of their roles.
"""

import re

import pytest

from tests.support import ROOT, playbooks
from tests.support.commands import one_line

COMMANDS = re.findall(
    r"(?m)^    (ansible-playbook .*?)(?: +#.*)?$", (ROOT / "docs/operations.md").read_text(encoding="utf-8")
)
# In this cluster nothing has failed, and nothing is new.
REFUSED = {
    "mail.ha.rebuild_node": "mail3 is set up as a node of a cluster, expected a new machine",
    "mail.ha.add_node": "were set up before, expected a new machine",
    "mail.ha.remove_node": "node: found 'mail4', expected one or more of",
    "mail.ha.promote_seat": "cannot be promoted on mail2",
}


def test_there_are_commands():
    assert len(COMMANDS) >= 8


@pytest.mark.parametrize("command", dict.fromkeys(COMMANDS))
def test_it_runs(command):
    _program, *arguments = command.split()
    done = playbooks.run(*arguments, "-i", "inventories/lab/hosts.yml", "--check", check=False, timeout=600)
    refusal = next((sentence for name, sentence in REFUSED.items() if name in command), None)
    assert done.returncode == (2 if refusal else 0) and (refusal or "") in one_line(done.stdout), (
        done.stdout[-3000:] + done.stderr[-1000:]
    )
