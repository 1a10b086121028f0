# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The checks that have to come before Ansible parses an inventory or a playbook.

No single hook of Ansible is called early enough in every kind of run, so there are three callers:

- plugins/inventory/preflight.py, through ansible.cfg or a site's 00-preflight.yml;
- playbooks/inventory_plugins/host_list.py, for playbooks that are run by their path, whatever the settings;
- playbooks/callback_plugins/check_inventory.py, always, but only after both have been parsed.
"""

from __future__ import annotations

import functools
import os
import pathlib
import shlex
from typing import NoReturn

from ansible import constants, context
from ansible.plugins.loader import callback_loader
from ansible.utils.display import Display

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.places import exposed_secrets
from ansible_collections.mail.ha.plugins.plugin_utils._startup import ansible_internals, installation, playbook_files

# Sorts before the other entries of an inventory directory, so Ansible reads it first.
INVENTORY_FILE = '00-preflight.yml'
NEW_SITE = 'new-site'


def end(text: str) -> NoReturn:
    """End the run with the exit code of a failed host. Ansible turns any other exception of a plugin into a warning."""
    # Standard output must stay valid where programs read it.
    Display().display(text, color=constants.COLOR_ERROR, stderr='json' in str(constants.DEFAULT_STDOUT_CALLBACK))
    raise SystemExit(2)


@functools.cache
def before_inventory() -> None:
    """Run once in a process, for any command that reads an inventory."""
    check_control_node()
    for source in context.CLIARGS.get('inventory') or []:
        if os.path.isdir(os.path.join(source, 'secrets')) and not ansible_internals.is_ignored('secrets'):
            _refuse(exposed_secrets(source, 'secrets')['message'])
    if any(playbook_files.read(playbook).names for playbook in _site_playbooks()):
        # Ansible loads callbacks once, after parsing the first playbook, which may be one of the site's own.
        callback_loader.add_directory(str(installation.PLAYBOOKS / 'callback_plugins'))
    if any(map(installation.is_ours, _site_playbooks())) and not context.CLIARGS['syntax']:
        # Imported late: it loads all inventory rules, which other commands do not need.
        from ansible_collections.mail.ha.plugins.plugin_utils._inventory import named  # noqa: PLC0415

        named.begin()


def check_control_node() -> None:
    """End the run on too old an ansible-core, without the site's settings, or if a collection is missing."""
    _refuse(ansible_internals.version_error())
    if warning := ansible_internals.version_warning():
        Display().warning(warning)
    playbooks = _site_playbooks()
    if not playbooks:
        return
    # A checkout's playbooks may be run by path with other settings; the inventory check reports what that changes.
    as_collection = installation.MANIFEST.exists() or any(name.startswith(installation.PREFIX) for name in playbooks)
    if as_collection and not context.CLIARGS['syntax']:
        _refuse(_settings_error())
    for_awx = installation.AWX_COLLECTION if 'awx' in map(installation.playbook_name, playbooks) else {}
    _refuse(installation.collections_error(installation.required_collections() | for_awx))


def _site_playbooks() -> list[str]:
    """The playbooks on the command line that need a site; none for commands other than ansible-playbook."""
    playbooks = context.CLIARGS['args'] if 'listtasks' in context.CLIARGS else []
    return [playbook for playbook in playbooks if installation.playbook_name(playbook) != NEW_SITE]


def _settings_error() -> str:
    """A site's settings are recognised by their variable precedence, which is not Ansible's default."""
    if constants.VARIABLE_PRECEDENCE[:1] == ['all_plugins_play']:
        return ''
    candidates = [
        parent / 'ansible.cfg' for source in context.CLIARGS['inventory'] for parent in pathlib.Path(source).parents
    ]
    path = next(
        (str(path) for path in candidates if path.is_file() and str(path) != constants.CONFIG_FILE), 'SITE/ansible.cfg'
    )
    found = f'{constants.CONFIG_FILE} in use' if constants.CONFIG_FILE else 'no ansible.cfg'
    return (
        f"Found {found}, expected the site's, as mail.ha.new_site writes it (precedence = all_plugins_play, ...); "
        f"run from the site's directory, or set ANSIBLE_CONFIG={shlex.quote(path)}"
    )


def _refuse(error: str) -> None:
    if error:
        end(f'{error}\nNo host was touched.')
