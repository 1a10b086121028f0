"""Formats numbers for messages."""

UNITS = ("B", "kB", "MB", "GB", "TB")


def size(number: float) -> str:
    """``3.4 MB``."""
    unit = 0
    while number >= 1000 and unit < len(UNITS) - 1:
        number, unit = number / 1000, unit + 1
    return f"{number:.1f} {UNITS[unit]}" if unit else f"{number:.0f} B"
