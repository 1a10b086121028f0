# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Write records as a zone file (RFC 1035 section 5), with absolute names and a section for each domain."""

from __future__ import annotations

import textwrap
from collections.abc import Iterable

from ansible_collections.mail.ha.plugins.module_utils._dns.records import PUBLISH_LAST, Record, Site, ancestors

TTL_SECONDS = 3600
SERVICE = 'The service'
REVERSE = 'Reverse names. The provider of each address sets them.'
LAST = (
    'PUBLISH THESE LAST, when every mail server serves its public certificate (docs/going-live.md). Before that they '
    'make senders hold back your mail. TLSA has an effect only in a zone with DNSSEC.'
)


def render(site: Site, records: Iterable[Record]) -> str:
    """The text. It has no SOA and NS records, which the DNS provider adds."""
    sections: dict[str, list[str]] = {title: [] for title in (SERVICE, *site.domains, REVERSE, LAST)}
    for record in records:
        domain = next((name for name in ancestors(record.name) if name in sections), SERVICE)
        title = LAST if record.kind in PUBLISH_LAST else REVERSE if record.kind == 'ptr' else domain
        sections[title].append(str(record))
    lines = [_comment(f'WARNING: {warning}') for warning in site.warnings]
    if not site.dkim:
        lines.append(_comment('mail_internet is off, so there are no DKIM, DMARC and TLS records.'))
    if site.sites:
        first, second = site.sites
        lines.append(
            _comment(
                f"{site.service} has the addresses of the active site. Those below are {first['name']}'s; while "
                f"{second['name']} is active, they are {', '.join(second['addresses'])}. With mail_site_dns the active "
                'site sets them.'
            )
        )
    lines.append(f'$TTL {TTL_SECONDS}')
    for title, section in sections.items():
        lines += ['', _comment(title), *section] if section else []
    return '\n'.join(lines) + '\n'


def _comment(text: str) -> str:
    return textwrap.fill(text, 120, initial_indent='; ', subsequent_indent='; ', break_on_hyphens=False)
