#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read and judge the certificates that servers really present."""

from __future__ import annotations

DOCUMENTATION = r"""
module: certificate_served_info
short_description: Check the certificates that servers really present
version_added: 0.1.0
description:
  - Connects to each endpoint, reads the certificate served there, and checks its names,
    the days until it expires, and who signed it.
  - This also finds a daemon that was not reloaded after a renewal.
author: ["ha-mail authors (@ha-mail)"]
extends_documentation_fragment:
  - mail.ha.attributes.check_mode
attributes:
  check_mode:
    details: Reads only, so check mode makes no difference.
requirements: ["cryptography (Python library) on the host that runs the module"]
options:
  endpoints:
    description: Servers to check.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Name of the endpoint in the results.
        type: str
        required: true
      address:
        description: IPv4 or IPv6 address or host name.
        type: str
        required: true
      port:
        description: TCP port.
        type: int
        required: true
      starttls:
        description: Protocol in which TLS is requested (STARTTLS); V(none) begins with TLS.
        type: str
        choices: [none, smtp, lmtp, imap, pop3, sieve, postgresql]
        default: none
      proxy:
        description: Whether to send a PROXY protocol v2 header first, as the loadbalancers do.
        type: bool
        default: false
      server_name:
        description: DNS name or IP address that the certificate must be valid for.
        type: str
        required: true
  ca_file:
    description: PEM file of the authority that must have signed the certificates. Without it the signature is not checked.
    type: path
  min_days:
    description: A certificate must be valid for at least this number of days.
    type: int
    default: 14
  files:
    description: Certificate files to warn about when they expire soon. A warning is not a problem.
    type: list
    elements: dict
    default: []
    suboptions:
      path:
        description: PEM file on the host that runs the module.
        type: path
        required: true
      warn_days:
        description: Warn with fewer days left than this, but not before the last part of the certificate's lifetime.
        type: int
        required: true
      warn_divisor:
        description: That last part is the lifetime divided by this number.
        type: int
        default: 3
      optional:
        description: Whether the file may be missing.
        type: bool
        default: false
        version_added: 1.4.0
      remedy:
        description: A sentence that says how to renew it.
        type: str
        required: true
  timeout:
    description: Time limit of each network operation in seconds.
    type: float
    default: 5
"""

EXAMPLES = r"""
- name: Read what IMAP serves on a seat
  mail.ha.certificate_served_info:
    ca_file: /etc/ha-mail/tls/ca.crt
    endpoints:
      - {name: imaps on seat01, address: 192.0.2.201, port: 993, server_name: seat01.nodes.example.org}
  register: served
  failed_when: served.problems | length > 0
"""

RETURN = r"""
certificates:
  description: One entry per endpoint.
  returned: always
  type: list
  elements: dict
  sample:
    - name: imaps on seat01
      port: 993
      fingerprint: 1f0e...
      names: [seat01.nodes.example.org, 192.0.2.201]
      not_after: "2027-12-01T00:00:00+00:00"
      days_left: 396
      tls: TLSv1.3
      error: ""
expiring:
  description: One sentence for each of O(files) that expires soon or cannot be read.
  returned: always
  type: list
  elements: str
  sample: ["/etc/ha-mail/tls/node.crt expires on 2027-12-01. Run upgrade.yml to renew it."]
problems:
  description: One sentence for each problem, with what was found, what was expected and what to do; empty without any.
  returned: always
  type: list
  elements: str
  sample: ["imaps on seat01 (192.0.2.201 port 993): 3 days left, expected 14 or more. Run mail.ha.site to renew."]
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.mail.ha.plugins.module_utils._health.checks import certificates, end


def main():
    """Entry point."""
    module = AnsibleModule(argument_spec=certificates.ARGUMENTS, supports_check_mode=True)
    end(module, certificates)


if __name__ == '__main__':
    main()
