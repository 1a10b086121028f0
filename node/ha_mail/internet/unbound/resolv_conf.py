"""Points /etc/resolv.conf at Unbound alone, and back."""

import os

from ha_mail import files

PATH = "/etc/resolv.conf"
# In the same directory, because it may be a relative link.
SAVED_SUFFIX = ".without-unbound"
HEADER = "# Written by ha-mail-unbound-watchdog, which reverts changes. A second name server could switch DANE off."
SETTINGS = ["nameserver 127.0.0.1", "options timeout:5 attempts:2 edns0 trust-ad"]


def _read(path: str) -> str:
    try:
        with open(path, encoding="ascii", errors="ignore") as file:
            return file.read()
    except FileNotFoundError:
        return ""


def _render(current: str) -> str:
    search = [line for line in current.splitlines() if line.split()[:1] in (["search"], ["domain"])]
    return "\n".join([HEADER, *SETTINGS, *search, ""])


def is_claimed(path: str = PATH) -> bool:
    """Whether programs ask only Unbound, and trust its AD bit."""
    current = _read(path)
    return current == _render(current)


def claim(path: str = PATH) -> bool:
    """Replace the file, keep its search list, and save another program's version. Returns whether it changed."""
    if is_claimed(path):
        return False
    current, saved = _read(path), path + SAVED_SUFFIX
    if os.path.islink(path):
        if os.path.lexists(saved):
            os.unlink(saved)
        os.symlink(os.readlink(path), saved)
    elif "nameserver" in current and HEADER not in current:
        files.replace(saved, current, durable=True)
    files.replace(path, _render(current), durable=True)
    return True


def release(path: str = PATH) -> bool:
    """Restore the saved version, unless a newer one is in place. Returns whether the node can do without Unbound."""
    saved = path + SAVED_SUFFIX
    if os.path.lexists(saved):
        if HEADER in _read(path):
            os.replace(saved, path)
        else:
            os.unlink(saved)
    return HEADER not in _read(path)
