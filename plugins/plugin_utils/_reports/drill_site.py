# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The verdict on a drill of two sites, and the commands that restore the pair. Pure functions."""

from __future__ import annotations

import shlex
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

Record = Mapping[str, Any]
Row = dict[str, Any]

SERVICES = {'imap': 'IMAP access', 'smtp': 'SMTP acceptance', 'submission': 'submission logins'}


def judge(steps: Sequence[Record], drill: Record, ledger: Record) -> dict[str, Any]:
    """The report as plain data. The arguments are those of the filter drill_site_report."""
    fault = next(step for step in steps if step['kind'] == 'fault')
    problems = [step['error'] for step in steps if 'error' in step]
    rows: list[Row] = []
    if 'sites' not in ledger:
        problems.append('The ledger has no report on two sites, so nothing was measured.')
    else:
        if not ledger['verdict']['ok']:
            problems.append(f"The ledger failed: {ledger['verdict']['sentences'][0]}")
        # The ledger leaves the time in which it did not run out of its gaps.
        if len(ledger['prober']['starts']) != 1 or not ledger['prober']['finished']:
            problems.append('The ledger was interrupted, so an outage may be longer than measured; repeat the drill.')
        if drill['fault'] == 'line-cut':
            rows += _budgets(drill, ledger)
            problems += _line_problems(steps, drill, ledger)
        else:
            rows += [*_recovery(drill, ledger, fault), _exposure(steps, drill)]
        rows += [
            _row(f'RPO: accepted messages {state} at the end', ledger['messages'][state], 0, unit='')
            for state in ('lost', 'duplicated')
        ]
    if problems:
        # The fault may not have happened, or the outage may have outlasted the ledger. A miss is still certain.
        rows = [row | {'met': None} if row['met'] else row for row in rows]
    problems += [
        f"{row['name']}: found {figure(row, 'measured')}, expected at most {figure(row, 'allowed')}."
        for row in rows
        if row['met'] is False
    ]
    return {
        **drill,
        'passed': not problems,
        'problems': problems,
        'begin': steps[0]['time'],
        'end': steps[-1]['end'],
        'fault_time': fault['time'],
        'releases': sorted({release for step in steps for release in step.get('releases', [])}),
        'results': rows,
        'lag_seconds': _lag(steps),
        'messages': ledger.get('messages', {}),
        'timeline': sorted([*map(_step_event, steps), *_ledger_events(ledger)], key=lambda event: event['time']),
    }


def figure(row: Record, key: str) -> str:
    """The measured or allowed value of a row, with its unit."""
    if row[key] is None:
        return 'no measurement' if key == 'measured' else 'no objective'
    return f"{round(row[key], 1):g} {row['unit']}".strip()


def _row(name: str, measured: float | None, allowed: float | None, note: str = '', unit: str = 's') -> Row:
    """``met`` is None if the row is not judged."""
    met = None if allowed is None else measured is not None and measured <= allowed
    return {'name': name, 'measured': measured, 'allowed': allowed, 'unit': unit, 'met': met, 'note': note}


def _recovery(drill: Record, ledger: Record, fault: Record) -> Iterator[Row]:
    allowed = drill['objectives']['rto']['site']
    for name, words in SERVICES.items():
        service = ledger['sites']['services'][name]
        note = f"At either site, switch back included. Up to {2 * service['resolution']:g} s longer than the outage."
        yield _row(f'RTO: longest time without {words}', (service['longest_gap'] or {}).get('seconds'), allowed, note)
    name = 'RTO: time until DNS named the other site'
    if ledger['sites']['dns'] is None:
        yield _row(name, None, None, 'DNS was not watched. Without mail_site_dns an operator changes the records.')
        return
    moves = [
        round(answer['time'] - fault['time'], 3)
        for answer in ledger['sites']['dns']
        if answer['time'] >= fault['time']
        and answer['addresses']
        and set(answer['addresses']) <= set(drill['standby']['addresses'])
    ]
    yield _row(name, min(moves, default=None), allowed)
    # After a planned switch the old addresses still work.
    if moves and drill['ttl'] and drill['fault'] == 'site-powered-off':
        note = f"Calculated with the TTL of {drill['ttl']} s."
        yield _row('RTO: time until cached DNS answers had expired', min(moves) + drill['ttl'], allowed, note)


def _exposure(steps: Sequence[Record], drill: Record) -> Row:
    """What a real disaster would have lost. The final count hides it, because the rejoin salvages mail."""
    allowed = drill['objectives']['rpo']['site'] if drill['fault'] == 'site-powered-off' else 0
    count = next((step['count'] for step in steps if 'count' in step), None)
    row = _row(
        'RPO: age of the oldest accepted message that the other site lacked',
        # A missing message must not show as 0 s, nor meet an objective of 0.
        (max(count['seconds'], 0.1) if count['missing'] else 0) if count else None,
        # The line is up during the drill, and then every accepted message has a copy at the other site.
        0 if isinstance(allowed, str) else allowed,
        f"{count['missing']} of {count['accepted']} messages were missing." if count else '',
    )
    return row | {'count': count}


