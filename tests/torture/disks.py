"""The loop-mounted disks of a mailserver (disks.sh makes them), and what can happen to them."""

import contextlib
import fcntl
import os
import pathlib
import struct
from collections.abc import Iterator

from .lab import LabError, Node, run, wait_until
from .staller import FIFREEZE, FITHAW

STATE = "var/lib/torture"
MOUNT_POINTS = {"mail": "/srv/mail", "queue": f"/{STATE}/queue"}
LOOP_MAJOR = 7
EXT4_IOC_SHUTDOWN, NO_LOG_FLUSH = 0x8004587D, struct.pack("I", 2)


def script(node: Node, command: str) -> None:
    """Run disks.sh on a node."""
    source = pathlib.Path(__file__).with_suffix(".sh").read_text(encoding="utf-8")
    node.run("bash", "-c", source, "disks.sh", command, node.container, timeout=300)


def image(node: Node, disk: str) -> pathlib.Path:
    """A disk's image, as the control host sees it. It is removed with the container."""
    return node.layer / STATE / f"{node.container}-{disk}.img"


@contextlib.contextmanager
def opened(node: Node, disk: str) -> Iterator[int]:
    """A descriptor of the mounted disk. On any other directory the ioctls would stop the control host's file system."""
    descriptor = os.open(f"/proc/{node.pid}/root{MOUNT_POINTS[disk]}", os.O_RDONLY | os.O_DIRECTORY)
    try:
        device = os.fstat(descriptor).st_dev
        backing = pathlib.Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/loop/backing_file")
        expected = f"/{STATE}/{image(node, disk).name}"
        if os.major(device) != LOOP_MAJOR or not backing.read_text().strip().endswith(expected):
            raise LabError(f"{MOUNT_POINTS[disk]} of {node.name} is not mounted from {expected}; it was not touched")
        yield descriptor
    finally:
        os.close(descriptor)


def drop_unflushed(node: Node) -> None:
    """Stop both file systems without writing the page cache or their journal."""
    for disk in MOUNT_POINTS:
        with opened(node, disk) as descriptor:
            fcntl.ioctl(descriptor, EXT4_IOC_SHUTDOWN, NO_LOG_FLUSH)


def check(node: Node) -> None:
    """Repair the file systems of a node that is off, as its boot would."""

    def attached() -> bool:
        for file in pathlib.Path("/sys/block").glob("loop*/loop/backing_file"):
            with contextlib.suppress(OSError):
                if file.read_text().strip().endswith(tuple(f"/{image(node, disk).name}" for disk in MOUNT_POINTS)):
                    return True
        return False

    wait_until(lambda: not attached(), 60, f"the loop devices of {node.name} are released")
    for disk in MOUNT_POINTS:
        if image(node, disk).exists():
            result = run("e2fsck", "-p", str(image(node, disk)), check=False)
            if result.returncode > 1:
                raise LabError(f"e2fsck cannot repair the {disk} disk of {node.name}: {result.stdout}{result.stderr}")


def thaw(node: Node) -> None:
    """Let the disks take writes again, if they are there and frozen."""
    for disk in MOUNT_POINTS:
        with contextlib.suppress(OSError, LabError), opened(node, disk) as descriptor:
            fcntl.ioctl(descriptor, FITHAW, 0)


def snapshot(node: Node, label: int) -> None:
    """Copy both disks of a running node at one instant."""
    try:
        for disk in MOUNT_POINTS:
            with opened(node, disk) as descriptor:
                fcntl.ioctl(descriptor, FIFREEZE, 0)
        for disk in MOUNT_POINTS:
            run("cp", "--sparse=always", str(image(node, disk)), f"{image(node, disk)}.{label}.snapshot")
    finally:
        thaw(node)


def roll_back(node: Node, label: int) -> None:
    """Put a snapshot in the place of the disks of a node that is off."""
    for disk in MOUNT_POINTS:
        os.replace(f"{image(node, disk)}.{label}.snapshot", image(node, disk))


def replace_mail_disk(node: Node) -> None:
    """Give a node that is off an empty mail disk."""
    _replace(node, "mail")


def replace_queue_disk(node: Node) -> None:
    """Give a node that is off a queue disk with nothing but the directories that `disks.sh skeleton` has noted."""
    _replace(node, "queue", "-d", str(node.layer / STATE / "skeleton"))


def _replace(node: Node, disk: str, *options: str) -> None:
    new, lazy = image(node, disk).with_suffix(".new.img"), "lazy_itable_init=1,lazy_journal_init=1"
    run("truncate", f"--reference={image(node, disk)}", str(new))
    run("mkfs.ext4", "-qF", "-m", "0", "-J", "size=16", "-E", lazy, *options, str(new))
    new.replace(image(node, disk))


def mark_mail_disk(node: Node) -> None:
    """The operator's step for a new mail disk, as in roles/mail_store/tasks/configure.yml."""
    node.run(
        "sh",
        "-ec",
        """[ ! -e /srv/mail/.copy ] || exit 0
        install -d -o vmail -g vmail -m 0750 /srv/mail
        install -o root -g vmail -m 0640 /proc/sys/kernel/random/uuid /srv/mail/.copy.new
        sync /srv/mail/.copy.new; mv /srv/mail/.copy.new /srv/mail/.copy; sync /srv/mail""",
    )


def fill(node: Node, disk: str) -> None:
    """Leave no free block on a disk."""
    with opened(node, disk):
        said = node.run(
            "sh",
            "-c",
            """for spare in 16 1 0; do
                fallocate -l $(($(stat -f -c '%a * %S' "$0") - spare * 1048576)) "$0/torture-filler-$spare"
            done
            LC_ALL=C dd if=/dev/zero of="$0/torture-filler-rest" bs=4k count=32768 2>&1""",
            MOUNT_POINTS[disk],
            check=False,
        )
    # The free blocks prove nothing afterwards, because the node releases a part of its reserve at once.
    if "No space left on device" not in said:
        raise LabError(f"the {disk} disk of {node.name} was not filled; dd says: {said}")


def free(node: Node) -> None:
    """Undo `fill`, and give the node up to five seconds to notice."""
    node.run("sh", "-c", "rm -f " + " ".join(f"{path}/torture-filler-*" for path in MOUNT_POINTS.values()))
    node.run("sh", "-c", "for _ in $(seq 25); do [ -e /run/ha-mail-disk-full ] || break; sleep 0.2; done")
