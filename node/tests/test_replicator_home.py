"""The removal of a folder deletes no message."""

import os
import pathlib

import pytest

from ha_mail.store.replicator import disk
from ha_mail.store.replicator.home import Home


def test_a_message_that_is_saved_meanwhile_stays(tmp_path, monkeypatch):
    home, listed = Home(str(tmp_path)), []
    folder = pathlib.Path(home.folder("Archive"))
    folder.mkdir(parents=True)
    (folder / "dovecot.index.log").touch()

    def names(directory):
        listed.append(os.listdir(directory))
        if len(listed) == 1:
            (folder / "u.1").write_text("mail")
        return listed[-1]

    monkeypatch.setattr(disk, "names", names)
    with pytest.raises(OSError, match="not empty"):
        home.remove_folder("Archive")
    assert (folder / "u.1").read_text() == "mail"
