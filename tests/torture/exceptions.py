"""Which operations the faults of a run excuse, and from what. README.md states the same rules in words."""

import dataclasses
import math
from typing import Any

from .schedule import (
    ARCHIVE_KINDS,
    BALANCER_KINDS,
    CHECKER_KINDS,
    FLIP_KINDS,
    GUARD_KINDS,
    IMPORT_KINDS,
    INTERNET_KINDS,
    LINE_KINDS,
    LMTP_KINDS,
    OBSERVER_KINDS,
    QUORUM_KINDS,
    RELAY_KINDS,
    SITE_POWER_KINDS,
    STALL_KINDS,
)

Record = dict[str, Any]

# Flags are replicated after their OK, within a fraction of this time.
ASYNC_SECONDS = 2
# "Recently deleted" is trimmed within this time after a deletion.
TRIM_SECONDS = 10
# No write waits for the other site. The replicator counts a copy as in sync while it is behind by at most this time.
FAR_SECONDS = 5
# For so long TCP retransmits a command that the passive site's proxy could not pass on, although its client is gone.
LATE_SECONDS = 120
PLANNED = frozenset(
    {"maintenance", "account-moved", "account-renamed", "new-owner", "site-switch", "site-switch-killed"}
)
# The other site begins to serve without the last changes.
SITE_LOST = frozenset({*SITE_POWER_KINDS, "site-frozen", "both-sites-written"})
# These excuse no refusal, no stale read and no loss.
WITHOUT_WINDOW = frozenset(
    {
        *OBSERVER_KINDS,
        *INTERNET_KINDS,
        *ARCHIVE_KINDS,
        *IMPORT_KINDS,
        *LINE_KINDS,
        *CHECKER_KINDS,
        *LMTP_KINDS,
        *GUARD_KINDS,
        *RELAY_KINDS,
        *BALANCER_KINDS,
        "witness-lost",
        "message-flipped",
    }
)
# The node stops at once, so it acknowledges nothing that its peer lacks.
ABRUPT = frozenset({"power-cut", "power-cut-all", "empty-disk", "rollback"})
# These leave the replication alone, so they do not degrade the store.
UNRELATED = frozenset(
    {
        "database-lag",
        "account-renamed",
        "new-owner",
        *(
            f"{daemon}-{how}"
            for daemon in ("haproxy", "etcd", "postgresql", "postfix", "journal")
            for how in ("killed", "frozen")
        ),
    }
)
DISK_DESTROYED = frozenset({"empty-disk", "rollback"})


def opens_window(kind: str) -> bool:
    """Whether a kind of fault can excuse anything."""
    return kind not in WITHOUT_WINDOW


def _has_queue_id(operation: Record, names: list[str]) -> bool:
    return operation["op"] == "deliver" and operation.get("answer", "").rpartition(" ")[2] in names


