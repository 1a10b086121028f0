# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare TXT records that are lists of tags: DKIM, DMARC, MTA-STS and TLSRPT. Spacing and order do not matter."""

from __future__ import annotations

import urllib.parse
from collections.abc import Iterator, Mapping

from ansible_collections.mail.ha.plugins.module_utils._dns.comparison import Comparison, Difference, listed
from ansible_collections.mail.ha.plugins.module_utils._dns.records import Site

POLICIES = ('none', 'quarantine', 'reject')
Tags = Mapping[str, str]


def parse(text: str) -> list[tuple[str, str]]:
    """``(tag, value)`` in the order of the text, without white space (RFC 6376 section 3.2)."""
    parts = (part.partition('=') for part in ''.join(text.split()).split(';') if part)
    return [(tag, value) for tag, _equals, value in parts]


def tag_list(comparison: Comparison) -> Iterator[Difference]:
    """Exactly one record of the kind exists, and its tags have the expected effect."""
    kind, expected = comparison.record.kind, dict(parse(comparison.record.data))
    # A DKIM record needs no version, so verifiers take any text under its name for one.
    texts = [text for text in comparison.answer.values if kind == 'dkim' or expected['v'].lower() in text.lower()]
    if not texts:
        yield comparison.missing()
    elif len(texts) > 1:
        yield Difference(f'{len(texts)} records, of which only one is allowed: {listed(texts)}', 'keep only one')
    elif fault := _fault(comparison.site, kind, texts[0], expected):
        yield Difference(f'{listed(texts)}, which {fault}', comparison.replacement)


def _fault(site: Site, kind: str, text: str, expected: Tags) -> str:
    pairs = [(tag.lower() if kind == 'dmarc' else tag, value) for tag, value in parse(text)]
    tags = dict(pairs)
    if len(tags) != len(pairs):
        return 'repeats a tag'
    if (kind != 'dkim' or 'v' in tags) and pairs[0] != ('v', expected['v']):
        return f'does not begin with v={expected["v"]}'
    faults = {'dkim': _dkim, 'dmarc': _dmarc, 'mta-sts': _mta_sts, 'tlsrpt': _tlsrpt}
    if kind in faults and (fault := next(faults[kind](tags, expected), '')):
        return fault
    if site.report_address and 'rua' in expected and not _readers(expected) <= _readers(tags):
        return f'sends no reports to {site.report_address}'
    return ''


def _dkim(tags: Tags, expected: Tags) -> Iterator[str]:
    key = tags.get('p', '')
    if not key:
        yield 'has no key'
    elif key != expected['p']:
        yield 'has only the beginning of the key' if expected['p'].startswith(key) else 'has another key'
    for tag, allowed in (('k', {'rsa'}), ('h', {'sha256'}), ('s', {'email', '*'})):
        if tag in tags and allowed.isdisjoint(tags[tag].lower().split(':')):
            yield f'excludes our signatures by its tag {tag}'
    if 'y' in tags.get('t', '').lower().split(':'):
        yield 'makes receivers ignore the signatures (t=y)'


def _dmarc(tags: Tags, expected: Tags) -> Iterator[str]:
    policy = tags.get('p', '').lower()
    if policy not in POLICIES:
        yield 'has no valid policy'
        return
    # RFC 7489 section 6.6.4: mail outside the percentage gets the next weaker policy.
    strength = max(0, POLICIES.index(policy) - (tags.get('pct', '100') != '100'))
    if strength < POLICIES.index(expected['p']):
        yield f'is weaker than mail_dns.dmarc_policy ({expected["p"]})'


def _mta_sts(tags: Tags, expected: Tags) -> Iterator[str]:
    if tags.get('id') != expected['id']:
        yield 'has another id, so senders may keep an old policy'


def _tlsrpt(tags: Tags, _expected: Tags) -> Iterator[str]:
    if not any(reader.startswith(('mailto:', 'https:')) for reader in _readers(tags)):
        yield 'has no mailto: or https: address'


def _readers(tags: Tags) -> set[str]:
    """The addresses of rua, without DMARC's size limits."""
    return {urllib.parse.unquote(uri.partition('!')[0]).lower() for uri in tags.get('rua', '').split(',')}
