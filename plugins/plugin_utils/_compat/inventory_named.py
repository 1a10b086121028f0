# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The earlier interface of plugin_utils.inventory_named."""

from __future__ import annotations

import pathlib

from ansible_collections.mail.ha.plugins.plugin_utils._compat import inherit
from ansible_collections.mail.ha.plugins.plugin_utils._inventory import named as current


def begin(root: pathlib.Path | None = None) -> None:
    """Name and check the inventory of a run."""
    del root  # the collection finds it itself
    current.begin()


inherit(globals(), current)
