#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What one node recorded during an incident."""

from __future__ import annotations

DOCUMENTATION = r'''
---
module: incident_evidence_info
short_description: Read what a node recorded during an incident
version_added: 1.1.0
description:
  - Reads failovers, restarts and warnings from the systemd journal, and optionally remedies, alerts and availability.
  - A source that cannot be read is named in RV(problems), and the others are still returned.
options:
  since:
    description: Start of the period, in seconds since the epoch.
    type: int
    required: true
  until:
    description: End of the period, in seconds since the epoch.
    type: int
    required: true
  remedies_file:
    description: The log of remedies. Not read unless given.
    type: path
  prober:
    description: The prober's program. Not run unless given.
    type: path
  prometheus_url:
    description: Base URL of this node's Prometheus. Not queried unless given.
    type: str
  password_file:
    description: File with the password of Prometheus's user C(admin).
    type: path
    default: /etc/ha-mail/monitoring/password
  ca_file:
    description: The CA that signed Prometheus's certificate.
    type: path
    default: /etc/ha-mail/tls/ca.crt
  timeout:
    description: Seconds for each query.
    type: float
    default: 60
author:
  - ha-mail (@ha-mail)
attributes:
  platform:
    details: Debian 13.
extends_documentation_fragment:
  - mail.ha.attributes.read_only
  - mail.ha.attributes.posix
'''

EXAMPLES = r'''
- name: Read one hour of the journal
  mail.ha.incident_evidence_info:
    since: 1798480800
    until: 1798484400
  register: evidence
'''

RETURN = r'''
events:
  description: Events with their first and last time in seconds since the epoch. The caller fills in C(node).
  returned: always
  type: list
  elements: dict
  sample: [{time: 1798482200.5, last: 1798482200.5, count: 1, kind: failover, node: '', text: seat01 MASTER}]
alerts:
  description: When each alert fired, in seconds since the epoch, and the resolution in seconds.
  returned: if Prometheus answered
  type: dict
  sample: {step: 10, series: {NodeDown (ticket) node=mail1: [[1798482230, 1798482400]]}}
availability:
  description: The prober's seconds for each service.
  returned: if the prober answered
  type: dict
  sample: {imap: {good_seconds: 3596, bad_seconds: 4, unknown_seconds: 0}}
problems:
  description: One sentence for each thing that is missing.
  returned: always
  type: list
  elements: str
  sample: []
'''

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.mail.ha.plugins.module_utils._incident.evidence import Evidence


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            'since': {'type': 'int', 'required': True},
            'until': {'type': 'int', 'required': True},
            'remedies_file': {'type': 'path'},
            'prober': {'type': 'path'},
            'prometheus_url': {'type': 'str'},
            'password_file': {'type': 'path', 'default': '/etc/ha-mail/monitoring/password', 'no_log': False},
            'ca_file': {'type': 'path', 'default': '/etc/ha-mail/tls/ca.crt'},
            'timeout': {'type': 'float', 'default': 60},
        },
        supports_check_mode=True,
    )
    options = module.params
    evidence = Evidence(options['since'], options['until'], options['timeout'])
    evidence.read_journal()
    if options['remedies_file']:
        evidence.read_remedies(options['remedies_file'])
    if options['prober']:
        evidence.read_prober(options['prober'])
    if options['prometheus_url']:
        evidence.read_alerts(options['prometheus_url'], options['password_file'], options['ca_file'])
    module.exit_json(changed=False, **evidence.result())


if __name__ == '__main__':
    main()
