"""The WAL archive after a promotion of a replica that lagged, with real PostgreSQL servers and pg_receivewal."""

import contextlib
import datetime
import glob
import os
import pathlib
import pwd
import shutil
import subprocess
import tempfile
import threading
import time

import pytest

from ansible_collections.mail.ha.plugins.module_utils._operations import survivor
from ha_mail import Problem
from ha_mail.backup import directory
from ha_mail.transfer.settings import Settings

pytestmark = pytest.mark.daemons
TOOLS = os.path.dirname(max(glob.glob("/usr/lib/postgresql/*/bin/initdb"), default=""))
datetime.datetime.strptime("2026", "%Y")  # imports a module, which the user nobody may be unable to read


class Site:
    """One server runs at a time, and the backup host always reaches that one."""

    def __init__(self, root):
        self.root, self.running, self.receiver = root, "", None
        self.settings = Settings(str(root / "backup"), 0, "backup", 1, {}, 14)
        os.makedirs(self.settings.work)

    def tool(self, name, *arguments):
        return subprocess.check_output([f"{TOOLS}/{name}", *arguments], cwd=self.root, text=True).strip()

    def sql(self, statement, dsn="service=log"):
        return self.tool("psql", "-XAtd", dsn, "-c", statement)

    def stop(self, mode="fast"):
        if self.running:
            self.tool("pg_ctl", "-D", self.running, "-m", mode, "stop")
        if self.receiver:
            self.receiver.join(60)
            assert not self.receiver.is_alive()
        self.running, self.receiver = "", None

    def start(self, name):
        self.tool("pg_ctl", "-D", name, "-l", f"{name}.log", "-o", f"-k {self.root} -h '' -F", "start")
        self.running = name

    def copy(self, name):
        """A replica that goes down now."""
        source = self.running
        self.stop()
        shutil.copytree(self.root / source, self.root / name)
        self.start(source)

    def promote(self, name):
        self.stop()
        (self.root / name / "standby.signal").touch()
        self.start(name)
        self.tool("pg_ctl", "-D", name, "promote")
        self.sql("CHECKPOINT")

    def _receive(self):
        with contextlib.suppress(Problem):
            directory.receive(self.settings)

    def archive(self):
        """Start the receiver, again if it ends, as its unit does."""
        deadline = time.monotonic() + 120
        current = "SELECT write_lsn >= pg_current_wal_flush_lsn() FROM pg_stat_replication"
        while self.sql(current) != "t":
            assert time.monotonic() < deadline, "the WAL is not archived"
            if not (self.receiver and self.receiver.is_alive()):
                self.receiver = threading.Thread(target=self._receive)
                self.receiver.start()
            time.sleep(0.2)

    def add(self, domain):
        self.sql(f"INSERT INTO mail.active_domains VALUES ('{domain}')")

    def back_up(self):
        self.archive()
        time.sleep(1)  # base backups are named by the second
        directory.refresh(self.settings)

    def restored(self):
        self.archive()
        self.stop()
        with directory.as_of(self.settings, directory.place(self.settings), None) as dsn:
            return self.sql("SELECT * FROM mail.active_domains", dsn).split()


@pytest.fixture(name="site")
def fixture_site(monkeypatch):
    before = os.getresuid()
    monkeypatch.chdir("/")
    if not os.getuid():  # PostgreSQL refuses root
        os.setresuid(*[pwd.getpwnam("nobody").pw_uid] * 2, 0)
    site = Site(pathlib.Path(tempfile.mkdtemp(dir="/tmp")))
    try:
        services = (
            f"[{name}]\nhost={site.root}\ndbname=mail\nuser=postgres\n"
            for name in ("directory", "copy", "log", "writer")
        )
        (site.root / "services").write_text("".join(services))
        monkeypatch.setenv("PGSERVICEFILE", str(site.root / "services"))
        monkeypatch.setenv("PATH", f"{TOOLS}:/usr/bin:/bin")
        monkeypatch.setattr(directory, "TOOLS", TOOLS)
        site.tool("initdb", "--no-sync", "-A", "trust", "-U", "postgres", "-E", "UTF8", "--locale=C", "lost")
        site.start("lost")
        site.tool("createdb", "-h", str(site.root), "-U", "postgres", "mail")
        site.sql("CREATE SCHEMA mail; CREATE TABLE mail.active_domains (name text)")
        site.sql("SELECT pg_create_physical_replication_slot('backup', true)")
        site.add("first")
        yield site
    finally:
        try:
            site.stop("immediate")
        finally:
            os.setresuid(*before)
            shutil.rmtree(site.root)


