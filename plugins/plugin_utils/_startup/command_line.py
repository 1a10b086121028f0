# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Refuse a command line of which Ansible would ignore a part. The rules are in playbooks/meta/command_line.yml."""

from __future__ import annotations

import functools
import os

from ansible import context

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.data import known_variables
from ansible_collections.mail.ha.plugins.plugin_utils._operations.child_playbook import CHILD_MARKER
from ansible_collections.mail.ha.plugins.plugin_utils._startup import installation, playbook_files, preflight
from ansible_collections.mail.ha.plugins.plugin_utils._startup.ansible_internals import Inventory
from ansible_collections.mail.ha.plugins.plugin_utils._startup.options import Options
from ansible_collections.mail.ha.plugins.plugin_utils._startup.selection import Selection


def option_errors(inventory: Inventory) -> list[str]:
    """What is wrong with -e, for all playbooks of the run."""
    playbooks = _playbooks()
    # new-site refuses every variable that it does not know, and check-limit is only a part of other playbooks.
    if all(name in (preflight.NEW_SITE, 'check-limit') for playbook in playbooks for name in playbook.names):
        return []

    @functools.cache
    def site_variables() -> set[str]:
        return {name for layer in inventory.variable_layers() for name in (*layer, *playbook_files.variables_in(layer))}

    @functools.cache
    def settings() -> set[str]:
        wiring = installation.PLAYBOOKS / 'group_vars/all'
        return known_variables(inventory.loader, str(installation.ROOT / 'roles'), str(wiring))

    options = Options(playbooks, inventory.extra_vars, [*inventory.manager.hosts, *inventory.manager.groups])
    return [*options.name_errors(site_variables, settings), *options.value_errors()]


def selection_errors(inventory: Inventory) -> list[str]:
    """What is wrong with the hosts and tags, for all playbooks of the run."""
    playbooks = _playbooks()
    if not any(playbook.names for playbook in playbooks):
        return []
    patterns = inventory.limit_patterns()
    selection = Selection(
        groups=inventory.manager.get_groups_dict(),
        limit=None if patterns is None else {host.name for host in inventory.manager.get_hosts('all:localhost')},
        tags=frozenset(context.CLIARGS['tags'] or ['all']),
        skip_tags=frozenset(context.CLIARGS['skip_tags']),
    )
    errors = [*([] if patterns is None else selection.limit_errors(patterns)), *selection.tag_errors(playbooks)]
    return errors or [error for book in playbooks if (error := selection.work_error(book, inventory.extra_vars))]


def _playbooks() -> list[playbook_files.Playbook]:
    """None in a child run: it inherits options that are meant for its parent, where they were checked."""
    return [] if CHILD_MARKER in os.environ else [playbook_files.read(name) for name in context.CLIARGS['args']]
