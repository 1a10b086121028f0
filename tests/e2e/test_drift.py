"""Nodes that should be alike are, and where one is not, the audit names it and what it found there.

Runs on the control host of a lab (LAB) that is up and whole, and leaves it so. Asks through playbooks/check-drift.yml as a user does.
"""

import functools

from tests.support import nodes, playbooks
from tests.support.commands import one_line

SYSCTL = "net.core.somaxconn"  # of those that the role base sets

on = functools.partial(nodes.on, timeout=90, strip=True)


def audit():
    """Exit code, and all that was said, on one line."""
    done = playbooks.run("playbooks/check-drift.yml", timeout=180, check=False)
    return done.returncode, one_line(done.output)


def test_one_node_that_differs():
    code, said = audit()
    assert code == 0 and "Nodes that should be alike are." in said, said
    before = on("mail2", "sysctl", "-n", SYSCTL)
    try:
        on("mail2", "postconf", "-e", "header_size_limit=102401")
        on("mail2", "sysctl", "-w", f"{SYSCTL}=4095")
        code, said = audit()
    finally:
        on("mail2", "postconf", "-X", "header_size_limit")
        on("mail2", "systemctl", "reload", "postfix")  # or site.yml would rightly say that it has not read its file
        on("mail2", "sysctl", "-w", f"{SYSCTL}={before}")
    assert code == 2, said
    assert (
        "mail2: postfix header_size_limit is 102401, the others (mail1, mail3) have 102400; run mail.ha.site --limit mail2."
        in said
    ), said
    assert (
        f"mail2: sysctl {SYSCTL} is 4095, the others (mail1, mail3) have {before}; run mail.ha.site --limit mail2, "
        "then `systemctl restart systemd-sysctl` there." in said
    ), said
    assert "2 differences, 0 without an answer." in said, said
