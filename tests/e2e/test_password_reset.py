"""A reset closes all sessions of that account and of no other. Runs on the control host of a lab that is up."""

import collections
import contextlib
import json
import subprocess
import uuid

import pytest

from tests.support import ROOT, nodes, playbooks
from tests.support.commands import one_line
from tests.support.lab.account_changes import PASSWORD, account_variables
from tests.support.mail import sendmail
from tests.support.nodes import on
from tests.support.waiting import wait_for

MARK = uuid.uuid4().hex[:6]
VICTIM, OLD_NAME, OTHER, DISABLED, REMOVED = (
    f"{name}-{MARK}@alpha.test" for name in ("victim", "old", "other", "disabled", "removed")
)
PROTOCOLS = 5


def accounts(*entries, options=(), code=0, **variables):
    done = playbooks.run(
        "playbooks/accounts.yml", *options, variables=account_variables(*entries, **variables), code=code, timeout=None
    )
    return one_line(done.output)


@contextlib.contextmanager
def logged_in(*names, password=PASSWORD):
    """Yields a function that counts the open sessions of each login name."""
    program = (ROOT / "tests/e2e/held_sessions.py").read_text()
    with nodes.start("outside", "python3", "-c", program, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as client:

        def count(line=""):
            print(line, file=client.stdin, flush=True)
            sessions = json.loads(client.stdout.readline())
            print(sessions)
            return collections.Counter(name for name, _protocol in sessions)

        assert count(json.dumps(dict.fromkeys(names, password))) == dict.fromkeys(names, PROTOCOLS)
        yield count


@pytest.fixture(scope="module", autouse=True)
def users():
    accounts(*({"address": address} for address in (OLD_NAME, OTHER, DISABLED, REMOVED)))
    yield
    accounts(
        *({"address": address, "state": "absent"} for address in (OLD_NAME, VICTIM, OTHER, DISABLED, REMOVED)),
        mail_aliases=[{"address": OLD_NAME, "state": "absent"}],
    )
    # account_variables has replaced the settings of the inventory's domains.
    playbooks.run("playbooks/accounts.yml", timeout=600)


def test_renaming_disabling_and_removing_close_all_sessions():
    with logged_in(OLD_NAME, DISABLED, REMOVED, OTHER) as count:
        accounts(
            {"address": VICTIM, "renamed_from": OLD_NAME},
            {"address": DISABLED, "enabled": False},
            {"address": REMOVED, "state": "absent"},
        )
        assert count() == {OTHER: PROTOCOLS}


def test_a_reset_that_misses_nodes_fails_and_the_next_run_finishes_it():
    """Needs the rename of the test before, whose old address is a second login name."""
    reset = {"address": VICTIM, "password": "after the reset"}
    with logged_in(VICTIM.upper(), OLD_NAME, OTHER) as count:
        output = accounts(reset, options=["--limit=localhost,mail1"], code=2)
        assert f"sessions of {VICTIM} may still be open on mail2, mail3" in output
        accounts(reset)
        assert count() == {OTHER: PROTOCOLS}
    with logged_in(VICTIM, password=reset["password"]):
        sendmail("mail1", VICTIM, message=f"Subject: {MARK}\n\ntext\n", timeout=300)
        wait_for(
            lambda: on("mail1", "doveadm", "search", "-u", VICTIM, "subject", MARK, timeout=300),
            60,
            "no mail was delivered",
        )