@dataclasses.dataclass
class Window:
    """The time from a fault until the store is confirmed to be fully redundant again."""

    start: float
    end: float = math.inf
    faults: list[Record] = dataclasses.field(default_factory=list)
    # The store was degraded before the first fault, for instance by a timeout on a busy machine.
    began_degraded: bool = False
    moves: list[Record] = dataclasses.field(default_factory=list)

    def overlaps(self, operation: Record, margin: float = 0) -> bool:
        """Whether an operation ran in this window, or within `margin` seconds before it."""
        return bool(operation["end"] >= self.start - margin and operation["begin"] <= self.end)

    def was_degraded_before(self, position: int) -> bool:
        """Whether the store was found degraded before a fault, or an earlier fault can have degraded it."""
        return (
            self.began_degraded
            or bool(self.faults[position].get("degraded"))
            or any(fault["kind"] not in UNRELATED for fault in self.faults[:position])
        )

    @property
    def unplanned(self) -> bool:
        """Whether a replica may have been promoted without a handover. After a grey failure, only the logs decide."""
        kinds = {fault["kind"] for fault in self.faults} - PLANNED - set(FLIP_KINDS)
        return bool(kinds - set(STALL_KINDS)) or (bool(kinds) and any(not move["handover"] for move in self.moves))

    def serves_damaged_index(self, owner: str) -> bool:
        """Whether the copy of a user's mailbox that has a flipped bit in its index was, or became, the primary."""
        return any(
            damage["served"]
            or any((move["seat"], move["to"]) == (damage["seat"], damage["node"]) for move in self.moves)
            for fault in self.faults
            if (damage := fault.get("damage")) and damage["owner"] == owner
        )

    def excuses_refusal(self, owner: str) -> bool:
        """Whether a command of a user may be refused in this window."""
        return any(fault["kind"] not in FLIP_KINDS for fault in self.faults) or self.serves_damaged_index(owner)

    @property
    def loses_only_what_was_announced(self) -> bool:
        """Whether the recovery of a lost quorum has said what may be lost, so that the window itself excuses no loss."""
        return all(fault["kind"] in QUORUM_KINDS for fault in self.faults)

    @property
    def may_diverge(self) -> bool:
        """Whether a copy may have served that lacked an acknowledged change."""
        one_abrupt_fault = len(self.faults) == 1 and self.faults[0]["kind"] in ABRUPT and not self.began_degraded
        return self.unplanned and not one_abrupt_fault and not self.loses_only_what_was_announced

    @property
    def site_lost(self) -> bool:
        """Whether the other site took over without a handover."""
        return any(fault["kind"] in SITE_LOST for fault in self.faults)

    @property
    def rolled_back_seconds(self) -> float:
        """How far before the window the copy that served may have stopped: a second fault can promote a snapshot, and
        the other site's copies are always behind."""
        snapshots = [fault["snapshot"] for fault in self.faults if "snapshot" in fault and self.may_diverge]
        return max(self.start - min([self.start, *snapshots]), FAR_SECONDS * self.site_lost)


def _overlaps_loss(operation: Record, recovery: Record, until: float) -> bool:
    return Window(recovery["announced"]["since"].get(operation["owner"], math.inf), until).overlaps(operation)


