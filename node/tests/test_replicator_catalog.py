"""Catalogs that the previous release wrote, before an upgrade or during a rollback."""

import pytest
from replicator_copies import Copy


def as_previous_release(copy, peer, rollback):
    """That release has all folders in one setting, and again in the record of each peer."""
    catalog = copy.mailbox.catalog
    synced = {guid: (folder.name, folder.position) for guid, folder in catalog.folders(peer).items()}
    catalog.set("folders", catalog.folders())
    catalog.set(f"peer {peer}", {**catalog.base(peer), "digest": copy.home.scan().digest(), "folders": synced})
    if rollback:
        catalog.database.execute("UPDATE folders SET log_offset = 1, name = CAST('outdated' AS BLOB)")
        catalog.set_base(peer, {"token": "outdated"})
    else:
        catalog.database.executescript("DROP TABLE folders; DELETE FROM settings WHERE key LIKE 'peer base %'")
    copy.restart()


@pytest.fixture
def pair(tmp_path):
    primary, replica = Copy(tmp_path, "a").open("first"), Copy(tmp_path, "b")
    for name in ("INBOX", "Old", "Tax\udcff"):
        primary.append(name)
    primary.sync(replica)
    primary.requests.clear()
    return primary, replica


@pytest.mark.parametrize("rollback", [False, True])
def test_a_converted_catalog_continues_with_a_delta_and_knows_a_deleted_folder(pair, rollback):
    primary, replica = pair
    as_previous_release(primary, "b", rollback)
    as_previous_release(replica, "a", rollback)
    primary.delete("Old")
    primary.append("INBOX")
    primary.sync(replica)
    assert [operation for operation, _size in primary.requests] == ["apply"]
    assert replica.contents() == primary.contents() and replica.folders() == ["INBOX", "Tax\udcff"]


@pytest.mark.parametrize("converted", [False, True])
def test_the_previous_release_finds_its_format_every_folder_and_nothing_that_is_outdated(pair, converted):
    primary, replica = pair
    for change in (
        lambda: None,
        lambda: primary.append("New"),
        lambda: primary.home.rename_folder("New", "Renamed"),
        lambda: primary.delete("Old"),
    ):
        change()
        primary.sync(replica)
        for copy, peer in ((primary, "b"), (replica, "a")):
            if converted:
                as_previous_release(copy, peer, rollback=False)
            catalog = copy.mailbox.catalog
            assert catalog.database.execute("PRAGMA user_version").fetchone() == (1,)
            assert catalog.get(f"peer {peer}") is None
            assert catalog.get("folders") == {
                guid: [one.name, one.uidvalidity, [0, 0, 0], "unread"] for guid, one in catalog.folders().items()
            }
