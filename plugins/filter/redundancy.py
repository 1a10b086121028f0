# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filters over plugin_utils/_reports/redundancy.py for check-redundancy.yml."""

from __future__ import annotations

import typing as t

from ansible.errors import AnsibleFilterError

from ansible_collections.mail.ha.plugins.plugin_utils._reports import redundancy, redundancy_text
from ansible_collections.mail.ha.plugins.plugin_utils.plain import plain


def spof_report(groups: t.Any, hostvars: t.Any, facts: t.Any) -> dict[str, t.Any]:
    """The report with its text and its picture; see ``redundancy.report`` and ``redundancy_text``."""
    # Ansible's own lists are slow to read, and these are read for every host.
    site = redundancy.site_of(plain(groups), hostvars, plain(facts))
    try:
        report = redundancy.report(site)
    except ValueError as error:
        raise AnsibleFilterError(str(error)) from error
    return dict(report, text=redundancy_text.screen(report), picture=redundancy_text.picture(site, report))


class FilterModule:
    """Expose the report to playbooks."""

    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        """Return the filters by name."""
        return {"spof_report": spof_report}
