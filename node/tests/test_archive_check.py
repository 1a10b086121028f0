"""Damage is found and named, the second copy repairs it, and a damaged host never harms the second copy."""

import os
import random
import shutil
import sys

import pytest
from archive_site import mail, standard_input

from ha_mail import Problem
from ha_mail.archive import chain, creation, heads, nightly, records, store


@pytest.fixture(autouse=True)
def small_segments(monkeypatch):
    monkeypatch.setattr(chain, "SEGMENT_ENTRIES", 5)


@pytest.fixture(name="filled")
def fixture_filled(archive):
    """Entries 3 to 12 are messages; a head is signed after them."""
    for number in range(10):
        archive.add(mail(f"m{number}"))
    heads.seal(archive.settings)
    archive.push()
    return archive


def flip(path, draw):
    content = bytearray(path.read_bytes())
    content[draw.randrange(len(content))] ^= 1 << draw.randrange(8)
    path.write_bytes(content)


def snapshot(folder):
    return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def test_any_changed_bit_is_found_and_named(filled):
    draw = random.Random(1)
    assert not filled.problems("check")
    paths = [path for name in ("records", "manifest", "heads") for path in snapshot(filled.root / name)]
    filled.configure(second_copy="")
    for path in paths:
        before = snapshot(filled.root)
        flip(path, draw)
        problems = filled.problems("check")
        assert path.name in problems or (path.suffix == ".jsonl" and "chain" in problems), path
        shutil.rmtree(filled.root)
        for name, content in before.items():
            name.parent.mkdir(parents=True, exist_ok=True)
            name.write_bytes(content)
        (filled.root / "work").mkdir()


@pytest.mark.parametrize("copy", [False, True])
def test_a_removed_and_a_changed_file_are_repaired_from_the_other_copy(filled, copy):
    filled.file(4, copy).unlink()
    flip(filled.file(9, copy), random.Random(2))
    problems = filled.problems("check")
    assert str(filled.file(4, copy)) in problems and str(filled.file(9, copy)) in problems
    assert "0000000004.gz" in filled.problems("status")
    assert not filled.problems("check", "repair") and not filled.problems("check")
    assert not filled.problems("status")


def test_a_file_that_both_copies_lack_is_not_reported_as_repaired(filled):
    filled.file(4).unlink()
    flip(filled.file(4, copy=True), random.Random(2))
    assert "in both copies" in filled.problems("check", "repair")


@pytest.mark.parametrize("name", ["manifest/000000.jsonl", "manifest/000002.jsonl", "heads/0000000012.txt"])
def test_the_manifest_and_the_heads_of_the_second_copy_are_compared(filled, name):
    flip(filled.copy / name, random.Random(3))
    assert name in filled.problems("check")
    assert not filled.problems("check", "repair") and not filled.problems("check")


def cover_tracks(site, evidence):
    """Remove all evidence but one."""
    if evidence != "index":
        store.drop_index(site.settings)
    if evidence != "head":
        for path in heads.paths(site.root):
            path.unlink()
    if evidence != "copy":
        site.configure(second_copy="")


@pytest.mark.parametrize("evidence", ["index", "head", "copy", "given"])
@pytest.mark.parametrize("harm", ["truncated", "rewritten"])
def test_a_truncated_or_rewritten_chain_is_found_by_each_kind_of_evidence(filled, monkeypatch, harm, evidence):
    signed, entries = heads.paths(filled.root)[0].read_bytes(), list(chain.entries(filled.root, chain.START, 12))
    before = snapshot(filled.copy)
    if harm == "rewritten":
        forged = records.prepare("message", {"source": "smtp", "time": 1}, mail("forged"))
        filled.file(5).write_bytes(forged.compressed)
        entries[4] = entries[4]._replace(file=chain.digest(forged.compressed), content=forged.content_hash)
        for place in range(5, 12):
            entries[place] = entries[place]._replace(previous=entries[place - 1].position().head)
    for path in filled.root.glob("manifest/*"):
        path.unlink()
    chain.append(filled.root, entries[:8] if harm == "truncated" else entries)
    cover_tracks(filled, evidence)
    monkeypatch.setattr(sys, "stdin", standard_input(b"\xef\xbb\xbf" + signed.replace(b"\n", b"\r\n")))
    assert harm in filled.problems("check", "repair", *["head"] * (evidence == "given"))
    assert snapshot(filled.copy) == before
    assert harm in filled.problems("check"), "a later check does not clear the finding"


def test_a_wrong_file_for_a_head_is_an_error_and_no_finding(filled, monkeypatch):
    monkeypatch.setattr(sys, "stdin", standard_input(b"a letter"))
    assert "The given head" in filled.problems("check", "head") and not filled.problems("status")


@pytest.mark.parametrize("harm", [os.unlink, lambda path: flip(path, random.Random(4))])
def test_a_head_is_repaired_from_the_second_copy(filled, harm):
    [path] = heads.paths(filled.root)
    signed = path.read_bytes()
    harm(path)
    assert path.name in filled.problems("check") and not filled.problems("check", "repair")
    assert path.read_bytes() == (filled.copy / "heads" / path.name).read_bytes() == signed


@pytest.mark.parametrize(
    "change", ["UPDATE events SET data = replace(data, 'schedule', 'x')", "DELETE FROM words WHERE rowid = 5"]
)
def test_a_changed_index_is_found(filled, change):
    with store.session(filled.settings) as session:
        session.index.database.execute(change)
    assert "The index differs" in filled.problems("check") and not filled.problems("check", "reindex")


def test_a_destroyed_host_is_restored_with_its_chain_index_and_holds(filled):
    assert not filled.problems("hold", case="one", address="anna@a.test")
    end = store.end(filled.settings)
    shutil.rmtree(filled.root)
    filled.root.mkdir()
    assert "no complete archive" in filled.problems("search", subject="m3")
    assert creation.initialise(filled.settings) == f"restored {end.number} entries"
    assert chain.position_at(filled.root, end.number) == end and not filled.problems("check")
    assert filled.found(subject="m3") == [6] and "one: " in filled.run("holds").text


def test_a_new_archive_is_never_begun_in_doubt(filled, tmp_path):
    shutil.rmtree(filled.root)
    filled.root.mkdir()
    for changes, message in (
        ({"second_copy": ""}, "expected the one that this host had"),
        ({"second_copy": str(tmp_path / "absent")}, "cannot be used"),
        ({"second_copy": str(filled.copy), "secret": "another"}, "has another key"),
    ):
        filled.configure(**changes)
        with pytest.raises(Problem, match=message):
            creation.initialise(filled.settings)


def test_a_damaged_index_is_rebuilt(filled):
    (filled.root / "index/index.sqlite").write_bytes(b"x" * 5000)
    assert "reindex=true" in filled.problems("search", subject="m3")
    assert not filled.problems("check", "reindex") and filled.found(subject="m3") == [6]


def test_the_nights_verify_every_message_and_send_each_head_once(filled, monkeypatch, tmp_path):
    monkeypatch.setattr(nightly, "SHARES", 3)
    filled.configure(head_command="false\ntrue")
    assert "head_command ended with exit code 1" in filled.problems("nightly")
    filled.configure(head_command=f"cat >> {tmp_path}/sent")
    filled.file(7).unlink()
    assert sum("0000000007.gz is missing" in filled.problems("nightly") for _night in range(3)) == 1
    assert "0000000007.gz" in filled.problems("status"), "a finding stays until a complete check passes"
    assert (tmp_path / "sent").read_text() == "".join(path.read_text() for path in heads.paths(filled.root))
    assert len(heads.paths(filled.copy)) == 5
