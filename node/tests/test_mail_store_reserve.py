"""mail-store-reserve of role mail_store, in a directory whose free space is computed from the files in it."""

import os
import pathlib

import pytest

MB = 1 << 20


@pytest.fixture(name="program")
def fixture_program(load):
    return load("node/ha_mail/store/reserve.py")


@pytest.fixture(name="reserve")
def fixture_reserve(program, tmp_path, monkeypatch):
    """A reserve of 8 stages of 1 MiB and 4 inodes. ``unused`` is what would be free without it."""
    reserve = program.Reserve(str(tmp_path), 8)
    reserve.unused = program.Amount(100 * MB, 1000)

    def free():
        files = [path for path in tmp_path.rglob("*") if path.is_file()]
        return program.Amount(
            reserve.unused.size - sum(path.stat().st_size for path in files),
            reserve.unused.inodes - sum(path.name != "space" for path in files),
        )

    monkeypatch.setattr(reserve, "free", free)
    monkeypatch.setattr(program, "stage_amount", lambda _total, _mb: program.Amount(MB, 4))
    return reserve


def test_the_reserve_is_small_on_a_small_disk(program):
    assert program.stage_amount(program.Amount(1 << 40, 1 << 24), 128) == program.Amount(16 * MB, 256)
    assert program.stage_amount(program.Amount(400 * MB, 4000), 128) == program.Amount(MB, 10)
    assert program.stage_amount(program.Amount(1 << 40, 0), 128).inodes == 0


@pytest.mark.parametrize("resource", ["size", "inodes"])
def test_a_disk_fills_and_empties(program, reserve, resource):
    full = False
    # Unused space in stages, stages held, nearly full.
    for unused, held, expected in [
        (50, 8, False),
        (16, 8, False),
        (15, 8, True),
        (9, 8, True),
        (8, 7, True),
        (5, 4, True),
        (0, 0, True),
        (2, 0, True),
        (6, 4, True),
        (19, 8, True),
        (20, 8, False),
        (17, 8, False),
    ]:
        reserve.unused = (
            program.Amount(unused * MB, 1000) if resource == "size" else program.Amount(99 * MB, unused * 4)
        )
        for _ in range(10):
            full = reserve.adjust(full)
        assert (len(reserve.held()), full) == (held, expected), unused


def test_sparse_and_unfinished_stages_are_replaced(reserve):
    for name in "01":
        os.makedirs(f"{reserve.directory}/{name}")
    with open(f"{reserve.directory}/0/space", "wb") as file:
        file.truncate(MB)
    reserve.adjust(False)
    assert [os.stat(f"{path}/space").st_blocks * 512 >= MB for path in reserve.held()] == [True] * 8


def test_dovecot_is_reloaded_once_for_each_change(program, tmp_path, monkeypatch):
    flag, include, commands = tmp_path / "disk-full", tmp_path / "include", []
    program.DISK_FULL, program.DOVECOT_INCLUDE = str(flag), str(include)
    monkeypatch.setattr(program, "run", lambda *command: commands.append(command[1]))
    program.announce("/srv/mail", False)
    assert not commands
    for _ in range(2):
        program.announce("/srv/mail", True)
        assert commands == ["try-reload-or-restart", "kick"]
    assert flag.stat().st_mode & 0o777 == 0o644 and include.readlink() == pathlib.Path(program.DOVECOT_SETTINGS)
    program.announce("/srv/mail", False)
    assert commands[2:] == ["try-reload-or-restart", "kick"] and not list(tmp_path.iterdir())