def _budgets(drill: Record, ledger: Record) -> Iterator[Row]:
    for name, words in SERVICES.items():
        service = ledger['sites']['services'][name]
        gaps = [service['longest_gap_at'].get(address) for address in drill['active']['addresses']]
        objective = drill['objectives']['rto'][name]
        allowed = objective + service['resolution'] + drill['allowance']
        note = f"rto.{name} is {objective:g} s, and attempts are {service['resolution']:g} s apart."
        if drill['allowance']:
            note += f" An allowance of {drill['allowance']:g} s was added, so this does not verify the objective."
        if name == 'smtp' and drill['objectives']['rpo']['site'] == 0:
            allowed, note = None, 'With an rpo.site of 0, mail is deferred while the line is cut.'
        title = f"Longest time without {words} at an address of {drill['active']['name']}"
        yield _row(title, None if None in gaps else max(gaps), allowed, note)


def _line_problems(steps: Sequence[Record], drill: Record, ledger: Record) -> Iterator[str]:
    epochs = sorted({status['epoch'] for step in steps for status in step.get('nodes', {}).values()})
    if len(epochs) > 1:
        yield f"Found the epochs {epochs}, expected one: {drill['active']['name']} did not stay active."
    # The passive site opens mailboxes only over the line.
    gaps = ledger['sites']['services']['imap']['longest_gap_at']
    if min(gaps.get(address) or 0 for address in drill['standby']['addresses']) < drill['hold'] / 2:
        yield (
            f"{drill['standby']['name']} kept opening mailboxes, expected it not to while the line is cut; "
            'check drill_line_commands.cut.'
        )


def _lag(steps: Sequence[Record]) -> dict[str, float | None]:
    """The largest that any node reported just before the fault."""
    nodes = [status for step in steps if step['kind'] == 'lag' for status in step.get('nodes', {}).values()]
    known = {
        'directory': [(status.get('directory') or {}).get('lag_seconds') for status in nodes],
        'mailboxes': [status.get('mailbox_lag_seconds') for status in nodes],
    }
    return {name: max((lag for lag in lags if lag is not None), default=None) for name, lags in known.items()}


def _step_event(step: Record) -> Row:
    states = {
        f"epoch {status['epoch']}, {status['active']} is active, mode {status['mode']}"
        for status in step.get('nodes', {}).values()
    }
    return {
        'time': step['time'],
        'seconds': round(step['end'] - step['time'], 3),
        'text': step['text'],
        'state': 'FAILED' if 'error' in step else '; '.join(sorted(states)),
    }


def _ledger_events(ledger: Record) -> Iterator[Row]:
    sites = ledger.get('sites', {})
    for name, service in sites.get('services', {}).items():
        for gap in service['outages']:
            yield {'time': gap['begin'], 'seconds': gap['seconds'], 'text': f'No {SERVICES[name]}', 'state': ''}
    for answer in sites.get('dns') or []:
        yield {'time': answer['time'], 'seconds': None, 'text': 'DNS answer', 'state': ', '.join(answer['addresses'])}


def restore(  # noqa: PLR0917
    sites: Sequence[Record], own: str, sources: Sequence[str], line: str, ledger: str, prober: str
) -> list[str]:
    """Lines for an operator. They hold for any state, because a killed drill leaves no reliable record."""

    def play(site: Record, playbook: str, *variables: str) -> str:
        given = sources if site['name'] == own else site['inventory']
        inventory = [word for source in ([given] if isinstance(given, str) else given) for word in ('-i', source)]
        extra = [word for variable in variables for word in ('-e', variable)]
        return shlex.join(['ansible-playbook', *inventory, f'mail.ha.{playbook}', *extra])

    here = next(site for site in sites if site['name'] == own)
    commands = [
        *[
            (f"If {site['name']} is powered off", play(site, 'drill_site_part', 'drill_part=power-on'))
            for site in sites
        ],
        *([('If the line is cut', line)] if line else []),
        ('See which site is active', play(here, 'show_sites')),
        ('If a switch is unfinished, with the active site', play(here, 'switch_site', 'to=SITE')),
        ('If the other site is not the standby, with that site', play(here, 'rejoin_site', 'site=SITE')),
        ('If the other site should be the active one', play(here, 'switch_site', 'to=SITE')),
        ('If the ledger runs', play(here, 'ledger_stop', f'ledger_name={ledger}', f'ledger_from={prober}')),
    ]
    return ['To restore the pair, in this order:', *(f'  {case}: {command}' for case, command in commands)]
