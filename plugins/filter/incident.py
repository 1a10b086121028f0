# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filters for incident-report.yml."""

from __future__ import annotations

import time
import typing as t

from ansible_collections.mail.ha.plugins.plugin_utils._reports import incident, incident_period, incident_text
from ansible_collections.mail.ha.plugins.plugin_utils.plain import plain


def period(given: t.Mapping[str, str]) -> dict[str, t.Any]:
    """See incident_period.yml."""
    try:
        return incident_period.period(str(given.get('since', '')), str(given.get('until', '')), int(time.time()))
    except ValueError as error:
        return {'error': str(error)}


def report(results: t.Any, times: t.Any, monitored: bool, contacts: t.Any) -> dict[str, t.Any]:
    """See incident_report.yml."""
    merged = incident.merge(plain(results), times['since'], times['until'], monitored)
    return {'markdown': incident_text.markdown(merged, plain(contacts)), 'summary': incident_text.summary(merged)}


class FilterModule:
    """Filters of this file."""

    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        """Name to function."""
        return {'incident_period': period, 'incident_report': report}
