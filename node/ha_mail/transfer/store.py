"""The folders, messages, subscriptions and Sieve scripts of one mailbox: of a copy here, or on the primary.

Messages are selected by the GUID of their folder. A folder's name is given only where doveadm takes it as it is.
"""

from __future__ import annotations

import contextlib
import os
import shutil
import subprocess
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from ha_mail import delivery
from ha_mail.doveadm import has_wildcard
from ha_mail.transfer import doveadm
from ha_mail.transfer.settings import Settings

# So many UIDs fit into the 8 kB of a command, with room for the name of a folder.
UIDS_PER_COMMAND = 300
ACTIVE_SCRIPT = ".dovecot.sieve"


class Folder(NamedTuple):
    """In the order of doveadm's output."""

    name: str
    messages: int
    next_uid: int
    uidvalidity: int
    modseq: int
    size: int
    guid: str


class Message(NamedTuple):
    """One message in one folder. Its copies have the same GUID, but other messages may have it too."""

    folder: str  # GUID
    uid: int
    guid: str
    size: int
    received: int = 0
    flags: frozenset[str] = frozenset()
    stored_guid: str = ""  # if identity.Labels has replaced it


class Scripts(NamedTuple):
    """Sieve scripts by name, and the name of the active one."""

    texts: dict[str, bytes]
    active: str


