"""Grey failures: a node that stalls, loses packets or flaps, and bit rot. Each fails the run if it had no effect."""

import collections
import contextlib
import json
import os
import pathlib
import threading
import time

from . import disks, flips, messages, seats
from .accounts import Account
from .exceptions import Record
from .faults import Injector, PacketFilter, dropped_packets, mac_address, remove_filter
from .lab import LabError, Node, wait_until
from .schedule import FLIP_KINDS
from .stalls import Stalls

# A stall that lasts until it is healed has a timetable of this length.
LONGEST_SECONDS = 300
CPU_PERIOD_SECONDS = 0.2
# Dovecot writes a folder's first index file when its log has 8 kB.
FIRST_FILE_SECONDS = 300
PROMOTION_SECONDS, BETWEEN_PROMOTIONS_SECONDS = 20, 30
SALVAGE_SECONDS = 120


class Stalled(Injector):
    """Something stops and resumes on a timetable, in the background."""

    stalls: Stalls

    def abort(self) -> None:
        if hasattr(self, "stalls"):
            self.stalls.abort()


class Paused(Stalled):
    """All processes of a node stop for 0.5 to 5 s, once or several times, as for a snapshot of a virtual machine."""

    def inject(self) -> None:
        count = self.rng.randint(3, 5) if self.fault.kind.endswith("-repeatedly") else 1
        # Short pauses are the common ones, and the timeouts lie between 1 and 2 s.
        lengths = [round(0.5 * 10 ** self.rng.random(), 1) for _pause in range(count)]
        gaps = [*(self.rng.uniform(2, 8) for _gap in range(count - 1)), 0]
        self.stalls = Stalls.of_node(self.node, list(zip(lengths, gaps, strict=True)))
        self.details |= {"text": f"for {', '.join(map(str, lengths))} s", "outages": count}

    def heal(self) -> None:
        self.details["text"] = f"after {', '.join(f'{seconds:.2f}' for seconds in self.stalls.finish())} s"


class ShortOfCpu(Stalled):
    """A node runs for only a part of each period, as under a CPU quota or on an overbooked hypervisor."""

    def inject(self) -> None:
        share = self.rng.uniform(0.1, 0.3)
        period = (round(CPU_PERIOD_SECONDS * (1 - share), 3), round(CPU_PERIOD_SECONDS * share, 3))
        self.stalls = Stalls.of_node(self.node, [period] * round(LONGEST_SECONDS / CPU_PERIOD_SECONDS))
        self.began = time.monotonic()
        self.details |= {"text": f"runs {share:.0%} of the time", "outages": 2}

    def heal(self) -> None:
        share = sum(self.stalls.stop()) / (time.monotonic() - self.began)
        if share < 0.5:
            raise LabError(f"{self.node.name} was frozen for {share:.0%} of the time, expected at least 50%")
        self.details["text"] = f"frozen for {share:.0%} of the time"


class SlowFsync(Stalled):
    """The mail disk takes writes only for a moment every 0.3 to 3 s."""

    def inject(self) -> None:
        self.seconds = round(0.3 * 10 ** self.rng.random(), 1)
        with disks.opened(self.node, "mail") as descriptor:
            timetable = [(self.seconds, 0.05)] * round(LONGEST_SECONDS / self.seconds)
            self.stalls = Stalls(f"the mail disk of {self.node.name}", "disk", descriptor, timetable)
        self.details |= {"text": f"by up to {self.seconds} s", "outages": 2}

    def longest_write(self) -> float:
        """Of synchronous writes in a row, during two periods or until one was slow enough."""
        longest, deadline = 0.0, time.monotonic() + 2 * self.seconds + 5
        with disks.opened(self.node, "mail") as disk:
            while longest < self.seconds / 2 and time.monotonic() < deadline:
                began = time.monotonic()
                file = os.open(".", os.O_TMPFILE | os.O_WRONLY, dir_fd=disk)
                try:
                    os.write(file, b"x")
                    os.fsync(file)
                finally:
                    os.close(file)
                longest = max(longest, time.monotonic() - began)
        return longest

    def heal(self) -> None:
        longest = self.longest_write()
        self.stalls.stop()
        if longest < self.seconds / 2:
            raise LabError(f"a write on {self.node.name} took at most {longest:.2f} s, expected up to {self.seconds} s")
        self.details["text"] = f"a write with fsync took {longest:.2f} s"


