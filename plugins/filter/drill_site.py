# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filters for drill-site.yml."""

from __future__ import annotations

import json
import typing as t

from ansible_collections.mail.ha.plugins.plugin_utils._reports import drill_site, drill_site_text
from ansible_collections.mail.ha.plugins.plugin_utils.plain import plain


def report(steps: t.Any, drill: t.Any, ledger: t.Any) -> dict[str, t.Any]:
    """See drill_site_report.yml."""
    judged = drill_site.judge(plain(steps), plain(drill), plain(ledger))
    return {
        'passed': judged['passed'],
        'problems': judged['problems'],
        'lines': drill_site_text.lines(judged),
        'metrics': drill_site_text.metrics(judged),
        'files': {'report.html': drill_site_text.html(judged), 'report.json': json.dumps(judged, indent=1) + '\n'},
    }


def restore(*arguments: t.Any) -> list[str]:
    """See drill_site_restore.yml."""
    return drill_site.restore(*plain(arguments))


class FilterModule:
    """Filters of this file."""

    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        """Name to function."""
        return {'drill_site_report': report, 'drill_site_restore': restore}
