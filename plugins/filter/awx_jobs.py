# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter over plugin_utils/_operations/awx_jobs.py for awx.yml."""

from __future__ import annotations

import typing as t

from ansible_collections.mail.ha.plugins.plugin_utils._operations import awx_jobs


class FilterModule:
    """Expose the jobs of a site to playbooks."""

    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        """Return the filters by name."""
        return {"awx_jobs": awx_jobs.jobs}
