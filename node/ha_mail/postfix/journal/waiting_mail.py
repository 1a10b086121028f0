"""The state of messages that still wait in a queue, as evidence for a refill.

A peer's copy does not show that a recipient was delivered a moment ago, or that a delivery to the former primary is
still under way. So the refill asks the node that has the message. Its answer is later than the request, whatever the
clocks say.
"""

from __future__ import annotations

import contextlib
import json
from collections.abc import Collection
from typing import TypedDict

from ha_mail.postfix.journal import queue_file
from ha_mail.postfix.journal.peers import Peer

# The answer has to come within the timeout of one request.
NAMES_PER_REQUEST = 200


class State(TypedDict):
    """Of one message."""

    is_idle: bool  # no delivery is under way, so the next attempt reaches the present primary
    done: list[str]  # recipients


def is_idle(spool: str, path: str) -> bool:
    """Whether a queue file is in a stage from which Postfix does not deliver."""
    return path.startswith((f"{spool}/deferred/", f"{spool}/hold/"))


def states(spool: str, names: Collection[str]) -> dict[str, State]:
    """Of those of these messages that are in this node's queue."""
    found = dict[str, State]()
    for name, path in queue_file.waiting(spool, names).items():
        with contextlib.suppress(FileNotFoundError, queue_file.Torn), open(path, "rb") as file:
            done = [one.address for one in queue_file.envelope(file.fileno()).recipients if one.done]
            found[name] = {"is_idle": is_idle(spool, path), "done": done}
    return found


def ask(peer: Peer, queue: str, names: Collection[str]) -> dict[str, State]:
    """The same for the queue of a peer.

    :raises Away: it does not answer
    :raises Refused: it runs an earlier release
    """
    found, ordered = {}, sorted(names)
    for start in range(0, len(ordered), NAMES_PER_REQUEST):
        batch: dict[str, dict[str, str]] = {name: {} for name in ordered[start : start + NAMES_PER_REQUEST]}
        found.update(json.loads(peer.ask("POST", f"/waiting/{queue}", json.dumps(batch).encode())))
    return found
