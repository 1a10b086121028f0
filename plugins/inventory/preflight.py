# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run the preflight checks before Ansible reads the first inventory file."""

from __future__ import annotations

DOCUMENTATION = r'''
name: preflight
short_description: Check the control node and the inventory's files before Ansible parses them
version_added: 1.0.0
author: ha-mail (@ha-mail)
description:
  - Adds no hosts. Ends the run with exit code 2 if the version of ansible-core is too old, a required collection is
    missing, the site's C(ansible.cfg) is not in use, or Ansible would read the directory C(secrets) as lists of hosts.
  - Warns of an ansible-core that is newer than the tested versions.
  - For the playbooks of this collection it also prints which inventory is used, and reports files that cannot be
    parsed by name and line, without quoting them.
  - List it first in C(enable_plugins), in the section C([inventory]) of C(ansible.cfg).
  - A file C(00-preflight.yml) in the inventory directory also runs it when that C(ansible.cfg) is not in use.
    The playbook C(mail.ha.new_site) writes both.
'''

EXAMPLES = r'''
# inventory/00-preflight.yml
plugin: mail.ha.preflight
'''

import os

from ansible.plugins.inventory import BaseInventoryPlugin

from ansible_collections.mail.ha.plugins.plugin_utils._startup import preflight


class InventoryModule(BaseInventoryPlugin):
    """The plugin; see DOCUMENTATION."""

    NAME = 'mail.ha.preflight'

    def verify_file(self, path: str) -> bool:
        """Ansible asks this before it parses a source. All sources but this plugin's own file are left to others."""
        preflight.before_inventory()
        return os.path.basename(path) == preflight.INVENTORY_FILE
