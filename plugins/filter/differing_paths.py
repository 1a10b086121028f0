# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare nested settings. ansible.utils.to_paths takes seconds, because it copies all variables with a lazy value."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any


def differing_paths(wanted: Mapping[str, Any], found: Mapping[str, Any]) -> list[str]:
    """See differing_paths.yml."""
    paths = []
    for key in {*wanted, *found}:
        if isinstance(wanted.get(key), Mapping) and isinstance(found.get(key), Mapping):
            paths += [f'{key}.{path}' for path in differing_paths(wanted[key], found[key])]
        elif key not in wanted or key not in found or wanted[key] != found[key]:
            paths.append(str(key))
    return sorted(paths)


class FilterModule:
    """Filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Name to function."""
        return {'differing_paths': differing_paths}
