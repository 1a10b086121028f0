"""When a node takes back the addresses for which it is preferred: a pure state machine, stepped by vrrp-checker.

After an unplanned loss, an address has to be ready for the hold-down time without a break. Addresses then fail back
one at a time. None of this delays a takeover from a node that has failed.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping
from typing import NamedTuple

MAX_DOUBLINGS = 4
# After this long without a loss, the next one is no relapse.
FORGET_SECONDS = 1800
# Longer than the longest handover of a seat. After it the next address gets its turn.
TURN_SECONDS = 30


class Address(NamedTuple):
    """One for which this node is preferred."""

    is_master: bool
    is_ready: bool  # its checks pass, and the copy of its mailboxes is in sync
    is_settled: bool  # it has arrived, and its handover has ended


@dataclasses.dataclass(frozen=True)
class State:
    """Of the node. Times are on the monotonic clock, except ``lost_at``."""

    is_held: bool = False
    relapses: int = 0
    lost_at: float = 0
    has_returned: bool = False  # an address has come back since the last loss
    mastered: list[str] = dataclasses.field(default_factory=list)
    ready_since: dict[str, float] = dataclasses.field(default_factory=dict)
    released: str = ""  # the address that may fail back now
    released_at: float = 0

    def hold_seconds(self, base_seconds: float) -> float:
        """For how long an address has to be ready."""
        return base_seconds * (1 << min(self.relapses, MAX_DOUBLINGS)) if self.is_held else 0


def after_loss(state: State, wall: float) -> State:
    """The addresses that one failure takes away, one after the other, count once."""
    relapses = state.relapses + state.has_returned if wall - state.lost_at < FORGET_SECONDS else 0
    return State(is_held=True, relapses=relapses, lost_at=wall, mastered=state.mastered)


def after_boot(stored: State, wall: float) -> State:
    """A boot is a loss. Maintenance ends the hold-down in the first step."""
    return after_loss(dataclasses.replace(stored, mastered=[]), wall)


def after_pause(state: State) -> State:
    """A node that stalls is not healthy, even if it had no address to lose."""
    return dataclasses.replace(state, ready_since={})


def _release(state: State, addresses: Mapping[str, Address], now: float, base_seconds: float) -> State:
    current, wait_seconds = addresses.get(state.released), state.hold_seconds(base_seconds)
    due = sorted(name for name, since in state.ready_since.items() if now - since >= wait_seconds)
    is_moving = current and (not current.is_settled if current.is_master else state.released in due)
    if is_moving and now - state.released_at < TURN_SECONDS:
        return state
    following = next((name for name in due if name > state.released), due[0] if due else "")
    return dataclasses.replace(state, released=following, released_at=now if following else 0)


def step(
    state: State, addresses: Mapping[str, Address], now: float, wall: float, *, base_seconds: float, is_planned: bool
) -> State:
    """The next state.

    :param is_planned: the node is in maintenance, or an administrator has asked for the failback
    """
    mastered = sorted(name for name, address in addresses.items() if address.is_master)
    if is_planned:
        state = State(ready_since=state.ready_since, released=state.released, released_at=state.released_at)
    elif addresses.keys() & set(state.mastered) - set(mastered):
        state = after_loss(state, wall)
    elif set(mastered) - set(state.mastered) and state.is_held:
        state = dataclasses.replace(state, has_returned=True)
    ready_since = {
        name: state.ready_since.get(name, now)
        for name, address in addresses.items()
        if address.is_ready and not address.is_master
    }
    is_held = state.is_held and len(mastered) < len(addresses)
    state = dataclasses.replace(state, is_held=is_held, mastered=mastered, ready_since=ready_since)
    return _release(state, addresses, now, base_seconds)
