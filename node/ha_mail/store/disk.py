"""mail-store-disk: stops this node's brick while its disk hangs, and restarts it when the disk recovers.

A brick on a hung disk still answers GlusterFS's pings, so every write on every node waits for it. GlusterFS's own disk
check hangs while opening its file. Here a child process writes a few bytes twice a second and the parent only waits for
the result, because a process that hangs in the kernel cannot be killed.

A disk is hung if it completes no write at all for `hung_after` seconds; a slow disk completes other writes meanwhile.
Without I/O counters (btrfs, ZFS, overlays) the two look alike, and only the limit for any disk applies: one write may
take `remedy_after` seconds.
"""

import contextlib
import ctypes
import itertools
import os
import select
import signal
import socket
import subprocess
import sys
import time

from ha_mail import files, tcp_table
from ha_mail.store import settings

CONFIGURATION = "/etc/ha-mail/mail-store.conf"
UNFINISHED = "/usr/local/lib/ha-mail/mail-store-unfinished"
HUNG = "/run/mail-store-disk-hung"  # says why this node serves nobody, to mail-store-probe and to the node's agent

INTERVAL = 0.5  # seconds between two writes
TICK = 0.1  # seconds between two looks at one that is not back
TURN = 0.1  # seconds for each node, see until_turn
# Seconds of good writes before the brick restarts. Doubled if it hangs again within an hour: each restart needs a heal.
STEADY, LONGEST_STEADY, HOUR = 10.0, 600.0, 3600.0
MINUTE = 60.0  # for which ports that the copy has left are kept, once it is served elsewhere

PIDFD_GETFD = 438  # system call, the same number on every architecture of Debian's
LIBC = ctypes.CDLL(None, use_errno=True)


def write(place: str) -> str:
    """Write a few bytes; return the device as MAJOR:MINOR, or "-" after an error, which is no hang."""
    try:
        handle = os.open(place, os.O_WRONLY | os.O_CREAT | os.O_NOFOLLOW, 0o600)
        try:
            os.pwrite(handle, b"%020d\n" % time.time_ns(), 0)
            os.fdatasync(handle)
            device = os.fstat(handle).st_dev
        finally:
            os.close(handle)
    except OSError:
        return "-"
    return f"{os.major(device)}:{os.minor(device)}"


def finished(device: str) -> int | None:
    """Completed writes, discards and flushes of a disk (Linux, block/stat.rst); None if it has no counters."""
    try:
        with open(f"/sys/dev/block/{device}/stat", encoding="utf-8") as file:
            numbers = file.read().split()
    except OSError:
        return None
    return sum(int(number) for number in numbers[4:5] + numbers[11:12] + numbers[15:16])


def until_turn(place: int, places: int, now: float) -> float:
    """Seconds until the node at this place may take its copy away.

    Disks of one storage system hang together. Each node has its own time slot, so it sees if another has stopped.
    """
    return (place * TURN - now) % (places * TURN)


def connected(addresses: list[str], first: int, last: int) -> set[str]:
    """The addresses connected at a port from ``first`` to ``last``. Starts no program: it may be on the hung disk."""
    ends = {row.remote for row in tcp_table.read(*addresses) if row.state == tcp_table.ESTABLISHED}
    return {
        address
        for address, prefix in zip(addresses, map(tcp_table.prefix, addresses), strict=True)
        if any(end.startswith(prefix) and first <= tcp_table.decode(end)[1] <= last for end in ends)
    }


def disconnect(process: int) -> None:
    """End all connections of a process and let nobody in any more, without its help.

    Killed, a process that waits for a disk stays, and so do its connections: the others would wait for it once more.

    :raises OSError: the kernel does not allow it
    """
    handle = os.pidfd_open(process)
    try:
        for number in os.listdir(f"/proc/{process}/fd"):
            try:
                if not os.readlink(f"/proc/{process}/fd/{number}").startswith("socket:"):
                    continue
            except FileNotFoundError:
                continue
            copy = LIBC.syscall(PIDFD_GETFD, handle, int(number), 0)
            if copy < 0:
                raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
            with socket.socket(fileno=copy) as its, contextlib.suppress(OSError):  # one that was never connected
                its.shutdown(socket.SHUT_RDWR)
    finally:
        os.close(handle)


