"""Mail stores meet a lost, an older and a foreign directory, in a real PostgreSQL."""

import datetime
import glob
import os
import pathlib
import pwd
import shutil
import subprocess
import sys
import tempfile
import types

import pytest
from program_fixtures import source_of

from ansible_collections.mail.ha.plugins.module_utils._directory import identity, reload, schema
from ansible_collections.mail.ha.plugins.module_utils._store import directory_mark
from ansible_collections.mail.ha.plugins.modules import mail_directory_identity
from ha_mail import Problem, directory_id
from ha_mail.backup import directory, history, lost_directory, recovery
from ha_mail.store.replicator.service import Service
from ha_mail.transfer.settings import Settings

ROOT = pathlib.Path(__file__).resolve().parents[2]
MIGRATIONS = [path.read_text() for path in sorted(ROOT.glob("roles/directory/files/migrations/*.sql"))]
TOOLS = os.path.dirname(max(glob.glob("/usr/lib/postgresql/*/bin/initdb"), default=""))
OURS, THEIRS = "20260101-100000-000001", "20260202-100000-000002"
HOLDERS = {"s1": ["mail2", "mail3"], "s2": ["mail1", "mail2"]}
datetime.datetime.strptime("2026", "%Y")  # imports a module, which the user nobody may be unable to read


class Site:
    def __init__(self, root):
        self.root, self.server = root, reload.Server(str(root), 5432, 300)

    def tool(self, name, *arguments):
        subprocess.run([f"{TOOLS}/{name}", *arguments], check=True, cwd=self.root, stdout=subprocess.DEVNULL)

    def sql(self, text):
        return self.server.query(text, "mail")

    def lose(self):
        self.server.query("DROP DATABASE IF EXISTS mail")

    def create(self, version=None):
        self.lose()
        self.server.query("CREATE DATABASE mail")
        self.sql(
            "CREATE SCHEMA mail; CREATE TABLE mail.schema_migrations AS SELECT '001' AS name, now() AS applied_at;"
            + "".join(MIGRATIONS[:version])
            + "INSERT INTO mail.seats VALUES ('s1', '192.0.2.1', 's1.test'); INSERT INTO mail.domains VALUES ('a.test')"
        )
        return self.sql(identity.QUERY)

    def add(self, name):
        values = f"('{name}@a.test', '{{X}}x', 's1')"
        return self.sql(f"INSERT INTO mail.accounts (address, password, seat) VALUES {values} RETURNING mailbox")

    def module(self, stores, check=False, **options):
        params = {"socket_directory": str(self.root), "port": 5432, "timeout": 300, "adopt": "", "dump": None}
        return mail_directory_identity.run(params | {"stores": stores, "holders": HOLDERS} | options, check)


def disks(mark, *homes):
    return {node: [{"path": "/srv/mail", "identity": mark, "homes": homes}] for node in ("mail1", "mail2")}


@pytest.fixture(name="site", scope="class")
def fixture_site():
    before = os.getresuid()
    with pytest.MonkeyPatch.context() as patch:
        patch.chdir("/")
        if not os.getuid():  # PostgreSQL refuses root
            os.setresuid(*[pwd.getpwnam("nobody").pw_uid] * 2, 0)
        site = Site(pathlib.Path(tempfile.mkdtemp(dir="/tmp")))
        try:
            services = site.root / "services"
            services.write_text(
                "".join(
                    f"[{name}]\nhost={site.root}\ndbname=mail\nuser={user}\n"
                    for name, user in (("directory", "mail_reader"), ("writer", "mail_writer"), ("copy", "postgres"))
                )
            )
            patch.setenv("PGSERVICEFILE", str(services))
            patch.setenv("PATH", f"{TOOLS}:/usr/bin:/bin")
            patch.setattr(directory, "TOOLS", TOOLS)
            patch.setattr(schema, "DATABASE_OPTIONS", "")  # they need PostgreSQL 17
            site.tool("initdb", "--no-sync", "-A", "trust", "-U", "postgres", "-E", "UTF8", "--locale=C", "data")
            site.tool("pg_ctl", "-D", "data", "-l", "log", "-o", f"-k {site.root} -h '' -F", "start")
            try:
                site.server.query("CREATE ROLE mail_reader LOGIN; CREATE ROLE mail_writer LOGIN")
                yield site
            finally:
                site.tool("pg_ctl", "-D", "data", "-m", "immediate", "stop")
        finally:
            os.setresuid(*before)
            shutil.rmtree(site.root)


