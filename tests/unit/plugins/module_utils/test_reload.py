"""When loading a dump drops the present directory. node/tests/test_directory_identity.py has PostgreSQL."""

import re

import pytest

from ansible_collections.mail.ha.plugins.module_utils._directory import identity, reload

OURS, THEIRS = "20260101-100000-000001", "20260202-100000-000002"


def load(monkeypatch, sent, dumped=OURS, restores=True):
    """Load a dump into a server that has a directory. ``sent`` collects the statements."""

    def run(_server, command, _database, content, _seconds):
        if command[0] == "pg_restore" and not restores:
            raise reload.DatabaseError("the dump is truncated")
        assert command[0] != "psql" or "--set=ON_ERROR_STOP=1" in command, "a failed copy would not stop the drop"
        sent.extend(content.decode().split("; "))
        return "1"

    monkeypatch.setattr(reload.Server, "_run", run)
    monkeypatch.setattr(reload.Server, "directory", lambda *_: identity.Directory(dumped))
    reload.Server("/nonexistent", 1, 1).load(b"dump", [identity.Store("mail1", "/srv/mail", OURS)], {})


def test_the_present_directory_is_dropped_only_after_it_was_copied(monkeypatch):
    sent = []
    load(monkeypatch, sent)
    assert re.fullmatch(r"CREATE DATABASE mail_replaced_\d+ TEMPLATE mail", sent[-3])
    assert sent[-2:] == ["DROP DATABASE mail WITH (FORCE)", "ALTER DATABASE mail_restoring RENAME TO mail"]


@pytest.mark.parametrize(
    ("dump", "message"), [({"restores": False}, "truncated"), ({"dumped": THEIRS}, f"has directory {THEIRS}")]
)
def test_a_damaged_or_foreign_dump_leaves_the_present_directory_alone(monkeypatch, dump, message):
    sent = []
    with pytest.raises(reload.DatabaseError, match=message):
        load(monkeypatch, sent, **dump)
    assert sent and not [statement for statement in sent if re.search(r"DATABASE (IF EXISTS )?mail\b", statement)]
