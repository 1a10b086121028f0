# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What one member of the witness etcd has to do, given the answers of all three. Pure functions.

roles/witness/README.md says why these rules are safe.
"""

from __future__ import annotations

import dataclasses
import enum
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

# A founder appends its cluster token to the member names, which the peer port shows even without a quorum.
TOKEN_MARK = "--token-"
README = "roles/witness/README.md"


@dataclasses.dataclass(frozen=True)
class Member:
    """A member that the cluster should have."""

    name: str
    address: str
    peer_url: str


@dataclasses.dataclass(frozen=True)
class Entry:
    """A member in etcd's own list. It has ``worked`` once it was part of a quorum."""

    id: int
    name: str
    peer_url: str
    worked: bool
    learner: bool


@dataclasses.dataclass(frozen=True)
class View:
    """What a running member knows. Its list is certain to be current only if it has a ``quorum``."""

    cluster_id: int
    entries: tuple[Entry, ...]
    quorum: bool

    @property
    def worked(self) -> bool:
        """Whether its cluster has ever had a quorum."""
        return any(entry.worked for entry in self.entries)

    def entry(self, member: Member) -> Entry | None:
        """The entry with this member's URL. Names do not identify: a member has none before its first start."""
        return next((entry for entry in self.entries if entry.peer_url == member.peer_url), None)


@dataclasses.dataclass(frozen=True)
class State:
    """Everything that a decision depends on."""

    me: Member
    has_data: bool
    # All members, this one included; None for one whose peer port does not answer.
    views: Mapping[Member, View | None]
    # Hosts whose client port answers, which etcd does only after it has had a quorum.
    serving: Sequence[str] = ()

    @property
    def own(self) -> View | None:
        """This member's view."""
        return self.views[self.me]

    @property
    def others(self) -> dict[Member, View]:
        """The other members that answer."""
        return {member: view for member, view in self.views.items() if view and member != self.me}

    @property
    def with_quorum(self) -> dict[Member, View]:
        """The other members that have a quorum."""
        return {member: view for member, view in self.others.items() if view.quorum}

    @property
    def current(self) -> View | None:
        """The current member list, according to another member."""
        return next(iter(self.with_quorum.values()), None)

    def strangers(self, view: View) -> list[Entry]:
        """The entries that belong to none of the members."""
        wanted = {member.peer_url for member in self.views}
        return [entry for entry in view.entries if entry.peer_url not in wanted]


class Action(enum.Enum):
    """What is done to the member."""

    NONE = "none"
    FOUND = "found"
    JOIN = "join"
    PROMOTE = "promote"


@dataclasses.dataclass(frozen=True)
class Plan:
    """An action, or the reason why a necessary one is refused."""

    action: Action = Action.NONE
    # FOUND: the token of the member that is waiting for a second one; empty if there is none.
    token: str = ""
    # JOIN: the entry to remove first. PROMOTE: the entry to promote.
    entry_id: int | None = None
    refusal: str = ""


def entries(listed: Iterable[Mapping[str, Any]]) -> tuple[Entry, ...]:
    """Parse the peer port's ``/members``, or the ``members`` of a gateway's answer, whose ids are strings."""
    return tuple(
        Entry(
            id=int(member.get("id") or member["ID"]),
            name=member.get("name", ""),
            peer_url=member["peerURLs"][0],
            worked=bool(member.get("clientURLs")),
            learner=bool(member.get("isLearner")),
        )
        for member in listed
    )


def plan(state: State) -> Plan:
    """Decide what this member does next."""
    if _is_blank(state):
        return _plan_join(state, state.current) if state.current else _plan_founding(state)
    if not state.current:
        return Plan()
    if state.own and state.own.cluster_id != state.current.cluster_id:
        return Plan(
            refusal=f"it has the data of cluster {state.own.cluster_id:x}, but the quorum is in cluster "
            f"{state.current.cluster_id:x} ({_names(state.with_quorum)}), expected one cluster. Nothing was changed. "
            f'See "Recovery" in {README}.'
        )
    entry = state.current.entry(state.me)
    if not entry:
        return _plan_join(state, state.current)
    return Plan(Action.PROMOTE, entry_id=entry.id) if entry.learner and state.own else Plan()


def _is_blank(state: State) -> bool:
    """Whether this member has nothing to lose: no data, or those of a founder that no other member has followed."""
    own = state.own
    if not own:
        return not state.has_data
    return not own.worked and all(view.cluster_id != own.cluster_id for view in state.others.values())


