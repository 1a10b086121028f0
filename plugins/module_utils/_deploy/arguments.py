# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The options of the module deploy. Its action plugin validates them before it contacts the node."""

from __future__ import annotations

from typing import Any

_NAMES = {'type': 'list', 'elements': 'str', 'default': []}
_FALSE = {'type': 'bool', 'default': False}
_TRUE = {'type': 'bool', 'default': True}
_FILE = {
    'path': {'type': 'raw', 'required': True},
    'state': {'type': 'str', 'choices': ['present', 'directory', 'absent'], 'default': 'present'},
    'template': {'type': 'raw'},
    'src': {'type': 'raw'},
    # No no_log: ansible-core 2.22 would mask this text in all output. The node gets it inside `request`.
    'content': {'type': 'raw'},
    'link': {'type': 'str'},
    'each': {'type': 'list', 'elements': 'raw'},
    'owner': {'type': 'str'},
    'group': {'type': 'str'},
    'mode': {'type': 'raw'},
    'force': _TRUE,
    'validate': {'type': 'str'},
    'secret': {'type': 'bool', 'no_log': False},
    'only': {'type': 'list', 'elements': 'str'},
    'purge': _FALSE,
    'prune': _FALSE,
    'keep': _FALSE,
    'notify': _NAMES,
    'when': _TRUE,
}
_UNIT = {
    'name': {'type': 'list', 'elements': 'str', 'required': True},
    'state': {'type': 'str', 'choices': ['started', 'stopped', 'unmanaged'], 'default': 'started'},
    'enabled': {'type': 'bool'},
    'wait': _TRUE,
    'restart_on': _NAMES,
    'reload_on': _NAMES,
    'restart_handler': _NAMES,
    'reload_handler': _NAMES,
    'keep': _FALSE,
    'when': _TRUE,
}
_GROUP = {'name': {'type': 'str', 'required': True}, 'gid': {'type': 'int'}, 'when': _TRUE}
_USER = {
    'name': {'type': 'str', 'required': True},
    'uid': {'type': 'int'},
    'group': {'type': 'str'},
    'groups': _NAMES,
    'home': {'type': 'str'},
    'shell': {'type': 'str'},
    'when': _TRUE,
}
_ENTRIES = {'type': 'list', 'elements': 'dict', 'default': []}
SOURCES = ('template', 'src', 'content', 'link')
SPEC: dict[str, Any] = {
    'state': {'type': 'str', 'choices': ['present', 'absent'], 'default': 'present'},
    'removes': {'type': 'str'},
    'packages': _NAMES,
    'groups': {**_ENTRIES, 'options': _GROUP},
    'users': {**_ENTRIES, 'options': _USER},
    'programs': _NAMES,
    'files': {**_ENTRIES, 'options': _FILE, 'mutually_exclusive': [SOURCES]},
    'units': {**_ENTRIES, 'options': _UNIT},
    'watch': _NAMES,
    'probes': _NAMES,
    'record': {'type': 'str'},
    'request': {'type': 'str', 'no_log': True},
}
