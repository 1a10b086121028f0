# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Send a test page through receivers, and find out from Alertmanager's counters which of them accepted it."""

from __future__ import annotations

import re
import time
import uuid
from collections import Counter
from collections.abc import Sequence
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._monitoring.alert_names import TEST, TEST_ALERT, receiver_name
from ansible_collections.mail.ha.plugins.module_utils._monitoring.alertmanager_api import (
    Alertmanager,
    AlertmanagerError,
    from_now,
)

# These count finished requests; alertmanager_notifications_total also counts one that still hangs.
_SAMPLE = re.compile(
    r'^alertmanager_notification_requests_(failed_)?total\{[^}]*receiver_name="([^"]*)"[^}]*\} (\S+)$', re.MULTILINE
)
_POLL_SECONDS = 0.5
# A restarted Alertmanager has no alerts until Prometheus resends them, after a minute and an evaluation interval.
_RESEND_SECONDS = 90
_SEE_LOG = 'see "journalctl -u prometheus-alertmanager"'


def wait_for_prometheus(server: Alertmanager, timeout: float = _RESEND_SECONDS) -> None:
    """Raise AlertmanagerError unless alerts arrive from a Prometheus, which test pages bypass."""
    deadline = time.monotonic() + timeout
    while not any(alert["labels"].get("severity") == "heartbeat" for alert in server.api("GET", "alerts")):
        if time.monotonic() > deadline:
            raise AlertmanagerError(
                "found no Heartbeat alert, expected one from Prometheus, so no real page would be sent; "
                'see "journalctl -u prometheus"'
            )
        time.sleep(_POLL_SECONDS)


def count_requests(metrics: str) -> tuple[Counter[str], Counter[str]]:
    """Successful and failed requests by receiver."""
    accepted: Counter[str] = Counter()
    failed: Counter[str] = Counter()
    for is_failure, name, value in _SAMPLE.findall(metrics):
        (failed if is_failure else accepted)[name] += int(float(value))
    accepted.subtract(failed)
    return accepted, failed


def check_receivers(
    server: Alertmanager, names: Sequence[str], monitor: str, timeout: float, *, check_mode: bool
) -> dict[str, str]:
    """For each receiver its problem, or '' if it accepted the page (in check mode: if it is configured)."""
    targets = {name: receiver_name(name, TEST) for name in names}
    accepted_before, failed_before = count_requests(server.metrics())
    known = [name for name in names if targets[name] in accepted_before]
    result = dict.fromkeys(names, "Alertmanager has no counters for this receiver; run site.yml")
    if check_mode or not known:
        return result | dict.fromkeys(known, "")

    # Unique labels keep the page from being dropped as a duplicate of another run's or another monitor's.
    run = uuid.uuid4().hex[:12]
    pages = [_page(name, monitor, run) for name in known]
    server.api("POST", "alerts", [page | {"endsAt": from_now(timeout + 10)} for page in pages])
    deadline = time.monotonic() + timeout
    seen: set[str] = set()
    while True:
        time.sleep(_POLL_SECONDS)
        accepted, failed = count_requests(server.metrics())
        # A request is counted a moment before its failure is, so a success has to be seen twice.
        previous, seen = seen, set(accepted - accepted_before)
        missing = [name for name in known if targets[name] not in previous & seen]
        if not missing or time.monotonic() > deadline:
            break
    server.api("POST", "alerts", [page | {"endsAt": from_now(0)} for page in pages])

    result |= dict.fromkeys(known, "")
    for name in missing:
        result[name] = (
            f"it refused the page or cannot be reached; {_SEE_LOG}"
            if targets[name] in failed - failed_before
            else f"no confirmation in {timeout:g} s, so it hangs or a silence covers the page; {_SEE_LOG}"
        )
    return result


def _page(name: str, monitor: str, run: str) -> dict[str, Any]:
    return {
        "labels": {"alertname": TEST_ALERT, "severity": "page", "receiver": name, "monitor": monitor, "run": run},
        "annotations": {"summary": f"Test of receiver {name} from {monitor}. No action is needed."},
        "startsAt": from_now(0),
    }
