"""mail-store-reserve: keep users able to log in and delete when this node's mail disk fills.

A reserve of space and inodes is allocated in STORE/.reserve, in STAGES directories. When no more than the size of the
reserve is free beside it, the disk counts as nearly full: DISK_FULL is created, which defers deliveries, and Dovecot
is told to refuse new messages over IMAP. If space runs out all the same, the reserve is released stage by stage, here
or by mail-store-probe, whichever notices first. All of this is undone when there is space again.
"""

import contextlib
import dataclasses
import os
import shutil
import subprocess
from collections.abc import Iterator

from ha_mail import daemon, files, log
from ha_mail.store.settings import read as read_settings

CONFIGURATION = "/etc/ha-mail/mail-store.conf"
DISK_FULL = "/run/ha-mail-disk-full"
DOVECOT_SETTINGS = "/etc/ha-mail/disk-full.dovecot.conf"
DOVECOT_INCLUDE = "/run/ha-mail-disk-full.dovecot.conf"  # dovecot.conf includes it if it exists

POLL_SECONDS = 1
RETRY_SECONDS = 10
COMMAND_SECONDS = 5
STAGES = 8
MAX_SHARE = 0.02  # of the file system, so that a small disk is not taken up by its reserve
MAX_INODES = 2048
BLOCK_BYTES = 4096
MB = 1 << 20


@dataclasses.dataclass(frozen=True)
class Amount:
    """Disk space and inodes. A file system without a fixed number of inodes (btrfs) reports 0 of them."""

    size: int
    inodes: int

    def covers(self, stage: "Amount", times: float) -> bool:
        """Whether this is at least ``times`` stages, in both respects."""
        return self.size >= times * stage.size and self.inodes >= times * stage.inodes


def stage_amount(total: Amount, reserve_mb: int) -> Amount:
    """What one stage of the reserve holds on a file system of this size."""
    size = int(min(reserve_mb * MB, total.size * MAX_SHARE) / STAGES)
    inodes = int(min(MAX_INODES, total.inodes * MAX_SHARE) / STAGES)
    return Amount(max(BLOCK_BYTES, size - size % BLOCK_BYTES), inodes)


def stage_change(free: Amount, stage: Amount, held: int) -> int:
    """-1 to release a stage, 1 to allocate one, or 0. The gap between the two keeps them from alternating."""
    if held > 0 and not free.covers(stage, 0.5):
        return -1
    return 1 if held < STAGES and free.covers(stage, 3) else 0


def is_nearly_full(free: Amount, stage: Amount, held: int, was_full: bool) -> bool:
    """Whether new mail has to wait. The state ends later than it begins, because each change reloads Dovecot."""
    missing = STAGES - held
    return not free.covers(stage, missing + STAGES * (1.5 if was_full else 1))


@contextlib.contextmanager
def as_owner(settings: dict[str, str]) -> Iterator[None]:
    """Act as the owner of the mailboxes, who can change everything in the store, and may release the reserve."""
    os.setegid(int(settings["gid"]))
    os.seteuid(int(settings["uid"]))
    try:
        yield
    finally:
        os.seteuid(0)
        os.setegid(0)


