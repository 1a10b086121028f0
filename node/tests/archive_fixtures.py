"""Fixtures of the archive's tests."""

import pytest

from ha_mail.archive import directory
from ha_mail.postfix.journal import archive_spool
from node.tests.archive_site import Site


@pytest.fixture(name="archive")
def fixture_archive(tmp_path, monkeypatch):
    """Its directory has no further changes and no stored mailboxes."""
    monkeypatch.setattr(archive_spool, "SETTLE_SECONDS", 0)
    monkeypatch.setattr(directory, "record_changes", lambda *_arguments: None)
    monkeypatch.setattr(directory, "mailboxes", lambda _settings: {})
    site = Site(tmp_path)
    yield site
    site.stop()
