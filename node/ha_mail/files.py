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


def replace(
    path: str, content: str | bytes, durable: bool = False, mode: int = 0o644, owner: tuple[int, int] | None = None
) -> None:
    """Write a file so that a reader finds the old or the new content. A path has one writer at a time.

    :param durable: also after a power cut
    :param owner: user and group
    """
    new = path + ".new"
    with open(os.open(new, os.O_WRONLY | os.O_CREAT | os.O_TRUNC | os.O_NOFOLLOW, mode), "wb") as file:
        if owner:
            os.fchown(file.fileno(), *owner)
        os.fchmod(file.fileno(), mode)
        file.write(content.encode() if isinstance(content, str) else content)
        if durable:
            file.flush()
            os.fsync(file.fileno())
    os.replace(new, path)
    if durable:
        sync(os.path.dirname(path) or ".")
