"""Which node is the primary of a seat: a pure state machine, stepped several times a second on every mail server.

VRRP detects failures and moves the address. The node that gets it serves only after it has asked the other holder.
No mail depends on the outcome, because tombstones and the quarantine protect it under any primary. The election
decides which copy users see.
"""

from __future__ import annotations

import dataclasses
import enum
import math
from collections.abc import Mapping
from typing import Any

# Added to the VRRP priority. BEHIND leaves the lowest priority, so that the address comes only if the other holder
# is gone. FAULT is keepalived's state in which the node never has it.
READY, BEHIND, FAULT = 0, -253, -254
HANDOVER_SECONDS, HANDOVER_UNHEALTHY_SECONDS = 2.0, 1.0
# A handover syncs the mailbox of every session that it ends, so it may take this long while syncs complete.
MAX_HANDOVER_SECONDS = 20.0
# How long a node keeps an address for which it is refused, and how long it then stays away.
REFUSAL_SECONDS, FAULT_SECONDS = 2.0, 3.0
STORE_SECONDS = 5.0
# Longer than VRRP's takeover, which a lower priority would delay.
WEIGHT_HOLD_SECONDS = 2.0
# Longer than a restarted service needs to hear the others.
SUSPECT_WEIGHT_SECONDS = 0.5

Epoch = tuple[int, str]  # milliseconds, and the node that began it
NO_EPOCH: Epoch = (0, "")
# Added to an epoch for each change of the active site, so that no later election at a former site outranks it.
SITE_EPOCH_STEP = 10**14


class Standing(enum.Enum):
    """What a node's site allows it."""

    LEADING = enum.auto()  # the only site, or the active one
    FOLLOWING = enum.auto()  # the passive site
    BARRED = enum.auto()  # a closed site, or a node whose permission has expired


class Role(enum.StrEnum):
    """Of a node, for one seat."""

    REPLICA = "replica"
    PROMOTING = "promoting"  # has the address, and waits for answers
    STARTING = "starting"  # has chosen an epoch, and waits until it is on the disk
    PRIMARY = "primary"
    SUSPECT = "suspect"  # was frozen or isolated: serves, but sends nothing until it knows that it is still primary
    CLOSING = "closing"  # has ended the sessions, and sends the last changes


SERVING = (Role.PRIMARY, Role.SUSPECT)
SENDING = (Role.PRIMARY, Role.CLOSING)
# A suspect confirms copies only at the other site, and only as the last node of its own (far_witness.py).
CONFIRMING = (*SENDING, Role.SUSPECT)
RECEIVING = (Role.REPLICA, Role.PROMOTING)
CLAIMING = (Role.STARTING, Role.PRIMARY, Role.CLOSING)


@dataclasses.dataclass(frozen=True)
class State:
    """Of one node for one seat. Other nodes see all of it."""

    role: Role = Role.REPLICA
    epoch: Epoch = NO_EPOCH  # the highest seen
    own: bool = False  # this disk served in that epoch
    filled: bool = False  # this disk has had every mailbox of the seat
    complete_until: float = 0  # it has every change from before this time
    floor: str = ""  # names the last unplanned promotion
    promotions: int = 0  # how many were unplanned, as far as any node has heard
    term: str = ""  # changes whenever this node begins to serve
    successor: str = ""  # the holder that has everything that this node had when it closed
    eligible: bool = True  # it could take the address; so it is taken to until it has looked
    master_since: float = 0  # when VRRP gave it the address; 0 if it does not have it
    intact: bool = False  # it has been running since it was primary
    weight: int = FAULT
    refused: str = ""
    # On the node's own monotonic clock.
    role_since: float = 0
    suspect_since: float = 0  # role_since advances for as long as the node is isolated
    blocked_since: float = 0
    fault_until: float = 0
    confirmed_at: float = 0


def replace(state: State, **changes: Any) -> State:
    """As in ``dataclasses``, at a tenth of the cost: every tick needs it several times for each seat."""
    changed = object.__new__(State)
    changed.__dict__.update(state.__dict__, **changes)
    return changed


# These two are not frozen, because that would make them several times slower to build.
@dataclasses.dataclass(slots=True)
class View:
    """The recent state of another node."""

    state: State
    direct: bool = True  # False: through a witness
    asked_at: float = 0  # the state is at least as new as this, on our monotonic clock
    confirms_us: bool = False  # it is the primary, and says that this node is in sync
    complete_until: float = 0  # what it says about our copy


