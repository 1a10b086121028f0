#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check that one node carries messages and logins."""

from __future__ import annotations

DOCUMENTATION = r"""
module: mail_path_check
short_description: Check that one node carries messages and logins
version_added: 1.4.0
description:
  - Runs all probes at once, and repeats each until it passes or the time is up. A failed probe does not fail the task.
  - A probe that sends a message also reads it by IMAP, and deletes it.
notes:
  - Internal. The filter P(mail.ha.rollout_probes#filter) makes the probes.
options:
  probes:
    description:
      - Each has C(name), C(address), C(port) and C(protocol), which is C(smtp), C(submission), C(imap), C(pop3),
        C(sieve) or C(tcp). The last one passes also if the connection is refused.
      - The others have C(account), and C(tls), which is C(implicit) or C(starttls).
      - C(client) and C(public_port) are for a PROXY header. With C(local), a VIP is reached on this host, whichever holds it.
      - One that sends has C(imap), with these keys for reading. With C(foreign), its sender is of another domain.
    type: list
    elements: dict
    required: true
  password:
    description: The password of the accounts.
    type: str
    required: true
  server_name:
    description: The name that certificates must be valid for.
    type: str
    required: true
  ca_file:
    description: A CA that is trusted beside those of the system.
    type: path
    default: /etc/ha-mail/tls/ca.crt
  certificates:
    description: Further trusted certificates in PEM form. They need not be roots.
    type: str
    default: ''
  timeout:
    description: Seconds for all probes.
    type: float
    default: 15
  retry_seconds:
    description: For how long a probe is repeated after its first error, within O(timeout).
    type: float
    default: 8
author: ["ha-mail authors (@ha-mail)"]
extends_documentation_fragment:
  - mail.ha.attributes.check_mode
attributes:
  check_mode:
    details: The module is skipped in check mode.
"""

EXAMPLES = r"""
- name: Log in at a mail server, as its load balancer would
  mail.ha.mail_path_check:
    probes:
      - {name: login, protocol: imap, address: 192.0.2.21, port: 10993, tls: implicit, client: 192.0.2.11,
         public_port: 993, account: seat01@probe.nodes.example.org}
    password: "{{ password }}"
    server_name: mail.example.org
"""

RETURN = r"""
errors:
  description: The error of each probe by name, which is empty if it has passed.
  returned: success
  type: dict
  sample: {message through smtp: 554 5.7.1 Access denied, login to imaps: ''}
scores:
  description: The spam score of each message that the filter has scored, by the name of its probe.
  returned: success
  type: dict
  sample: {message from outside through smtp: 8.3}
seconds:
  description: How long the slowest probe took.
  returned: success
  type: float
  sample: 2.4
"""

import ssl
import time

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.mail.ha.plugins.module_utils._health import mail_clients, mail_path


def main() -> None:
    """Run the module."""
    module = AnsibleModule(
        argument_spec={
            'probes': {'type': 'list', 'elements': 'dict', 'required': True},
            'password': {'type': 'str', 'required': True, 'no_log': True},
            'server_name': {'type': 'str', 'required': True},
            'ca_file': {'type': 'path', 'default': '/etc/ha-mail/tls/ca.crt'},
            'certificates': {'type': 'str', 'default': ''},
            'timeout': {'type': 'float', 'default': 15},
            'retry_seconds': {'type': 'float', 'default': 8},
        },
        supports_check_mode=True,
    )
    if module.check_mode:
        module.exit_json(skipped=True, errors={}, seconds=0)
    params = module.params
    try:
        context = mail_clients.tls_context(params['ca_file'])
        context.load_default_certs()
        if params['certificates']:
            context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
            context.load_verify_locations(cadata=params['certificates'])
    except OSError as error:
        module.exit_json(
            errors={probe['name']: f'cannot load the CAs: {error}' for probe in params['probes']}, seconds=0
        )
    start = time.monotonic()
    deadline = start + params['timeout']
    check = mail_path.Check(params['server_name'], params['password'], context, deadline, params['retry_seconds'])
    module.exit_json(
        errors=check.run(params['probes']), scores=check.scores, seconds=round(time.monotonic() - start, 1)
    )


if __name__ == '__main__':
    main()