def _plan_founding(state: State) -> Plan:
    existing = sorted({member.name for member, view in state.others.items() if view.worked} | set(state.serving))
    if existing:
        return Plan(
            refusal=f"it cannot join: the cluster exists on {', '.join(existing)}, but no member shows a quorum to "
            "this host, expected both others to. Start them, or run mail.ha.site at their sites so that they admit "
            f'this host; then run again. If two members are permanently lost, see "Recovery" in {README}.'
        )
    founders = [view for view in state.others.values() if _token(view) and not state.strangers(view)]
    if len({view.cluster_id for view in founders}) < len(founders):
        return Plan(
            refusal="it cannot join: the other two members have not elected their first leader, expected a quorum. "
            "Check that they reach each other, and run again."
        )
    if founders:
        return Plan(Action.FOUND, token=_token(founders[0]))
    return Plan() if state.own and not state.strangers(state.own) else Plan(Action.FOUND)


def _token(view: View) -> str:
    return next((entry.name.rpartition(TOKEN_MARK)[2] for entry in view.entries if TOKEN_MARK in entry.name), "")


def _plan_join(state: State, current: View) -> Plan:
    own, strangers = current.entry(state.me), state.strangers(current)
    others = [member for member in state.views if member != state.me]
    if strangers and (own or not all(map(current.entry, others))):
        return Plan(
            refusal=f"it cannot join: the cluster has {', '.join(entry.peer_url for entry in current.entries)}, and "
            f"the inventory {_names(state.views)}; expected only this member to be new or empty. Nothing was changed. "
            "Put the former member back into both inventories, then replace one member at a time."
        )
    # A member that does not answer here may not admit this host yet, which then could not replace the one it removes.
    silent = [member for member in others if current.entry(member) and member not in state.with_quorum]
    if silent:
        return Plan(
            refusal=f"it cannot join: {_names(silent)} shows no quorum to this host, expected both other members to. "
            "Start that member, or run mail.ha.site at its site so that it admits this host; then run again."
        )
    replaced = own or next(iter(strangers), None)
    return Plan(Action.JOIN, entry_id=replaced.id if replaced else None)


def may_restart(state: State) -> bool:
    """Whether a restart costs no quorum: the other two keep it, or this member is not part of one."""
    return len(state.with_quorum) == len(state.views) - 1 or not (state.own and state.own.quorum)


def reasons_to_stay(state: State) -> list[str]:
    """Why a former member must not be deleted yet: the cluster may still count on its vote."""
    if _is_blank(state) or (state.current and not state.current.entry(state.me)):
        return []
    return [
        "it is no longer a member in the inventory, but keeps running until a quorum confirms that it was replaced. "
        "Run mail.ha.site at the other site, then here again."
    ]


def problems(state: State) -> list[str]:
    """Why the cluster is not fully redundant, as far as this member can tell."""
    if not state.own:
        return [
            'it does not answer, expected it to run. See "journalctl -u ha-mail-witness"; if its data are damaged, '
            f'see "Recovery" in {README}.'
        ]
    remedy = "Set up or start what is missing: run mail.ha.site with the inventory that has that host."
    if not state.own.quorum:
        return [
            f"it has no quorum, expected two of {_names(state.views)} to work together. Other members that answer: "
            f"{_names(state.others) or 'none'}. {remedy}"
        ]
    absent = [member for member in state.views if member != state.me and member not in state.with_quorum]
    found = [f"found no working member on {_names(absent)}, expected three members. {remedy}"] if absent else []
    return found + [
        f"{entry.peer_url} is still a member, expected only {_names(state.views)}. Its successor removes it when it "
        "joins: run mail.ha.site with both inventories."
        for entry in state.strangers(state.own)
    ]


def founding_settings(me: Member, members: Iterable[Member], token: str) -> dict[str, str]:
    """The environment of a founder's first start."""
    return {
        "ETCD_NAME": f"{me.name}{TOKEN_MARK}{token}",
        "ETCD_INITIAL_CLUSTER_STATE": "new",
        "ETCD_INITIAL_CLUSTER_TOKEN": token,
        "ETCD_INITIAL_CLUSTER": ",".join(f"{member.name}{TOKEN_MARK}{token}={member.peer_url}" for member in members),
    }


def joining_settings(members: Iterable[Member], listed: Iterable[Entry]) -> dict[str, str]:
    """The environment of the first start of a member that was added; ``listed`` includes it."""
    urls = {entry.peer_url for entry in listed}
    return {
        "ETCD_INITIAL_CLUSTER": ",".join(
            f"{member.name}={member.peer_url}" for member in members if member.peer_url in urls
        )
    }


def _names(members: Iterable[Member]) -> str:
    return ", ".join(member.name for member in members)
