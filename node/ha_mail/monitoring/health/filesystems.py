"""Errors of file systems, which the node exporter does not report."""

import contextlib
import pathlib

EXT4 = pathlib.Path("/sys/fs/ext4")


def error_counts() -> dict[str, int]:
    """For the device of each mounted ext4 file system, the errors since its last fsck."""
    counts = {}
    for path in EXT4.glob("*/errors_count"):
        with contextlib.suppress(OSError):  # unmounted meanwhile
            counts[f"/dev/{path.parent.name}"] = int(path.read_text())
    return counts
