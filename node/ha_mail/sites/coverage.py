"""What a site really has of the other site's mail. Pure functions of the statuses of the nodes that answer.

Only positive evidence counts. A silent node, or one of a release that does not report, contributes nothing.
The reports are described in ha_mail/postfix/journal/far_ledger.py.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ha_mail.postfix.journal.far_reports import NO_COPY, Report
from ha_mail.sites.settings import Site

Statuses = Mapping[str, dict[str, Any]]
# For clocks that differ, as in the replicator's replay requests.
MARGIN_SECONDS = 10


def _mail(site: Site, statuses: Statuses) -> dict[str, dict[str, Any]]:
    return {name: statuses[name]["mail"] for name in site.nodes if name in statuses}


def current_until(seat: Mapping[str, Any]) -> float:
    """Of one holder's copy: the time before which it has every change, except in its stale mailboxes."""
    return float(max(seat["complete_until"], seat.get("current_until", 0)))


def _best_copies(site: Site, statuses: Statuses) -> dict[str, Mapping[str, Any] | None]:
    held = [mail.get("seats", {}) for mail in _mail(site, statuses).values()]
    return {
        seat: max((one[seat] for one in held if one.get(seat, {}).get("filled")), key=current_until, default=None)
        for seat in site.seats
    }


def mailboxes_until(site: Site, statuses: Statuses) -> dict[str, float | None]:
    """For each seat, the time before which a holder has every change, except in the :func:`stale_mailboxes`.

    None if no holder that answers is filled.
    """
    return {seat: current_until(copy) if copy else None for seat, copy in _best_copies(site, statuses).items()}


def all_mailboxes_until(site: Site, statuses: Statuses) -> float:
    """The same for the oldest seat; 0 if one is unknown."""
    return min((until or 0 for until in mailboxes_until(site, statuses).values()), default=0)


def stale_mailboxes(site: Site, statuses: Statuses) -> dict[str, float | None]:
    """The mailboxes that could not be copied, each with the time before which it is complete; None if unknown.

    Those of every holder count, because it is not known yet which one will serve.
    """
    found: dict[str, float] = {}
    for mail in _mail(site, statuses).values():
        for seat in mail.get("seats", {}).values():
            for mailbox in seat.get("stale", ()) if seat["filled"] else ():
                found[mailbox] = min(seat["complete_until"], found.get(mailbox, seat["complete_until"]))
    return {mailbox: until or None for mailbox, until in sorted(found.items())}


def _delivered_until(mailboxes_at: float, reports: list[Report]) -> float:
    """The time before which mail that left a queue is in mailboxes that have every change until `mailboxes_at`.

    After a failover at the source its own mailboxes lack deliveries, until a refill has repeated them.
    """
    until = mailboxes_at - MARGIN_SECONDS
    refills = [span for report in reports for span in report["refills"]]
    for since, ended_at, _count in sorted(refills, key=lambda span: -span[1]):
        if ended_at > until:
            until = min(until, since)
    return until


def _outstanding(report: Report, holder: str, delivered_until: float) -> list[tuple[float, float]]:
    """``(oldest acceptance, count)`` of the messages for which the mailboxes cannot stand in for a holder's copies."""
    found = [(since, count) for since, until, count in report["left"].get(holder, ()) if until > delivered_until]
    if holder in report["waiting"]:
        oldest, count = report["waiting"][holder]
        found.append((oldest, count))
    return found


def _accepted_until(report: Report, intact_holders: set[str], delivered_until: float) -> float:
    holders = (report["waiting"].keys() | report["left"].keys()) - intact_holders
    times = [since for holder in holders for since, _count in _outstanding(report, holder, delivered_until)]
    return float(min([report["at"], *times]))


def mail_until(new: Site, old: Site, statuses: Statuses) -> dict[str, float | None]:
    """For each mail server of `old`: `new` has every message that it accepted before this time; None if unknown.

    Mail for the :func:`stale_mailboxes` is not covered.
    """
    journals = {name: mail["journal"] for name, mail in _mail(new, statuses).items() if mail.get("journal")}
    delivered_until = _delivered_until(
        all_mailboxes_until(new, statuses),
        [one for journal in journals.values() for one in journal["reports"].values()],
    )
    found: dict[str, float | None] = {}
    for node in old.mailservers:
        reports = {name: journal["reports"][node] for name, journal in journals.items() if node in journal["reports"]}
        times = []
        for report in reports.values():
            # A holder may have deleted copies for space. One with an older report may have been rolled back.
            intact_holders = {
                name
                for name, own in reports.items()
                if journals[name]["kept_since"] <= min(delivered_until, report["at"]) and own["at"] >= report["at"]
            }
            times.append(_accepted_until(report, intact_holders, delivered_until))
        found[node] = max(times, default=0) or None
    return found


def silent_since(new: Site, old: Site, statuses: Statuses) -> dict[str, float]:
    """The mail servers of `old` whose last report is older than a seat's copy at `new`, with the time of that report.

    The last node of a site goes on syncing. Its copies count as current, although a neighbour may only be cut off.
    """
    reports = [mail["journal"]["reports"] for mail in _mail(new, statuses).values() if mail.get("journal")]
    heard = {node: max((one[node]["at"] for one in reports if node in one), default=0) for node in old.mailservers}
    newest_copy = max((until or 0 for until in mailboxes_until(new, statuses).values()), default=0)
    return {node: at for node, at in heard.items() if 0 < at < newest_copy - MARGIN_SECONDS}


def uncopied(report: Report, mailboxes_at: float) -> tuple[int, float | None]:
    """From a node's own report: how many of its messages the other site lacks, and when the oldest was accepted."""
    outstanding = _outstanding(report, NO_COPY, _delivered_until(mailboxes_at, [report]))
    oldest = min((since for since, _count in outstanding), default=None)
    return int(sum(count for _since, count in outstanding)), oldest