class Doors:
    """Ports that the copy has left, and where this program sends away whoever still comes.

    glusterd 11.1 forgets a brick's port only if the process is dead when its connections close. A client that is
    refused at such a port retries it forever, so the brick is never healed. A client that is accepted and then
    disconnected asks for the port again.
    """

    def __init__(self, address: str) -> None:
        self.address, self.family = address, socket.AF_INET6 if ":" in address else socket.AF_INET
        self.port, self.since = 0, 0.0
        self.left: dict[int, socket.socket | None] = {}

    def moved(self, port: int) -> None:
        """Note where the copy is served now; 0 is nowhere."""
        if port != self.port:
            if self.port:
                self.left[self.port] = None
            self.port, self.since = port, time.monotonic()

    def turn_away(self) -> None:
        """Send away whoever waits at a door."""
        if self.port and time.monotonic() - self.since > MINUTE:
            for used in filter(None, self.left.values()):
                used.close()
            self.left.clear()
        for port, door in self.left.items():
            if door is None:
                self.left[port] = self.opened(port)
                continue
            with contextlib.suppress(OSError):  # nobody waits any more
                while True:
                    door.accept()[0].close()

    def opened(self, port: int) -> socket.socket | None:
        """A door at a port; None while the process that hangs still has it."""
        try:
            door = socket.create_server((self.address, port), family=self.family)
        except OSError:
            return None
        door.setblocking(False)
        return door


class Writer:
    """The child. ``device`` is what it wrote to last."""

    def __init__(self, place: str) -> None:
        self.ear, mouth = socket.socketpair()
        self.waiting, self.device = False, "-"
        if os.fork() == 0:
            try:
                self.ear.close()
                # Whoever waits for the end of what this program says shall not wait for a child that hangs.
                nothing = os.open("/dev/null", os.O_RDWR)
                for stream in (0, 1, 2):
                    os.dup2(nothing, stream)
                while mouth.recv(1):
                    mouth.send(write(place).encode())
            finally:
                os._exit(0)
        mouth.close()

    def ask(self) -> None:
        """Have it write once more."""
        self.ear.send(b"?")
        self.waiting = True

    def is_back(self, seconds: float) -> bool:
        """Whether the write is over, for which this waits so long."""
        if self.waiting and select.select([self.ear], [], [], seconds)[0]:
            word = self.ear.recv(100)
            if not word:
                sys.exit("The process that writes is gone; systemd starts both again.")
            self.waiting, self.device = False, word.decode()
        return not self.waiting


