"""site_b and two machines of site_a are lost, and the third reboots: one command brings the mail back.

Runs on the lab two-sites without its witness, and leaves one machine of site_a.
"""

import contextlib
import time

from tests.support.lab import LAB
from tests.support.lab.clients import fixture_clients  # noqa: F401
from tests.support.lab.lost_seats import SURVIVOR, LostSeats
from tests.support.lab.two_sites import SITES, power, run, status, wait_for_modes
from tests.support.waiting import wait_for
from tests.torture.lab import Node, in_parallel

RECOVER = "site_a mail.ha.recover_quorum -e lost=mail1,mail2"
AIM_SECONDS = 300


def test_the_last_machine_of_two_sites_serves_alone() -> None:
    wait_for_modes(site_a="active", site_b="passive")
    epoch = status(SURVIVOR)["epoch"]
    with contextlib.closing(LostSeats()) as mail:
        run("site_a mail.ha.backup")
        mail.after_backup()
        machines = [Node(LAB, name) for name in SITES["site_a"] + SITES["site_b"]]
        mail.before_cut()
        in_parallel(Node.kill, machines)
        Node(LAB, SURVIVOR).start()
        wait_for(lambda: status(SURVIVOR).get("directory", {}).get("written_by"), 120, "its directory", interval=2)

        assert "-e lost=mail1,mail2,site_b" in run(RECOVER, succeeds=False)
        preview = run(f"{RECOVER},site_b -e confirm=mail1,mail2", succeeds=False)
        assert "site_b is given up" in preview and "add -e confirm=mail1,mail2,site_b" in preview
        assert (status(SURVIVOR)["mode"], status(SURVIVOR)["epoch"]) == ("closed", epoch)

        began = time.monotonic()
        output = run(f"{RECOVER},site_b -e confirm=mail1,mail2,site_b")
        seconds = time.monotonic() - began
        print(f"\nrecover_quorum with a lost site: {seconds:.0f} s")
        assert "DEGRADED: mail is accepted and users log in" in output and "remove mail_sites" in output
        assert (status(SURVIVOR)["mode"], status(SURVIVOR)["alone"]) == ("active", True)
        mail.check_recovered()

        power("site_b", "on")
        wait_for(lambda: status("far1").get("alone"), 90, "far1 to learn that it was given up", interval=2)
        assert (status("far1")["mode"], status(SURVIVOR)["mode"]) == ("closed", "active")
    assert seconds < AIM_SECONDS
