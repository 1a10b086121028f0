#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Send a test page through receivers."""

from __future__ import annotations

DOCUMENTATION = r"""
module: alert_receiver_check
short_description: Send a test page through receivers
version_added: 1.0.0
description:
  - The running Alertmanager sends the page, regardless of levels and escalation delays.
  - Fails unless it counts a successful request on the test route of each receiver.
  - Also fails if no Prometheus sends it the heartbeat within 90 seconds.
  - Alertmanager must run with C(--enable-feature=receiver-name-in-metrics).
options:
  receivers:
    description: Names from C(mail_alert_receivers).
    type: list
    elements: str
    required: true
  monitor:
    description: Name of this monitor, for the page and the report.
    type: str
    required: true
  timeout:
    description: Seconds to wait for the receivers.
    type: int
    default: 60
attributes:
  check_mode:
    details: Checks only that the heartbeat arrives and the receivers are configured.
extends_documentation_fragment:
  - mail.ha.alertmanager
  - mail.ha.attributes
author: ha-mail (@ha-mail)
"""

EXAMPLES = r"""
- name: Page the person on call
  mail.ha.alert_receiver_check:
    address: 192.0.2.41
    monitor: ops1
    receivers: [on-call]
"""

RETURN = r"""
passed:
  description: Whether every receiver passed.
  returned: if Alertmanager answered
  type: bool
  sample: true
lines:
  description: The result for each receiver.
  returned: if Alertmanager answered
  type: list
  elements: str
  sample: ["ops1 -> on-call: accepted the test page"]
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.mail.ha.plugins.module_utils._monitoring import alertmanager_api
from ansible_collections.mail.ha.plugins.module_utils._monitoring.receiver_check import (
    check_receivers,
    wait_for_prometheus,
)


def main() -> None:
    """Run the module."""
    module = AnsibleModule(
        argument_spec={
            **alertmanager_api.ARGUMENTS,
            "receivers": {"type": "list", "elements": "str", "required": True},
            "monitor": {"type": "str", "required": True},
            "timeout": {"type": "int", "default": 60},
        },
        supports_check_mode=True,
    )
    params = module.params
    try:
        server = alertmanager_api.Alertmanager(params)
        wait_for_prometheus(server)
        problems = check_receivers(
            server, params["receivers"], params["monitor"], params["timeout"], check_mode=module.check_mode
        )
    except alertmanager_api.AlertmanagerError as error:
        module.fail_json(msg=str(error))
        return
    success = "configured; check mode sends no page" if module.check_mode else "accepted the test page"
    lines = [
        f"{params['monitor']} -> {name}: " + (f"FAILED: {problem}" if problem else success)
        for name, problem in problems.items()
    ]
    if not problems or any(problems.values()):
        module.fail_json(msg="\n".join(lines) or "Found no receiver, expected one or more.", lines=lines, passed=False)
    module.exit_json(changed=False, lines=lines, passed=True)


if __name__ == "__main__":
    main()
