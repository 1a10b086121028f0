# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Where something in an inventory was written, and whether two values are the same before their templates are evaluated."""

from __future__ import annotations

import os

from ansible.errors import AnsibleError

from ansible_collections.mail.ha.plugins.plugin_utils._startup import ansible_internals


def origin(value: object) -> str:
    """``file:line`` where something was written, or ''."""
    path, line = ansible_internals.source_position(value)
    return f"{near(str(path))}{f':{line}' if line else ''}" if path else ''


def near(path: str) -> str:
    """A path as one would type it here."""
    relative = os.path.relpath(path)
    return path if relative.startswith('..') else relative


def place(name: str, value: object) -> str:
    """Where a variable was set: the line with its name, unless another file has given it another value since."""
    first, last = origin(name), origin(value)
    return first if first.partition(':')[0] == last.partition(':')[0] or not last else last


def same(first: object, second: object) -> bool:
    """Whether two values are the same, as far as that can be told."""
    try:
        return first is second or bool(first == second)
    except AnsibleError:
        return False  # encrypted, and there is no vault password to compare them with
