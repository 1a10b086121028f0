"""A new site overwrites nothing, even if it appeared after the questions began."""

import os

import pytest

from ansible_collections.mail.ha.plugins.plugin_utils._new_site import files, values

SITE = {"group_vars/all.yml": "new", "hosts.yml": "new"}


def test_a_site_is_written_beside_other_files_and_leaves_no_staging_directory(tmp_path):
    (tmp_path / "notes").touch()
    files.write(tmp_path, SITE)
    assert sorted(os.listdir(tmp_path)) == ["group_vars", "hosts.yml", "notes"]


@pytest.mark.parametrize("make", [lambda path: path.write_text("old"), lambda path: path.symlink_to("nowhere")])
def test_nothing_is_written_if_one_name_is_taken(tmp_path, make):
    make(tmp_path / "hosts.yml")
    before = (tmp_path / "hosts.yml").lstat().st_ino
    with pytest.raises(values.InputError, match=r"found hosts\.yml"):
        files.write(tmp_path, SITE)
    assert os.listdir(tmp_path) == ["hosts.yml"] and (tmp_path / "hosts.yml").lstat().st_ino == before
