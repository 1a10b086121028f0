"""The searches of seat.pml."""

from __future__ import annotations

from pathlib import Path
from typing import NamedTuple

from verifier import Model, Search

MODEL = Model(Path(__file__).with_name("seat.pml"), depth=1000, memory_megabytes=4000, timeout_seconds=150)
ALL = "S1 S2 S3 S4 S5 L"  # S6 has runs of its own, because UIDs multiply the states


class Run(NamedTuple):
    """One search. Variant and check are names from the model, separated by spaces."""

    name: str
    variant: str
    check: str
    faults: int
    messages: int
    holds: bool = False
    copies: int = 2
    cycles: bool = False  # look for livelocks too

    def search(self) -> Search:
        """The search with the settings that the model reads."""
        bounds = {"faults": self.faults, "messages": self.messages, "copies": self.copies}
        return Search(MODEL, self.name, self.variant, self.check, bounds, self.holds, self.cycles)


IMPLEMENTATION = [
    Run("all-1-2", "", f"{ALL} S6", 1, 2, holds=True, cycles=True),
    Run("all-2-1", "", ALL, 2, 1, holds=True, cycles=True),
    Run("hold-down-1-2", "HOLD_DOWN", f"{ALL} S6", 1, 2, holds=True),
    Run("third-copy-1-1", "", ALL, 1, 1, holds=True, copies=3),
]
LIMITS = [
    Run("lost-move", "STRICT_MOVE NO_MISTAKES", "S1", 1, 2),
    Run("ineligible-newer-copy", "STRICT_RANK NO_MISTAKES", "S4", 1, 1),
    Run("no-relay", "NO_RELAY NO_MISTAKES", "S4", 1, 1),
    Run("bad-mailbox-filled", "BAD_MAILBOX NO_MISTAKES", "S5", 3, 1),
    Run("uids-descend", "NO_MISTAKES", "ASCENDING", 2, 2),
]
MUTATIONS = [
    Run("no-quarantine", "NO_QUARANTINE NO_MISTAKES", "S1", 1, 1),
    Run("tombstones-first", "TOMBSTONES_FIRST NO_MISTAKES", "S1", 2, 2),
    Run("no-salvage", "NO_SALVAGE NO_MISTAKES", "S2", 1, 1),
    Run("one-way", "ONE_WAY NO_MISTAKES", "S3", 1, 1),
    Run("no-rank", "NO_RANK NO_MISTAKES", "S4", 1, 1),
    Run("always-filled", "ALWAYS_FILLED NO_MISTAKES", "S5", 2, 1),
    Run("no-jump", "NO_JUMP NO_MISTAKES", "S6", 1, 2),
    Run("shared-blocks", "SHARED_BLOCKS NO_MISTAKES", "S6", 2, 2),
    Run("no-count", "NO_COUNT NO_MISTAKES", "S6", 2, 2),
    Run("held-down-refuses", "HOLD_DOWN HELD_REFUSES NO_MISTAKES", "L", 1, 1),
    Run("raise-without-gap", "RAISE_NO_GAP NO_MISTAKES", "S6", 2, 2),
    Run("successor-reinstalled", "STAY_INTACT NO_MISTAKES", "S6", 2, 2),
    Run("successor-rolled-back", "ANY_PROCESS NO_MISTAKES", "S6", 2, 2),
    Run("ineligible-veto", "INELIGIBLE_VETO NO_MISTAKES", "L", 1, 1),
    Run("endless-retry", "NO_SALVAGE ENDLESS_RETRY NO_MISTAKES", "S1", 1, 1, cycles=True),
]
DEEP = [
    Run("all-2-2", "", ALL, 2, 2, holds=True, cycles=True),
    Run("all-3-1", "", ALL, 3, 1, holds=True),
    Run("all-1-3", "", ALL, 1, 3, holds=True),
    Run("hold-down-2-1", "HOLD_DOWN", ALL, 2, 1, holds=True),
    Run("count-lost", "NO_MISTAKES", "S6", 3, 2),
    Run("uids-2-2", "BAD_MAILBOX", "S6", 2, 2, holds=True),
    Run("no-relay-uids-2-2", "NO_RELAY NO_MISTAKES", "S6", 2, 2, holds=True),
    Run("third-copy-uids-1-2", "", "S6", 1, 2, holds=True, copies=3),
    Run("bad-mailbox-2-2", "BAD_MAILBOX", "S1 S2 S3 L", 2, 2, holds=True),
    Run("no-relay-2-2", "NO_RELAY", "S1 S2 S3 S5 L", 2, 2, holds=True),
    Run("third-copy-2-1", "", ALL, 2, 1, holds=True, copies=3),
]
QUICK = IMPLEMENTATION + LIMITS + MUTATIONS
