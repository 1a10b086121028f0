"""Which seats this node serves, and how good its copies of the others are."""

from __future__ import annotations

import dataclasses
import os

from ha_mail import files

# What is added to the VRRP priority of a seat (role keepalived). The preferred holder has 254, the other one 204 or more.
#   SAME    the copies are the same, as far as this node knows, or it is the one that others copy from
#   BEHIND  the other holder has served the seat: it stays there as long as that node is there, and comes here if that is gone, for mail must flow
#   NEW     this disk never held the mailboxes of the seat. To show people empty ones would be a lie, so it is no holder at all (FAULT)
SAME, BEHIND, NEW = 0, -75, -254
WORDS = {SAME: "the same", BEHIND: "behind", NEW: "new"}
# Seconds for which a node has to serve a seat before its copy counts as the one to copy from: two may hold it for a moment.
SETTLED = 3.0


@dataclasses.dataclass
class Progress:
    """How far the comparison of a seat is: where one of thousands of mailboxes fails, only that one is tried again."""

    same: set[str] = dataclasses.field(default_factory=set)
    began: float = 0.0
    worked: float = 0.0  # seconds

    def add(self, same: list[str], began: float, ended: float) -> None:
        """Take note of the accounts that one try has found the same."""
        if same:
            self.began = self.began if self.same else began
            self.same.update(same)
            self.worked += ended - began

    def old(self, now: float) -> bool:
        """Whether it was held up for longer than it takes. What held it up may have kept changes from the first mailboxes too."""
        return bool(self.same) and now - self.began > 2 * self.worked


@dataclasses.dataclass
class Seat:
    """One that this node may hold."""

    name: str
    peer: str
    filled: bool  # see NEW
    good: bool = False  # nothing is known to be missing: it was compared with the peer, or the peer copies from here
    serving: bool = False
    since: float = 0.0  # when that began
    steady: float = 0.0  # since when nobody can have served it besides
    losses: int = 0  # how often the other holder has taken over
    done: int = 0  # how many of its mailboxes are compared
    of: int = 0
    progress: Progress = dataclasses.field(default_factory=Progress)
    compared: float = 0.0  # when all were last found the same; 0 if not since the service started

    def weight(self) -> int:
        """How good this copy is."""
        return NEW if not self.filled else SAME if self.good else BEHIND

    def follow(self, serving: bool, since: float, now: float, cut_off: bool) -> bool:
        """Take note of who serves it -> whether that is the other holder from now on."""
        lost = self.serving and not serving
        if (serving, since) != (self.serving, self.since) or cut_off:
            self.steady = now
        if lost or cut_off:
            self.good = False
        elif serving and now - self.steady >= SETTLED:
            self.good = True
        self.serving, self.since = serving, since
        self.losses += lost
        return lost


def served(folder: str, seat: str) -> tuple[bool, float]:
    """Whether keepalived holds a seat here, and since when (vrrp-notify of role keepalived)."""
    try:
        with open(os.path.join(folder, seat), encoding="ascii") as file:
            state, _, at = file.read().split()
            return (True, float(at)) if state == "MASTER" else (False, 0.0)
    except (OSError, ValueError):
        return False, 0.0


def tell(folder: str, seat: str, weight: int) -> None:
    """Tell keepalived (track_file)."""
    path = os.path.join(folder, seat)
    if files.read_word(path) != str(weight):
        files.replace(path, f"{weight}\n")
