# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The earlier interface of plugin_utils.inventory_check."""

from __future__ import annotations

from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._compat import Data, inherit, unless_given
from ansible_collections.mail.ha.plugins.plugin_utils._inventory import check as current
from ansible_collections.mail.ha.plugins.plugin_utils._startup import preflight
from ansible_collections.mail.ha.plugins.plugin_utils._startup.ansible_internals import Inventory

end = preflight.end


@unless_given(Inventory, current.check)
def check(
    hostvars: Any, roles_dir: str, wiring_dir: str, certificate_days: int = current.CERTIFICATE_DAYS
) -> list[Data]:
    """All findings, errors first."""
    return current.check(Inventory.of_hostvars(hostvars), roles_dir, wiring_dir, certificate_days)


inherit(globals(), current)
