# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Alertmanager's configuration: routes with escalation, the dead man's switch and inhibition."""

from __future__ import annotations

import itertools
from collections.abc import Iterable, Iterator

from ansible_collections.mail.ha.plugins.module_utils._monitoring.alert_names import (
    PAGE_OR_RESOLVED,
    RESOLVED,
    TEST,
    TEST_ALERT,
    receiver_name,
)
from ansible_collections.mail.ha.plugins.plugin_utils._monitoring.alertmanager_receivers import (
    TYPES,
    Config,
    Receiver,
    http_config,
    with_defaults,
)
from ansible_collections.mail.ha.plugins.plugin_utils._monitoring.alertmanager_timers import (
    PAGE_INTERVAL,
    shares_message,
    timers,
)

# All labels that tell one page from another.
PAGE_LABELS = ["alertname", "address", "mountpoint", "node", "remedy", "seat", "service"]
# Source, targets, and labels that must be equal. Without node!="", two alerts that lack the label would count as equal.
_INHIBITIONS: list[tuple[list[str], list[str], list[str]]] = [
    # No pages: while one about the node is open, another monitor still reaches it.
    (
        ['alertname="NodeDown"', 'node!=""'],
        ['alertname!~"NodeDown|NodeInMaintenance|MaintenanceTooLong"', f'severity!~"{PAGE_OR_RESOLVED}"'],
        ["node"],
    ),
    (
        ['alertname="NodeInMaintenance"', 'node!=""'],
        ['alertname!~"NodeInMaintenance|MaintenanceTooLong|RemedyExhausted|NodeDrainedByRemedy"'],
        ["node"],
    ),
    (['alertname="ServiceDown"', 'service="imap"', 'severity="page"'], ['alertname="SeatDown"'], []),
    # The page has returned, or is open on another monitor. A message with both would make its next end no news.
    (['severity="page"'], [f'severity="{RESOLVED}"'], PAGE_LABELS),
    (['alertname="PagesUndeliverable"'], ['severity="heartbeat"'], []),
]


def alertmanager_config(
    receivers: Iterable[Receiver] | None, heartbeat_url: str | None = "", status_url: str = ""
) -> Config:
    """The content of alertmanager.yml, with secrets, for receivers that the inventory check has accepted."""
    branches = [branch for receiver in receivers or [] for branch in _branches(with_defaults(receiver), status_url)]
    if heartbeat_url:
        branches.append(_heartbeat(heartbeat_url))
    return {
        "route": {
            "receiver": "none",
            # By default a group for each alert: one that joined an older group would skip the escalation delays.
            "group_by": ["..."],
            "group_interval": "30s",
            "routes": [{"receiver": target["name"], **route, "continue": True} for route, target in branches],
        },
        "receivers": [{"name": "none"}, *(target for _route, target in branches)],
        "inhibit_rules": [
            {"source_matchers": source, "target_matchers": targets, "equal": equal}
            for source, targets, equal in _INHIBITIONS
        ],
    }


def _branches(receiver: Receiver, status_url: str) -> Iterator[tuple[Config, Config]]:
    """A route and its target for each level, and for test pages, whose deliveries are thus counted separately."""
    kind, is_email = TYPES[receiver["type"]], receiver["type"] == "email"

    def target(part: Receiver, suffix: str, level: str) -> Config:
        # PagerDuty keeps an incident open until it hears of its end, even for a note.
        resolved = suffix != TEST and (level != "note" or receiver["type"] == "pagerduty")
        resolved = resolved and not shares_message(receiver, level)
        return {
            "name": receiver_name(part["name"], suffix),
            kind.section: [{**kind.build(part, level, status_url), "send_resolved": resolved}],
        }

    for part, level in itertools.product(_by_address(receiver) if is_email else [receiver], receiver["levels"]):
        timing = timers(receiver, level)
        severity = f'severity=~"{PAGE_OR_RESOLVED}"' if shares_message(receiver, level) else f'severity="{level}"'
        matchers = [severity, f'alertname!="{TEST_ALERT}"']
        if is_email and level == "ticket":
            # The rule ignores this target. A rejected address would otherwise keep the alert, and its retries, going.
            yield {"matchers": ['alertname="NotificationsFailing"'], **timing}, target(part, "failures", level)
            matchers.append('alertname!="NotificationsFailing"')
        yield {"matchers": matchers, **timing}, target(part, level, level)
    matchers = [f'alertname="{TEST_ALERT}"', f'receiver="{receiver["name"]}"']
    yield {"matchers": matchers, "group_wait": "0s", **PAGE_INTERVAL}, target(receiver, TEST, "page")


def _by_address(receiver: Receiver) -> list[Receiver]:
    """Within one of Alertmanager's receivers, a rejected or stalled address would block the others."""
    return [{**receiver, "name": f"{receiver['name']}/{to}", "to": [to]} for to in dict.fromkeys(receiver["to"])]


def _heartbeat(url: str) -> tuple[Config, Config]:
    # Repeats are due only at a group_interval, so this is once a minute. A "resolved" would count as a sign of life.
    route = {"matchers": ['severity="heartbeat"'], "group_wait": "0s", "repeat_interval": "40s"}
    webhook = {"url": url, "send_resolved": False, "http_config": http_config({})}
    return route, {"name": "heartbeat", "webhook_configs": [webhook]}
