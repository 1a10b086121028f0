"""The decisions of the site protocol. Pure functions; `Status` is what status.py collects on one node."""

from __future__ import annotations

import dataclasses
import time
from collections.abc import Iterable, Mapping
from typing import Any

from ha_mail.site import Mode
from ha_mail.sites import beats, coverage
from ha_mail.sites.record import Joined, Phase, Record, Step, newest
from ha_mail.sites.settings import Settings, Site

Status = dict[str, Any]
Statuses = Mapping[str, Status]  # of the nodes that answer
# A standby that returns to a site which has been silent for longer may have been given up, or forced aside.
MAX_SILENCE_SECONDS = 600
# One round of a daemon whose requests time out takes less.
MIN_GAP_SECONDS = 6.0


def next_epoch(settings: Settings, site: str, above: int) -> int:
    """The next epoch in which a site may be active. The first site by name has the odd ones, so none is shared."""
    parity = int(site == min(settings.own.name, settings.other.name))
    return above + 1 + (above + 1 + parity) % 2


def forced_epoch(settings: Settings, site: str, above: int) -> int:
    """The same, and above the epoch that the other site may have taken unseen."""
    other = settings.opposite(settings.site(site)).name
    return next_epoch(settings, site, next_epoch(settings, other, above))


def latest(settings: Settings, *records: Record | None) -> Record | None:
    """The record that holds. The previous release could force both sites into one epoch; the first by name wins it."""
    record = newest(*records)
    if record and any(one and one.order == record.order and one.site != record.site for one in records):
        winner = min(settings.own.name, settings.other.name)
        return Record(next_epoch(settings, winner, record.epoch), winner, record.phase, planned=False)
    return record


def cancelled(settings: Settings, closing: Record, follows: bool) -> Record:
    """The record after a cancelled switch.

    :param follows: the site's database is still a standby cluster, because the switch interrupted its promotion
    """
    phase = Phase.PROMOTING if follows else Phase.ACTIVE
    return dataclasses.replace(closing, epoch=next_epoch(settings, closing.site, closing.epoch), phase=phase)


def mode(site: str, record: Record | None, joined: Joined | None, closed_epoch: int, permitted: bool) -> Mode:
    """Of a node.

    :param closed_epoch: the highest that a switch has closed on this node
    :param permitted: it has a valid beat, or without a witness has confirmed the epoch
    """
    if not record or (record.alone and record.site != site):
        return Mode.CLOSED
    if record.site != site:
        if joined and joined.step is Step.FOLLOWING:
            return Mode.PASSIVE
        return Mode.FORMER if record.planned else Mode.CLOSED
    if record.phase is Phase.PROMOTING:
        return Mode.PROMOTING
    if record.phase is Phase.CLOSING or closed_epoch >= record.epoch:
        return Mode.CLOSING
    return Mode.ACTIVE if permitted else Mode.CLOSED


def confirms(record: Record, other_record: Record | None, neighbours: Iterable[Status]) -> bool:
    """Without a witness: whether a node that has booted may trust its site's record, which names the site as active."""
    if not record.standby:
        return True
    if any(one["mode"] == Mode.ACTIVE and one["epoch"] == record.epoch and one["quorum"] is None for one in neighbours):
        return True
    if not other_record or other_record.epoch > record.epoch:
        return False
    return other_record.epoch < record.epoch or (
        other_record.site == record.site and other_record.phase is Phase.ACTIVE
    )


def of_site(site: Site, statuses: Statuses) -> list[Status]:
    """The statuses of a site's nodes."""
    return [statuses[name] for name in site.nodes if name in statuses]


def silent(site: Site, statuses: Statuses) -> list[str]:
    """The nodes of a site that do not answer."""
    return [name for name in site.nodes if name not in statuses]


def active(site: Site, statuses: Statuses) -> list[str]:
    """The nodes of a site that are open."""
    return [name for name in site.nodes if statuses.get(name, {}).get("mode") == Mode.ACTIVE]


def disagreement(settings: Settings, statuses: Statuses) -> str:
    """Why a switch or a rejoin must be refused: a standby with a witness would depose a site that sends no beats."""
    mixed = [name for name, one in statuses.items() if (one["quorum"] is not None) != bool(settings.witness)]
    if not mixed:
        return ""
    return (
        f"{', '.join(mixed)} and {settings.node} disagree on mail_witness, expected the same at both sites. Set or "
        "remove it in both inventories, and run mail.ha.site with each. Nothing was changed."
    )


def writable(site: Site, node: str, statuses: Statuses, has_leader: bool) -> list[str]:
    """For a mail server's beat: the sources that may be writable now. In doubt a source is.

    :param has_leader: the site's etcd names a leader of the database
    """
    seats = statuses.get(node, {}).get("mail", {}).get("seats")
    sources = [seat for seat in site.seats if seats is None or seats.get(seat, {}).get("serving")]
    leads = has_leader or any(one["directory"].get("primary") for one in of_site(site, statuses))
    return [*sources, beats.DIRECTORY] if leads else sources


def directory_until(passive: Site, source: Site, statuses: Statuses) -> float | None:
    """The time, on the source's clock, up to which a site has its directory; None if no database has a copy of it."""
    copies = [one["directory"] for one in of_site(passive, statuses)]
    return max((one["written_at"] for one in copies if one.get("written_by") == source.name), default=None)