class PacketLoss(PacketFilter):
    """A mail server loses 5 to 30 % of its packets on the service network, in each direction."""

    def inject(self) -> None:
        percent = self.rng.randint(5, 30)
        self.drop(self.node, f"numgen random mod 100 < {percent}", ("ingress", "egress"))
        self.details |= {"text": f"{percent} %", "outages": 2}

    def heal(self) -> None:
        self.details["text"] = f"{dropped_packets(self.node, self.fault.kind)} packets were dropped"
        super().heal()


class Flapping(PacketFilter):
    """A mail server is isolated for 2 to 5 s, three to five times."""

    thread: threading.Thread

    def flap(self, timetable: list[tuple[float, float]]) -> None:
        """Runs in the background."""
        try:
            for down_seconds, up_seconds in timetable:
                self.drop(self.node, "", ("ingress", "egress"))
                self.aborted.wait(down_seconds)
                self.dropped.append(dropped_packets(self.node, self.fault.kind))
                remove_filter(self.node, self.fault.kind)
                if self.aborted.wait(up_seconds):
                    return
        except LabError as error:
            self.error = str(error)

    def inject(self) -> None:
        self.aborted, self.error = threading.Event(), ""
        self.dropped: list[int] = []
        count = self.rng.randint(3, 5)
        timetable = [(self.rng.uniform(2, 5), self.rng.uniform(2, 8) * (flap < count - 1)) for flap in range(count)]
        self.thread = threading.Thread(target=self.flap, args=[timetable], daemon=True)
        self.thread.start()
        self.details |= {"text": f"{count} times", "outages": count}

    def heal(self) -> None:
        self.thread.join()
        super().heal()
        if self.error:
            raise LabError(self.error)
        self.details["text"] = f"{', '.join(map(str, self.dropped))} packets were dropped"

    def abort(self) -> None:
        if hasattr(self, "thread"):
            self.aborted.set()
            self.thread.join()


class BitFlipped(Injector):
    """One bit changes in one copy of a user's mailbox: in a message, an index file or an index log."""

    def places(self) -> list[tuple[Account, Node, Node, pathlib.Path]]:
        """Each candidate: the account, the node, the other holder, and the file."""
        what, found = self.fault.kind.partition("-")[0], []
        for account in self.accounts.current:
            holders = [self.lab.nodes[name] for name in self.lab.seats[account.seat]]
            for node, other in (holders, holders[::-1]):
                found += [(account, node, other, path) for path in flips.files(self.home(node, account), what)]
        return found

    @staticmethod
    def home(node: Node, account: Account) -> pathlib.Path:
        """A copy of a mailbox, as the control host sees it."""
        return pathlib.Path(f"/proc/{node.pid}/root/srv/mail/{account.mailbox}")

    def prepare(self) -> None:
        wait_until(self.places, FIRST_FILE_SECONDS, f"a mailbox has a file for {self.fault.kind}")
        self.primaries, self.wants_primary = seats.primaries(self.lab), self.rng.random() < 0.5

    def flip(self) -> bool:
        """Whether a file was suitable. A replica seldom has an index file, so the other role will do too."""
        what, places = self.fault.kind.partition("-")[0], self.places()
        self.rng.shuffle(places)
        places.sort(key=lambda place: (self.primaries.get(place[0].seat) == place[1].name) != self.wants_primary)
        for account, node, other, path in places:
            self.file = self.home(node, account) / path
            with disks.opened(node, "mail") as disk:
                flipped = flips.flip(self.file, self.home(other, account) / path, what, os.fstat(disk).st_dev, self.rng)
            if flipped:
                served = self.primaries.get(account.seat) == node.name
                role = "primary" if served else "replica"
                self.place = f"bit {flipped[1]} of byte {flipped[0]} in {account.mailbox}/{path} on {node.name}"
                damage = {"owner": account.owner, "seat": account.seat, "node": node.name, "served": served}
                self.details |= {"text": f"{self.place}, the {role}", "damage": damage}
                return True
        return False

    def inject(self) -> None:
        wait_until(self.flip, FIRST_FILE_SECONDS, f"both holders have a file for {self.fault.kind}")

    def verify(self) -> None:
        # The final views would miss it if the user deletes the message later.
        with contextlib.suppress(FileNotFoundError):
            if self.fault.kind == "message-flipped" and not messages.is_intact(self.file.read_bytes()):
                raise LabError(f"{self.place} is still flipped, expected that the scrub repairs it")


