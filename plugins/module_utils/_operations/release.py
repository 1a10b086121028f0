# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which release configured a node, and whether this one may follow it."""

from __future__ import annotations

import os
import pathlib
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._operations import node_record

# Covers all that a site stores: mailboxes, replication state, the directory's schema, queue replicas and backups.
# Raise it whenever the release before would misread or damage what this one writes.
FORMAT = 7


def inspect(path: pathlib.Path, version: str) -> tuple[dict[str, Any], str]:
    """The node's record, empty if it has none, and why release ``version`` must not change the cluster, or ''."""
    try:
        record = node_record.read(path)
    except OSError as error:
        absent = isinstance(error, FileNotFoundError) and not os.path.lexists(path)
        return {}, '' if absent else _unreadable(path, str(error.strerror), version)
    except ValueError:
        return {}, _unreadable(path, 'not a JSON object', version)
    number = record.get('format')
    if not isinstance(record.get('version'), str) or not isinstance(number, int) or isinstance(number, bool):
        return {}, _unreadable(path, 'no valid version and format', version)
    if number > FORMAT:
        return record, (
            f'configured by ha-mail {record["version"]} (format {number}), expected format {FORMAT} or '
            f'lower, because this is ha-mail {version}. Install {record["version"]} or a later release on '
            'the control node and run the playbook again.'
        )
    return record, ''


def _unreadable(path: pathlib.Path, reason: str, version: str) -> str:
    return (
        f'cannot read {path} ({reason}), expected the version and format of the release that configured the node. '
        'Copy the file from another node, or delete it if you are sure that no release later than this one '
        f'(ha-mail {version}, format {FORMAT}) has run there.'
    )
