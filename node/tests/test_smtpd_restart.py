"""Postfix restarts a process whose open table file has lost its last link (dict_changed_name)."""

import os

from ha_mail.postfix import smtpd_restart


def test_each_request_unlinks_the_open_table_and_keeps_its_content(tmp_path):
    table = tmp_path / "restart.lmdb"
    table.write_bytes(b"table")
    for _ in range(2):
        with table.open("rb") as opened:
            assert smtpd_restart.reply(str(table)) == "NOTFOUND "
            assert os.fstat(opened.fileno()).st_nlink == 0
    assert [(path.name, path.read_bytes()) for path in tmp_path.iterdir()] == [("restart.lmdb", b"table")]


def test_a_missing_table_is_reported(tmp_path):
    reply = smtpd_restart.reply(str(tmp_path / "restart.lmdb"))
    assert reply.startswith("TEMP cannot replace ") and "No such file" in reply
    assert not list(tmp_path.iterdir())