class Reserve:
    """The reserve of one store. It keeps no file open, so the disk can be unmounted or replaced at any time."""

    def __init__(self, store: str, reserve_mb: int) -> None:
        self.store, self.reserve_mb = store, reserve_mb
        self.directory = os.path.join(store, ".reserve")
        self.verified: tuple[int, Amount] | None = None

    def free(self) -> Amount:
        """What is available to a user other than root."""
        status = os.statvfs(self.store)
        return Amount(status.f_bavail * status.f_frsize, status.f_favail)

    def held(self) -> list[str]:
        """The directories of the stages that exist."""
        try:
            names = os.listdir(self.directory)
        except FileNotFoundError:
            return []
        return [os.path.join(self.directory, str(number)) for number in range(STAGES) if str(number) in names]

    def allocate(self, stage: Amount) -> None:
        """Add a stage."""
        paths = (os.path.join(self.directory, str(number)) for number in range(STAGES))
        path = next(path for path in paths if not os.path.exists(path))
        os.makedirs(path, 0o700)
        try:
            for number in range(stage.inodes):
                os.close(os.open(os.path.join(path, f"inode{number}"), os.O_WRONLY | os.O_CREAT, 0o600))
            with open(os.path.join(path, "space"), "wb") as file:
                os.posix_fallocate(file.fileno(), 0, stage.size)
        except OSError:
            shutil.rmtree(path, ignore_errors=True)
            raise

    def drop_invalid(self, stage: Amount) -> None:
        """Remove stages that are unfinished, have another size, or became sparse when the store was copied."""
        for path in self.held():
            with contextlib.suppress(FileNotFoundError):
                status = os.stat(os.path.join(path, "space"))
                if status.st_size == stage.size <= status.st_blocks * 512:
                    continue
            shutil.rmtree(path, ignore_errors=True)

    def adjust(self, was_full: bool) -> bool:
        """Release or allocate stages as the free space requires; return whether the disk is nearly full."""
        status = os.statvfs(self.store)
        stage = stage_amount(Amount(status.f_blocks * status.f_frsize, status.f_files), self.reserve_mb)
        # Once for each disk: a file system that compresses (ZFS) never shows the blocks as allocated.
        disk = (os.stat(self.store).st_dev, stage)
        if self.verified != disk:
            self.drop_invalid(stage)
            self.verified = disk
        held = self.held()
        change = stage_change(self.free(), stage, len(held))
        if change < 0:
            shutil.rmtree(held[-1], ignore_errors=True)
            log.warning(f"{self.store} is full: released a stage of the reserve, {len(held) - 1} are left")
        while change > 0:
            self.allocate(stage)
            change = stage_change(self.free(), stage, len(self.held()))
        return is_nearly_full(self.free(), stage, len(self.held()), was_full)


def run(*command: str) -> None:
    """Run a command that reports its own errors, without waiting long for it."""
    try:
        subprocess.run(
            command, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, timeout=COMMAND_SECONDS, check=False
        )
    except subprocess.TimeoutExpired:
        log.warning(f"{' '.join(command)} did not end within {COMMAND_SECONDS} s")


def announce(store: str, full: bool) -> None:
    """Bring DISK_FULL and Dovecot's settings into this state; nothing happens if they are in it."""
    if full and not os.path.exists(DISK_FULL):
        files.replace(DISK_FULL, "")
        log.error(
            f"{store} is nearly full: deliveries are deferred and IMAP takes no new messages. Enlarge the file "
            "system or delete mail."
        )
    elif not full and os.path.exists(DISK_FULL):
        os.unlink(DISK_FULL)
        log.notice(f"{store} has free space again")
    if full == os.path.lexists(DOVECOT_INCLUDE):
        return
    if full:
        os.symlink(DOVECOT_SETTINGS, DOVECOT_INCLUDE)
    else:
        os.unlink(DOVECOT_INCLUDE)
    # A stopped Dovecot reads the settings at its start.
    run("systemctl", "try-reload-or-restart", "dovecot.service")
    # Open sessions keep the old settings. The reload ends them only after some seconds, in which one upload could use
    # up the reserve, or be refused although there is space again.
    run("doveadm", "kick", "*")


def step(reserve: Reserve, settings: dict[str, str]) -> float:
    """Adjust the reserve once; return the seconds until the next time."""
    # Without its mark the path is not the mail disk, which mail-store-probe reports.
    if os.path.exists(settings["mark"]):
        try:
            with as_owner(settings):
                full = reserve.adjust(os.path.exists(DISK_FULL))
            announce(reserve.store, full)
        except OSError as error:
            log.warning(f"The reserve in {reserve.directory} could not be adjusted: {error}")
            return RETRY_SECONDS
    return POLL_SECONDS


def main() -> None:
    """Run until stopped."""
    settings = read_settings(CONFIGURATION)
    reserve = Reserve(settings["path"], int(settings["reserve_mb"]))
    daemon.run(lambda: step(reserve, settings))