class TwoPromotions(PacketFilter):
    """Each holder of a seat serves alone in turn, and no sync happens in between.

    The users write too little to use up a gap in the UIDs, so the probe's mailbox gets a burst on each holder.
    """

    def burst(self, label: str, count: int, seconds: float) -> None:
        """Append to the probe's mailbox."""
        outside, prefix = self.lab.outside, f"{label}{self.fault.choice}"
        settings = self.accounts.settings(self.accounts.probe, prefix=prefix, count=count, seconds=seconds)
        stored = json.loads(outside.run(*outside.program("burst"), stdin=settings))
        if not stored:
            raise LabError(f"{self.fault}: the {label} burst stored no message in {seconds} s, expected some")
        self.stored += stored
        self.counts.append(len(stored))

    def prepare(self) -> None:
        self.seat = self.accounts.probe.seat
        self.stored: list[Record] = []
        self.counts: list[int] = []
        self.burst("initial", 1, 60)

    def wait_for_role(self, node: Node, role: str, above_epoch: int) -> int:
        """Returns the node's new epoch."""
        state: Record = {}

        def has_role() -> bool:
            state.update(seats.states(node).get(self.seat, {}))
            return state.get("role") == role and state["epoch"] > above_epoch

        wait_until(has_role, PROMOTION_SECONDS, f"{node.name} is the {role} of {self.seat} in a new epoch")
        return int(state["epoch"])

    def inject(self) -> None:
        holders, primary = self.lab.seats[self.seat], seats.primaries(self.lab).get(self.seat)
        first, second = (self.lab.nodes[name] for name in sorted(holders, key=lambda name: name != primary))
        epoch = seats.states(first).get(self.seat, {}).get("epoch", 0)
        self.details["text"] = f"of {self.seat}: {second.name}, then {first.name}"
        # The isolations have the table of another kind, so that the link stays cut while they come and go.
        self.drop(first, "", ("ingress", "egress"), "node-isolated")
        for node, peer in ((first, second), (second, first)):
            self.drop(node, f"ether saddr {mac_address(peer)}")
        second_epoch = self.wait_for_role(second, "primary", epoch)
        promoted = time.monotonic()
        self.burst("first", 200, 20)
        remove_filter(first, "node-isolated")
        # Through a third mail server it learns that it has a successor. Otherwise it resumes without a promotion.
        if len(self.lab.at_home(self.lab.mailservers)) > 2:
            self.wait_for_role(first, "replica", epoch)
        self.drop(second, "", ("ingress", "egress"), "node-isolated")
        self.wait_for_role(first, "primary", second_epoch)
        self.apart_seconds = time.monotonic() - promoted
        self.burst("second", 20, 20)

    def heal(self) -> None:
        for node in self.lab.mailservers:
            remove_filter(node, "node-isolated")
        super().heal()
        self.details["text"] = f"{self.apart_seconds:.1f} s apart, {self.counts[1]} and {self.counts[2]} messages"

    def verify(self) -> None:
        uids = collections.Counter((message["uidvalidity"], message["uid"]) for message in self.stored)
        if reused := [uid for (_uidvalidity, uid), count in uids.items() if count > 1]:
            raise LabError(f"{self.fault}: {len(reused)} UIDs from {min(reused)} on named two messages, expected none")

        def has_each_once() -> bool:
            outside, settings = self.lab.outside, self.accounts.settings(self.accounts.probe)
            view = json.loads(outside.run(*outside.program("read_client"), stdin=settings, check=False) or "{}")
            inbox = view.get("folders", {}).get("INBOX", [])
            counts = collections.Counter(message["token"] for message in inbox if message["intact"])
            return all(counts[message["token"]] == 1 for message in self.stored)

        wait_until(has_each_once, SALVAGE_SECONDS, f"{self.accounts.probe.address} has each message of the bursts once")
        if self.apart_seconds > BETWEEN_PROMOTIONS_SECONDS:
            raise LabError(
                f"the promotions were {self.apart_seconds:.0f} s apart, expected at most {BETWEEN_PROMOTIONS_SECONDS} s"
            )


GREY_INJECTORS: dict[str, type[Injector]] = {
    **dict.fromkeys(("node-paused", "node-paused-repeatedly", "lb-paused", "lb-paused-repeatedly"), Paused),
    "cpu-short": ShortOfCpu,
    "slow-fsync": SlowFsync,
    "packet-loss": PacketLoss,
    "node-flapping": Flapping,
    **dict.fromkeys(FLIP_KINDS, BitFlipped),
    "two-promotions": TwoPromotions,
}
