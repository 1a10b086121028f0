# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Acknowledge open alerts with silences that expire."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._monitoring.alert_names import (
    PAGE_OR_RESOLVED,
    RESOLVED,
    TEST_ALERT,
)
from ansible_collections.mail.ha.plugins.module_utils._monitoring.alertmanager_api import Alertmanager, from_now

Labels = Mapping[str, str]

LONGEST_MINUTES = 7 * 24 * 60
# Tells our silences from those made with amtool, which are left alone.
_MARK = "Acknowledged"
_PAGE_ENDED_SECONDS = 120  # as long as the rule PageEnded fires


def is_selected(labels: Labels, alert: str, node: str) -> bool:
    """Whether an alert is meant. Never the heartbeat: silencing it would set off the dead man's switch."""
    if labels.get("severity") == "heartbeat" or (node and labels.get("node") != node):
        return False
    name = labels.get("alertname", "")
    return name.lower() == alert.lower() if alert else labels.get("severity") == "page" and name != TEST_ALERT


def describe(labels: Labels) -> str:
    """An alert in one line."""
    details = [f"{key}={labels[key]}" for key in sorted(labels.keys() - {"alertname", "severity", "job", "instance"})]
    return " ".join([labels.get("alertname", ""), *details])


def page_ended(labels: Labels) -> dict[str, Any]:
    """The alert that the rule PageEnded sends for the page with these labels."""
    return {
        "labels": {**labels, "severity": RESOLVED, "ended": labels["alertname"]},
        "annotations": {"summary": describe(labels)},
        "startsAt": from_now(0),
        "endsAt": from_now(_PAGE_ENDED_SECONDS),
    }


def acknowledge(server: Alertmanager, params: Mapping[str, Any], *, check_mode: bool) -> dict[str, list[str]]:
    """Create, renew or end silences; parameters and result are those of the module alert_acknowledgement."""
    # An inhibited alert was sent to no one, and must be sent if it outlasts its cause.
    alerts = [alert["labels"] for alert in server.api("GET", "alerts") if not alert["status"]["inhibitedBy"]]
    alerts = [labels for labels in alerts if labels.get("severity") != RESOLVED]
    silences = {
        silence["id"]: _silenced_labels(silence)
        for silence in server.api("GET", "silences")
        if silence["status"]["state"] != "expired" and silence["comment"].partition(":")[0] == _MARK
    }
    candidates = alerts if params["minutes"] else list(silences.values())
    selected = [labels for labels in candidates if is_selected(labels, params["alert"], params["node"])]
    if not check_mode:
        # The new silences come first, so that no notification slips through.
        for labels in selected if params["minutes"] else []:
            server.api("POST", "silences", _silence(labels, params))
        for identifier, labels in silences.items():
            if labels in selected:
                server.api("DELETE", f"silence/{identifier}")
        if not params["minutes"]:
            _report_ended(server, selected)
    return {
        "alerts": sorted(set(map(describe, selected))),
        "open": sorted(describe(labels) for labels in alerts if labels.get("severity") != "heartbeat"),
    }


def _report_ended(server: Alertmanager, withdrawn: list[Labels]) -> None:
    """Resend the end of alerts that ended while silenced, or Alertmanager would drop their return as a duplicate."""
    still_open = [alert["labels"] for alert in server.api("GET", "alerts")]
    now = from_now(0)
    if ended := [labels for labels in withdrawn if labels not in still_open]:
        ends = [{"labels": labels, "startsAt": now, "endsAt": now} for labels in ended]
        server.api(
            "POST", "alerts", ends + [page_ended(labels) for labels in ended if labels.get("severity") == "page"]
        )


def _matcher(name: str, value: str) -> dict[str, Any]:
    """The silence of a page also covers PageEnded, or a flapping page would still ring with each end."""
    if (name, value) == ("severity", "page"):
        return {"name": name, "value": PAGE_OR_RESOLVED, "isRegex": True}
    return {"name": name, "value": value, "isRegex": False}


def _silenced_labels(silence: Mapping[str, Any]) -> Labels:
    labels = {matcher["name"]: matcher["value"] for matcher in silence["matchers"]}
    return {**labels, "severity": "page"} if labels.get("severity") == PAGE_OR_RESOLVED else labels


def _silence(labels: Labels, params: Mapping[str, Any]) -> dict[str, Any]:
    return {
        "matchers": [_matcher(name, value) for name, value in sorted(labels.items())],
        "startsAt": from_now(0),
        "endsAt": from_now(params["minutes"] * 60),
        "createdBy": params["author"],
        "comment": f"{_MARK}: {params['comment']}" if params["comment"] else _MARK,
    }
