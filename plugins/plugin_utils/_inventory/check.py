# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The whole check of an inventory, for the module check_inventory and for the callback that begins every playbook with it."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from typing import Any, NoReturn

from ansible import constants
from ansible.utils.display import Display
from ansible.vars.hostvars import HostVars

from ansible_collections.mail.ha.plugins.plugin_utils._inventory import rules as inventory_rules
from ansible_collections.mail.ha.plugins.plugin_utils._inventory import sources as inventory_sources
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.data import gather
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import ERROR

CERTIFICATE_DAYS = 14


def check(hostvars: HostVars, roles_dir: str, wiring_dir: str, certificate_days: int = CERTIFICATE_DAYS) -> list[dict[str, Any]]:
    """All findings, errors first. For the arguments see the module."""
    found = inventory_sources.check_texts(hostvars._inventory._sources)
    if errors(found):
        return found  # the rest cannot be read
    data = gather(hostvars, roles_dir, wiring_dir, certificate_days)
    found += [] if data['exposed'] else inventory_sources.check_places(hostvars._inventory, hostvars._loader)
    return inventory_rules.check_inventory(data) + found


def errors(findings: Iterable[dict[str, Any]]) -> list[str]:
    """Those that end a run, as sentences."""
    return [item['message'] for item in findings if item['severity'] == ERROR]


def warnings(findings: Iterable[dict[str, Any]]) -> list[str]:
    """The others."""
    return [item['message'] for item in findings if item['severity'] != ERROR]


def list_errors(sentences: Collection[str]) -> str:
    """All errors as one text."""
    count = f'{len(sentences)} errors' if len(sentences) > 1 else 'an error'
    return '\n'.join([f'The inventory has {count}; no host was touched.', *(f'{number}. {text}' for number, text in enumerate(sentences, 1))])


def end(text: str) -> NoReturn:
    """End the run before a host is touched, with a message and the exit code of a failed host."""
    # Where others' programs read what a playbook prints, as little is said there as of any other failure before the first task.
    Display().display(text, color=constants.COLOR_ERROR, stderr='json' in str(constants.DEFAULT_STDOUT_CALLBACK))
    raise SystemExit(2)
