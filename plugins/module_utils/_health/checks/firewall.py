# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""A member of the firewall pair. What it says comes from the module firewall_info, over a connection of its own: nothing of ours runs there."""

from __future__ import annotations

from typing import Any

PLACE, ANSWER = 110, 'facts'


def line(found: dict[str, Any]) -> str:
    """Its line on the page."""
    facts = {host: member['facts'] for host, member in found.items()}
    roles = ', '.join(f"{host} {fact['role']}" for host, fact in facts.items())
    most = max(fact['sessions'] or 0 for fact in facts.values())
    text = (
        f"{roles}; {sum(fact['in_sync'] for fact in facts.values())} of {len(facts)} in sync, at most {most} sessions"
    )
    providers = [provider['alive'] for fact in facts.values() for provider in fact['providers']]
    return text + (f'; {sum(providers)} of {len(providers)} provider probes succeed' if providers else '')
