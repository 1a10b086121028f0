"""The drills of Internet mail, while the foreign MX refuses unsigned mail and an alias keeps forwarding."""

import os
import subprocess
import time

import pytest

from tests.support import ROOT
from tests.support.lab import internet
from tests.support.lab.forwards import (
    ALIAS,
    aliases,  # noqa: F401
)
from tests.support.lab.internet import only_signatures_pass
from tests.support.mail import new_mark


@pytest.mark.parametrize("how", ["killed", "frozen"])
def test_nothing_is_lost_or_leaves_unsigned(how):
    faults = "+".join(f"{daemon}-{how}" for daemon in ("rspamd", "valkey", "unbound", "postsrsd"))
    run, accepted, deferred = new_mark(), set(), 0
    with (
        only_signatures_pass("alpha.test", "beta.test"),
        subprocess.Popen([ROOT / "tests/drills"], env=os.environ | {"FAULTS": faults, "RESUME": "0"}) as drill,
    ):
        while drill.poll() is None:
            subject = f"{run} {new_mark()}"
            code, text = internet.send(internet.compose("a@foreign.test", ALIAS, subject), "a@foreign.test", ALIAS)
            assert code < 500, text
            accepted |= {subject} if code == 250 else set()
            deferred += code != 250
            time.sleep(3)
        forwards = internet.arrived(run, len(accepted), seconds=120)
    print(f"{len(accepted)} forwards accepted, {deferred} deferred")
    assert drill.returncode == 0
    assert {one.message["Subject"] for one in forwards} == accepted
    assert {(one.spf, one.arc, one.arc_dmarc) for one in forwards} == {("pass", "pass", "pass")}
