# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Say which inventory a run takes, before Ansible reads it, and refuse what cannot be read."""

from __future__ import annotations

import os
import pathlib
import re
import sys

from ansible import context
from ansible.utils.display import Display

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.check import errors, list_errors
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.origin import near
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.sources import check_given, check_texts
from ansible_collections.mail.ha.plugins.plugin_utils._startup.installation import ROOT, playbook_name
from ansible_collections.mail.ha.plugins.plugin_utils._startup.preflight import end

# -i, alone or behind options without a value, and --inventory as far as somebody types it.
_OPTION = re.compile(r'-[bCDkKv]*i|--i')


def begin() -> None:
    """Called once, when ansible-playbook is to run a playbook of this collection."""
    arguments = context.CLIARGS
    sources = list(arguments['inventory'])
    lab = ROOT / 'inventories/lab'
    named = 'ANSIBLE_INVENTORY' in os.environ or any(_OPTION.match(word) for word in sys.argv[1:])
    by_default = not named and [os.path.realpath(source) for source in sources] == [str(lab / 'hosts.yml')]
    playbooks = [playbook_name(playbook) for playbook in arguments['args']]
    if by_default and not _lab_is_there(lab) and not any(name.startswith('lab-') for name in playbooks):
        end(
            'No inventory was named, and there is no lab on this machine, which would be taken then; name yours, as in: '
            f'ansible-playbook -i inventories/mysite {near(os.path.abspath(arguments["args"][0]))}'
        )
    # With an inventory that was named, what is meant for programs stays that, wherever the two outputs go.
    if by_default or not any('_format=json' in str(value) for value in arguments['extra_vars']):
        Display().display(
            f"Inventory: {', '.join(near(source) for source in sources)}{' (the lab, for none was named with -i)' if by_default else ''}",
            stderr=True,
        )
    found = errors(check_texts(sources) + check_given(arguments['extra_vars']))
    if found:
        end(list_errors(found))


def _lab_is_there(lab: pathlib.Path) -> bool:
    """Whether there is a lab, whole or in the making: its secrets are made with its nodes."""
    name = os.environ.get('LAB') or 'lab'
    return (pathlib.Path('/run/ha-mail-labs') / name).exists() or (lab / 'secrets' / name).exists()
