#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a drill has shown."""

from __future__ import annotations

DOCUMENTATION = r'''
---
module: drill_verdict_info
short_description: Compare the times of a drill with those predicted and allowed
version_added: 0.2.0
description:
  - Reads the evidence of a drill and measures, for each service, the longest time without an answer between the fault and the return to
    full strength, at the service address where it was longest.
  - It is measured between two successful probes, so the longest such time before the fault is allowed on top of the budget. If that time is
    longer than the rhythm of the probes explains, the service had problems before the fault, and the drill is not RV(ok).
  - Faults that are known to exceed their budget have a separate limit.
  - A missed budget is reported in RV(ok); the module fails only if evidence is missing or damaged.
options:
  fault:
    description: Name of the fault.
    type: str
    required: true
  failures:
    description: What the objectives predict and allow, C(failures) of what P(mail.ha.objectives#filter) returns.
    type: list
    elements: dict
    required: true
  directory:
    description:
      - Directory of the evidence, on the host where this module runs.
      - C(ledger.jsonl) and C(report.json) are the loss ledger's; C(writes) holds the times at which the directory took a change, one a line;
        C(events.jsonl) holds what P(mail.ha.drill_events#filter) found in journals, and other events, one a line.
    type: path
    required: true
  runs:
    description:
      - The runs, at least one. The worst one counts.
      - Each has C(begun), when the fault began, C(mended), when it was repaired, and C(watched), until when clients were watched after that;
        all in seconds since the epoch. C(excused) lists addresses that fail with the broken machine; their gaps are not judged.
        Other keys are ignored.
    type: list
    elements: dict
    required: true
  allowance:
    description: Seconds on top of every budget, for a machine with other work. With it the result does not prove the budget.
    type: float
    default: 0
  sessions_live:
    description: Whether sessions from before the fault have to survive, as they do when a firewall with a synchronised peer is lost.
    type: bool
    default: false
    version_added: 0.8.0
  closed:
    description:
      - Services (C(smtp), C(submission), C(imap), C(directory_write)) that have to refuse during the fault, each with the number of seconds
        after which nothing may succeed until the repair.
      - If the fault was repaired before that, the drill is not RV(ok).
    type: dict
    default: {}
    version_added: 0.8.0
  baseline_until:
    description:
      - When the first fault under this ledger began, in seconds since the epoch; by default that of O(runs).
      - RV(rows[].usual) is measured before it.
    type: float
    version_added: 0.14.0
  monitoring:
    description:
      - What the fault means for monitoring. Without it, alerts and reported outages are not judged.
      - It needs C(monitoring.json) in O(directory), with the result of M(mail.ha.drill_monitor_info) by monitor, and
        the names of the hosts that were hit as C(targets) in each run.
    type: dict
    version_added: 1.1.0
    suboptions:
      hold:
        description: Planned duration of the fault in seconds.
        type: float
        required: true
      alerts:
        description:
          - Alerts that must fire, as C(NAME) or C(NAME LABEL=VALUE), each with the seconds of fault that it needs, or
            null if it does not apply to this site.
        type: dict
        default: {}
      may_page:
        description: Pages that may fire, each with its earliest time in seconds after the drill's first fault.
        type: dict
        default: {}
      firewall:
        description: Whether the fault hits a firewall.
        type: bool
        default: false
      impairs_host:
        description: Whether a monitor that is hit cannot see the cluster.
        type: bool
        default: false
      isolates:
        description: Whether such a monitor keeps running, and so finds the service down.
        type: bool
        default: false
author:
  - ha-mail (@ha-mail)
extends_documentation_fragment:
  - mail.ha.attributes.read_only
  - mail.ha.attributes.posix
'''

EXAMPLES = r'''
- name: Judge
  mail.ha.drill_verdict_info:
    fault: mailserver-cut
    failures: "{{ ({} | mail.ha.objectives).failures }}"
    directory: .cache/drills/20260101T120000Z-mailserver-cut
    runs: [{begun: 1767268800.5, mended: 1767268840.0, watched: 1767268885.9}]
  register: drill
  failed_when: not drill.ok
'''

