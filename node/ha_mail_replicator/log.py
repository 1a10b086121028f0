"""Lines for the systemd journal, which reads the priority from the prefix (sd-daemon(3))."""

import sys


def _write(priority: int, text: str) -> None:
    sys.stdout.write(f"<{priority}>{ascii(text)[1:-1] if not text.isprintable() else text}\n")
    sys.stdout.flush()


def error(text: str) -> None:
    """An administrator has to act."""
    _write(3, text)


def warning(text: str) -> None:
    """The service is degraded."""
    _write(4, text)


def notice(text: str) -> None:
    """A change of state."""
    _write(5, text)
