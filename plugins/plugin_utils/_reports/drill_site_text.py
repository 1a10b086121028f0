# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The report of drill_site.judge for the screen, for auditors and for Prometheus. Pure functions."""

from __future__ import annotations

import time
from collections.abc import Iterable, Sequence
from html import escape

from ansible_collections.mail.ha.plugins.plugin_utils._reports.drill_site import Record, figure

STYLE = """
body { font: 15px/1.5 system-ui, sans-serif; margin: 2rem auto; max-width: 1100px; padding: 0 1rem; color: #222 }
h1 { font-size: 1.5rem } h2 { font-size: 1.15rem; margin-top: 2rem }
div { padding: .4rem 1.2rem; border-left: .6rem solid }
.passed { border-color: #1a7f37; background: #e9f7ec } .failed { border-color: #b42318; background: #fdecea }
table { border-collapse: collapse; margin-top: 1rem; font-variant-numeric: tabular-nums }
th, td { padding: .2rem 1rem .2rem 0; text-align: left; vertical-align: top; border-bottom: 1px solid #ddd }
"""


def lines(report: Record) -> list[str]:
    """The verdict and its figures."""
    rows = [f"  {row['name']}: {figure(row, 'measured')} ({_objective(row)})" for row in report['results']]
    return [_headline(report), *rows]


def metrics(report: Record) -> list[str]:
    """Lines of a text file for the node exporter."""
    return [
        f"ha_mail_site_drill_timestamp_seconds {int(report['end'])}",
        f"ha_mail_site_drill_passed {int(report['passed'])}",
    ]


def html(report: Record) -> str:
    """One page that loads nothing."""
    objectives, messages = report['objectives'], report['messages']
    facts = [
        ('Service', report['service']),
        ('Time (UTC)', f"{_utc(report['begin'])} to {_utc(report['end'])}"),
        ('Run by', report['operator']),
        ('Release on the nodes', ', '.join(report['releases']) or 'unknown'),
        ('Sites at the start', f"{report['active']['name']} active, {report['standby']['name']} standby"),
        ('Witness', 'yes' if report['witnessed'] else 'none; the times include no delay for a human decision'),
        (
            'Objectives',
            f"rto.site {_seconds(objectives['rto']['site'])}, rpo.site {_seconds(objectives['rpo']['site'])}",
        ),
        ('Lag before the fault', ', '.join(f'{name} {_seconds(lag)}' for name, lag in report['lag_seconds'].items())),
        (
            'Test messages',
            ', '.join(f"{n} {state.replace('_', ' ')}" for state, n in messages.items() if n) or 'unknown',
        ),
    ]
    results = [
        (row['name'], figure(row, 'measured'), figure(row, 'allowed'), _result(row), row['note'])
        for row in report['results']
    ]
    timeline = [
        (
            _utc(event['time'])[-8:],
            f"{event['time'] - report['fault_time']:+.1f} s",
            '' if event['seconds'] is None else _seconds(event['seconds']),
            event['text'],
            event['state'],
        )
        for event in report['timeline']
    ]
    title = f"Site drill {escape(report['name'])}"
    parts = [
        f'<!DOCTYPE html>\n<html lang="en"><meta charset="utf-8"><title>{title}</title><style>{STYLE}</style>',
        f'<h1>{title}</h1>',
        f"<div class={'passed' if report['passed'] else 'failed'}><p><b>{escape(_headline(report))}</b></p>",
        *(f'<p>{escape(problem)}</p>' for problem in report['problems']),
        '</div>',
        _table((), facts),
        '<h2>Objectives and measurements</h2>',
        _table(('', 'measured', 'allowed', 'result', ''), results),
        '<h2>Timeline</h2>',
        _table(('UTC', 'from the fault', 'duration', 'event', 'state at its end'), timeline),
        '</html>\n',
    ]
    return '\n'.join(parts)


def _headline(report: Record) -> str:
    return f"{'PASSED' if report['passed'] else 'FAILED'}: {report['fault']} with {report['active']['name']} active"


def _objective(row: Record) -> str:
    return _result(row) if row['allowed'] is None else f"at most {figure(row, 'allowed')}: {_result(row)}"


def _result(row: Record) -> str:
    return 'not judged' if row['met'] is None else 'met' if row['met'] else 'MISSED'


def _seconds(value: float | str | None) -> str:
    return 'unknown' if value is None else value if isinstance(value, str) else f'{round(value, 1):g} s'


def _utc(seconds: float) -> str:
    return time.strftime('%Y-%m-%d %H:%M:%S', time.gmtime(seconds))


def _table(head: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    def row(tag: str, cells: Sequence[str]) -> str:
        return '<tr>' + ''.join(f'<{tag}>{escape(cell)}</{tag}>' for cell in cells) + '</tr>\n' if cells else ''

    return f"<table>{row('th', head)}{''.join(row('td', cells) for cells in rows)}</table>"
