"""Steps that pause a mail server, as a snapshot or a live migration does, under clients with open sessions."""

import collections
import time

from tests.bench.settling import wait_until_settled
from tests.torture import moves, seats
from tests.torture.lab import wait_until
from tests.torture.stalls import Stalls

from .site import ORDINARY, ask

CLIENTS = 36
PAUSE_SECONDS, INTERVAL_SECONDS, PAUSES = 2, 20, 30
# A hold-down begins after the pause, so the observation ends before it does.
MARGIN_SECONDS = 5


def _observe(site, timetable):
    wait_until_settled(site.lab)
    with site.client("poll", ORDINARY, CLIENTS) as clients:
        wait_until(lambda: ask(clients)["clients"] == CLIENTS, 300, "all clients have a session")
        log = seats.SeatLog(site.lab)
        ask(clients)  # resets the figures
        stalls = Stalls.of_node(site.holders(ORDINARY)[0], timetable)
        try:
            lengths = stalls.finish()
        finally:
            stalls.abort()
        ended, noticed = time.time(), ask(clients)
        found = [move for move in moves.only_moves(log.new_promotions()) if move["time"] <= ended]
    wait_until_settled(site.lab)
    counts = collections.Counter(move["seat"] for move in found)
    return {
        "longest_pause_seconds": round(max(lengths), 2),
        "moves": len(found),
        "most_moves_of_a_seat": max(counts.values(), default=0),
        **noticed,
    }


def once(site):
    """One pause, and the time until shortly before a hold-down would end."""
    hold_down = seats.hold_down(site.lab) or seats.HOLD_DOWN_SECONDS
    return _observe(site, [(PAUSE_SECONDS, max(MARGIN_SECONDS, hold_down - MARGIN_SECONDS))])


def repeatedly(site):
    """A pause every 20 s for ten minutes."""
    return _observe(site, [(PAUSE_SECONDS, INTERVAL_SECONDS - PAUSE_SECONDS)] * PAUSES)
