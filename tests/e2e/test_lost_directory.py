"""The mail disks meet another directory, or none. Runs on the control host of a lab (LAB) that is up, with accounts."""

from tests.support.commands import one_line
from tests.support.lab import MAILSERVERS
from tests.support.lab.directory import sql
from tests.support.lab.operations import playbook, wait_until_healthy
from tests.support.lab.replication import settled, until
from tests.support.nodes import on

ANNA, RECORD, MARK = "anna@alpha.test", "/etc/ha-mail/directory-id", "/srv/mail/.directory"
FOREIGN = "20200101-100000-000001"


def test_a_foreign_disk_fails_the_probe_and_a_foreign_directory_the_lookup():
    own = sql("SELECT mail.identity()")
    assert all(on(node, "cat", RECORD, MARK).split() == [own, own] for node in MAILSERVERS)
    try:
        on("mail3", "sh", "-c", f"echo {FOREIGN} >{RECORD}")
        assert f"expected {FOREIGN}" in on("mail3", "/usr/local/lib/ha-mail/mail-store-probe", check=False)
        log = ("journalctl", "--since=-1min", "--unit=dovecot")
        until(lambda: f"expected {FOREIGN}" in on("mail3", *log), 30, "Dovecot's health check is refused")
    finally:
        on("mail3", "sh", "-c", f"echo {own} >{RECORD}")
    wait_until_healthy()  # the seats of mail3 may not have left yet
    until(settled, 180, "all seats at home")


def test_a_lost_directory_is_refused_until_it_is_restored():
    state = "SELECT mail.identity(), address, mailbox, md5(password) FROM mail.accounts ORDER BY address"
    on("mail1", "sh", "-c", f"echo Subject: before the loss | doveadm save -u {ANNA}")
    playbook("backup")
    before = sql(state)
    sql("DROP DATABASE mail WITH (FORCE)", database="postgres")
    try:
        output = playbook("site", "--tags", "directory", code=2)
        assert "mail.ha.restore -e what=directory" in one_line(output)
        assert not sql("SELECT 1 FROM pg_database WHERE datname = 'mail'", database="postgres")
    finally:
        playbook("restore", "-e", "what=directory")
    assert sql(state) == before
    until(settled, 180, "all seats at home")
    assert on("mail1", "doveadm", "search", "-u", ANNA, "subject", "before the loss")
    # It also releases the cluster lock, which the refused run has kept.
    playbook("site", "--tags", "directory")
