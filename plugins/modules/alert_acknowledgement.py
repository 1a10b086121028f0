#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Acknowledge open alerts."""

from __future__ import annotations

DOCUMENTATION = r"""
module: alert_acknowledgement
short_description: Stop the escalation of open alerts for some time
version_added: 1.0.0
description:
  - Silences each selected alert by all its labels, replacing earlier acknowledgements of it.
  - Inhibited alerts and the heartbeat are never selected.
options:
  alert:
    description: Name of the alert. If empty, all pages.
    type: str
    default: ''
  node:
    description: Select only alerts about this node.
    type: str
    default: ''
  minutes:
    description: Minutes until the silences expire, at most 10080. V(0) withdraws the acknowledgements.
    type: int
    default: 60
  author:
    description: The person who acknowledges.
    type: str
    required: true
  comment:
    description: A note that is stored with the silences.
    type: str
    default: ''
attributes:
  check_mode:
    details: Reports the alerts, and changes no silence.
  diff_mode:
    details: RV(alerts) lists the changes.
extends_documentation_fragment:
  - mail.ha.alertmanager
  - mail.ha.attributes
author: ha-mail (@ha-mail)
"""

EXAMPLES = r"""
- name: Acknowledge all open pages for an hour
  mail.ha.alert_acknowledgement:
    address: 192.0.2.41
    author: anna
"""

RETURN = r"""
alerts:
  description: The selected alerts. It may be empty, because an alert can be open on another monitor only.
  returned: success
  type: list
  elements: str
  sample: [NodeDown node=mail2]
open:
  description: All alerts that could be acknowledged.
  returned: success
  type: list
  elements: str
  sample: [NodeDown node=mail2]
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.mail.ha.plugins.module_utils._monitoring import alertmanager_api
from ansible_collections.mail.ha.plugins.module_utils._monitoring.acknowledgement import LONGEST_MINUTES, acknowledge


def main() -> None:
    """Run the module."""
    module = AnsibleModule(
        argument_spec={
            **alertmanager_api.ARGUMENTS,
            "alert": {"type": "str", "default": ""},
            "node": {"type": "str", "default": ""},
            "minutes": {"type": "int", "default": 60},
            "author": {"type": "str", "required": True},
            "comment": {"type": "str", "default": ""},
        },
        supports_check_mode=True,
    )
    params = module.params
    if not 0 <= params["minutes"] <= LONGEST_MINUTES:
        module.fail_json(msg=f"minutes: found {params['minutes']}, expected 0 to {LONGEST_MINUTES}; correct it")
    try:
        result = acknowledge(alertmanager_api.Alertmanager(params), params, check_mode=module.check_mode)
    except alertmanager_api.AlertmanagerError as error:
        module.fail_json(msg=str(error))
    else:
        module.exit_json(changed=bool(result["alerts"]), **result)


if __name__ == "__main__":
    main()
