"""The smallest change that fits a stored placement to today's seats and mailservers. Pure functions.

Ties are broken by host name and by the order of the seats, never by the order of the hosts, which AWX does not keep.
"""

from __future__ import annotations

import collections
import itertools
from collections.abc import Collection, Iterable, Mapping, Sequence

# The preferred mailserver of a seat, then the other one.
Holders = tuple[str, ...]


def adjusted(
    stored: Mapping[str, Sequence[str]],
    known: Collection[str],
    explicit: Mapping[str, Sequence[str]],
    racks: Mapping[str, str],
) -> dict[str, list[str]]:
    """The holders of each seat. Every seat keeps one of its stored holders, unless both are gone or it is explicit.

    :param stored: holders by seat
    :param known: the mailservers for which that placement was made; any other one gets its share
    :param explicit: every seat of the site, with the holders that the inventory names for it, or none
    :param racks: the rack of every mailserver, or ''
    """
    remaining = {seat: tuple(node for node in stored.get(seat, ()) if node in racks) for seat in explicit}
    layout = _Layout(racks)
    for seat, holders in explicit.items():
        layout.put(seat, tuple(holders) or remaining[seat])
    movable = {seat: remaining[seat] for seat, holders in explicit.items() if not holders}
    layout.fill({seat: holders for seat, holders in movable.items() if len(holders) < 2})
    for node in sorted(set(racks) - set(known)):
        layout.give_share(node, movable)
    return {seat: list(holders) for seat, holders in layout.holders.items()}


class _Layout:
    """A placement with the load that it puts on each mailserver."""

    def __init__(self, racks: Mapping[str, str]) -> None:
        self.racks = racks
        self.holders: dict[str, Holders] = {}
        self.served: collections.Counter[str] = collections.Counter()
        self.held: collections.Counter[str] = collections.Counter()
        self.together: collections.Counter[Holders] = collections.Counter()

    def put(self, seat: str, holders: Holders) -> None:
        """Set the holders of a seat."""
        for counted, step in ((self.holders.get(seat, ()), -1), (holders, 1)):
            self.served.update(dict.fromkeys(counted[:1], step))
            self.held.update(dict.fromkeys(counted, step))
            self.together[counted] += step
        self.holders[seat] = holders

    def _same_rack(self, holders: Holders) -> bool:
        racks = [self.racks.get(node, '') for node in holders]
        return len(racks) == 2 and racks[0] == racks[1] != ''

    def _cost(self, holders: Holders) -> tuple[int, ...]:
        """Of giving one more seat to these. Choosing the least loaded minimises the sum of the squared loads."""
        return (
            self._same_rack(holders),
            self.served[holders[0]],
            sum(self.held[node] for node in holders),
            self.together[holders],
        )

    def _completions(self, staying: Holders) -> Iterable[Holders]:
        nodes = sorted(self.racks)
        if len(nodes) < 2:
            return [tuple(nodes)]
        if not staying:
            return itertools.permutations(nodes, 2)
        others = [node for node in nodes if node != staying[0]]
        return [(staying[0], node) for node in others] + [(node, staying[0]) for node in others]

    def fill(self, vacant: Mapping[str, Holders]) -> None:
        """Complete the seats that have fewer than two holders, and revise each choice until none can be improved."""
        chosen: dict[str, Holders] = {}
        improved = bool(self.racks)
        while improved:
            improved = False
            for seat, staying in vacant.items():
                self.put(seat, ())
                best = min(self._completions(staying), key=self._cost)
                if seat not in chosen or self._cost(best) < self._cost(chosen[seat]):
                    chosen[seat], improved = best, True
                self.put(seat, chosen[seat])

    def give_share(self, new: str, movable: Mapping[str, Holders]) -> None:
        """Give a new mailserver its share of seats to serve, then of replicas.

        :param movable: the seats that may change, each with the holders that have its mail now
        """
        share = len(self.holders) // len(self.racks)
        while self.served[new] < share and (
            offers := [
                (
                    (
                        -self.served[old[0]],
                        new not in old,
                        self.together[new, keeper],
                        keeper != old[0],
                        -self.together[old],
                    ),
                    seat,
                    (new, keeper),
                )
                for seat, old, keeper in self._offers(new, movable)
                if self.served[old[0]] > self.served[new] + 1
            ]
        ):
            self.put(*min(offers, key=lambda offer: offer[0])[1:])
        while self.held[new] < 2 * share and (
            replicas := [
                ((-self.held[old[1]], self.together[keeper, new] - self.together[old]), seat, (keeper, new))
                for seat, old, keeper in self._offers(new, movable)
                if keeper == old[0] and new not in old and self.held[old[1]] > self.held[new] + 1
            ]
        ):
            self.put(*min(replicas, key=lambda offer: offer[0])[1:])

    def _offers(self, new: str, movable: Mapping[str, Holders]) -> Iterable[tuple[str, Holders, str]]:
        """(seat, its holders, the one that stays) wherever a new node can join without weakening the seat."""
        for seat, with_mail in movable.items():
            old = self.holders[seat]
            for keeper in old if len(old) == 2 and old[0] != new else ():
                keeps_mail = keeper != new and (keeper in with_mail or not with_mail)
                if keeps_mail and self._same_rack((new, keeper)) <= self._same_rack(old):
                    yield seat, old, keeper