RETURN = r'''
ok:
  description: Whether no message was lost or doubled and every budget was kept, and all of RV(monitoring) is ok.
  returned: always
  type: bool
  sample: true
sentences:
  description: One sentence for each lost or doubled message and each missed budget, or one that says that there was none.
  returned: always
  type: list
  elements: str
  sample: ["imap: 7.4 s without an answer, expected 5 s at most and 1.1 s that are usual between two probes; see the time line in report.html."]
lost:
  description: Messages that were accepted but are in no mailbox.
  returned: always
  type: int
  sample: 0
duplicated:
  description: Messages that were delivered more often than lost answers explain.
  returned: always
  type: int
  sample: 0
rows:
  description: The figures of each service, in seconds.
  returned: always
  type: list
  elements: dict
  contains:
    service:
      description: Name of the service.
      type: str
      sample: imap
    predicted:
      description: Longest time according to the objectives; null if nothing ends the failure, or if the objectives do not have it.
      type: float
      sample: 4.4
    measured:
      description: Longest time without an answer in any run; null if the service was not watched.
      type: float
      sample: 3.9
    each:
      description: The same for each run.
      type: list
      elements: float
      sample: [3.9, 2.1]
    usual:
      description: The longest such time before the fault, half a second at the least; it is allowed on top of RV(rows[].bound).
      type: float
      sample: 1.1
    allowed:
      description: Budget of this fault; null if the objectives do not have it.
      type: float
      sample: 5.0
    bound:
      description:
        - Limit in seconds for the run that came nearest to it or exceeded it most. This is the budget, except for faults that are known to exceed it.
        - Null if the objectives do not have this fault.
      type: float
      sample: 5.0
    ok:
      description: Whether the service was measured, had no problems before the fault, and kept RV(rows[].bound).
      type: bool
      sample: true
    wrong:
      description: Why RV(rows[].ok) is false; otherwise empty.
      type: str
      sample: ''
    note:
      description: Why this fault is known to exceed its budget; otherwise empty.
      type: str
      sample: ''
steps:
  description: Who reacted when, for each run.
  returned: always
  type: list
  elements: dict
  contains:
    detection:
      description: Seconds from the fault until a loadbalancer gave up a server; null if none did before the repair.
      type: float
      sample: 0.6
    takeover:
      description: Seconds from the fault until another node took over an address or the database; null if none did before the repair.
      type: float
      sample: 0.9
    recovery:
      description:
        - Seconds from the fault to the end of the longest time without an answer, of the service where that end was latest.
        - Null if no service missed more than one probe.
      type: float
      sample: 3.9
    text:
      description: The same in words.
      type: str
      sample: "Run 1: a balancer gave up a server after 0.6 s, another node took over after 0.9 s, the last longest gap ended after 3.9 s."
monitoring:
  description:
    - Findings with C(ok) and C(text), and the number of their C(run) if all monitors answered.
    - Those on alerts also have C(alert), and C(after) in seconds after the fault or null.
    - Those on outages have C(service), C(monitor), C(within_interval), and in seconds C(reported) and the range
      C(ledger).
  returned: with O(monitoring)
  type: list
  elements: dict
  sample: [{ok: true, run: 1, alert: AddressMoved, after: 31.0, text: "Run 1: AddressMoved fired within 31 s."}]
arguments:
  description: The options of this call, with which the verdict can be recomputed.
  returned: with O(monitoring)
  type: dict
  sample: {fault: mailserver-cut}
table:
  description: The rows as lines of Markdown.
  returned: always
  type: list
  elements: str
  sample: ["| fault | runs | smtp | ..."]
'''

import json
import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.mail.ha.plugins.module_utils._operations import drill, drill_monitoring


class EvidenceError(Exception):
    """A file of the evidence is missing or damaged; the text says which."""


