"""Encrypted, compressed and damaged files in each format that the importer reads."""

import bz2
import contextlib
import gzip
import lzma
import random

import pytest

from ha_mail import Problem
from ha_mail.importer import files, names, settings, stage

TEXT = b"Subject: test\r\n\r\n" + b"".join(b"line %d\r\n" % number for number in range(500))
SIZES = [f",S={len(TEXT)}", f",S={len(TEXT)},W={len(TEXT)}"]
PLACES = [("maildir", ".A/cur/2:2,"), ("maildir-fs", "A/B/new/2"), ("mbox", "A/B"), ("mbox", "INBOX")]


@pytest.fixture(name="pull")
def fixture_pull(tmp_path, monkeypatch):
    monkeypatch.setattr(stage, "RESERVE_BYTES", 0)

    def pull(kind, name, data, accepts_truncated=False):
        old, home = tmp_path / "old", tmp_path / "home"
        parent = (old / name).parent
        maildir = [old / "cur", *(parent.with_name(part) for part in ("cur", "new", "tmp"))] * (kind != "mbox")
        for path in (home, parent, *maildir):
            path.mkdir(parents=True, exist_ok=True)
        (old / name).write_bytes(data)
        ours = settings.Settings(str(tmp_path), path=str(old), format=kind)
        with contextlib.closing(stage.Stage(tmp_path / "stage")) as copy, files.opened(ours, "u@a.test", home) as one:
            listed, one.accepts_truncated = one.folders(), accepts_truncated
            problems = copy.pull(one, listed, names.assign(listed, {}, []), lambda _count: None).problems()
        return [path.read_bytes() for path in (tmp_path / "stage/messages").iterdir()], problems

    return pull


@pytest.mark.parametrize(("kind", "name"), PLACES)
def test_mail_crypt_refuses_the_account(pull, kind, name):
    with pytest.raises(Problem, match=r"mail_crypt.*by IMAP"):
        pull(kind, name, b"CRYPTED\x03\x07\x02" + bytes(200))


@pytest.mark.daemons
@pytest.mark.parametrize(("kind", "name"), PLACES)
@pytest.mark.parametrize("cause", ["xz", "binary", "OpenPGP", "compress"])
def test_undecodable_files_are_named_with_their_cause(pull, kind, name, cause):
    data = {
        "xz": lzma.compress(TEXT),
        "binary": random.Random(1).randbytes(900),
        "OpenPGP": b"-----BEGIN PGP MESSAGE-----\n\nabcd\n",
        "compress": bz2.compress(TEXT)[:200],
    }
    texts, problems = pull(kind, name, data[cause])
    assert not texts and stage.lacks_mail(problems) and cause in problems[0]


@pytest.mark.daemons
@pytest.mark.parametrize("encode", [bytes, gzip.compress, bz2.compress])
def test_intact_files_are_read(pull, encode):
    assert pull("maildir", f"cur/1{SIZES[1]}:2,", encode(TEXT)) == ([TEXT], [])


@pytest.mark.daemons
@pytest.mark.parametrize("sizes", SIZES)
@pytest.mark.parametrize("encode", [bytes, gzip.compress])
def test_truncated_files_are_unreadable(pull, sizes, encode):
    texts, problems = pull("maildir", f"cur/1{sizes}:2,", encode(TEXT[:-10]))
    assert not texts and stage.lacks_mail(problems)


@pytest.mark.daemons
def test_truncated_files_can_be_accepted(pull):
    assert pull("maildir", f"cur/1{SIZES[0]}:2,", TEXT[:-10], accepts_truncated=True) == ([TEXT[:-10]], [])
