# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The earlier interface of plugin_utils.overrides."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._compat import Data, inherit, unless_given
from ansible_collections.mail.ha.plugins.plugin_utils._inventory import overrides as current
from ansible_collections.mail.ha.plugins.plugin_utils._startup.ansible_internals import Inventory


@unless_given(Inventory, current.overrides)
def overrides(hostvars: Any, groups: Data, raw: Data, computed: Data) -> Iterator[Data]:
    """What the inventory sets although the playbooks do."""
    return current.overrides(Inventory.of_hostvars(hostvars), groups, raw, computed)


inherit(globals(), current)
