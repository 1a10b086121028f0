"""Copies of the mail are compared while mail goes on: real folders, changed between one copy's turn and the next's, as people and GlusterFS do."""

import json
import os
import random
import shutil

import pytest

from ansible_collections.mail.ha.plugins.filter.mail_store import compared as judged_text
from ansible_collections.mail.ha.plugins.plugin_utils._store.mail_store_copies import compared, differences, sentence

PROGRAM = "node/bin/mail-store-compare"
COPIES = ("mail1", "mail2", "mail3")


class Store:
    """Three copies, written to at once. Each look takes some seconds of its clock."""

    def __init__(self, folder, program, seed):
        self.bricks = {copy: folder / copy for copy in COPIES}
        self.program, self.draw, self.now, self.count = program, random.Random(seed), 1_000_000.0, 0
        for brick in self.bricks.values():
            (brick / ".glusterfs").mkdir(parents=True)
        for user in range(4):
            self.everywhere(lambda brick, user=user: (brick / f"alpha.test/user{user}/new").mkdir(parents=True))
        for _ in range(30):
            self.deliver()
        self.now += 1000
        self.state = compared({}, {}, "ends", self.now)

    def everywhere(self, change):
        """What a client does reaches all copies that have the folder; the others are told to heal it."""
        for brick in self.bricks.values():
            try:
                change(brick)
            except FileNotFoundError:
                continue

    def deliver(self):
        """One more file, in some folder."""
        self.count += 1
        name, text = (
            f"alpha.test/user{self.draw.randrange(4)}/{self.draw.choice(['', 'new/'])}u.{self.count}",
            self.draw.randbytes(self.draw.randrange(9)),
        )

        def write(brick):
            (brick / name).write_bytes(text)
            os.utime(brick / name, (self.now, self.now))

        self.everywhere(write)

    def files(self, copy="mail1"):
        """All files of a copy, as names below it."""
        return sorted(str(path.relative_to(self.bricks[copy])) for path in self.bricks[copy].rglob("u.*"))

    def people(self, spared=""):
        """Deliver, delete and move some mail."""
        for _ in range(self.draw.randrange(3)):
            self.deliver()
            name = self.draw.choice([name for name in self.files() if name != spared])
            moved = self.draw.choice([f"{name}.moved", ""])
            self.everywhere(
                lambda brick, name=name, moved=moved: (
                    (brick / name).rename(brick / moved) if moved else (brick / name).unlink()
                )
            )

    def look(self, between=lambda: None, read="ends"):
        """One more look at each copy after the other; the new state."""
        looks = {}
        for copy, brick in self.bricks.items():
            looks[copy] = json.loads(
                json.dumps(self.program.look(self.program.asked([str(brick), *self.state["arguments"]])))
            )
            between()
            self.now += 2
        self.state = compared(looks, self.state, read, self.now)
        self.now += 5
        return self.state

    def until_same(self, between=lambda: None, looks=25):
        """Look until all are the same; how often it took, or None."""
        return next((number for number in range(1, looks + 1) if self.look(between)["same"]), None)


@pytest.fixture(name="store")
def fixture_store(tmp_path, load):
    """A function that makes three copies of some mail."""
    return lambda seed=1: Store(tmp_path, load(PROGRAM), seed)


def test_copies_that_rest_are_the_same_at_the_first_look_of_each_kind(store):
    quiet = store()
    assert (
        quiet.until_same() == 2
        and quiet.state["differences"] == []
        and quiet.state["text"].endswith("Both ends of all files: the same everywhere.")
    )
    assert quiet.state["bytes"] > 0


@pytest.mark.parametrize("seed", range(8))
def test_mail_that_goes_on_is_no_difference(store, seed):
    busy = store(seed)
    assert busy.until_same(busy.people)


@pytest.mark.parametrize("seed", range(8))
def test_a_copy_that_lacks_one_file_is_never_called_whole(store, seed):
    busy = store(seed)
    lost = busy.draw.choice(busy.files())
    (busy.bricks["mail3"] / lost).unlink()
    assert busy.until_same(lambda: busy.people(lost)) is None
    assert (
        f"{lost} is missing on mail3" in busy.state["differences"]
        and busy.state["stuck"]
        and busy.now - busy.state["since"] > 60
    )


def test_new_mail_does_not_matter(store):
    busy = store()
    assert busy.until_same(busy.deliver) == 2


def test_a_folder_whose_mail_is_moved_all_the_time_can_be_compared(store):
    """No two copies are ever the same when they are looked at. What one lacks for good is found all the same."""
    busy, turns = store(), iter(range(1000))

    def move(brick, turn):
        (brick / f"alpha.test/user0/u.{turn}").rename(brick / f"alpha.test/user0/u.{turn + 1}")

    for brick in busy.bricks.values():
        shutil.rmtree(brick / "alpha.test/user0")
        (brick / "alpha.test/user0").mkdir()
        for name in ("u.0", "kept"):
            (brick / "alpha.test/user0" / name).touch()
            os.utime(brick / "alpha.test/user0" / name, (9, 9))

    def between():
        turn = next(turns)
        busy.everywhere(lambda brick: move(brick, turn))

    assert busy.until_same(between)
    (busy.bricks["mail2"] / "alpha.test/user0/kept").unlink()
    busy.state = compared({}, {}, "ends", busy.now)
    assert busy.until_same(between) is None and busy.state["differences"] == [
        "alpha.test/user0/kept is missing on mail2"
    ]


