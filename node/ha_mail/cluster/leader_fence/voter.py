"""The part of a replica: fence a silent leader, vote, and free its key when all standbys have voted.

A vote must never exist without its fence. So the fence is raised first, and lifted only after a read that followed the
withdrawal of the vote.
"""

import dataclasses
import math
from collections.abc import Callable

from ha_mail import log
from ha_mail.cluster.leader_fence.cluster import COOLDOWN, DEPOSED, LEADER, VOTES, Cluster, View
from ha_mail.cluster.leader_fence.packet_filter import PacketFilter
from ha_mail.cluster.leader_fence.probes import Silence
from ha_mail.cluster.leader_fence.settings import Settings

# A vote stands for this much longer than the timeout, so that the votes of replicas that started apart overlap.
OVERLAP_SECONDS = 2
# The lease removes the vote if this daemon dies.
LEASE_MARGIN_SECONDS = 3
# The kernel lifts the fence this long after the lease has expired, which leaves time for an election.
ELECTION_SECONDS = 35
# etcd renews all leases when it regains its quorum, so a vote that exists may still be too old to count.
AGE_MARGIN_SECONDS = 10


@dataclasses.dataclass
class _Fence:
    leader: str
    term: int
    timeline: int
    since: float
    lease: str | None


class Voter:
    """`silence` is that of the member named by `target`; `clock` must keep pace with the kernel's timers."""

    def __init__(
        self,
        settings: Settings,
        cluster: Cluster,
        packet_filter: PacketFilter,
        silence: Silence,
        clock: Callable[[], float],
    ) -> None:
        self._settings, self._cluster, self._packet_filter = settings, cluster, packet_filter
        self._silence, self._clock = silence, clock
        self._vote_seconds = settings.fence_seconds + OVERLAP_SECONDS
        self._lease_seconds = self._vote_seconds + LEASE_MARGIN_SECONDS
        self._fence_seconds = self._lease_seconds + ELECTION_SECONDS
        self._term = self._reported_term = 0
        self._fence: _Fence | None = None
        # The revision of each member's vote, and a time at which that did not exist yet.
        self._votes: dict[str, tuple[int, float]] = {}
        self._stepped_at = -math.inf
        self.target = ""

    @property
    def is_voting(self) -> bool:
        """Whether a vote of this member may exist."""
        return bool(self._fence and self._fence.lease)

    def step(self, view: View) -> None:
        """Act on a view that was read after the previous step had ended."""
        self._date_votes(view)
        if view.leader == DEPOSED:
            # Any member finishes a deposal, because the one that began it may have failed.
            self._cluster.revoke(view.key(LEADER).lease)
        if view.key(LEADER).revision != self._term:
            self._term = view.key(LEADER).revision
            self.target = view.leader if view.leader in self._settings.members.keys() - {self._settings.name} else ""
            self._silence.reset()
        if self._fence and self._fence.lease:
            self._count_votes(view, self._fence, self._fence.lease)
        elif self._fence:
            self._lift_if_safe(view, self._fence)
        elif self.target and view.can_fail_over and self._is_leader_silent():
            self._fence_and_vote(view)

    def _is_leader_silent(self) -> bool:
        # Until the first answer, the whole cluster may be booting.
        return self._silence.answers > 0 and self._silence.seconds >= self._settings.fence_seconds

    def _date_votes(self, view: View) -> None:
        for name in self._settings.members:
            revision = view.key(VOTES + name).revision
            if name not in self._votes or self._votes[name][0] != revision:
                self._votes[name] = (revision, self._stepped_at)
        self._stepped_at = self._clock()

    def _are_votes_fresh(self, view: View) -> bool:
        oldest = self._clock() - self._lease_seconds - AGE_MARGIN_SECONDS
        return all(name in self._votes and self._votes[name][1] > oldest for name in view.standbys)

    def _fence_and_vote(self, view: View) -> None:
        if view.key(COOLDOWN).revision:
            if self._reported_term != self._term:
                self._reported_term = self._term
                log.warning(f"{view.leader} is silent, but a leader was deposed recently: its lease has to expire")
            return
        lease = self._cluster.grant(self._lease_seconds)
        since = self._clock()
        self._packet_filter.fence(self._settings.members[view.leader].address, self._fence_seconds)
        timeline = max(view.timeline(name) for name in self._settings.members)
        self._fence = _Fence(view.leader, self._term, timeline, since, lease)
        log.warning(f"fenced the leader {view.leader}, which has not answered for {self._silence.seconds:.1f} s")
        self._cluster.vote(self._settings.name, self._term, lease)

    def _count_votes(self, view: View, fence: _Fence, lease: str) -> None:
        if self._term != fence.term or not view.can_fail_over or self._clock() - fence.since > self._vote_seconds:
            self._cluster.revoke(lease)
            fence.lease = None
        elif view.key(VOTES + self._settings.name).value != str(fence.term):
            self._cluster.vote(self._settings.name, fence.term, lease)
        elif view.is_unanimous and self._are_votes_fresh(view) and self._cluster.depose(view):
            log.warning(f"deposed {fence.leader} with the votes of {', '.join(view.standbys)}")
            self._cluster.revoke(view.key(LEADER).lease)

    def _lift_if_safe(self, view: View, fence: _Fence) -> None:
        # Another leader is not enough: until this member follows it, it would still confirm the old one's commits.
        if view.leader == fence.leader:
            reason = "it is still the leader"
        elif view.leader and view.timeline(self._settings.name) > fence.timeline > 0:
            reason = f"{view.leader} is the leader"
        elif self._clock() - fence.since > self._fence_seconds:
            reason = "it has expired"
        else:
            return
        self._packet_filter.lift()
        self._fence = None
        self._silence.reset()
        log.notice(f"lifted the fence against {fence.leader}: {reason}")
