"""Copies at the other site: a second copy of each message, beside the one at a neighbour.

No timeout ever starts their replay, because a cut line looks like a lost site. A promotion does, a command does, and
so does a mail server that returns with an empty disk.
"""

from __future__ import annotations

import contextlib
import json
import pathlib
import threading

from ha_mail import site
from ha_mail.postfix.journal.kept import HELD, Kept
from ha_mail.postfix.journal.peers import Away, Peer, Refused
from ha_mail.postfix.journal.settings import Settings
from ha_mail.site import Mode

PROBE_SECONDS = 0.5


def is_closed(settings: Settings) -> bool:
    """Whether the site is closed. It must then stay silent, or the other site would not replay its queues."""
    return bool(settings.far) and site.load(settings.site_state).mode is Mode.CLOSED


def probe(peer: Peer, settings: Settings, ending: threading.Event) -> None:
    """Keep `peer.there` current, so that no sender waits for a far node that is known to be down."""
    queue = settings.queue
    while not ending.is_set():
        if is_closed(settings):
            peer.there = False
        else:
            with contextlib.suppress(Away, Refused, OSError):
                peer.ask("GET", f"/redundant/{queue}")
                if peer.room:
                    pathlib.Path(settings.far_answered).touch()
        ending.wait(PROBE_SECONDS)


def queues(settings: Settings, kept: Kept) -> list[str]:
    """The queues of the other site of which this node has copies, or had."""
    return [queue for queue in kept.queues() if settings.is_far(queue)]


def release_handled(kept: Kept, queue: str, far_peers: list[Peer]) -> set[str] | None:
    """Release the copies of a lost far queue that its neighbours know to be delivered.

    :returns: the messages that the neighbours still have to replay; None if one of them does not answer
    """
    pending, handled = set[str](), set[str]()
    for peer in far_peers:
        if peer.member.name != queue.rpartition(".")[0]:
            try:
                pending.update(json.loads(peer.ask("GET", f"/copies/{queue}")))
                handled.update(json.loads(peer.ask("GET", f"/delivered/{queue}")))
                for name, outcome in json.loads(peer.ask("GET", f"/replayed/{queue}")).items():
                    handled.add(name)
                    # A refill would take the released copy for delivered mail.
                    if HELD in outcome.values() and kept.outcome(queue, name) != outcome:
                        kept.note(queue, name, outcome)
            except (Away, Refused):
                return None
    kept.drop(queue, (handled - pending).intersection(kept.names(queue)))
    return pending
