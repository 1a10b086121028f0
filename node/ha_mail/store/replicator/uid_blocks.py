"""Where a primary continues a folder's UIDs when another copy may have given out some that it does not know.

The UIDs are divided into rows of four blocks, one block for each holder at each of two sites. Two holders therefore
never jump to the same block, whatever their clocks say. The rows are used in turn, one for each unplanned promotion
of the seat, so that the later primary gives out the higher UIDs, also after its disk was rolled back.
"""

from __future__ import annotations

from typing import NamedTuple

# Room for the UIDs that a copy gave out in one folder and did not replicate.
GAP = 10_000
BLOCK = 2 * GAP
ROW = 4 * BLOCK
# A folder's first jump may skip this many rows. Later ones take one row for each promotion.
CYCLE_ROWS = 32
# Some clients treat UIDs as signed. Past this value a folder gets a new UIDVALIDITY instead of a jump.
HIGHEST_JUMP = 2**31 - 50_000_000
# The catalog's setting with the offset of this node's present block.
OFFSET = "uid offset"


class Promotion(NamedTuple):
    """The last unplanned promotion of a seat, as its present primary knows it."""

    seat: str
    floor: str  # its name
    number: int  # how many there were
    block: int  # this node's block in each row

    @property
    def offset(self) -> int:
        """Where this node's block starts in each cycle of rows."""
        return self.number % CYCLE_ROWS * ROW + self.block * BLOCK


def block_of(node: str, holders: list[str], near: list[str], far: list[str]) -> int:
    """A node's block in each row. ``near`` are the other mail servers of its site, ``far`` those of the other one."""
    is_second_site = bool(far) and min(far) < min([node, *near])
    return 2 * is_second_site + (holders[1:] == [node])


def jump(next_uid: int, offset: int) -> int:
    """The first UID at an offset that is at least GAP above a UIDNEXT."""
    lowest = next_uid + GAP
    return min(lowest + (offset - lowest) % (CYCLE_ROWS * ROW), 2**32 - 1)
