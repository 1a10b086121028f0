"""Mailboxes that move between a shared store and a disk (role replicator): whatever happens while people work, the copy is the mailbox in the end."""

import errno
import io
import json
import os
import pathlib
import random
import sys
import types

import pytest

from ha_mail import Problem
from ha_mail.store.replicator import seats, settings, stores
from ha_mail.store.replicator.directory import Place, Placement
from ha_mail.store.replicator.sessions import Sessions

ANNA = "example.org/anna"


def contents(path):
    """{place: what is there} of a directory."""
    return {
        str(one.relative_to(path)): ("link", os.readlink(one))
        if one.is_symlink()
        else one.read_bytes()
        if one.is_file()
        else "directory"
        for one in pathlib.Path(path).rglob("*")
    }


def work(mailbox, chance, number):
    """What people and Dovecot do to a mailbox: mail comes and goes, indexes are written, folders are made and removed, filters change."""
    folder = mailbox / "mail/mailboxes" / chance.choice(["INBOX", "Sent", "Wörk"]) / "dbox-Mails"
    folder.mkdir(parents=True, exist_ok=True)
    (folder / f"u.{number}").write_bytes(chance.randbytes(chance.randrange(3000)))
    (folder / "dovecot.index").write_bytes(chance.randbytes(100))
    there = sorted(mailbox.rglob("u.*"))
    if chance.random() < 0.4:
        chance.choice(there).unlink()
    if chance.random() < 0.1:
        (mailbox / "sieve").mkdir(exist_ok=True)
        (mailbox / f"sieve/{number}.sieve").write_text("keep;", encoding="ascii")
        (mailbox / ".dovecot.sieve").unlink(missing_ok=True)
        (mailbox / ".dovecot.sieve").symlink_to(f"sieve/{number}.sieve")


@pytest.mark.parametrize("seed", range(15))
def test_the_copy_is_the_mailbox(tmp_path, seed):
    chance, shared, own = random.Random(seed), tmp_path / "shared", tmp_path / "own"
    for number in range(60):
        work(shared / ANNA, chance, number)
        if chance.random() < 0.1:
            stores.bring(ANNA, str(shared), str(own), last=False)
            assert not (own / ANNA).exists(), "nobody may take it for the mailbox yet"
    before = contents(shared / ANNA)
    stores.bring(ANNA, str(shared), str(own), last=True)
    assert contents(own / ANNA) == before == contents(shared / ANNA)
    assert contents(own / stores.COMING) == {"example.org": "directory"}

    stores.close(str(shared), ANNA)
    assert (shared / ANNA).stat().st_mode & 0o777 == 0
    # And back, over the old copy, which is closed.
    for number in range(60, 80):
        work(own / ANNA, chance, number)
    stores.bring(ANNA, str(own), str(shared), last=False)
    stores.bring(ANNA, str(own), str(shared), last=True)
    assert contents(shared / ANNA) == contents(own / ANNA)


def test_who_never_had_mail_has_nothing_to_bring(tmp_path):
    (tmp_path / "own" / ANNA).mkdir(parents=True)
    (tmp_path / "own" / ANNA / "of-a-run-that-was-cut-off").touch()
    stores.bring(ANNA, str(tmp_path / "shared"), str(tmp_path / "own"), last=True)
    assert not (tmp_path / "own" / ANNA).exists()
    stores.close(str(tmp_path / "shared"), ANNA)


def test_a_copy_that_is_another_one_is_not_taken(tmp_path, monkeypatch):
    work(tmp_path / "shared" / ANNA, random.Random(1), 1)
    monkeypatch.setattr(stores.filecmp, "cmp", lambda *_files, shallow: False)
    with pytest.raises(Problem, match="Look for a disk that fails"):
        stores.bring(ANNA, str(tmp_path / "shared"), str(tmp_path / "own"), last=False)


@pytest.mark.parametrize("name", ["", "example.org", "../etc", "example.org/..", "/etc/ssl"])
def test_what_is_no_mailbox_stays(name):
    with pytest.raises(Problem, match="is no name of a mailbox"):
        stores.place("/srv/mail", name)


