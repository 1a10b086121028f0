# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What rto.site and rpo.site mean with a second site. Pure functions; tests/model/site.md explains GATE and WAIT."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import finding

# Seconds. A short wait closes a healthy site for a short fault of the line, so it is only as short as rto.site needs.
# The shortest leaves a gate of 10 s, which outlasts two beats, a request's timeout and an etcd election.
LONGEST_WAIT, SHORTEST_WAIT = 30, 15
DEFAULT_TTL = 60
DEFAULT_LAG = 60
# Healthy copies are a few seconds behind. A lower limit would prevent takeovers.
SHORTEST_LAG = 10

Term = tuple[str, int, str]
_NOTICE: Term = ('the passive site reads the last beat', 2, 'it reads the record every 2 s')
_PROMOTION: Term = ('promotion of the database and the seats', 15, 'an allowance; no timer bounds it')
_DNS_UPDATE: Term = ('update of the DNS records', 5, 'an allowance; secondary name servers must follow within it')


def timers(wanted: Mapping[str, Mapping[str, Any]]) -> dict[str, int | bool]:
    """The timers of the site agents for complete objectives."""
    left = int(wanted['rto']['site']) - _seconds([_NOTICE, _PROMOTION, _DNS_UPDATE]) - DEFAULT_TTL
    wait = min(max(left, SHORTEST_WAIT), LONGEST_WAIT)
    # WAIT >= 1.5 * GATE tolerates clocks whose rates are off by a fifth.
    gate = wait * 2 // 3
    rpo = wanted['rpo']['site']
    # The active site serves for GATE after its last report, and the copies may fall behind meanwhile.
    lag = DEFAULT_LAG if isinstance(rpo, str) or rpo == 0 else max(int(rpo) - gate, SHORTEST_LAG)
    return {
        'site_gate_seconds': gate,
        'site_takeover_seconds': wait,
        'site_max_lag_seconds': lag,
        'site_copy_required': rpo == 0,
    }


def client_ttl(site_dns: Mapping[str, Any] | None) -> int | None:
    """The TTL of the clients' name under mail_site_dns, or None where an operator changes the records."""
    if not site_dns:
        return None
    return DEFAULT_TTL if site_dns.get('ttl') is None else int(site_dns['ttl'])


def site_lost(
    failure: Mapping[str, Any], wanted: Mapping[str, Mapping[str, Any]], witnessed: bool, ttl: int | None
) -> dict[str, Any]:
    """The failure ``site-lost`` of ``objectives.derive`` as it is with a second site."""
    terms = _terms(wanted, witnessed, ttl)
    worst = _seconds(terms)
    if witnessed and ttl is not None:
        is_met = worst <= failure['objective']
        return {
            **failure,
            'worst': float(worst),
            'terms': [{'name': name, 'seconds': float(seconds), 'source': source} for name, seconds, source in terms],
            'verdict': 'met' if is_met else 'exceeded',
            'note': '' if is_met else 'the takeover and the TTL take longer',
            'grace': None if is_met else 0.0,
        }
    if witnessed:
        note = (
            f'the other site takes over within {worst} s, but clients depend on an operator, '
            'who changes the DNS records (no mail_site_dns)'
        )
    else:
        by_hand = ', and changes the DNS records' if ttl is None else ''
        note = (
            'depends on an operator, who fences the lost site or confirms that it is off, '
            f'runs mail.ha.switch_site{by_hand}; the rest takes {worst} s{" and the TTL" if ttl is None else ""}'
        )
    return {**failure, 'note': note}


def refusals(wanted: Mapping[str, Mapping[str, Any]], witnessed: bool, ttl: int | None) -> list[dict[str, Any]]:
    """Findings for complete objectives that two sites cannot meet."""
    result = []
    rto, rpo = wanted['rto']['site'], wanted['rpo']['site']
    if witnessed and (least := _seconds(_terms(wanted, witnessed, ttl))) > rto:
        # The wait grows with the objective, so the sum for the objective that was asked may not be enough.
        while (worst := _seconds(_terms({**wanted, 'rto': {'site': least}}, witnessed, ttl))) > least:
            least = worst
        result.append(
            finding(
                'mail_objectives.rto.site',
                f'{rto:g} s asked, but a takeover takes longer' + (f', with {ttl} s for the TTL' if ttl else ''),
                f'{least} s or more',
                'ask for that much' + (', or lower mail_site_dns.ttl' if ttl else ''),
            )
        )
    gate = timers(wanted)['site_gate_seconds']
    if not isinstance(rpo, str) and 0 < rpo < gate + SHORTEST_LAG:
        result.append(
            finding(
                'mail_objectives.rpo.site',
                f'{rpo:g} s asked, but the copies may be {SHORTEST_LAG} s behind when the active site last reports, '
                f'and it serves for another {gate} s',
                f'{gate + SHORTEST_LAG} s or more',
                'ask for that much, or write 0 to accept no mail without a copy at the other site',
            )
        )
    return result


def _terms(wanted: Mapping[str, Mapping[str, Any]], witnessed: bool, ttl: int | None) -> list[Term]:
    """The steps that need no operator."""
    wait = ('site_takeover_seconds', timers(wanted)['site_takeover_seconds'], "the lost site's gates close meanwhile")
    takeover = [_NOTICE, wait] if witnessed else []
    dns = [] if ttl is None else [_DNS_UPDATE, ('mail_site_dns.ttl', ttl, 'resolvers keep the old addresses')]
    return [*takeover, _PROMOTION, *dns]


def _seconds(terms: list[Term]) -> int:
    return sum(seconds for _name, seconds, _source in terms)
