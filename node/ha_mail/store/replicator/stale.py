"""Mailboxes that cannot be copied to the other site, and how current the rest of their seat is there.

A copy's complete_until is frozen while one mailbox is stale, and has to: the refill after a promotion begins at
that time. The decision to take over needs the time of the other mailboxes, and the loss report the names.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from typing import Any

from ha_mail import files
from ha_mail.store.replicator import disk
from ha_mail.store.replicator.election import CONFIRMING, RECEIVING, State
from ha_mail.store.replicator.link import Link
from ha_mail.store.replicator.membership import Member


def report(links: Iterable[Link]) -> dict[str, Any]:
    """For a heartbeat: ``{"stale": {far node: {seat: [its process, current until, mailboxes]}}}``, or nothing."""
    found = {
        link.name: seats
        for link in links
        if link.member.far
        and (
            seats := {
                seat: [link.catch_ups[seat].key[1], link.current_until(seat), mailboxes]
                for seat, mailboxes in link.stale.items()
                if link.is_in_sync(seat)
            }
        )
    }
    return {"stale": found} if found else {}


class StaleCopies:
    """What the primaries of the other site last said about this node's copies.

    It is stored on the mail disk, so that it is lost or rolled back together with the mailboxes.
    """

    def __init__(self, root: str, mark: str) -> None:
        self._path, self._mark = f"{root}/.replication/stale.json", mark
        stored = disk.read_json(self._path) or {}
        self._seats: dict[str, list[Any]] = stored["seats"] if stored.get("mark") == mark else {}
        self._saved = self._seats

    def follow(self, members: Iterable[Member], states: Mapping[str, State], node: str, instance: str) -> None:
        """Read the heartbeats, under the conditions under which the election believes a primary."""
        for member in members:
            for seat, (process, until, mailboxes) in member.report.get("stale", {}).get(node, {}).items():
                ours, theirs = states.get(seat), member.states.get(seat)
                if (
                    process == instance
                    and ours
                    and theirs
                    and (ours.role in RECEIVING and theirs.role in CONFIRMING and theirs.epoch == ours.epoch)
                    and until >= self._seats.get(seat, [0])[0]
                ):
                    self._seats = self._seats | {seat: [until, mailboxes]}

    def status(self, seat: str, state: State) -> dict[str, Any]:
        """``{current_until, stale}``"""
        until, mailboxes = self._seats.get(seat, (0, []))
        if state.filled and until > state.complete_until:
            return {"current_until": until, "stale": mailboxes}
        return {"current_until": state.complete_until, "stale": []}

    def save(self) -> None:
        """Write it durably, if it has changed."""
        if (seats := self._seats) is not self._saved:
            files.replace(self._path, json.dumps({"mark": self._mark, "seats": seats}), durable=True, mode=0o600)
            self._saved = seats