@pytest.fixture(name="program")
def fixture_program(tmp_path, monkeypatch, load):
    """The program on mail1, which serves seat01 and has the second copy of seat02."""
    monkeypatch.setitem(sys.modules, "psycopg2", types.ModuleType("psycopg2"))
    program = load("node/bin/migrate-mailboxes")
    said = settings.Settings(
        "mail1",
        {"seat01": ["mail1", "mail2"], "seat02": ["mail2", "mail1"], "seat03": ["mail2", "mail3"]},
        0,
        2,
        [],
        mark=str(tmp_path / "own/.copy"),
        shared=str(tmp_path / "shared"),
        vrrp=str(tmp_path),
        run=str(tmp_path / "run"),
    )
    known = [
        Place(f"example.org/{name}", f"{name}@example.org", seat, moved, True)
        for name, seat, moved in [
            ("anna", "seat01", False),
            ("ben", "seat02", False),
            ("cora", "seat03", False),
            ("dave", "seat01", True),
            ("eve", "seat02", True),
        ]
    ]
    (tmp_path / "own").mkdir()
    monkeypatch.setattr(program.settings, "read", lambda: said)
    monkeypatch.setattr(program.directory, "places", lambda: known)
    monkeypatch.setattr(
        program.pwd, "getpwnam", lambda _name: types.SimpleNamespace(pw_uid=os.getuid(), pw_gid=os.getgid())
    )
    monkeypatch.setattr(
        seats, "read_vrrp", lambda _folder, seat: ("MASTER", 1.0) if seat == "seat01" else ("BACKUP", 0.0)
    )
    for number, one in enumerate(known):
        work(tmp_path / ("own" if one.moved else "shared") / one.mailbox, random.Random(number), number)

    def run(*arguments, names=("anna", "ben", "cora")):
        monkeypatch.setattr(program.sys, "stdin", io.StringIO("\n".join(f"example.org/{name}" for name in names)))
        program.main(list(arguments))

    return run


def test_each_holder_fetches_what_it_is_to_have(program, tmp_path):
    program("copy", "own")
    program("finish", "own")
    assert sorted(path.name for path in (tmp_path / "own/example.org").iterdir()) == ["anna", "ben", "dave", "eve"], (
        "cora is on two others"
    )


def test_a_mailbox_that_moves_a_second_time_is_prepared_again(program, tmp_path):
    sessions = Sessions(str(tmp_path / "run"))
    for name in (ANNA, "example.org/dave"):
        sessions.set_opened(name, "seat01", "1")
    program("finish", "own")
    assert (sessions.opened(ANNA), sessions.opened("example.org/dave")) == (("", ""), ("seat01", "1"))


def test_who_serves_a_mailbox_brings_it_back(program, tmp_path):
    program("finish", "shared", names=["dave", "eve"])
    assert sorted(path.name for path in (tmp_path / "shared/example.org").iterdir()) == [
        "anna",
        "ben",
        "cora",
        "dave",
    ], "eve's is served by the other holder"


def test_where_people_work_nothing_is_written_over(program, tmp_path):
    before = contents(tmp_path)
    with pytest.raises(Problem, match="expected them elsewhere, for people have them open there"):
        program("finish", "own", names=["anna", "dave"])
    assert contents(tmp_path) == before


def test_the_list_is_what_end_sessions_takes(program, capsys):
    program("places")
    assert json.loads(capsys.readouterr().out)[0] == {
        "mailbox": "example.org/anna",
        "address": "anna@example.org",
        "new_address": "anna@example.org",
        "seat": "seat01",
        "moved": False,
    }


def test_the_replicator_hears_of_who_has_arrived():
    known, arrived = {"example.org/anna": "seat01"}, []
    placement = Placement(lambda: dict(known), arrived.append)
    placement.refresh(0)
    assert arrived == [], "at the start all are compared anyway"
    known["example.org/ben"] = "seat02"
    placement.refresh(0)
    assert arrived == ["example.org/ben"]


def test_a_folder_name_that_is_used_again_between_the_copies_gets_its_new_message(tmp_path):
    shared, own = tmp_path / "shared", tmp_path / "own"
    for text, last in (("old", False), ("newer", True)):
        (shared / ANNA / "Work").mkdir(parents=True)
        (shared / ANNA / "Work/u.1").write_text(text, encoding="ascii")
        stores.bring(ANNA, str(shared), str(own), last=last)
        if not last:
            (shared / ANNA / "Work").rename(shared / ANNA / "Old")
    assert contents(own / ANNA) == contents(shared / ANNA)


@pytest.mark.parametrize(("function", "path"), [("scandir", f"{ANNA}/Work"), ("stat", ANNA)])
def test_an_error_of_the_source_is_not_taken_for_an_absence(tmp_path, monkeypatch, function, path):
    shared, real = tmp_path / "shared", getattr(os, function)
    (shared / ANNA / "Work").mkdir(parents=True)

    def failing(name, **options):
        if name == str(shared / path):
            raise OSError(errno.EIO, "Input/output error")
        return real(name, **options)

    monkeypatch.setattr(os, function, failing)
    with pytest.raises(Problem, match="Input/output error"):
        stores.bring(ANNA, str(shared), str(tmp_path / "own"), last=True)