class Copy:
    """This node's copy of the mail."""

    def __init__(self, known: dict[str, str]) -> None:
        self.brick, self.volume, self.address = known["brick"], known["volume"], known["address"]
        self.copies = known["copies"].split()
        self.ports = [int(port) for port in known["brick_ports"].split("-")]
        self.longest = float(known["remedy_after"])
        # Nobody waits longer in all, from the last write that came back, than for a node that is silent.
        self.patience = float(known["hung_after"]) - INTERVAL - TICK - TURN * len(self.copies)
        # GlusterFS has its own such file in this directory, and looks for no mail there.
        self.writer = Writer(f"{self.brick}/.glusterfs/ha-mail-disk")
        self.process = "self"
        self.doors = Doors(self.address)
        self.last: tuple[str, int | None] = "", None  # device and count after the last write
        self.counted = ""  # the device for which the kernel was seen to count
        self.away = os.path.exists(HUNG)
        self.good, self.steady, self.hung_at = 0.0, STEADY, -HOUR
        self.said = ""

    def say(self, text: str) -> None:
        """To the journal, once."""
        if text != self.said:
            print(text, flush=True)
        self.said = text

    def running(self) -> int | None:
        """The process that serves it; one that was killed and cannot die has no words any more."""
        wanted = b"\0--brick-name\0" + os.fsencode(self.brick) + b"\0"
        for pid in itertools.chain([self.process], (pid for _ in [0] for pid in os.listdir("/proc") if pid.isdigit())):
            with contextlib.suppress(OSError), open(f"/proc/{pid}/cmdline", "rb") as file:
                words = file.read()
                if wanted in words:
                    self.process = pid
                    self.doors.moved(int(words.partition(b"\0--brick-port\0")[2].partition(b"\0")[0] or 0))
                    return int(pid)
        self.doors.moved(0)
        return None

    def write(self) -> float:
        """Have something written, and take the copy away if it has to go; returns the seconds that the write took."""
        device = self.writer.device
        count = finished(device)
        waited = silent = 0.0
        self.writer.ask()
        looked = time.monotonic()
        while not self.writer.is_back(tick := 10 * TICK if self.away else TICK):
            self.doors.turn_away()
            now = time.monotonic()
            # Whoever stood still himself, as a virtual machine does while it is moved, has seen nothing of that time.
            passed, looked = min(now - looked, 2 * tick), now
            waited += passed
            latest = finished(device)
            silent = silent + passed if self.counted == device and latest == count else 0.0
            count = latest
            if silent >= self.patience or waited >= self.longest:
                self.leave()
        device, count = self.writer.device, finished(self.writer.device)
        if self.last[0] == device and self.last[1] != count:
            self.counted = device
        self.last = device, count
        if not self.away:
            self.said = ""
        return waited

    def leave(self) -> None:
        """Take the copy away, if it is there and a majority without it, and with it the node's seats and sessions."""
        process = self.running()
        if process is None:
            return
        time.sleep(until_turn(self.copies.index(self.address), len(self.copies), time.time()))
        others = connected([address for address in self.copies if address != self.address], *self.ports)
        if self.writer.is_back(0):
            return
        if 2 * len(others) <= len(self.copies):
            self.say(
                f"The disk below {self.brick} hangs. This copy of the mail stays all the same: "
                f"found {len(others)} others ({', '.join(sorted(others)) or 'none'}), "
                f"expected more than half of {len(self.copies)}. Mail waits for the disk or for another copy."
            )
            return
        if not self.away:
            self.steady = min(2 * self.steady, LONGEST_STEADY) if time.monotonic() - self.hung_at < HOUR else STEADY
            self.away, self.hung_at = True, time.monotonic()
            files.replace(HUNG, f"the disk below {self.brick} hangs, since {time.strftime('%H:%M:%S')}\n")
        try:
            disconnect(process)
        except OSError as error:
            print(
                f"The connections of process {process} could not be ended ({error.strerror}): "
                "the others wait for it once more.",
                flush=True,
            )
        with contextlib.suppress(ProcessLookupError):
            os.kill(process, signal.SIGKILL)
        self.doors.moved(0)
        self.say(
            f"The disk below {self.brick} hangs. This copy of the mail is taken away, "
            f"and the other {len(others)} go on. It comes back by itself."
        )

    def come_back(self) -> None:
        """Clear what the hung process left unfinished, which would block clients, and restart the brick."""
        subprocess.run([UNFINISHED, self.brick], stdin=subprocess.DEVNULL, check=False)
        command = ["gluster", "--mode=script", "volume", "start", self.volume, "force"]
        done = subprocess.run(
            command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False
        )
        if done.returncode:
            self.good = 0.0
            self.say(f"{' '.join(command)}: {done.stdout.strip()}. Trying again.")
            return
        self.away = False
        self.say(f"The disk below {self.brick} writes again, and this copy of the mail is back.")
        os.unlink(HUNG)

    def watch(self) -> None:
        """For ever."""
        while True:
            if self.away or self.running():
                took = self.write()
                self.good = self.good + INTERVAL if took < 1 else 0.0
                if self.away and self.good >= self.steady:
                    self.come_back()
            self.doors.turn_away()
            time.sleep(INTERVAL)


def main() -> None:
    """Entry point."""
    copy = Copy(settings.read(CONFIGURATION))
    # All of this program stays in memory (mlockall(2)): what has to be read from the disk that hangs would hang too.
    # So nothing may be imported from here on, not even a codec such as ascii.
    if LIBC.mlockall(3):
        print(f"The program could not be kept in memory: {os.strerror(ctypes.get_errno())}.", flush=True)
    copy.watch()
