"""Where a primary continues a folder's UIDs when another copy may have given out some that it does not know.

The UIDs are divided into rows of four blocks, one block for each holder at each of two sites. Two holders therefore
never jump to the same block, whatever their clocks say. Each unplanned promotion of a seat is worth one row, so that
the later primary gives out the higher UIDs, also after its disk was rolled back.
"""

from __future__ import annotations

from typing import NamedTuple

# Room for the UIDs that a copy gave out in one folder and did not replicate.
GAP = 10_000
BLOCK = 2 * GAP
ROW = 4 * BLOCK
# Some clients treat UIDs as signed. Past this value a folder gets a new UIDVALIDITY instead of a jump.
HIGHEST_JUMP = 2**31 - 50_000_000
# The catalog's setting with this node's block.
OWN_BLOCK = "uid block"


class Promotion(NamedTuple):
    """The last unplanned promotion of a seat, as its present primary knows it."""

    seat: str
    floor: str  # its name
    number: int  # how many there were
    block: int  # this node's block in each row


def block_of(node: str, holders: list[str], near: list[str], far: list[str]) -> int:
    """A node's block in each row. ``near`` are the other mail servers of its site, ``far`` those of the other one."""
    is_second_site = bool(far) and min(far) < min([node, *near])
    return 2 * is_second_site + (holders[1:] == [node])


def jump(next_uid: int, block: int, rows: int = 1) -> int:
    """The start of a block that is more than GAP above a UIDNEXT."""
    return ((next_uid + GAP) // ROW + rows) * ROW + block * BLOCK


def rows_since(promotion: Promotion, last: list[object] | None) -> int:
    """How many rows a mailbox goes up.

    :param last: the seat and the number of the promotion at its last jump
    """
    seat, number = last or (promotion.seat, 0)
    return max(1, promotion.number - number) if seat == promotion.seat and isinstance(number, int) else 1
