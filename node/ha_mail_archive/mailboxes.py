"""Takes in what mailboxes hold and SMTP has not brought: older mail, imports, drafts. Nothing is stored twice."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Iterable, Iterator

from ha_mail import Problem
from ha_mail_archive import chain, directory, feed, holds, index, records, state, store
from ha_mail_archive.chain import Damaged
from ha_mail_archive.records import MESSAGE, Prepared
from ha_mail_archive.settings import Settings
from ha_mail_archive.store import Actor
from ha_mail_backup import settings as backup_settings
from ha_mail_backup import store as backup_store
from ha_mail_backup.mailboxes import Mailbox

TAKEN_IN = "mailbox"
# For so long a mailbox with new mail waits for the feed, which knows the envelope. After that a duplicate is possible.
FEED_WAIT_SECONDS = 60
TWINS_TRIED = 10


def _key(mailbox: Mailbox, message: backup_store.Message) -> str:
    return f"mailbox/{chain.digest(f'{mailbox.name} {message.guid} {message.size}'.encode())[:40]}"


def _wait_for_feed(settings: Settings, newest: float) -> None:
    deadline = time.monotonic() + FEED_WAIT_SECONDS
    while state.read(settings, "service").get("complete_until", 0) < newest and time.monotonic() < deadline:
        time.sleep(1)


def _is_known(session: store.Session, mailbox: Mailbox, key: str, received: float) -> bool:
    """A message that has expired is taken in again only under a hold."""
    number = session.index.number_of(key)
    return bool(number) and not (session.index.has_expired(number) and holds.covers(session, mailbox.name, received))


def _intact_twin(session: store.Session, mailbox: Mailbox, fingerprint: str) -> int:
    """The number of a readable record of the same message, or 0."""
    same = f"terms: {index.term('f', fingerprint)} AND terms: {index.term('p', mailbox.name)}"
    for row in map(session.index.row, list(session.index.match(same, TWINS_TRIED))):
        with contextlib.suppress(Damaged):
            if row and records.verified(session.root, row.number, row.file):
                return row.number
    return 0


def _store(settings: Settings, mailbox: Mailbox, batch: list[Prepared]) -> int:
    """Returns how many were new."""
    new = dict[str, Prepared]()
    with store.session(settings) as session:
        for record in batch:
            assert record.extract
            fingerprint = record.extract.fingerprint
            if number := _intact_twin(session, mailbox, fingerprint):
                session.index.add_key(record.key, number)
            elif not _is_known(session, mailbox, record.key, record.data["time"]):
                new.setdefault(fingerprint, record)
        session.append(list(new.values()))
    return len(new)


def _fetch(live: backup_store.Live, messages: list[backup_store.Message]) -> Iterator[tuple[int, bytes]]:
    """The UID and text of messages of one folder."""
    for uid_set in backup_store.uid_sets(message.uid for message in messages):
        values = live.runner.values("fetch", "uid text", *live.within(messages[0].folder), "uid", uid_set)
        yield from ((int(uid), content) for uid, content in zip(values, values, strict=False))


def _pass(settings: Settings, mailbox: Mailbox, live: backup_store.Live, address: str) -> tuple[int, bool]:
    """Returns how many messages were stored, and whether a message moved away before it was read."""
    live.folders()
    listed = {_key(mailbox, message): message for message in live.messages()}
    folders = dict[str, dict[int, backup_store.Message]]()
    with store.session(settings) as session:
        for key, message in listed.items():
            if not _is_known(session, mailbox, key, message.received):
                folders.setdefault(message.folder, {})[message.uid] = message
    newest = max((message.received for folder in folders.values() for message in folder.values()), default=0)
    _wait_for_feed(settings, min(newest + 1, time.time()))
    stored, batch, size = 0, list[Prepared](), 0
    for guid, unread in folders.items():
        for uid, content in _fetch(live, list(unread.values())):
            message = unread.pop(uid)
            envelope = {
                "source": "mailbox",
                "time": message.received,
                "folder": live.names.get(guid, ""),
                "accounts": {address: mailbox.name},
            }
            batch.append(records.prepare(MESSAGE, envelope, feed.crlf(content), _key(mailbox, message)))
            size += batch[-1].memory_bytes
            if len(batch) == store.LARGEST_BATCH or size > feed.BATCH_BYTES:
                stored, batch, size = stored + _store(settings, mailbox, batch), [], 0
    return stored + _store(settings, mailbox, batch), any(folders.values())


def _take_in(settings: Settings, mailbox: Mailbox, address: str) -> int:
    access = backup_settings.Settings(
        "", settings.doveadm_port, "", 1, {}, 0, password=settings.doveadm_password, tls=settings.tls
    )
    stored = 0
    with mailbox.live(access) as live:
        for _attempt in range(3):
            count, is_incomplete = _pass(settings, mailbox, live, address)
            stored += count
            if not is_incomplete:
                return stored
    raise Problem("its messages keep moving while they are read.")


def take_in(settings: Settings, names: Iterable[str] | None, actor: Actor) -> tuple[int, list[str]]:
    """Of these mailboxes, or of all; returns the number of new messages, and the problems."""
    present, total, problems = directory.mailboxes(settings), 0, list[str]()
    with store.session(settings) as session:
        history = session.history()
        done = {event.data["mailbox"] for event in session.index.events(TAKEN_IN)}
    wanted = sorted(present if names is None else names)
    progress = state.Progress("taking in mailboxes", len(wanted))
    for count, name in enumerate(wanted):
        progress(count)
        try:
            stored = 0
            if name in present:
                # The directory has a substitute for the address of a removed account.
                known = history.addresses.get(name, set())
                address = present[name].address
                stored = _take_in(settings, present[name], max(known) if known and ".." in address else address)
            if stored or name not in done:
                with store.session(settings) as session:
                    session.record(TAKEN_IN, actor, mailbox=name, messages=stored, exists=name in present)
            total += stored
        except Problem as problem:
            problems.append(f"The mailbox {name} was not taken in: {problem}")
    return total, problems


def pending(settings: Settings) -> list[str] | None:
    """The mailboxes from before the archive that were not taken in yet; None until the directory was read."""
    with store.session(settings) as session:
        first = list(session.index.events("directory", limit=1))
        done = {event.data["mailbox"] for event in session.index.events(TAKEN_IN)}
    return [name for name in first[0].data.get("existing", ()) if name not in done] if first else None