class Exceptions:
    """Answers from the run's events: `fault` (kind, time, done, owners, degraded, and for some kinds tokens, disk,
    snapshot, stopped, announced or damage), `redundant` (time) and `moves` (moves)."""

    def __init__(self, events: list[Record]) -> None:
        self.windows: list[Window] = []
        # While these last, a command may be held up for longer than its client waits.
        self.delays: list[Window] = []
        confirmed = 0.0
        for event in events:
            is_open = bool(self.windows) and self.windows[-1].end == math.inf
            if event["event"] == "fault" and event["kind"] in LINE_KINDS + STALL_KINDS:
                self.delays.append(Window(event["time"]))
            if event["event"] == "fault" and opens_window(event["kind"]):
                if not is_open:
                    degraded = event.get("degraded", False)
                    self.windows.append(Window(confirmed if degraded else event["time"], began_degraded=degraded))
                self.windows[-1].faults.append(event)
            elif event["event"] == "redundant":
                confirmed = event["time"]
                if is_open:
                    self.windows[-1].end = confirmed
                for delay in self.delays:
                    delay.end = min(delay.end, confirmed)
        self.recoveries = [event for event in events if event["event"] == "fault" and "announced" in event]
        moves = [move for event in events if event["event"] == "moves" for move in event["moves"]]
        for window in self.windows:
            window.moves = [move for move in moves if window.start <= move["time"] <= window.end]
        # A failback comes when the hold-down ends, which is outside the window of its fault.
        self.handovers = [Window(move["closed"], move["time"]) for move in moves if move["handover"]]

    def is_calm(self, operation: Record) -> bool:
        """Whether a read has to show exactly what the model has."""
        return not any(window.unplanned and window.overlaps(operation) for window in self.windows)

    def is_faultless(self, operation: Record) -> bool:
        """Whether an operation ran outside all windows, planned ones included, and outside all handovers."""
        windows = [window for window in self.windows if window.excuses_refusal(operation["owner"])]
        return not any(window.overlaps(operation) for window in windows + self.handovers)

    def reads_damaged_index(self, operation: Record) -> bool:
        """Whether Dovecot may have answered from an index with a flipped bit. It has no checksum to notice that."""
        return any(
            window.overlaps(operation) and window.serves_damaged_index(operation["owner"]) for window in self.windows
        )

    def diverged(self, operation: Record) -> Window | None:
        """The window in which this operation may have run on one of two copies that differed."""
        return next(
            (
                window
                for window in self.windows
                if window.may_diverge and window.overlaps(operation, window.rolled_back_seconds)
            ),
            None,
        )

    def unreplicated(self, operation: Record) -> Window | None:
        """The window in which an asynchronous change may have stayed behind on a former primary."""
        return next(
            (
                window
                for window in self.windows
                if window.unplanned
                and not window.loses_only_what_was_announced
                and window.overlaps(operation, ASYNC_SECONDS + window.rolled_back_seconds)
            ),
            None,
        )

    def disk_destroyed(self, operation: Record) -> bool:
        """Whether the only disk that had this operation may have been destroyed: the store was degraded before."""
        return self._site_destroyed(operation) or any(
            fault["kind"] in DISK_DESTROYED
            and window.was_degraded_before(position)
            and operation["owner"] in fault["owners"]
            and operation["begin"] <= fault["done"]
            for window in self.windows
            if window.overlaps(operation)
            for position, fault in enumerate(window.faults)
        )

    def was_announced_lost(self, operation: Record) -> bool:
        """Whether the recovery of a lost quorum has said that this operation may be undone."""
        return any(
            _has_queue_id(operation, fault["announced"]["queued"]) or _overlaps_loss(operation, fault, fault["stopped"])
            for fault in self.recoveries
            if not _has_queue_id(operation, fault["announced"]["copied"])
        )

    def may_escape_backup(self, move: Record) -> bool:
        """Whether a message was moved while the backup ran from which its mailbox was then restored."""
        return any(
            move["owner"] in fault["announced"]["refilled"]
            and _overlaps_loss(move, fault, fault["announced"]["backup_ended"])
            for fault in self.recoveries
        )

    def may_be_delivered_again(self, removal: Record) -> bool:
        """Whether delivered mail that was taken out of INBOX may reappear, because no record of that has survived."""
        return any(
            removal["owner"] in fault["announced"]["refilled"] and removal["begin"] <= fault["stopped"]
            for fault in self.recoveries
        )

    def misses_archive(self, delivery: Record) -> bool:
        """Whether a message waited for the archive on nodes that were then lost, and that loss was announced."""
        return any(_has_queue_id(delivery, fault["announced"]["unarchived"]) for fault in self.recoveries)

    def _site_destroyed(self, operation: Record) -> bool:
        """Whether this operation ran in the last seconds of a site that lost all its disks."""
        return any(
            Window(fault["time"], fault.get("stopped") or fault["done"]).overlaps(operation, FAR_SECONDS)
            for window in self.windows
            for fault in window.faults
            if fault["kind"] == "site-destroyed"
        )

    def may_run_late(self, operation: Record) -> bool:
        """Whether a command may have waited on a cut line or a stalled node, and run after later ones."""
        return operation["outcome"] == "unknown" and any(delay.overlaps(operation) for delay in self.delays)

    def trims_deleted_mail(self, deletion: Record) -> bool:
        """Whether a deletion may have freed space on a full mail disk, at the cost of "Recently deleted"."""
        return any(
            fault.get("disk") == "mail" and deletion["owner"] in fault["owners"]
            for window in self.windows
            if window.overlaps(deletion, TRIM_SECONDS)
            for fault in window.faults
        )

    def file_removed(self, operation: Record, token: str) -> bool:
        """Whether a file of this message was removed in the window of this operation."""
        return any(
            token in fault.get("tokens", ())
            for window in self.windows
            if window.overlaps(operation)
            for fault in window.faults
        )