@pytest.mark.daemons
class TestWithDatabase:
    def test_a_recreated_directory_repeats_no_home_and_fails_the_lookup_of_the_daemons(self, site):
        former, first = site.create(), site.add("anna")
        lookup = f"SET ROLE mail_reader; SELECT * FROM mail.stored_mailbox('{former}@directory.invalid')"
        assert site.sql(lookup) == ""
        site.create()
        assert site.add("anna") != first
        with pytest.raises(reload.DatabaseError, match="restore -e what=directory"):
            site.sql(lookup)
        for mark in (former, identity.UNMARKED):
            assert "mail.ha.restore -e what=directory" in site.module(disks(mark, first))["refusal"]

    def test_a_site_of_the_first_release_is_adopted_unchanged(self, site):
        known, stores = site.create(2), disks(identity.UNMARKED, "a.test/anna", "a.test/gone") | {"mail3": None}
        site.sql("INSERT INTO mail.accounts (address, password, seat) VALUES ('anna@a.test', '{X}x', 's1')")
        before = site.module(stores)
        assert (before["identity"], before["refusal"], before["changed"]) == (known, "", False)
        site.sql("".join(MIGRATIONS[2:]))
        assert site.module(stores) == before
        assert site.sql("SELECT mailbox, mail.identity() FROM mail.accounts") == f"a.test/anna|{known}"

    def test_a_directory_is_created_only_for_stores_that_are_known_to_be_empty(self, site):
        site.lose()
        assert not site.module({"mail1": []})["refusal"]
        assert "mail2 could not be read" in site.module({"mail1": [], "mail2": None})["refusal"]
        assert "Found no directory" in site.module(disks(OURS), adopt=THEIRS)["refusal"]
        assert not site.module(disks(OURS), adopt=OURS)["refusal"]

    def test_a_directory_with_accounts_is_not_replaced_while_its_stores_may_be_the_unread_ones(self, site):
        site.create()
        stores = disks(THEIRS) | {"mail3": None}
        assert site.module(stores, check=True, dump="AA==")["changed"]
        site.add("anna")
        result = site.module(stores, check=True, dump="AA==")
        assert not result["changed"] and "mail3 could not be read" in result["refusal"]

    def test_without_a_backup_the_homes_are_retained_at_a_seat_that_has_them(self, site):
        site.create()
        stores = disks(OURS, "a.test/anna+2")
        changed = [site.module(stores, check, adopt=OURS)["changed"] for check in (True, False, False)]
        assert changed == [True, True, False]
        assert site.sql("SELECT mailbox, seat_name, active FROM mail.stored_mailboxes") == "a.test/anna+2|s2|f"

    def test_the_restore_ends_the_refusal(self, site, monkeypatch):
        settings = Settings(str(site.root / "backup"), 0, "", 1, {}, 14)
        os.makedirs(settings.work)
        former, first, returned = site.create(12), site.add("anna"), site.add("ben")
        site.sql("SET mail.keep_days = 0; DELETE FROM mail.accounts WHERE address = 'ben@a.test'")
        directory.refresh(settings)
        site.sql("UPDATE mail.accounts SET address = 'anna.old@a.test'")
        second = site.add("anna")
        shutil.copytree(site.root / "data/pg_wal", directory.place(settings) / "wal")
        stores = disks(former, first, second, returned, site.add("late"))
        site.lose()
        directory._begin_anew(settings)
        with pytest.raises(Problem, match="does not exist"):
            directory.refresh(settings)
        dump = lost_directory.dump(settings, identity.stores_of(stores), "7")["dump"]
        assert len(history.lineage(settings).earlier(("7", second))) == 2

        site.create()
        assert site.module(stores, check=True, dump=dump)["changed"]
        assert site.module(stores, dump=dump)["retained"] == ["a.test/late"]
        again = site.module(stores, dump=dump)
        assert (again["identity"], again["refusal"], again["changed"]) == (former, "", False)
        lists = directory.as_lists("service=writer", [], [])
        assert (lists["identity"], lists["mailboxes"]) == (former, {"anna.old@a.test": first, "anna@a.test": second})
        assert site.sql("SELECT count(*) FROM mail.removed_mailboxes WHERE kept_until > now() + '29 days'") == "2"
        assert site.sql("SELECT count(*) FROM pg_database WHERE datname LIKE 'mail_replaced_%'") == "1"

        monkeypatch.setattr(lost_directory.restore, "obtain_archive", lambda _settings: [])
        monkeypatch.setattr(lost_directory.archive, "times", lambda _settings: [])
        with pytest.raises(Problem, match="Found no backup of the directory"):
            lost_directory.dump(settings, identity.stores_of(disks(THEIRS)), "")

    def test_a_restore_of_the_whole_site_keeps_the_ids_that_had_no_other_owner(self, site):
        site.create()
        ids = {"anna@a.test": "a.test/anna", "ben@a.test": site.add("ben")}
        site.sql("DELETE FROM mail.accounts")
        for _attempt in range(2):
            accounts = [{"address": address} for address in ids]
            recovery._keep_ids({"back": list(ids), "mailboxes": ids, "mail_accounts": accounts})
            assert [account.get("mailbox") for account in accounts] == ["a.test/anna", None]


