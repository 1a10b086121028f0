"""Notification and socket activation, through python3-systemd. Not for programs that start Python with -S.

The imports are late so that commands and unit tests run without libsystemd.
"""

import os

from ha_mail import Problem


def notify(state: str) -> None:
    """Report the state of the service (sd_notify(3)). Does nothing outside a unit."""
    if os.environ.get("NOTIFY_SOCKET"):
        from systemd import daemon  # noqa: PLC0415

        daemon.notify(state)


def listener() -> int:
    """Return the file descriptor of the service's socket (sd_listen_fds(3))."""
    from systemd import daemon  # noqa: PLC0415

    descriptors = daemon.listen_fds()
    if not descriptors:
        raise Problem("found no socket from systemd, expected one. Start the socket unit, not this program.")
    return descriptors[0]
