"""Which role a server takes. Pure functions.

A replica discards its data for the primary's, and Sentinel accepts a primary that returns with less than it had. So
every server starts detached: a replica of nothing, with its network port closed. It stays so until these rules say
otherwise.
"""

import enum
from collections.abc import Mapping, Sequence
from typing import NamedTuple

# How long a returning primary waits for unreachable servers, which may be booting with newer data.
PEER_GRACE_SECONDS = 10


class View(NamedTuple):
    """What a Sentinel says."""

    primary: str
    epoch: int = 0
    is_down: bool = False
    is_failing_over: bool = False


class Server(NamedTuple):
    """What a server says."""

    is_primary: bool = False
    upstream: str = ""  # empty for a primary and for a detached server
    keys: int = 0
    offset: int = 0
    is_in_sync: bool = False
    link_down_seconds: int = 0
    is_candidate: bool = False
    can_save: bool = True


class Action(enum.Enum):
    """What a server does next."""

    KEEP = enum.auto()
    FOLLOW = enum.auto()
    PROMOTE = enum.auto()
    YIELD = enum.auto()  # stay down for the Sentinels, so that they choose a server with more data
    AWAIT_PEERS = enum.auto()


def newest(views: Sequence[View]) -> View:
    """Merge views. The highest epoch wins, as among Sentinels; within it the most frequent primary."""
    choices = [(view.epoch, view.primary) for view in views]
    epoch, primary = max(choices, key=lambda choice: (choice[0], choices.count(choice), choice[1]))
    is_down = all(view.is_down for view in views if view.primary == primary)
    return View(primary, epoch, is_down, any(view.is_failing_over for view in views))


def is_settled(address: str, local: Server, view: View) -> bool:
    """Whether a server has the role that the Sentinels expect."""
    return local.is_primary if view.primary == address else local.upstream == view.primary


def decide(address: str, local: Server, view: View, peers: Mapping[str, Server | None], waited: float) -> Action:
    """Choose the next step of the server at an address.

    :param peers: all other servers; None for one that does not answer
    :param waited: seconds for which the server has not been settled
    """
    if view.is_failing_over or is_settled(address, local, view):
        return Action.KEEP
    if view.primary != address:
        primary = peers.get(view.primary)
        is_detached = not local.is_primary and not local.upstream
        return Action.FOLLOW if is_detached or (primary and primary.is_primary) else Action.KEEP
    filled = [peer for peer in peers.values() if peer and peer.keys]
    if any(not local.keys or peer.is_primary or peer.offset > local.offset for peer in filled):
        return Action.YIELD
    if None in peers.values() and (not local.keys or waited < PEER_GRACE_SECONDS):
        return Action.AWAIT_PEERS
    return Action.PROMOTE


def is_candidate(local: Server, peers: Mapping[str, Server | None]) -> bool:
    """Whether the Sentinels may promote a replica: an empty one only if all servers are known to be empty."""
    return bool(local.keys) or all(peer and not peer.keys for peer in peers.values())