@pytest.mark.parametrize(("home", "message"), [("b.test/ben", "Mount the right disk"), ("a.test/anna", "already use")])
def test_a_disk_of_another_site_cannot_be_adopted(home, message):
    stores = [identity.Store("mail1", "/srv/mail", OURS), identity.Store("mail2", "/srv/mail", THEIRS, [home])]
    assert message in identity.refusal(identity.Directory(OURS, ["a.test/anna"], ["a.test/anna"]), stores, THEIRS)


def test_what_a_store_reports(tmp_path, monkeypatch):
    for name in (".replication/retired", "lost+found/x", "a.test"):
        (tmp_path / name).mkdir(parents=True)
    directory_mark.write(tmp_path / ".directory", OURS)
    assert directory_mark.inspect(tmp_path, True) is None
    (tmp_path / "a.test/anna+2").mkdir()
    assert directory_mark.inspect(tmp_path, False) == {"path": str(tmp_path), "identity": OURS, "homes": []}
    (tmp_path / ".directory").write_bytes(b"\0\xff")
    assert directory_mark.inspect(tmp_path, False)["homes"] == ["a.test/anna+2"]
    monkeypatch.setattr(directory_mark, "FSTAB", tmp_path / "fstab")
    directory_mark.FSTAB.write_text(f"/dev/sdb {tmp_path}/disk ext4\n")
    with pytest.raises(OSError, match="not mounted"):
        directory_mark.inspect(tmp_path / "disk/mail", False)


def test_a_bind_mount_within_one_file_system_counts_as_mounted(tmp_path, monkeypatch):
    (tmp_path / "mail/a.test/anna").mkdir(parents=True)
    for table in ("FSTAB", "MOUNTS"):
        monkeypatch.setattr(directory_mark, table, tmp_path / "table")
    (tmp_path / "table").write_text(f"/data {tmp_path}/mail none bind 0 0\n")
    assert directory_mark.inspect(tmp_path / "mail", False)["homes"] == ["a.test/anna"]


def test_the_replicator_does_not_start_on_a_foreign_disk(tmp_path, monkeypatch):
    monkeypatch.setattr(directory_id, "RECORD", str(tmp_path / "record"))
    directory_mark.write(tmp_path / "record", OURS)
    directory_id.require_own(str(tmp_path))
    directory_mark.write(tmp_path / ".directory", THEIRS)
    with pytest.raises(Problem, match=f"directory {THEIRS}, expected {OURS}"):
        Service(types.SimpleNamespace(mark=directory_id.RECORD, root=str(tmp_path)), dict)


def test_the_probe_fails_only_on_a_clear_mismatch(tmp_path):
    program = tmp_path / "probe"
    program.write_text(source_of("node/bin/mail-store-probe").replace("/etc/ha-mail/", f"{tmp_path}/"))
    (tmp_path / "mail-store.conf").write_text(
        f"path={tmp_path}\ntypes=\ndeadline=60\nmark={program}\nuid={os.getuid()}\ngid={os.getgid()}\n"
    )
    directory_mark.write(tmp_path / "directory-id", OURS)
    for mark, code in ((OURS, 0), ("\0\0", 0), (THEIRS, 1)):
        directory_mark.write(tmp_path / ".directory", mark)
        assert subprocess.run([sys.executable, "-S", program], check=False).returncode == code


def test_nothing_expires_on_a_foreign_disk(tmp_path, monkeypatch, load):
    monkeypatch.setitem(sys.modules, "psycopg2", types.ModuleType("psycopg2"))
    program = load("node/bin/expired-mailboxes")
    monkeypatch.setattr(program, "expired", lambda: [("a.test/anna", "anna@a.test")])
    monkeypatch.setattr(pwd, "getpwnam", lambda _name: types.SimpleNamespace(pw_uid=os.getuid(), pw_gid=os.getgid()))
    monkeypatch.setattr(directory_id, "RECORD", str(tmp_path / "record"))
    directory_mark.write(tmp_path / "record", OURS)
    directory_mark.write(tmp_path / ".directory", THEIRS)
    (tmp_path / "a.test/anna").mkdir(parents=True)
    with pytest.raises(Problem, match="Mount the right disk"):
        program.main(str(tmp_path))
    assert (tmp_path / "a.test/anna").exists()
