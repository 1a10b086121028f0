# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The earlier interface of module_utils.inventory_addresses."""

from __future__ import annotations

from ansible_collections.mail.ha.plugins.plugin_utils._compat import inherit
from ansible_collections.mail.ha.plugins.plugin_utils._inventory import addresses as current
from ansible_collections.mail.ha.plugins.plugin_utils._inventory import servers

check_servers = servers.check_servers

inherit(globals(), current)