def test_failovers_keep_the_archive(site):
    site.back_up()
    base_backups = directory.copies(directory.place(site.settings))
    for domain in ("second", "third"):
        site.promote("lost")
        site.add(domain)
        site.back_up()
    assert directory.copies(directory.place(site.settings)) == base_backups
    assert site.restored() == ["first", "second", "third"]


def test_a_deposed_leader_keeps_the_archive(site):
    site.back_up()
    site.copy("deposed")
    site.promote("lost")
    site.archive()
    site.stop()
    site.start("deposed")
    with pytest.raises(Problem, match="Found a leader on timeline 1, expected 2"):
        directory.receive(site.settings)
    assert not directory.torn(site.settings)


def test_damaged_history_files_are_repaired(site):
    site.back_up()
    for domain in ("second", "third"):
        site.promote("lost")
        site.add(domain)
        site.archive()
    path = directory.place(site.settings) / "wal/00000003.history"
    whole = path.read_bytes()
    (path.parent / "copy of 3.history").touch()
    for content in (b"\0" * 40, b"", whole[:8], whole.splitlines(keepends=True)[0]):
        path.write_bytes(content)
        directory._follow_history(site.settings)
        assert path.read_bytes() == whole and not directory.torn(site.settings)
    assert site.restored() == ["first", "second", "third"]


def test_a_database_that_is_behind_the_archive_starts_a_new_one(site, capsys):
    site.copy("survivor")
    site.add("lost")
    site.sql("SELECT pg_switch_wal()")  # the receiver resumes at the start of a segment
    site.archive()
    site.stop()
    site.start("survivor")
    site.archive()
    assert "is ahead of the WAL flush position" in capsys.readouterr().out
    assert directory.torn(site.settings)


@pytest.mark.parametrize("recorded", [None, "default administrative connection database"])
def test_an_archive_of_an_earlier_release_is_kept(site, recorded):
    site.back_up()
    kept = directory.place(site.settings)
    base_backups = directory.copies(kept)
    site.stop()
    (kept / "recovery").unlink(missing_ok=True)
    if recorded:
        (kept / "recovery").write_text(recorded)
    site.start("lost")
    site.back_up()
    assert directory.copies(kept) == base_backups


def test_a_leader_without_the_mark_of_the_last_recovery_starts_a_new_archive(site):
    site.sql(survivor.MARK_RECOVERY)
    site.back_up()
    site.sql("COMMENT ON DATABASE postgres IS 'default administrative connection database'")
    site.sql(survivor.RECONNECT_BACKUPS)
    site.receiver.join(30)
    site.back_up()
    assert list(directory.place(site.settings).glob("replaced/*"))


def test_a_recovery_with_the_history_file_of_the_lost_nodes_starts_one_new_archive(site):
    site.back_up()
    site.stop()
    shutil.copytree(site.root / "lost", site.root / "survivor")
    for name in ("lost", "survivor"):
        site.promote(name)
        site.add(name)
        site.sql("SELECT pg_switch_wal()")
        site.add("later")
        site.archive()
    for _run in range(2):
        site.sql(survivor.MARK_RECOVERY)
        site.sql(survivor.RECONNECT_BACKUPS)
        site.receiver.join(30)
        site.back_up()
    assert len(list(directory.place(site.settings).glob("replaced/*"))) == 1
    assert site.restored() == ["first", "survivor", "later"]


def test_a_receiver_that_connects_during_a_recovery_makes_a_base_backup_by_itself(site, monkeypatch):
    monkeypatch.setattr(directory.periods, "POLL_SECONDS", 1)
    monkeypatch.setattr(directory, "START_POLLS", 60)
    site.back_up()
    site.sql(survivor.MARK_RECOVERY)
    site.receiver.join(30)
    site.archive()
    site.add("new")
    deadline = time.monotonic() + 60
    while not list(directory.place(site.settings).glob("replaced/*/torn")):
        assert time.monotonic() < deadline, "no base backup was made"
        time.sleep(0.2)
    assert site.restored() == ["first", "new"]


@pytest.mark.parametrize("switchovers", [1, 2])
def test_a_survivor_that_reuses_a_timeline_number_is_restored_with_its_own_changes(site, switchovers):
    site.back_up()
    site.copy("survivor")
    site.add("lost")
    for _switchover in range(switchovers):
        site.promote("lost")
        site.add("lost")
        site.archive()
    site.promote("survivor")
    site.add("new")
    site.back_up()
    assert site.restored() == ["first", "new"]


def test_a_base_backup_with_changes_that_the_survivor_lacks_is_replaced(site):
    site.copy("survivor")
    site.add("lost")
    directory.refresh(site.settings)
    site.promote("survivor")
    site.add("new")
    site.back_up()
    assert site.restored() == ["first", "new"]
