# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The earlier interface of plugin_utils.inventory_data."""

from __future__ import annotations

import importlib.util
import sys
from typing import Any

from ansible import release

from ansible_collections.mail.ha.plugins.plugin_utils._compat import Data, inherit, unless_given
from ansible_collections.mail.ha.plugins.plugin_utils._inventory import data as current
from ansible_collections.mail.ha.plugins.plugin_utils._startup.ansible_internals import Inventory


@unless_given(Inventory, current.gather)
def gather(hostvars: Any, roles_dir: str, wiring_dir: str, certificate_days: int) -> Data:
    """The input of check_inventory."""
    control = {
        'python': tuple(sys.version_info[:3]),
        'ansible': tuple(map(int, release.__version__.split('.')[:2])),
        'libraries': {name: importlib.util.find_spec(name) is not None for name in ('cryptography', 'passlib')},
    }
    return current.gather(Inventory.of_hostvars(hostvars), roles_dir, wiring_dir, certificate_days) | {
        'control': control
    }


inherit(globals(), current)
