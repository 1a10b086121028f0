"""Only a missing record, or a complete one whose format is not higher, lets a release run."""

from __future__ import annotations

import json

import pytest

from ansible_collections.mail.ha.plugins.module_utils._operations import release


@pytest.mark.parametrize('step, refused', [(-1, False), (0, False), (1, True)])
def test_the_format_decides_and_not_the_version(tmp_path, step, refused):
    (tmp_path / 'record').write_text(json.dumps({'version': '2.0.0', 'format': release.FORMAT + step, 'other': 1}))
    assert bool(release.inspect(tmp_path / 'record', '1.0.0')[1]) == refused


def test_every_truncated_or_malformed_record_is_refused(tmp_path):
    whole = b'{"version": "1.0.0", "format": 1}'
    malformed = [b'\xff\0\0', b'[]', b'{}', b'{"format": 1}', *(whole[:-2] + end for end in (b'true}', b'"1"}'))]
    for content in malformed + [whole[:length] for length in range(len(whole))]:
        (tmp_path / 'record').write_bytes(content)
        assert 'Copy the file from another node' in release.inspect(tmp_path / 'record', '1.0.0')[1], content


def test_only_a_missing_file_counts_as_no_record(tmp_path):
    (tmp_path / 'link').symlink_to('missing')
    assert release.inspect(tmp_path / 'missing', '1.0.0') == ({}, '')
    assert 'cannot read' in release.inspect(tmp_path / 'link', '1.0.0')[1]
    assert 'Is a directory' in release.inspect(tmp_path, '1.0.0')[1]
