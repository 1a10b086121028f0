"""When the scrubber deletes removed files and retired copies."""

# ruff: noqa: F811  (the fixtures are imported)

import contextlib
import os
import pathlib
import time
import types
from unittest import mock

import pytest
from replicator_copies import NAME
from replicator_fixtures import M1, pair, quick  # noqa: F401 - fixtures

from ha_mail.store.replicator import scrub, scrubber

DAY = 86400


def created(seconds_after_retention):
    """The first part of the name of a removed file or of a retired copy."""
    return str(int((time.time() - scrub.RETENTION_SECONDS - seconds_after_retention) * 1e9))


def link(name, far=False, is_in_sync=True):
    return types.SimpleNamespace(name=name, member=types.SimpleNamespace(far=far), is_in_sync=lambda _seat: is_in_sync)


def service(own, replica, links):
    """The primary of a seat, whose links all lead to one replica."""
    return types.SimpleNamespace(
        settings=types.SimpleNamespace(root=own.root),
        store=types.SimpleNamespace(use=lambda _mailbox: contextlib.nullcontext(own.mailbox)),
        targets=lambda _seat: links,
        sync=lambda *_arguments, compare: own.sync(replica, compare),
        syncing=lambda *_arguments: contextlib.nullcontext(own.syncing(replica)),
    )


@pytest.mark.parametrize(
    ("links", "expires"),
    [
        ([link("b")], True),
        ([link("far", far=True), link("b")], True),
        ([link("far", far=True, is_in_sync=False), link("b")], False),
        ([], False),
    ],
    ids=["one site", "two sites", "the other site is down", "no replica"],
)
def test_removed_files_expire_only_when_every_copy_is_in_sync(pair, links, expires):
    old, young = (
        [pathlib.Path(copy.home.state, "removed", f"{created(age)}.u.1") for copy in pair] for age in (DAY, -DAY)
    )
    for path in old + young:
        path.parent.mkdir(exist_ok=True)
        path.touch()
    scrubber.scrub_now(service(*pair, links), NAME, "s1")
    assert [path.exists() for path in old] == [not expires] * 2
    assert all(path.exists() for path in young) and [copy.guids() for copy in pair] == [[M1], [M1]]


def test_a_retired_copy_is_deleted_only_after_the_retention(tmp_path):
    retired, staying = tmp_path / ".replication/retired", [f"{created(-DAY)}.a.test:ben", "saved-by-an-administrator"]
    for name in (f"{created(DAY)}.a.test:anna", *staying):
        (retired / name / "mail").mkdir(parents=True)
    primary, stopping = mock.Mock(), mock.Mock()
    primary.placement.seats, primary.settings.root = {}, str(tmp_path)
    stopping.wait.side_effect = [False, True]
    scrubber.run(primary, stopping)
    assert sorted(os.listdir(retired)) == staying
