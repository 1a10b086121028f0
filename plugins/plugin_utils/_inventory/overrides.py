# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What an inventory sets although the playbooks set it too, for plugin_utils/_inventory/derived.py to judge."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.origin import origin, place, same
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.wiring import inputs
from ansible_collections.mail.ha.plugins.plugin_utils._startup.ansible_internals import Inventory

Variables = Mapping[str, Any]


def overrides(
    inventory: Inventory, groups: Mapping[str, list[str]], raw: Mapping[str, Variables], computed: Variables
) -> Iterator[dict[str, Any]]:
    """See check_overrides for what comes out.

    :param raw: ``{host: its variables, with their templates}``
    :param computed: what the playbooks set, with its templates, and in ``__settable`` what of it a site may set
    """
    for_all = inventory.variables_of_all()
    control_node = inventory.hostvars.raw_get('localhost')
    settable = computed.get('__settable') or {}
    place_in_playbooks = {name: origin(name) for name in computed}
    place_for_all = {name: place(name, value) for name, value in for_all.items()}
    # What is given with -e counts everywhere, and for this run alone.
    for name in sorted(set(computed) - set(inventory.extra_vars)):
        everywhere = name in for_all and not same(for_all[name], computed[name])
        usual = for_all[name] if everywhere else computed[name]
        hosts = [
            host
            for host in raw
            if name in raw[host] and not same(raw[host][name], usual) and not same(raw[host][name], computed[name])
        ]
        if not everywhere and not hosts:
            continue
        places = [place_for_all[name]] if everywhere else [origin(raw[host][name]) for host in hosts]
        sources = [
            f'{used} ({place_in_playbooks[used]})' if used in computed and used not in settable else used
            for used in inputs(name, computed, settable)
        ]
        yield {
            'variable': str(name),
            'everywhere': everywhere,
            'hosts': hosts,
            'settable': name in settable,
            'origins': sorted(set(places) - {''}),
            'inputs': sources,
            'in_playbooks': place_in_playbooks[name],
            'differing': _disagreeing(
                name,
                {
                    **({'the control node': control_node} if settable.get(name) == 'all' else {}),
                    **{host: raw[host] for host in groups.get(settable.get(name, ''), [])},
                },
            ),
        }


def _disagreeing(name: str, variables: Mapping[str, Variables]) -> list[str]:
    """Two of those who have different values of a variable, or []."""
    first = next(iter(variables), '')
    return next(
        ([first, other] for other in variables if not same(variables[first].get(name), variables[other].get(name))), []
    )
