"""The file in each copy that says whose it is and what it holds. Copies of earlier releases have none."""

from __future__ import annotations

import dataclasses
import functools
from collections.abc import Sequence

from ha_mail.backup import state
from ha_mail.transfer.settings import Settings
from ha_mail.transfer.store import Folder

FILE = "ha-mail-backup.json"
# A mailbox shrank sharply if less than half is left and it lost at least so many messages: in all, or outside of the
# folder for deleted mail. The second number is higher because POP3 users empty their INBOX all day.
FEWEST_LOST, FEWEST_DELETED = 2, 10
# Before the first release. The GUID of a folder that the replicator has rebuilt is random.
EARLIEST_SECONDS = 1_700_000_000


@dataclasses.dataclass(frozen=True)
class Manifest:
    """Times are seconds since the epoch."""

    system: str = ""  # of the directory that gave out the id
    address: str = ""
    quota: int = 0
    fetched: float = 0
    boot: str = ""  # of this host, when it wrote the copy
    folders: list[Folder] = dataclasses.field(default_factory=list)
    stamp: list[str] = dataclasses.field(default_factory=list)
    promotion: str = ""
    # When a fetch began that has not ended. The last snapshot before it has a complete copy.
    incomplete_since: float = 0
    damaged: bool = False  # the next run has to fetch all of it
    # When runs found a new mailbox in the place of the copy's, and when they last found it shrunk or behind.
    losses: list[float] = dataclasses.field(default_factory=list)
    shrank: float = 0
    collisions_checked: bool = False  # earlier releases may have stored wrong texts (collisions.py)


FIELDS = frozenset(field.name for field in dataclasses.fields(Manifest))


@functools.cache
def boot() -> str:
    """Changes with each start of this host."""
    with open("/proc/sys/kernel/random/boot_id", encoding="ascii") as file:
        return file.read().strip()


def read(home: str) -> Manifest | None:
    """That of a copy."""
    try:
        found = state.read_json(f"{home}/{FILE}")
        folders = [Folder(*folder) for folder in found.pop("folders", [])]
    except (ValueError, TypeError):
        return Manifest(damaged=True)
    return Manifest(**{key: found[key] for key in found.keys() & FIELDS}, folders=folders) if found else None


def write(settings: Settings, home: str, manifest: Manifest, durable: bool = False) -> None:
    """Replace that of a copy."""
    state.write_json(settings, f"{home}/{FILE}", vars(manifest), durable)


def count(folders: Sequence[Folder], without: str = "") -> int:
    """Messages."""
    return sum(folder.messages for folder in folders if folder.name != without)


def created(folders: Sequence[Folder]) -> int:
    """When a mailbox was created: bytes 4 to 7 of a GUID that Dovecot has generated are the time."""
    times = (int.from_bytes(bytes.fromhex(folder.guid)[4:8], "little") for folder in folders)
    return min((seconds for seconds in times if seconds > EARLIEST_SECONDS), default=0)


def are_related(first: Sequence[Folder], second: Sequence[Folder]) -> bool:
    """Whether these are two states of one mailbox. If not, it was lost and recreated in between."""
    guids, names = {folder.guid for folder in first}, {(folder.name, folder.uidvalidity) for folder in first}
    return any(folder.guid in guids or (folder.name, folder.uidvalidity) in names for folder in second)


def was_lost(before: Sequence[Folder], now: Sequence[Folder]) -> bool:
    """Whether a new mailbox has taken the place of the earlier one. A restore puts an older one there."""
    return bool(before) and not are_related(before, now) and created(now) >= created(before)


def damage(before: Sequence[Folder], now: Sequence[Folder], deleted_folder: str) -> str:
    """Why the earlier state of a mailbox has to be kept; empty if the change is an ordinary one."""
    if was_lost(before, now):
        return f"is a new mailbox with {count(now)} messages, in the place of one with {count(before)}"
    next_uids = {folder.guid: folder.next_uid for folder in before}
    if any(folder.next_uid < next_uids.get(folder.guid, 0) for folder in now):
        return "is in an older state than in the last backup"
    for without, fewest in (("", FEWEST_LOST), (deleted_folder, FEWEST_DELETED)):
        had, has = count(before, without), count(now, without)
        if 2 * has < had and had - has >= fewest:
            return f"shrank from {had} to {has} messages"
    return ""
