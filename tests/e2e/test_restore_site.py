"""All mailservers burn, which are the databases too: two commands, and everybody has his mail again.

Runs on the control host of a lab (LAB) that is up, with accounts.
"""

from test_ledger import on
from test_node_loss import users
from test_nodes_come_and_go import LAB, empty_machine, playbook, run, timed

BURNT = ("mail1", "mail2", "mail3")


def messages():
    """Every message of every user, with its folder, where it is served."""
    return {
        user: sorted(on("mail1", "doveadm", "-f", "tab", "fetch", "-u", user, "mailbox guid", "all").splitlines()[1:])
        for user in users()
    }


def test_all_mailservers_burn():
    on("mail1", "doveadm", "save", "-u", "anna@alpha.test", input="Subject: the last one\n\nHello\n")
    playbook("backup")
    before = messages()
    for node in BURNT:
        run("podman", "kill", "--signal", "KILL", f"{LAB}-{node}")
    for node in BURNT:
        empty_machine(node)
    timed("site")
    assert not any(messages().values()), "the machines are empty"
    timed("restore", "-e", "what=all")
    assert any(before.values()) and messages() == before
    playbook("check-health")
    # Backups go on, with the new databases.
    playbook("prove-restore")