def read(place):
    """The evidence in a directory.

    :returns: ``(records, writes, report, events)`` as ``drill.judge`` takes them
    :raises EvidenceError: a file is missing or damaged
    """
    return (_read(place, 'ledger.jsonl', _each(json.loads)), _read(place, 'writes', _each(float)),
            _read(place, 'report.json', json.loads), _read(place, 'events.jsonl', _each(json.loads)))


def _read(place, name, parse):
    path = os.path.join(place, name)
    try:
        with open(path, encoding='utf-8') as handle:
            return parse(handle.read())
    except (OSError, ValueError) as error:
        raise EvidenceError(f'{path} cannot be read ({error}), expected what a drill leaves there; run the drill again') from error


def _each(parse):
    """Apply ``parse`` to every line that holds something."""
    return lambda text: [parse(line) for line in text.splitlines() if line.strip()]


def times_of(runs):
    """The runs with nothing but their times and excused addresses.

    :raises ValueError: there is none, or one lacks a time
    """
    names = ('begun', 'mended', 'watched')
    try:
        times = [{name: float(run[name]) for name in names} | ({'excused': run['excused']} if 'excused' in run else {}) for run in runs]
    except (KeyError, TypeError, ValueError):
        times = []
    if not times:
        raise ValueError(f"runs: found {runs}, expected at least one, each with {', '.join(names)} in seconds since the epoch.")
    return times


def seconds_of(closed):
    """Services that have to refuse, with their seconds as floats.

    :raises ValueError: a service that nobody watches, or what is no number of seconds
    """
    try:
        seconds = {service: float(after) for service, after in closed.items()}
    except (TypeError, ValueError):
        seconds = {}
    if len(seconds) < len(closed) or not set(seconds) <= set(drill.SERVICES) or any(not after >= 0 for after in seconds.values()):
        raise ValueError(f"closed: found {closed}, expected seconds, 0 or more, for some of {', '.join(drill.SERVICES)}.")
    return seconds


def main():
    """Read the evidence and judge it."""
    module = AnsibleModule(
        argument_spec={
            'fault': {'type': 'str', 'required': True},
            'failures': {'type': 'list', 'elements': 'dict', 'required': True},
            'directory': {'type': 'path', 'required': True},
            'runs': {'type': 'list', 'elements': 'dict', 'required': True},
            'allowance': {'type': 'float', 'default': 0},
            'sessions_live': {'type': 'bool', 'default': False},
            'closed': {'type': 'dict', 'default': {}},
            'baseline_until': {'type': 'float'},
            'monitoring': {'type': 'dict', 'options': {
                'hold': {'type': 'float', 'required': True},
                'alerts': {'type': 'dict', 'default': {}},
                'may_page': {'type': 'dict', 'default': {}},
                'firewall': {'type': 'bool', 'default': False},
                'impairs_host': {'type': 'bool', 'default': False},
                'isolates': {'type': 'bool', 'default': False},
            }},
        },
        supports_check_mode=True,
    )
    params = module.params
    try:
        runs, closed = times_of(params['runs']), seconds_of(params['closed'])
        records, writes, report, events = read(params['directory'])
        monitors = _read(params['directory'], 'monitoring.json', json.loads) if params['monitoring'] else {}
    except (EvidenceError, ValueError) as error:
        module.fail_json(msg=str(error))
    verdict = drill.judge(params['fault'], params['failures'], records, writes, report, runs, events=events, allowance=params['allowance'],
                          sessions_live=params['sessions_live'], closed=closed, baseline_until=params['baseline_until'])
    if params['monitoring']:
        fault = drill_monitoring.Fault(**params['monitoring'])
        evidence = drill_monitoring.Evidence(monitors, records, report, events)
        findings = drill_monitoring.findings(fault, params['runs'], evidence, params['allowance'])
        arguments = params | {'failures': list(drill.prediction(params['failures'], params['fault']).values())}
        verdict = drill_monitoring.extend(verdict, findings) | {'arguments': arguments}
    module.exit_json(changed=False, table=drill.table([{'fault': params['fault'], 'runs': len(runs), **verdict}]), **verdict)


if __name__ == '__main__':
    main()
