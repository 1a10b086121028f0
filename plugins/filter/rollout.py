# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The decisions of a staged rollout."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._operations import rollout


class FilterModule:
    """Filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Name to function."""
        return {
            'rollout_plan': rollout.plan,
            'rollout_probes': rollout.probes,
            'rollout_verdict': rollout.verdict,
            'rollout_waves': rollout.waves,
        }
