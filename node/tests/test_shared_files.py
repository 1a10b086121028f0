"""ha_mail.configuration, files and metrics: what programs read from files and write to them."""

import dataclasses
import os
import stat
import threading
import traceback

import pytest
from prometheus_client.parser import text_string_to_metric_families

from ha_mail import Problem, configuration, files, metrics

SECRET = b"hunter2"


@dataclasses.dataclass
class Settings:
    password: str
    port: int = 25


@pytest.fixture(name="path")
def fixture_path(tmp_path):
    return tmp_path / "file"


def test_settings_are_built_from_the_file(path):
    path.write_text('{"password": "ä"}', encoding="utf-8")
    assert configuration.load(str(path), Settings, "mail") == Settings("ä", 25)


@pytest.mark.parametrize(
    "content",
    [None, b"", b"{}", b'["%s"]', b'{"password": "%s"', b'{"password": "%s\xff"}', b'{"password": "%s", "more": 1}'],
)
def test_unusable_settings_are_a_problem_that_shows_no_secret(path, content):
    if content is not None:
        path.write_bytes(content.replace(b"%s", SECRET))
    with pytest.raises(Problem, match=rf"^{path}: .+; expected the settings of role mail\. Do this\.$") as found:
        configuration.load(str(path), Settings, "mail", "Do this.")
    assert SECRET.decode() not in "".join(traceback.format_exception(found.value))


def test_a_reader_never_finds_a_partial_file(path):
    contents = [letter * 100_000 for letter in (b"a", b"b")]
    files.replace(str(path), contents[0])
    writer = threading.Thread(target=lambda: [files.replace(str(path), content) for content in contents * 50])
    writer.start()
    while writer.is_alive():
        assert path.read_bytes() in contents


@pytest.mark.parametrize("mode", [0o600, 0o664])
def test_neither_the_umask_nor_an_interrupted_write_has_an_effect(path, mode):
    path.with_suffix(".new").write_text("a longer leftover")
    umask = os.umask(0o077)
    try:
        files.replace(str(path), "ä", mode=mode)
    finally:
        os.umask(umask)
    assert (path.read_bytes(), stat.S_IMODE(path.stat().st_mode)) == ("ä".encode(), mode)
    assert list(path.parent.iterdir()) == [path]


@pytest.mark.skipif(os.getuid() != 0, reason="only root can give a file away")
def test_a_file_gets_its_owner(path):
    files.replace(str(path), "", owner=(1, 2))
    assert (path.stat().st_uid, path.stat().st_gid) == (1, 2)


def test_a_link_in_place_of_the_temporary_file_is_not_followed(path):
    path.write_text("old")
    path.with_suffix(".new").symlink_to(path)
    with pytest.raises(OSError, match="symbolic links"):
        files.replace(str(path), "new")
    assert path.read_text() == "old"


@pytest.mark.parametrize("is_relative", [False, True])
def test_a_durable_write_syncs_the_content_before_the_name(path, monkeypatch, is_relative):
    synced = []
    monkeypatch.chdir(path.parent)
    monkeypatch.setattr(os, "fsync", lambda descriptor: synced.append((os.fstat(descriptor), path.exists())))
    files.replace(path.name if is_relative else str(path), "text", durable=True)
    assert [(status.st_ino, is_visible) for status, is_visible in synced] == [
        (path.stat().st_ino, False),
        (path.parent.stat().st_ino, True),
    ]
    assert synced[0][0].st_size == 4


def test_a_word_is_short_and_may_be_anything(path):
    path.write_bytes(b" \xff" + b"a" * 100)
    assert files.read_word(str(path)) == "\ufffd" + "a" * 62


def test_prometheus_reads_what_was_added():
    gauges, odd = metrics.Gauges("ha_mail"), 'a"\\\nä'
    gauges.add("up", "Two\nlines.", ["name", "port"], {(odd, 25): True})
    gauges.add("unknown", "No value.", [], {})
    gauges.add("time", "Exact.", [], {(): 1772362800.25})
    gauges.add_counter("sent_total", "A counter.", [], {(): 3})
    assert [
        (family.type, sample.name, sample.labels, sample.value)
        for family in text_string_to_metric_families(gauges.text())
        for sample in family.samples
    ] == [
        ("gauge", "ha_mail_up", {"name": odd, "port": "25"}, 1),
        ("gauge", "ha_mail_time", {}, 1772362800.25),
        ("counter", "ha_mail_sent_total", {}, 3),
    ]
