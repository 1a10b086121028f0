# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The earlier interface of plugin_utils.inventory_sources."""

from __future__ import annotations

from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._compat import Data, inherit, unless_given
from ansible_collections.mail.ha.plugins.plugin_utils._inventory import sources as current
from ansible_collections.mail.ha.plugins.plugin_utils._startup.ansible_internals import Inventory


@unless_given(Inventory, current.check_places)
def check_places(inventory: Any, loader: Any) -> list[Data]:
    """Check where the files of an InventoryManager set their variables."""
    return current.check_places(Inventory.of_manager(inventory, loader))


inherit(globals(), current)