def test_a_file_that_has_its_size_and_not_yet_its_content_is_found(store):
    quiet = store()
    name = next(name for name in quiet.files() if (quiet.bricks["mail1"] / name).stat().st_size > 3)
    about = (quiet.bricks["mail3"] / name).stat()
    (quiet.bricks["mail3"] / name).write_bytes(bytes(about.st_size))
    os.utime(quiet.bricks["mail3"] / name, (about.st_mtime, about.st_mtime))
    assert quiet.look(read="names")["same"], "by names and sizes"
    quiet.state = compared({}, {}, "ends", quiet.now)
    assert quiet.until_same(looks=5) is None
    assert [
        told
        for told in quiet.state["differences"]
        if told.startswith(f"{name} differs: mail1 has a file of {about.st_size} bytes, ")
    ]


def test_a_copy_that_is_filled_while_mail_goes_on(store):
    """As long as something comes, nobody calls it stuck."""
    new = store(3)
    whole, filled = new.bricks["mail1"], new.bricks["mail3"]
    shutil.rmtree(filled / "alpha.test")
    for turn in range(200):
        missing = [path for path in sorted(whole.rglob("*")) if not (filled / path.relative_to(whole)).exists()]
        for path in missing[:8]:
            (shutil.copy2 if path.is_file() else lambda path, place: place.mkdir())(
                path, filled / path.relative_to(whole)
            )
        if new.look(new.deliver if turn % 2 else lambda: None)["same"]:
            break
        assert not new.state["stuck"] or len(missing) < 8
    assert new.state["same"] and new.files("mail3") == new.files()


def test_names_are_looked_at_through_glusterfs_when_it_has_forgotten_them(load, tmp_path, monkeypatch):
    program, looked = load(PROGRAM), []
    (tmp_path / "alpha.test/anna").mkdir(parents=True)
    (tmp_path / "alpha.test/anna/u.1").touch()
    monkeypatch.setattr(program.os, "lstat", looked.append)
    program.look(
        program.asked(
            [str(tmp_path), "--look=/srv/mail", f"--parts={program.part_of('')},{program.part_of('alpha.test/anna/')}"]
        )
    )
    assert looked == ["/srv/mail/alpha.test", "/srv/mail/alpha.test/anna/u.1"], (
        "a folder before what is in it, and nothing of other parts"
    )


def test_large_copies_exchange_numbers_and_few_names(load):
    """Names are asked for when few parts differ."""
    looks = {
        copy: {
            "entries": 10**6,
            "bytes": 1,
            "parts": {str(part): "0" if part < wrong else "1" for part in range(4096)},
            "names": None,
        }
        for copy, wrong in (("mail1", 0), ("mail2", 0), ("mail3", 33))
    }
    state = compared(looks, compared({}, {}, "ends", 0), "ends", 9)
    assert "--names" not in state["arguments"] and "33 of 4096 parts differ" in state["text"]
    looks["mail3"]["parts"]["7"] = "1"
    assert "--names" in compared(looks, state, "ends", 18)["arguments"]
    # Every folder has one part, whatever lies in it.
    assert load(PROGRAM).part_of("alpha.test/") == load(PROGRAM).part_of("alpha.test/") != load(PROGRAM).part_of("")


@pytest.mark.parametrize(
    "states, said",
    [
        (("file", "file", ""), "x is missing on c"),
        (("", "", "file"), "x is on c alone"),
        (("file", "", "folder"), "x is missing on b"),
        (
            ("file of 1 bytes", "file of 2 bytes", "file of 1 bytes"),
            "x differs: a has a file of 1 bytes; b has a file of 2 bytes; c has a file of 1 bytes",
        ),
        (("file", ""), "x is missing on b"),
        (("link to y", "folder"), "x differs: a has a link to y; b has a folder"),
    ],
)
def test_which_copy_is_wrong(states, said):
    copies = {
        copy: {"same": "file"} | ({"x": state} if state else {}) for copy, state in zip("abc", states, strict=False)
    }
    assert [sentence(path, found) for path, found in differences(copies).items()] == [said]


def test_the_program_itself(stand_ins, tmp_path):
    (tmp_path / "copy/folder").mkdir(parents=True)
    for name in (b"h\xe4lf", b".probe-mail1"):
        (tmp_path / "copy" / os.fsdecode(name)).touch()
    os.symlink("once.sieve", tmp_path / "copy/folder/active")
    for folder in ("copy", "store"):
        os.makedirs(tmp_path / folder / "folder", exist_ok=True)
    code, said = stand_ins.run(
        PROGRAM, tmp_path / "copy", "--names", "--read=all", f"--before={2**33}", "--look", tmp_path / "store"
    )
    names = {path: what for part in json.loads(said)["names"].values() for path, what in part.items()}
    assert code == 0 and names.pop("h\\xe4lf").startswith("file of 0 bytes, ")
    assert names == {"folder": "folder", "folder/active": "link to once.sieve"}
    code, said = stand_ins.run(PROGRAM, tmp_path / "none")
    assert code == 1 and "is no directory: there is no copy of the mail" in said
    assert judged_text({"a": '{"entries": 1, "bytes": 2, "parts": {}, "names": null}'}, judged_text({}, {}))[
        "text"
    ].startswith("a has 1 files")
