# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""When Alertmanager sends, repeats and retries. docs/alerts.md compares that with the receivers' limits.

Alertmanager has no rate limit and ignores Retry-After. It tries a refused group of alerts again at each group_interval,
so only the number of groups and that interval bound its requests. Neither delays the first notification of a group.
"""

from __future__ import annotations

from ansible_collections.mail.ha.plugins.plugin_utils._monitoring.alertmanager_receivers import Config, Receiver

# Tickets and notes wait long enough for an alert that inhibits them.
_WAIT_SECONDS = {"page": 2, "ticket": 30, "note": 30}
# For 15 minutes Prometheus resends an alert that has ended, which keeps its group alive. If it fires again, it waits
# for group_interval and not for group_wait. This also cuts the timeout of a delivery to its minimum of 10 s.
PAGE_INTERVAL = {"group_interval": "2s"}
# Alertmanager does not record the end of a silenced or inhibited alert, and takes its return for a repeat. So this is
# also how long the return of an outage can go unreported.
_REPEAT = {"page": "10m", "ticket": "24h", "note": "96h"}

# One message for all open pages: 144 repeats a day. Refused, it makes 24 requests a minute, and 20 from the second
# monitor, which waits 3 s for the first. Behind one NAT address they stay below ntfy.sh's 45.
# All alerts have the same site, or none. An empty group_by would inherit the default.
_ALL_PAGES_TOGETHER: Config = {"group_by": ["site"], "group_interval": "2500ms"}
# At PagerDuty each page needs its own incident, or it would join one that is acknowledged, and an incident is a group.
# No timer keeps refused groups within its limit: after a 429, Alertmanager's backoff starts at 0.5 s, and starts again
# after the group_interval or 10 s, whichever is longer. Up to 10 s the rate is thus the same, and beyond it a returning
# outage is late. Five pages on two monitors would need a minute.
_PAGES: dict[str, Config] = {"ntfy": _ALL_PAGES_TOGETHER, "slack": _ALL_PAGES_TOGETHER, "pagerduty": PAGE_INTERVAL}
# A page that joined an older group would skip its delay, so these stay apart and are sent less often.
# The rule PagesUndeliverable has to look back further than the longest repeat.
_ESCALATED_PAGES = {
    "ntfy": {"group_interval": "30s", "repeat_interval": "1h"},
    "slack": {"group_interval": "30s"},
}
_HOSTED_TICKETS = {"group_interval": "5m"}


def shares_message(receiver: Receiver, level: str) -> bool:
    """Whether all alerts of this level are one group, which then gets the ends of pages as the alert PageEnded.

    Alertmanager's own notification of ends does not work for such a group. It remembers only the ends in the last
    message, and Prometheus resends each end on its own schedule, so with two of them every resend is news. Nor can ends
    be left out or take another route: only a message makes Alertmanager forget a page, and so notice its return.
    """
    return "group_by" in timers(receiver, level)


def timers(receiver: Receiver, level: str) -> Config:
    """The timers and the grouping of the route for one level, for a receiver with its defaults."""
    delay_seconds = round(receiver["after_minutes"] * 60)
    route = {"group_wait": f"{max(_WAIT_SECONDS[level], delay_seconds)}s", "repeat_interval": _REPEAT[level]}
    if level == "page":
        return {**route, **(_ESCALATED_PAGES if delay_seconds else _PAGES).get(receiver["type"], PAGE_INTERVAL)}
    return {**route, **(_HOSTED_TICKETS if receiver["type"] in _PAGES else {})}
