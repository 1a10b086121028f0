"""A key is installed only if it opens the repositories. With the real restic."""

import pytest

from ha_mail import Problem
from ha_mail.backup import archive, key_check, keys
from ha_mail.transfer.settings import Place, Settings


@pytest.mark.daemons
def test_a_key_must_open_local_and_remote_repositories(tmp_path, monkeypatch):
    def host(name, *repositories):
        return Settings(str(tmp_path / name), 1, "slot", 1, {}, 1, tuple(Place("far", one) for one in repositories))

    (tmp_path / "key").write_text("right\n")
    monkeypatch.setattr(archive, "KEY", str(tmp_path / "key"))
    old = host("old")
    assert key_check.refusal(old, b"any\n", replaces=False) == ""
    archive.create(old)
    assert key_check.refusal(old, b"right\n", replaces=True) == ""
    assert "wrong password" in key_check.refusal(old, b"wrong\n", replaces=False)
    assert "at far" in key_check.refusal(host("new", archive.local(old)), b"wrong\n", replaces=False)
    unusable = host("new", "nobackend:path")
    assert key_check.refusal(unusable, b"any\n", replaces=False) == ""
    assert "at far" in key_check.refusal(unusable, b"any\n", replaces=True)


@pytest.mark.daemons
def test_a_new_password_is_added_to_all_repositories_before_the_old_one_goes(tmp_path, monkeypatch):
    (tmp_path / "key").write_text("old\n")
    monkeypatch.setattr(archive, "KEY", str(tmp_path / "key"))
    far, unused = Place("far", str(tmp_path / "far")), Place("unused", str(tmp_path / "unused"))
    host = Settings(str(tmp_path / "host"), 1, "slot", 1, {}, 1, (far, unused))
    archive.create(host)
    archive.create_remote(host, far)
    assert keys.add(host, b"new") == ["this host", "far"] and keys.add(host, b"new") == []
    with pytest.raises(Problem, match="found the installed password"):
        keys.remove(host, b"old")
    (tmp_path / "key").write_text("new\n")
    assert keys.remove(host, b"old") == ["this host", "far"] and keys.remove(host, b"old") == []
    assert "wrong password" in key_check.refusal(host, b"old\n", replaces=False)
    assert key_check.refusal(host, b"new\n", replaces=False) == ""
