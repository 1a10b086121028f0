"""A small sample tells whether a copy of the mail is whole, and says nothing wrong while mail comes and goes."""

import json
import os
import random
import uuid

import pytest

from ansible_collections.mail.ha.plugins.module_utils._health.checks import mail_store
from ansible_collections.mail.ha.plugins.plugin_utils._store.mail_store_samples import verdict

PROGRAM = "node/bin/mail-store-sample"
COPIES = ("mail1", "mail2", "mail3")


class Store:
    """Files of three copies by their numbers, with the time of the last change, and three nodes that look every five minutes, each at its own time."""

    def __init__(self, program, monkeypatch, seed, files):
        self.draw, self.program, self.now = random.Random(seed), program, 10_000.0
        self.copies = {copy: {} for copy in COPIES}
        self.samples = {copy: {} for copy in COPIES}
        self.turns = {copy: self.draw.randrange(300) for copy in COPIES}
        monkeypatch.setattr(program, "numbers", lambda copy: iter(sorted(self.copies[copy])))
        monkeypatch.setattr(
            program, "present", lambda copy, number, before: self.copies[copy].get(number, before) < before
        )
        for _ in range(files):
            self.deliver(0)

    def deliver(self, changed):
        """One more file on all copies."""
        number = str(uuid.UUID(int=self.draw.getrandbits(128)))
        for files in self.copies.values():
            files[f"{number[:2]}/{number[2:4]}/{number}"] = changed

    def pass_time(self, seconds, changes=4):
        """Let people work and nodes look; what the health check says, asked at any time."""
        told = set()
        for now in range(int(self.now), int(self.now) + seconds, 5):
            self.now = now
            for _ in range(self.draw.randrange(changes)):
                self.deliver(self.now)
                gone = self.draw.choice(sorted(self.copies["mail1"])[:400])
                for files in self.copies.values():
                    files.pop(gone, None)
            for copy, turn in self.turns.items():
                if self.now % 300 // 5 == turn // 5:
                    self.samples[copy] = json.loads(
                        json.dumps(self.program.taken(copy, self.now + self.draw.uniform(-9, 9), self.samples[copy]))
                    )
            told.update(self.told())
        return sorted(told)

    def told(self):
        """The verdict, as the nodes are asked now."""
        return verdict(
            {copy: {"sample": sample if "files" in sample else None} for copy, sample in self.samples.items()}
        )


@pytest.fixture(name="store")
def fixture_store(load, monkeypatch):
    """A function that makes a store of so many files."""
    return lambda seed, files=600: Store(load(PROGRAM), monkeypatch, seed, files)


@pytest.mark.parametrize("seed", range(6))
def test_whatever_comes_and_goes_is_no_alarm(store, seed):
    assert store(seed, 100 if seed % 2 else 600).pass_time(3000) == []


@pytest.mark.parametrize("seed", range(4))
def test_a_copy_that_is_not_whole_is_named(store, seed):
    half = store(seed)
    half.copies["mail3"] = {
        number: changed for number, changed in half.copies["mail3"].items() if half.draw.random() < 0.9
    }
    told = half.pass_time(1500, 2)
    assert told and all(
        sentence.startswith("mail3: its copy of the mail lacks ") and " files that the other copies have" in sentence
        for sentence in told
    )


def test_an_empty_copy_and_what_one_copy_has_alone(store):
    some = store(1, 100)
    some.copies["mail2"] |= {f"00/00/00000001-{number:04}-4000-8000-000000000000": 0 for number in range(50)}
    assert some.pass_time(1500, 1) == [], "left over from deletions"
    some.copies["mail3"] = {}
    assert some.pass_time(1500, 1)[-1].startswith("mail3: its copy of the mail lacks 100 of 100 files")


def test_two_samples_or_one_of_long_ago_say_nothing(store):
    half = store(2)
    half.copies["mail3"] = {}
    assert half.pass_time(1500, 1)
    kept = half.samples.pop("mail2")
    assert half.told() == []
    half.samples["mail2"] = kept | {"until": kept["since"] + 10}
    assert half.told() == []


def test_what_is_read_of_a_real_copy(stand_ins, tmp_path, load):
    """Hard links below .glusterfs, as GlusterFS makes them."""
    brick, sample = tmp_path / "brick", tmp_path / "sample"
    files = {
        "letter": "0a1b2c3d-0000-4000-8000-00000000000a",
        "left": "0a1b2c3d-0000-4000-8000-00000000000b",
        "gone": "ff000000-0000-4000-8000-00000000000c",
    }
    for name, number in files.items():
        place = brick / ".glusterfs" / number[:2] / number[2:4]
        place.mkdir(parents=True, exist_ok=True)
        (brick / name).touch()
        os.link(brick / name, place / number)
    (brick / "left").unlink()
    (brick / ".glusterfs/00/00").mkdir(parents=True)
    (brick / ".glusterfs/00/00/00000000-0000-0000-0000-000000000001").symlink_to("../../..")
    (brick / ".glusterfs/indices").mkdir()
    (tmp_path / "mail-store.conf").write_text(f"path=/srv/mail\nbrick='{brick}'\n")
    program = stand_ins.program(
        PROGRAM,
        ("python3 -IS", "python3 -S"),
        ("/etc/ha-mail/", f"{tmp_path}/"),
        ("/run/mail-store-sample", sample),
        ("OLD = 600", "OLD = -5"),
    )
    assert stand_ins.run(program) == (0, "") and mail_store.sample(sample) is None, "one look is not enough"
    (brick / ".glusterfs/ff/00" / files["gone"]).unlink()
    assert stand_ins.run(program) == (0, "")
    found = mail_store.sample(sample)
    assert found["files"] == {files["letter"][:18]: 1, files["left"][:18]: 0, files["gone"][:18]: 0}
    assert found["all"] and found["at"] <= found["until"] and "latest" not in found
    sample.write_text("{")
    assert (
        mail_store.sample(sample) is None
        and mail_store.sample(tmp_path / "none") is None
        and stand_ins.run(program) == (0, "")
    )