@dataclasses.dataclass(slots=True)
class Inputs:
    """What a node knows at one moment."""

    node: str
    holders: tuple[str, ...]
    now: float
    wall: float
    views: Mapping[str, View]
    silent: frozenset[str] = frozenset()  # holders that have not answered for a second, on any path
    master_since: float = 0
    healthy: bool = True  # keepalived runs and is not in FAULT, or the node is still booting
    connected: bool = True  # some other node answers, and this one has not just been frozen
    witnessed_at: float = 0  # when this node asked the latest question that another one answered
    informed_at: float = math.inf  # the same on the wall clock, for a node that would know of a promotion
    delay_seconds: float = 0  # by which this node was late itself, recently
    booting: bool = False
    keeper: bool = True  # a holder, or the node of an additional copy
    stored_epoch: Epoch = NO_EPOCH
    in_sync: frozenset[str] = frozenset()  # nodes that have all but the very last of our changes
    flushed: frozenset[str] = frozenset()  # those that have all of them, with no session left here
    synced_at: float = -math.inf  # when a sync to another holder last completed, after its catch-up
    incomplete: bool = False  # a mailbox could not be synced, so a handover has to count as unplanned
    forced: bool = False
    standing: Standing = Standing.LEADING
    site_epoch: int = 0

    def other_holders(self) -> list[str]:
        """Without this node."""
        return [name for name in self.holders if name != self.node]


def _rank(state: State, node: str, holders: tuple[str, ...]) -> tuple[Epoch, bool, float, bool]:
    return state.epoch, state.own, state.complete_until, holders[:1] == (node,)


def _outranks(name: str, view: View, state: State, inputs: Inputs) -> bool:
    """Before the first epoch there is no evidence for either copy, and VRRP alone decides."""
    theirs = view.state
    return (
        theirs.filled
        and theirs.eligible
        and theirs.epoch != NO_EPOCH
        and theirs.successor != inputs.node
        and _rank(theirs, name, inputs.holders) > _rank(state, inputs.node, inputs.holders)
    )


def veto(state: State, inputs: Inputs) -> str:
    """Why this node must not become primary; empty if nothing that it knows forbids it."""
    for name, view in sorted(inputs.views.items()):
        if view.state.role in CLAIMING:
            return f"{name} is the primary"
        if not inputs.forced and _outranks(name, view, state, inputs) and state.successor != name:
            return f"{name} has the newer copy"
    return ""


def _enter(state: State, role: Role, inputs: Inputs) -> State:
    return replace(state, role=role, role_since=inputs.now)


def _follow_epoch(state: State, inputs: Inputs) -> State:
    highest = max((view.state for view in inputs.views.values()), key=lambda other: other.epoch, default=state)
    promotions = max((view.state.promotions for view in inputs.views.values()), default=0)
    if highest.epoch > state.epoch and highest.floor != state.floor:
        # If that node had not heard of our last promotion, a handover would lead back into the same block of UIDs.
        promotions = max(promotions, state.promotions + 1)
    if promotions > state.promotions:
        state = replace(state, promotions=promotions)
    if highest.epoch <= state.epoch:
        return state
    state = replace(state, epoch=highest.epoch, floor=highest.floor, own=False, successor="", intact=False)
    return state if state.role in RECEIVING else _enter(state, Role.REPLICA, inputs)


def _update_filled(state: State, inputs: Inputs) -> State:
    others = [inputs.views.get(name) for name in inputs.other_holders()]
    for view in inputs.views.values():
        if view.state.epoch == state.epoch and view.state.role in CONFIRMING and inputs.keeper:
            state = replace(state, complete_until=max(state.complete_until, view.complete_until))
            if view.confirms_us:
                state = replace(state, filled=True, confirmed_at=inputs.now)
    new_seat = (
        state.epoch == NO_EPOCH
        and inputs.standing is Standing.LEADING
        and inputs.holders[:1] == (inputs.node,)
        and all(view and not view.state.filled for view in others)
    )
    if new_seat or inputs.forced:
        return replace(state, filled=True)
    if not inputs.keeper and all(view and view.state.filled for view in others):
        return replace(state, filled=False, complete_until=0)
    return state


def _have_answers(state: State, inputs: Inputs) -> bool:
    """Whether every other holder was asked since this role began, and answered or is known to be silent."""
    # To a node that has just been cut off, the other holder is silent a moment before `connected` ends.
    witnessed = inputs.connected and (not inputs.silent or inputs.witnessed_at >= state.role_since)
    return (witnessed or inputs.forced) and all(
        name in inputs.silent or (name in inputs.views and inputs.views[name].asked_at >= state.role_since)
        for name in inputs.other_holders()
    )


