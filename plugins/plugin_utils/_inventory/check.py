# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The whole check of an inventory, for the module check_inventory and for the callback that begins every playbook with it."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._inventory import rules as inventory_rules
from ansible_collections.mail.ha.plugins.plugin_utils._inventory import sources as inventory_sources
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.data import gather
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import ERROR
from ansible_collections.mail.ha.plugins.plugin_utils._startup.ansible_internals import Inventory

CERTIFICATE_DAYS = 14


def check(
    inventory: Inventory, roles_dir: str, wiring_dir: str, certificate_days: int = CERTIFICATE_DAYS
) -> list[dict[str, Any]]:
    """All findings, errors first. For the arguments see the module."""
    found = inventory_sources.check_texts(inventory.sources)
    if errors(found):
        return found  # the rest cannot be read
    data = gather(inventory, roles_dir, wiring_dir, certificate_days)
    found += [] if data['exposed'] else inventory_sources.check_places(inventory)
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
    return '\n'.join(
        [
            f'The inventory has {count}; no host was touched.',
            *(f'{number}. {text}' for number, text in enumerate(sentences, 1)),
        ]
    )
