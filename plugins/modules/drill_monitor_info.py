#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What one monitor recorded during a drill."""

from __future__ import annotations

DOCUMENTATION = r"""
---
module: drill_monitor_info
short_description: Read the alerts and outages that a monitor recorded during a drill
version_added: 1.1.0
description:
  - Waits until the last alert is due and the prober has saved its history, then reads both.
  - Fails if Prometheus or the prober gives no current answer.
options:
  runs:
    description: All runs in order, as for M(mail.ha.drill_verdict_info).
    type: list
    elements: dict
    required: true
  address:
    description: The address of this monitor's Prometheus.
    type: str
    required: true
  port:
    description: Its port.
    type: int
    default: 9090
  timeout:
    description: Seconds for which to retry, because the monitor may just have booted.
    type: float
    default: 90
author:
  - ha-mail (@ha-mail)
attributes:
  platform:
    details: Debian 13.
extends_documentation_fragment:
  - mail.ha.attributes.read_only
  - mail.ha.attributes.posix
"""

EXAMPLES = r"""
- name: Read what this monitor saw
  mail.ha.drill_monitor_info:
    runs: [{begun: 1767268800.5, mended: 1767268840.0, watched: 1767268885.9}]
    address: 192.0.2.31
  register: seen
"""

RETURN = r"""
alerts:
  description: When each alert fired, as from M(mail.ha.incident_evidence_info).
  returned: success
  type: dict
  sample: {step: 10, series: {NodeUnreachable (note) node=mail1: [[1767268820, 1767268900]]}}
prober:
  description: For each probed service, the interval and timeout in seconds, and the spans of good and bad time.
  returned: success
  type: dict
  sample: {imap: {interval: 15, timeout: 5, spans: [[1767260000.0, 1767268900.0, good, '']]}}
pinged:
  description: The firewalls that this monitor pings.
  returned: success
  type: list
  elements: str
  sample: [fw1, fw2]
"""

import json
import pathlib
import time
import typing as t

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.mail.ha.plugins.module_utils._health import asking
from ansible_collections.mail.ha.plugins.module_utils._incident.evidence import Evidence
from ansible_collections.mail.ha.plugins.module_utils._operations.drill import PROBED
from ansible_collections.mail.ha.plugins.module_utils._operations.drill_alerts import DELAY_SECONDS

CONFIG = pathlib.Path("/etc/ha-mail")
PROBER = "/usr/local/lib/ha-mail/prober"
QUERY_SECONDS = 30
RETRY_SECONDS = 5
# Shows which alerts were open before the first fault.
LEAD_SECONDS = 30


def read_prober(since: int, watched: float) -> dict[str, t.Any]:
    """Raises NoAnswer while the history ends before ``watched``."""
    settings = json.loads((CONFIG / "prober.json").read_bytes())
    history = asking.ask_json(asking.run, [PROBER, "export"], QUERY_SECONDS)
    report = asking.ask_json(asking.run, [PROBER, "report", "--since", str(since)], QUERY_SECONDS)
    found = {}
    for service in sorted(report["services"].keys() & set(PROBED)):
        spans = [span for span in history.get(service, []) if span[1] > since]
        if not spans or spans[-1][1] < watched:
            raise asking.NoAnswer(f'the history of {service} ends too early. See "journalctl -u ha-mail-prober".')
        found[service] = {
            "interval": report["intervals"]["seat" if service == "imap" else "address"],
            "timeout": settings["timeout"] + (settings["greeting_wait"] if service == "smtp" else 0),
            "spans": spans,
        }
    return found


def read(options: dict[str, t.Any]) -> dict[str, t.Any]:
    """One attempt; see RETURN."""
    since = int(float(options["runs"][0]["begun"])) - LEAD_SECONDS
    prober = read_prober(since, float(options["runs"][-1]["watched"]))
    host = f"[{options['address']}]" if ":" in options["address"] else options["address"]
    evidence = Evidence(since, int(time.time()), QUERY_SECONDS)
    evidence.read_alerts(f"https://{host}:{options['port']}", f"{CONFIG}/monitoring/password", f"{CONFIG}/tls/ca.crt")
    result = evidence.result()
    if result["problems"]:
        raise asking.NoAnswer(" ".join(result["problems"]))
    firewalls = json.loads((CONFIG / "monitoring/verdict.json").read_bytes()).get("firewalls", {})
    return {"alerts": result["alerts"], "prober": prober, "pinged": sorted(filter(firewalls.get, firewalls))}


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "runs": {"type": "list", "elements": "dict", "required": True},
            "address": {"type": "str", "required": True},
            "port": {"type": "int", "default": 9090},
            "timeout": {"type": "float", "default": 90},
        },
        supports_check_mode=True,
    )
    due = float(module.params["runs"][-1]["mended"]) + DELAY_SECONDS
    time.sleep(min(max(0, due - time.time()), DELAY_SECONDS))
    deadline = time.monotonic() + module.params["timeout"]
    while True:
        try:
            module.exit_json(changed=False, **read(module.params))
        except OSError as error:
            module.fail_json(msg=f'found "{error}", expected an installed monitor. Run mail.ha.site.')
        except asking.NoAnswer as error:
            if time.monotonic() >= deadline:
                module.fail_json(msg=str(error))
        time.sleep(RETRY_SECONDS)


if __name__ == "__main__":
    main()