def _new_epoch(state: State, inputs: Inputs) -> State:
    base = max(inputs.site_epoch, state.epoch[0] // SITE_EPOCH_STEP) * SITE_EPOCH_STEP
    number = max(base + int(inputs.wall * 1000), state.epoch[0] + 1)
    return replace(state, epoch=(number, inputs.node), own=True, successor="")


def _as_replica(state: State, inputs: Inputs) -> State:
    reason = veto(state, inputs)
    if not inputs.master_since or not state.filled or inputs.now < state.fault_until:
        # With only the link between the holders cut, VRRP would offer the address again and again.
        unreachable = any(view.state.role in CLAIMING and not view.direct for view in inputs.views.values())
        if unreachable and inputs.now < state.fault_until:
            return replace(state, fault_until=max(state.fault_until, inputs.now + 0.5), blocked_since=0)
        return replace(state, blocked_since=0, refused=state.refused if inputs.now < state.fault_until else "")
    if not reason:
        return _enter(replace(state, blocked_since=0, refused="", successor=""), Role.PROMOTING, inputs)
    if any(view.state.role is Role.CLOSING for view in inputs.views.values()) or not state.blocked_since:
        state = replace(state, blocked_since=inputs.now)
    direct = all(view.direct for view in inputs.views.values() if view.state.role in CLAIMING)
    if not direct or inputs.now - state.blocked_since >= REFUSAL_SECONDS:
        return replace(state, refused=reason, fault_until=inputs.now + FAULT_SECONDS)
    return state


def _promote(state: State, inputs: Inputs) -> State:
    rivals = {name: view for name, view in inputs.views.items() if view.state.role is Role.PROMOTING}
    mine = _rank(state, inputs.node, inputs.holders)
    if (
        not inputs.master_since
        or veto(state, inputs)
        or any(_rank(view.state, name, inputs.holders) > mine for name, view in rivals.items())
    ):
        return _enter(state, Role.REPLICA, inputs)
    if not inputs.connected and not inputs.forced:
        waited = inputs.now - state.role_since > REFUSAL_SECONDS
        return replace(state, refused="no other node answers, so the other holder may be serving") if waited else state
    if inputs.booting and inputs.silent and not (inputs.forced or state.confirmed_at or state.intact):
        waited_for = " and ".join(sorted(inputs.silent))
        return replace(state, refused=f"this node has just booted and waits for {waited_for}, which may be newer")
    if rivals or not _have_answers(state, inputs):
        return state
    # Only a process that was confirmed itself: after a restart the disk may be an older one.
    handed_over = state.confirmed_at and any(
        view.state.successor == inputs.node and view.state.epoch == state.epoch and view.state.floor
        for view in inputs.views.values()
    )
    uninterrupted = state.own and state.intact and not inputs.silent
    state = _new_epoch(state, inputs)
    name = f"{state.epoch[0]}.{inputs.node}"
    floor = state.floor if state.floor and (handed_over or uninterrupted) else name
    promotions = state.promotions + (floor == name)
    return _enter(replace(state, floor=floor, promotions=promotions, term=name, refused=""), Role.STARTING, inputs)


def _serve(state: State, inputs: Inputs, had_address_since: float) -> State:
    # A holder that got the address later asks for it even if our keepalived is frozen and reports nothing.
    claimed = any(
        name in inputs.in_sync and view.direct and view.state.master_since > inputs.master_since and view.state.eligible
        for name, view in inputs.views.items()
    )
    if inputs.master_since != had_address_since or not inputs.master_since or claimed:
        return _enter(state, Role.CLOSING, inputs)
    if not inputs.connected:
        since = state.suspect_since if state.role is Role.SUSPECT else inputs.now
        return _enter(replace(state, suspect_since=since), Role.SUSPECT, inputs)
    if state.role is Role.PRIMARY:
        # Not the present time: a paused virtual machine does not notice that another holder has served meanwhile.
        return replace(state, complete_until=min(inputs.wall, inputs.informed_at))
    if not _have_answers(state, inputs) or any(view.state.role is Role.PROMOTING for view in inputs.views.values()):
        return state
    # A silent holder may have served meanwhile. Our UIDs are below its floor, so the sessions can go on.
    return _enter(_new_epoch(state, inputs) if inputs.silent else state, Role.PRIMARY, inputs)


def _is_handover_overdue(state: State, inputs: Inputs, reachable: list[str]) -> bool:
    elapsed = inputs.now - state.role_since
    if not inputs.healthy:
        return elapsed >= HANDOVER_UNHEALTHY_SECONDS
    # Giving up would bring the address back here, and the next attempt would end all sessions again.
    is_awaited = (
        inputs.standing is Standing.LEADING
        and not inputs.master_since
        and any(inputs.views[name].state.master_since for name in reachable)
    )
    timeout_seconds = HANDOVER_SECONDS + inputs.delay_seconds
    is_progressing = inputs.now - inputs.synced_at < timeout_seconds
    return elapsed >= (MAX_HANDOVER_SECONDS if is_awaited and is_progressing else timeout_seconds)


def _close(state: State, inputs: Inputs) -> State:
    reachable = [name for name in inputs.other_holders() if name in inputs.views and inputs.views[name].direct]
    ready = sorted(
        (name for name in reachable if name in inputs.flushed), key=lambda name: -inputs.views[name].state.master_since
    )
    if ready or not reachable or _is_handover_overdue(state, inputs, reachable):
        floor = "" if inputs.incomplete else state.floor
        state = replace(state, successor=ready[0] if ready else "", floor=floor, intact=state.intact and not ready)
        return _enter(state, Role.REPLICA, inputs)
    return state


def _stand_down(state: State, inputs: Inputs) -> State:
    if state.role in SERVING:
        return _enter(state, Role.CLOSING, inputs)
    state = replace(state, blocked_since=0, refused="")
    return state if state.role is Role.REPLICA else _enter(state, Role.REPLICA, inputs)


def _weight(state: State, inputs: Inputs) -> int:  # noqa: PLR0911 - one line for each case
    if not state.filled or inputs.now < state.fault_until:
        return FAULT
    if inputs.standing is not Standing.LEADING:
        # The addresses of a passive site stay with the preferred holders while its primaries are unreachable.
        served = any(view.state.role is Role.PRIMARY for view in inputs.views.values())
        current = not served or inputs.now - state.confirmed_at < WEIGHT_HOLD_SECONDS
        return READY if inputs.standing is Standing.FOLLOWING and current else BEHIND
    if inputs.node not in inputs.holders:
        retiring = state.role is not Role.REPLICA and not inputs.in_sync & set(inputs.holders)
        return READY if retiring else BEHIND
    isolated = state.role is Role.SUSPECT and not _have_answers(state, inputs)
    if isolated and inputs.now - state.suspect_since > SUSPECT_WEIGHT_SECONDS + inputs.delay_seconds:
        return BEHIND  # when the partition ends, the address has to stay with the node that took over
    if state.role not in RECEIVING or inputs.forced:
        return READY
    if inputs.master_since:
        return max(state.weight, BEHIND)
    others = {name: view for name, view in inputs.views.items() if view.state.filled and view.state.eligible}
    if any(view.state.role is Role.PRIMARY and view.direct for view in inputs.views.values()):
        return READY if state.confirmed_at == inputs.now else BEHIND
    if state.weight == READY and inputs.now - state.confirmed_at < WEIGHT_HOLD_SECONDS:
        return READY
    # A node whose permission has expired still advertises the address, and keeps it against an equal priority.
    stranded = any(
        view.direct and view.state.master_since and not view.state.eligible and view.state.role is Role.REPLICA
        for view in inputs.views.values()
    )
    idle = (others or stranded) and all(view.state.role is Role.REPLICA for view in others.values())
    newest = state.epoch != NO_EPOCH and not state.successor and not veto(state, inputs)
    return READY if idle and newest else BEHIND


def step(state: State, inputs: Inputs) -> State:
    """The next state."""
    had_address_since = state.master_since
    eligible = inputs.node in inputs.holders and (inputs.healthy or inputs.now < state.fault_until + 1)
    # A node that has just booted gets its permission within moments, and may have the newer copy.
    eligible = eligible and (inputs.standing is not Standing.BARRED or inputs.booting)
    state = _follow_epoch(replace(state, master_since=inputs.master_since, eligible=eligible), inputs)
    if state.role in RECEIVING:
        state = _update_filled(state, inputs)
    if inputs.standing is not Standing.LEADING and state.role is not Role.CLOSING:
        state = _stand_down(state, inputs)
    elif state.role is Role.REPLICA:
        state = _as_replica(state, inputs)
    elif state.role is Role.PROMOTING:
        state = _promote(state, inputs)
    elif state.role is Role.STARTING:
        if not inputs.master_since:
            state = _enter(state, Role.REPLICA, inputs)
        elif inputs.stored_epoch == state.epoch:
            state = _enter(replace(state, intact=True), Role.PRIMARY, inputs)
        elif inputs.now - state.role_since > STORE_SECONDS:
            state = _enter(
                replace(
                    state, own=False, refused="the mail disk cannot be written", fault_until=inputs.now + FAULT_SECONDS
                ),
                Role.REPLICA,
                inputs,
            )
    elif state.role in SERVING:
        state = _serve(state, inputs, had_address_since)
    else:
        state = _close(state, inputs)
    return replace(state, weight=_weight(state, inputs))
