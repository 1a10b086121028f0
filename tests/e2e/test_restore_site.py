"""All mailservers burn, which are the databases too: two commands, and everybody has his mail again.

Runs on the control host of a lab (LAB) that is up, with accounts.
"""

from tests.support import nodes
from tests.support.lab.directory import users
from tests.support.lab.operations import playbook, timed
from tests.support.nodes import on

BURNT = ("mail1", "mail2", "mail3")


def messages():
    """Every message of every user, with its folder, where it is served."""
    fetch = ("doveadm", "-f", "tab", "fetch", "-u")
    return {
        user: sorted(on("mail1", *fetch, user, "mailbox guid", "all", timeout=600).splitlines()[1:]) for user in users()
    }


def test_all_mailservers_burn():
    on("mail1", "doveadm", "save", "-u", "anna@alpha.test", timeout=600, stdin="Subject: the last one\n\nHello\n")
    playbook("backup")
    before = messages()
    for node in BURNT:
        nodes.kill(node, timeout=3600)
    for node in BURNT:
        nodes.remove(node, timeout=3600)
    playbook("lab-up", "-e", f"lab_only={','.join(BURNT)}")
    timed("site")
    assert not any(messages().values()), "the machines are empty"
    timed("restore", "-e", "what=all")
    assert any(before.values()) and messages() == before
    playbook("check-health")
    # Backups go on, with the new databases.
    playbook("prove-restore")
