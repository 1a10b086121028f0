"""The present result of the election, which the loop of the seats writes and all other threads read."""

from __future__ import annotations

import dataclasses
import threading

from ha_mail.store.replicator.election import SENDING, Role, State


@dataclasses.dataclass
class SeatTable:
    """``states`` is replaced as a whole, so it is read without a lock."""

    states: dict[str, State] = dataclasses.field(default_factory=dict)
    # Seats that may still have sessions although their gate is closed.
    draining: set[str] = dataclasses.field(default_factory=set)
    # Seats of which this node is the suspect, and which it syncs to the other site (far_witness.py).
    alone: frozenset[str] = frozenset()
    # How often the hook may have taken this service for stopped, and so left changes unreported.
    report_gaps: int = 0
    # Asks the loop for a tick.
    wake: threading.Event = dataclasses.field(default_factory=threading.Event)

    def may_send(self, seat: str, state: State, far: bool) -> bool:
        """Whether this node syncs a seat that is in this state to the nodes of its own site, or to far ones."""
        return state.role in SENDING or (far and state.role is Role.SUSPECT and seat in self.alone)
