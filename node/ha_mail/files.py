"""Small files by which programs tell each other something."""

import os


def read_word(path: str) -> str:
    """The first 64 bytes of a file as text; nothing where there is no file."""
    try:
        with open(path, "rb") as file:
            return file.read(64).decode("ascii", "replace").strip()
    except FileNotFoundError:
        return ""


def sync(path: str) -> None:
    """Make a file's content, or the names in a directory, survive a power cut."""
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def replace(path: str, text: str, durable: bool = False) -> None:
    """Put a text into a file that everybody may read, so that whoever reads it finds the old or the new one and nothing else.

    :param durable: a power cut does not change that
    """
    new = path + ".new"
    with open(new, "w", encoding="ascii") as file:
        file.write(text)
        os.fchmod(file.fileno(), 0o644)
        if durable:
            file.flush()
            os.fsync(file.fileno())
    os.replace(new, path)
    if durable:
        sync(os.path.dirname(path))
