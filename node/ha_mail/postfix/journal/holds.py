"""Tells the peers which messages are in the hold queue, so that a replay does not deliver them.

Neither "postsuper -h" nor a HOLD action changes the queue file, so a copy cannot show it.
"""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterable, Mapping

from ha_mail.postfix.journal.kept import HELD, Kept
from ha_mail.postfix.journal.peers import Away, Peer, Refused

# The peer writes these to its disk, within the timeout of one request.
CHANGES_PER_REQUEST = 500


class HoldReports:
    """For this node's queue."""

    def __init__(self, spool: str, queue: str) -> None:
        self.hold_directory, self.queue = f"{spool}/hold/", queue
        # {peer: the messages that it has on record as held}
        self.recorded: dict[str, set[str]] = {}

    def _report_to(self, peer: Peer, copied: set[str], held: set[str]) -> None:
        if peer.member.name not in self.recorded:
            self.recorded[peer.member.name] = set()
            with contextlib.suppress(Refused):  # an earlier release
                self.recorded[peer.member.name] = set(json.loads(peer.ask("GET", f"/held/{self.queue}")))
        recorded = self.recorded[peer.member.name]
        # A message that has vanished from the queue is not among these, and keeps its record.
        changed = sorted((held ^ recorded) & copied)
        for start in range(0, len(changed), CHANGES_PER_REQUEST):
            batch = changed[start : start + CHANGES_PER_REQUEST]
            states = {name: {"state": HELD if name in held else "released"} for name in batch}
            peer.ask("POST", f"/held/{self.queue}", json.dumps(states).encode())
            recorded.symmetric_difference_update(batch)

    def report(self, waiting: Mapping[str, str], peers: Iterable[Peer], copies: Mapping[str, set[str]]) -> None:
        """Send what has changed.

        :param waiting: ``{queue id: path}``
        :param copies: ``{peer that answers: the messages that it has}``
        """
        held = {name for name, path in waiting.items() if path.startswith(self.hold_directory)}
        for peer in peers:
            name = peer.member.name
            if name not in copies:
                self.recorded.pop(name, None)
            elif copied := copies[name] & waiting.keys():
                try:
                    self._report_to(peer, copied, held)
                except Away:
                    self.recorded.pop(name, None)
                except Refused:
                    continue  # repeated in each round, until it is upgraded

    def forget_uncopied(self, peer: Peer, copied: set[str]) -> None:
        """A peer drops the record with the copy, and has neither after the loss of its disk."""
        self.recorded.get(peer.member.name, set()).intersection_update(copied)


def known(kept: Kept, queue: str, peers: Iterable[Peer]) -> set[str]:
    """The messages of a lost queue that any node knows as held. This one may have been down when that was reported."""
    held = set(kept.names(queue, "held"))
    for peer in peers:
        if peer.member.name != queue.rpartition(".")[0]:
            with contextlib.suppress(Away, Refused):
                held.update(json.loads(peer.ask("GET", f"/held/{queue}")))
    return held
