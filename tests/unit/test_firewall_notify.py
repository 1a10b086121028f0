"""firewall-notify when keepalived's calls overtake each other, as they do on a busy machine."""

import os
import subprocess
import time

import pytest


@pytest.fixture(name="notify")
def fixture_notify(stand_ins, tmp_path):
    """The program; a call with HELD in its environment stands still before it says anything, until there is a file of that name."""
    stand_ins.put("logger")
    stand_ins.put(
        "mkdir", f'[ -z "${{HELD:-}}" ] || while [ ! -e {tmp_path}/$HELD ]; do sleep 0.02; done; exec /bin/mkdir "$@"'
    )
    stand_ins.put("states")
    return stand_ins.program(
        "roles/firewall_pair/files/firewall-notify",
        ("/run/ha-mail-firewall", tmp_path / "run"),
        ("/usr/local/lib/ha-mail/firewall-states", stand_ins.folder / "states"),
    )


@pytest.fixture(name="begin")
def fixture_begin(stand_ins, notify):
    """Starts a call for a role, which may be held."""

    def begin(role, held=""):
        environment = {**os.environ, "PATH": f"{stand_ins.folder}:{os.environ['PATH']}", "HELD": held}
        return subprocess.Popen([notify, "GROUP", "pair", role, "0"], env=environment)  # pylint: disable=consider-using-with

    return begin


def test_the_newest_role_holds_whoever_comes_last(begin, stand_ins, tmp_path):
    fault, backup = begin("FAULT", "first"), begin("BACKUP", "second")
    (tmp_path / "second").touch()
    assert backup.wait(20) == 0 and (tmp_path / "run/state").read_text() == "BACKUP\n"
    (tmp_path / "first").touch()
    assert fault.wait(20) == 0 and (tmp_path / "run/state").read_text() == "BACKUP\n"
    assert [line for line in stand_ins.asked() if not line.startswith("mkdir")] == [
        "logger -t ha-mail-firewall this member is BACKUP",
        "states ",
    ]


def test_roles_that_come_in_order_all_count(begin, tmp_path):
    for role in ("FAULT", "BACKUP", "MASTER", "BACKUP"):
        assert begin(role).wait(20) == 0 and (tmp_path / "run/state").read_text() == f"{role}\n"
        time.sleep(0.02)
