"""The backups of site_a across a switch and the way back, on the lab two-sites."""

import time
import uuid

from tests.support.lab import LAB
from tests.support.lab.backups import moment
from tests.support.lab.two_sites import SITES, USER, find, run, save, sql, status, wait_for_modes
from tests.torture.lab import Node


def add_domain(site):
    domain = f"d{uuid.uuid4().hex[:8]}.test"
    leader = next(name for name in SITES[site] if status(name)["directory"]["primary"])
    sql(leader, f"INSERT INTO mail.domains (name) VALUES ('{domain}')")
    return domain


def test_what_was_written_at_either_site_is_restored():
    wait_for_modes(site_a="active", site_b="passive")
    subjects = [save("mail1")]
    run("site_a mail.ha.backup")
    first_period = moment()
    time.sleep(12)  # a period ends with the backup host's last poll

    run("site_a mail.ha.switch_site -e to=site_b")
    subjects.append(save("far1"))
    domain = add_domain("site_b")
    while_passive = moment()
    for command in ("mail.ha.backup", f"mail.ha.restore -e what=mail -e address={USER}"):
        assert "site_a is passive" in run(f"site_a {command}", succeeds=False)

    run("site_a mail.ha.switch_site -e to=site_a")
    wait_for_modes(site_a="active")
    run("site_a mail.ha.backup")
    second_period = moment()
    directory = "site_a mail.ha.restore -e what=directory"
    assert "this site was not active" in run(f"{directory} -e at={while_passive} --check", succeeds=False)
    assert domain not in run(f"{directory} -e at={second_period} --check --diff")
    # The archive of the first period is older than the domain, so a restore from it would remove that.
    assert domain in run(f"{directory} -e at={first_period} --check --diff")

    for subject in subjects:
        Node(LAB, "mail1").run("doveadm", "expunge", "-u", USER, "mailbox", "INBOX", "subject", subject)
    run(f"site_a mail.ha.restore -e what=mail -e address={USER} -e merge=true -e at={second_period}")
    assert [[flagged for _uid, flagged in find("mail1", subject)] for subject in subjects] == [[True], [True]]
    run("site_a mail.ha.restore -e what=directory -e at=" + first_period)
    assert sql("mail1", f"SELECT count(*) FROM mail.domains WHERE name = '{domain}'") == "0"
    assert len(find("mail1", subjects[0])) == 1