def uid_sets(uids: Iterable[int]) -> Iterator[str]:
    """IMAP sequence sets that together have exactly these UIDs."""
    ranges: list[list[int]] = []
    for uid in sorted(uids):
        if ranges and ranges[-1][1] + 1 == uid:
            ranges[-1][1] = uid
        else:
            ranges.append([uid, uid])
    for start in range(0, len(ranges), UIDS_PER_COMMAND // 2):
        yield ",".join(f"{first}:{last}" for first, last in ranges[start : start + UIDS_PER_COMMAND // 2])


def by_folder(messages: Iterable[Message]) -> dict[str, dict[int, Message]]:
    """``{folder GUID: {UID: message}}``."""
    found: dict[str, dict[int, Message]] = {}
    for message in messages:
        found.setdefault(message.folder, {})[message.uid] = message
    return found


class Store:
    """What a copy and the live mailbox have in common."""

    runner: doveadm.Local | doveadm.Remote
    names: dict[str, str]  # of folders by GUID, as they were listed last

    def folders(self) -> list[Folder]:
        """By name."""
        rows = self.runner.rows(7, "mailbox status", "messages uidnext uidvalidity highestmodseq vsize guid", "*")
        self.names.update((row[6], row[0]) for row in rows)
        return sorted(
            Folder(name, int(messages), int(next_uid), int(uidvalidity), int(modseq), int(size), guid)
            for name, messages, next_uid, uidvalidity, modseq, size, guid in rows
        )

    def within(self, folder: str) -> list[str]:
        """A search for the folder with a GUID. Without its name too, doveadm would open every folder."""
        name = self.names.get(folder, "")
        return [*(["mailbox", name] if name and not has_wildcard(name) else []), "mailbox-guid", folder]

    def messages(self, query: Sequence[str] = ()) -> list[Message]:
        """All, or those that a doveadm search query finds."""
        rows = self.runner.rows(
            6, "fetch", "mailbox-guid uid guid size.virtual date.received.unixtime flags", *(query or ["all"])
        )
        flag_sets: dict[str, frozenset[str]] = {}
        return [
            Message(
                folder,
                int(uid),
                guid,
                int(size),
                int(received),
                flag_sets.setdefault(flags, frozenset(flags.split()) - {"\\Recent"}),
            )
            for folder, uid, guid, size, received, flags in rows
        ]

    def texts(self, messages: Iterable[Message]) -> Iterator[tuple[Message, bytes]]:
        """Each message that still exists, with its text. The caller has to read them all."""
        for folder, by_uid in by_folder(messages).items():
            for uid_set in uid_sets(by_uid):
                for _folder, uid, text in self.runner.texts(*self.within(folder), "uid", uid_set):
                    yield by_uid[uid], text

    def deliveries(self, messages: Iterable[Message]) -> dict[Message, str]:
        """The queue id and recipient that their headers name. A replay has the same, but so has an edited copy."""
        found = {}
        for folder, by_uid in by_folder(messages).items():
            for uid_set in uid_sets(by_uid):
                query = (*self.within(folder), "uid", uid_set)
                for uid, received, recipients in self.runner.rows(
                    3, "fetch", "uid hdr.received hdr.delivered-to", *query
                ):
                    if own := delivery.of_fetched({"hdr.received": received, "hdr.delivered-to": recipients}):
                        found[by_uid[int(uid)]] = f"{own.queue_id} {own.recipient}"
        return found

    def subscriptions(self) -> set[str]:
        """Names, also of folders that do not exist."""
        return {name for (name,) in self.runner.rows(1, "mailbox list", options=["-s"])}

    def _for_uids(self, name: str, values: Sequence[str], folder: str, uids: Iterable[int]) -> None:
        for uid_set in uid_sets(uids):
            self.runner.rows(0, name, *values, *self.within(folder), "uid", uid_set)

    def move(self, folder: str, uids: Iterable[int], target: str) -> None:
        """From the folder with a GUID to the one with a name."""
        self._for_uids("move", [target], folder, uids)

    def copy(self, folder: str, uids: Iterable[int], target: str) -> None:
        """As :meth:`move`."""
        self._for_uids("copy", [target], folder, uids)

    def expunge(self, folder: str, uids: Iterable[int]) -> None:
        """Delete for good."""
        self._for_uids("expunge", [], folder, uids)

    def create(self, name: str, subscribe: bool = False) -> None:
        """A folder."""
        self.runner.rows(0, "mailbox create", name, options=["-s"] if subscribe else [])

    def update(self, name: str, *options: str) -> None:
        """Set the GUID or the counters of a folder."""
        self.runner.rows(0, "mailbox update", name, options=options)


class Copy(Store):
    """A mailbox on this host."""

    runner: doveadm.Local

    def __init__(self, user: str, home: str) -> None:
        self.home, self.runner, self.names = home, doveadm.Local(user, home), {}

    def dsync(self, live: Live, name: str, *options: str) -> subprocess.CompletedProcess[str]:
        """Run "backup" or "sync" with the primary."""
        remote = live.runner
        return doveadm.Local(remote.user, self.home).attempt(
            name,
            f"tcps:{remote.seat}:{remote.settings.port}",
            options=[*options, "-T", f"{remote.silence_seconds:.0f}"],
        )

    def scripts(self) -> Scripts:
        """From the files."""
        texts, active = {}, ""
        with contextlib.suppress(FileNotFoundError):
            for name in os.listdir(f"{self.home}/sieve"):
                if name.endswith(".sieve"):
                    with open(f"{self.home}/sieve/{name}", "rb") as file:
                        texts[name.removesuffix(".sieve")] = file.read()
        if os.path.islink(f"{self.home}/{ACTIVE_SCRIPT}"):
            active = os.path.basename(os.readlink(f"{self.home}/{ACTIVE_SCRIPT}")).removesuffix(".sieve")
        return Scripts(texts, active if active in texts else "")

    def set_scripts(self, scripts: Scripts) -> None:
        """Replace all scripts. dsync notices neither a deleted nor a deactivated one here."""
        if self.scripts() == scripts:
            return
        shutil.rmtree(f"{self.home}/sieve", ignore_errors=True)
        with contextlib.suppress(FileNotFoundError):
            os.unlink(f"{self.home}/{ACTIVE_SCRIPT}")
        os.mkdir(f"{self.home}/sieve")
        for name, text in scripts.texts.items():
            if "/" in name:
                raise ValueError(f"found {name!r}, expected the name of a Sieve script")
            with open(f"{self.home}/sieve/{name}.sieve", "wb") as file:
                file.write(text)
        if scripts.active:
            os.symlink(f"sieve/{scripts.active}.sieve", f"{self.home}/{ACTIVE_SCRIPT}")

    def forget_changes(self) -> None:
        """For a temporary copy: dsync would repeat its deletions and renames of folders on the live mailbox."""
        for suffix in ("", ".2"):
            with contextlib.suppress(FileNotFoundError):
                os.unlink(f"{self.home}/mail/dovecot.mailbox.log{suffix}")


class Live(Store):
    """A mailbox on the primary of its seat."""

    runner: doveadm.Remote

    def __init__(self, settings: Settings, seat: str, user: str) -> None:
        self.runner, self.names = doveadm.Remote(settings, seat, user), {}

    def __enter__(self) -> Live:
        return self

    def __exit__(self, *_details: object) -> None:
        self.runner.close()

    def folders(self) -> list[Folder]:
        """Later commands get more time in a larger mailbox."""
        found = super().folders()
        self.allow_for(sum(folder.messages for folder in found))
        return found

    def allow_for(self, messages: int) -> None:
        """Raise the timeout for commands that handle so many messages."""
        seconds = doveadm.SILENCE_SECONDS + messages / doveadm.MESSAGES_PER_SECOND
        self.runner.silence_seconds = max(self.runner.silence_seconds, seconds)

    def scripts(self) -> Scripts:
        """With their texts."""
        rows = self.runner.rows(2, "sieve list")
        return Scripts(
            {name: b"".join(self.runner.values("sieve get", name)) for name, _active in rows},
            next((name for name, active in rows if active), ""),
        )

    def put_script(self, name: str, text: bytes, activate: bool) -> None:
        """Dovecot compiles it."""
        list(self.runner.values("sieve put", name, options=["-a"] if activate else [], text=text))

    def subscribe(self, name: str) -> None:
        """To a folder, which need not exist."""
        self.runner.rows(0, "mailbox subscribe", name)

    def rename(self, old: str, new: str) -> None:
        """A folder with those below it."""
        self.runner.rows(0, "mailbox rename", old, new)

    def delete_empty(self, name: str) -> None:
        """Dovecot refuses if the folder has a message."""
        self.runner.rows(0, "mailbox delete", name, options=["-e"])