def unready(passive: Site, source: Site, statuses: Statuses) -> list[str]:
    """Why a site cannot succeed the other one at all."""
    if not of_site(passive, statuses):
        return [f"no node of {passive.name} answers"]
    reasons = []
    if not any(one["mode"] == Mode.PASSIVE for one in of_site(passive, statuses)):
        reasons.append(f"{passive.name} does not follow {source.name}")
    if directory_until(passive, source, statuses) is None:
        reasons.append(f"no database of {passive.name} has a copy of the directory")
    if empty := [seat for seat, until in coverage.mailboxes_until(passive, statuses).items() if until is None]:
        reasons.append(f"no mail server of {passive.name} that answers has a complete copy of {', '.join(empty)}")
    return reasons


def behind(passive: Site, source: Site, statuses: Statuses, needed: Mapping[str, float]) -> list[str]:
    """The copies of a ready site that lack changes.

    :param needed: for the directory and each seat, a time on the source's clock
    """
    copies = {beats.DIRECTORY: directory_until(passive, source, statuses)} | coverage.mailboxes_until(passive, statuses)
    latest_needed = max(needed.values())
    return [name for name, until in copies.items() if (until or 0) < needed.get(name, latest_needed)]


def uncopied(old: Site, new: Site, statuses: Statuses) -> list[str]:
    """The mailboxes that cannot be copied to a site, as far as either site knows."""
    links = [link for one in of_site(old, statuses) for link in one["mail"].get("far", {}).values()]
    return sorted({name for link in links for name in link["bad"]} | coverage.stale_mailboxes(new, statuses).keys())


def undrained(old: Site, new: Site, statuses: Statuses, given_up: Iterable[str] = ()) -> list[str]:
    """What a closing site has not yet sent, apart from some mailboxes."""
    mail = [one["mail"] for one in of_site(old, statuses)]
    flushed = {seat for one in mail for seat in one.get("flushed", ())}
    flushed |= {seat for one in mail for seat, left in one.get("flushed_except", {}).items() if {*left} <= {*given_up}}
    reasons = [f"the mailboxes of {seat}" for seat in old.seats if seat not in flushed]
    primaries = [one["directory"] for one in of_site(old, statuses) if one["directory"].get("primary")]
    blocked_at = max((one.get("blocked_at") or float("inf") for one in primaries), default=float("inf"))
    return reasons + (["the directory"] if (directory_until(new, old, statuses) or 0) < blocked_at else [])


def unserved(site: Site, statuses: Statuses) -> list[str]:
    """The seats for which no open node of a site admits sessions."""
    mail = [one["mail"] for one in of_site(site, statuses) if one["mode"] == Mode.ACTIVE]
    served = {
        seat
        for one in mail
        if one.get("seats_at") in (site.name, "")
        for seat, state in one.get("seats", {}).items()
        if state["serving"]
    }
    return [seat for seat in site.seats if seat not in served]


def losses(new: Site, old: Site, statuses: Statuses, now: float, standby: bool = True) -> list[str]:
    """What users would miss after a switch without the old site, for people.

    :param standby: the new site is that of the old one. Otherwise the age of a copy does not say what it lacks
    """

    def moment(at: float | None) -> str:
        return f"{time.strftime('%F %T %Z', time.localtime(at))} ({now - at:.0f} s ago)" if at else "an unknown time"

    salvage = f"If the disks of {old.name} return, the rejoin salvages its mail and lists its account changes."
    if not standby:
        return [
            f"{new.name} is not the standby. Mail, drafts, flags, folders, deletions and account changes may be "
            f"missing for the whole time in which {old.name} has served without a standby.",
            salvage,
        ]
    mail = {server: until or 0 for server, until in coverage.mail_until(new, old, statuses).items()}
    oldest = min(mail.values(), default=0)
    lines = [
        f"Mail that {old.name} accepted until {moment(oldest)} is delivered here. Later mail may be missing."
        if oldest
        else f"It is not known how much of the mail that {old.name} accepted is here. Any may be missing."
    ]
    lines += [f"  Of {server}, it is here until {moment(at)}." for server, at in mail.items() if at > oldest + 60]
    mailboxes = min((until or 0 for until in coverage.mailboxes_until(new, statuses).values()), default=0)
    stale = coverage.stale_mailboxes(new, statuses)
    return [
        *lines,
        f"Drafts, flags, folders and deletions after {moment(mailboxes)} are missing.",
        *(
            f"  If {server} was only cut off and went on serving, so are its changes after {moment(at)}."
            for server, at in coverage.silent_since(new, old, statuses).items()
        ),
        *(
            f"The mailbox {name} cannot be copied: its mail and changes after {moment(stale.get(name))} may be missing."
            for name in uncopied(old, new, statuses)
        ),
        f"Account changes after {moment(directory_until(new, old, statuses))} are missing.",
        salvage,
    ]


class Takeover:
    """With a witness: the passive site's timer. It runs from the arrival of the last change of a beat or the record."""

    def __init__(self, wait_seconds: float) -> None:
        self._wait_seconds, self._since, self._read_at = wait_seconds, 0.0, 0.0
        self._revisions: Mapping[str, int] | None = None

    def is_due(self, revisions: Mapping[str, int], now: float) -> bool:
        """:param now: a monotonic time after the answer with these revisions arrived"""
        # While this node could not read, the quorum may have been lost, and then no node could beat.
        has_gap = now - self._read_at > max(MIN_GAP_SECONDS, self._wait_seconds / 3)
        if revisions != self._revisions or has_gap:
            self._revisions, self._since = revisions, now
        self._read_at = now
        return now - self._since >= self._wait_seconds
