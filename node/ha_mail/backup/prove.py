"""The nightly restore test: the directory and some mailboxes are restored for real, and compared with the service.

Nothing that the backup used is trusted. The mailboxes that have to be there come from the mail disks and from the
restored directory, and the messages are read from the primary by another way than dsync.
"""

from __future__ import annotations

import dataclasses
import datetime
import itertools
import pathlib
import time
from collections.abc import Collection, Sequence
from typing import Any

from ha_mail import Problem, commands
from ha_mail.backup import archive, directory, fetch, manifest, run, state
from ha_mail.backup.archive import Snapshot
from ha_mail.transfer import mailboxes, progress, replicator, store
from ha_mail.transfer.mailboxes import Mailbox
from ha_mail.transfer.settings import Settings
from ha_mail.transfer.store import Folder, Message

# Every mailbox is tested once in so many nights, and as large a part of the archive is read from disk each night.
NIGHTS = 28
MAILBOXES_PER_RESTORE = 100
VIEWS = ("active_domains", "active_accounts", "logins", "routes", "sender_logins")
STORED = "SELECT name FROM mail.mailboxes WHERE kept_until IS NULL OR kept_until > now()"

# A live mailbox before the backup began.
Earlier = tuple[list[Folder], store.Scripts]


@dataclasses.dataclass(frozen=True)
class Contents:
    """Of a mailbox."""

    folders: list[Folder]
    messages: list[Message]
    checksums: dict[tuple[str, int], str]
    scripts: store.Scripts

    @classmethod
    def of(cls, mailbox: store.Store) -> Contents:
        """Reads every message. The folders come last, so they show any change during the reading."""
        assert isinstance(mailbox, (store.Copy, store.Live))
        messages, checksums, scripts = mailbox.messages(), mailbox.runner.checksums(), mailbox.scripts()
        return cls(mailbox.folders(), messages, checksums, scripts)


def choose(wanted: list[Mailbox], proved: dict[str, str], sizes: dict[str, int]) -> list[Mailbox]:
    """A part of all mailboxes: those whose last test is the longest ago, and always the largest.

    :param proved: ``{address: when}``; a new mailbox is in none
    """
    turn = sorted(wanted, key=lambda mailbox: (proved.get(mailbox.address, ""), mailbox.address))
    chosen = turn[: -(-len(turn) // NIGHTS)]
    largest = max(wanted, key=lambda mailbox: sizes.get(mailbox.address, 0), default=None)
    return list(dict.fromkeys([*chosen, *([largest] if largest else [])]))


def differences(restored: Contents, live: Contents, earlier: Collection[Folder]) -> list[str]:
    """The names of folders that came back wrong.

    :param earlier: the live folders before the backup began. In one that has changed since, only the messages that
        are older than the backup and still there can be compared
    """
    theirs, ours = ({message[:2]: message for message in side.messages} for side in (live, restored))
    copies = {folder.guid: folder for folder in restored.folders}
    exact = {folder.guid for folder in set(earlier) & set(live.folders)}
    wrong = {
        folder.guid
        for folder in earlier
        if not (copy := copies.get(folder.guid))
        or copy.next_uid < folder.next_uid
        or (
            folder.guid in exact
            and (copy.name, copy.uidvalidity, copy.messages) != (folder.name, folder.uidvalidity, folder.messages)
        )
    }
    for key, checksum in live.checksums.items():
        if (
            key[0] in copies
            and key[1] < copies[key[0]].next_uid
            and (restored.checksums.get(key) != checksum or (key[0] in exact and ours.get(key) != theirs.get(key)))
        ):
            wrong.add(key[0])
    return sorted(folder.name for folder in live.folders if folder.guid in wrong)


def _look(seats: fetch.Seats, mailbox: Mailbox) -> Earlier:
    with seats.watching(mailbox.seat), mailbox.live(seats.settings) as live:
        return live.folders(), live.scripts()


def _prove_mailbox(seats: fetch.Seats, mailbox: Mailbox, home: str, earlier: Earlier | Exception) -> None:
    if isinstance(earlier, Exception):
        raise earlier
    known = manifest.read(home)
    if not known or known.incomplete_since:
        raise Problem("the archive has no complete copy of it, expected one.")
    try:
        restored = Contents.of(store.Copy(mailbox.user, home))
    except Problem as problem:
        raise fetch.CopyDamaged(str(problem)) from None
    with seats.watching(mailbox.seat), mailbox.live(seats.settings) as live:
        live.allow_for(len(restored.messages))
        theirs = Contents.of(live)
    wrong = list(map(repr, differences(restored, theirs, earlier[0])[:5]))
    if restored.scripts != theirs.scripts == earlier[1]:
        wrong.append("its Sieve scripts")
    if wrong:
        raise fetch.CopyDamaged(f"{', '.join(wrong)} came back from the archive different from what the service has.")


def _prove_mailboxes(
    settings: Settings, snapshot: Snapshot, chosen: dict[Mailbox, Earlier | Exception], problems: list[str]
) -> list[Mailbox]:
    """Return those that passed."""
    seats, passed, waiting = fetch.Seats(settings), [], iter(chosen)
    shown = progress.Progress("Comparing", len(chosen), len(chosen))

    def prove(mailbox: Mailbox) -> None:
        _prove_mailbox(seats, mailbox, f"{work}/{mailbox.name}", chosen[mailbox])

    while batch := list(itertools.islice(waiting, MAILBOXES_PER_RESTORE)):
        with state.scratch(settings) as work:
            archive.bring(settings, snapshot, "mail", work, only=[mailbox.name for mailbox in batch])
            for mailbox, error in mailboxes.in_parallel(prove, batch, settings.workers):
                shown.finish(mailbox.name, 1)
                if not error:
                    passed.append(mailbox)
                    continue
                problems.append(f"{mailbox.address}: {mailboxes.describe(error)}")
                if isinstance(error, fetch.CopyDamaged):
                    _mark_damaged(settings, mailbox)
    return passed


def _mark_damaged(settings: Settings, mailbox: Mailbox) -> None:
    with state.lock(settings, "backup"):
        if known := manifest.read(settings.mailbox(mailbox.name)):
            manifest.write(settings, settings.mailbox(mailbox.name), dataclasses.replace(known, damaged=True), True)


def _rows(dsn: str) -> dict[str, str]:
    """What Postfix and Dovecot read, each view as one checksum."""
    query = " UNION ALL ".join(
        f"SELECT '{view}', count(*) || ' ' || coalesce(md5(string_agg(t::text, ',' ORDER BY "
        f"t::text)), '') FROM mail.{view} t"
        for view in VIEWS
    )
    return {view: checksum for view, checksum in mailboxes.ask(query, [dsn])}  # noqa: C416 - rows are lists


def _prove_directory(settings: Settings, snapshot: Snapshot, expected: dict[str, str]) -> set[str]:
    """Restore it, start it and compare it; return the ids of its mailboxes."""
    with state.scratch(settings) as work:
        archive.bring(settings, snapshot, "directory", work)
        if torn := directory.gaps(pathlib.Path(work)):
            raise Problem(f"the log has no {torn[0]}, expected all from the oldest copy on.")
        with directory.as_of(settings, pathlib.Path(work), None) as dsn:
            found, names = _rows(dsn), set(commands.output("psql", "-XAtd", dsn, "-c", STORED).split())
    wrong = [view for view in VIEWS if found.get(view) != expected.get(view)]
    # An account that was changed meanwhile shows in the service too.
    if wrong and _rows("service=directory") == expected:
        raise Problem(f"{', '.join(wrong)} came back with other rows than the databases have.")
    return names


def _absent(settings: Settings, snapshot: Snapshot, names: Collection[str]) -> list[str]:
    archived = archive.directories(settings, snapshot, "mail")
    return sorted(name for name in names if name not in archived)


def _on_disks(settings: Settings, listed: Sequence[Mailbox], problems: list[str]) -> set[str]:
    names: set[str] = set()
    for mailbox in {mailbox.seat: mailbox for mailbox in listed if mailbox.seat}.values():
        with run.collecting(problems):
            names.update(replicator.stored(settings, mailbox))
    return names


def _tonight(
    settings: Settings, listed: list[Mailbox], tested: dict[str, str], proved: dict[str, str]
) -> list[Mailbox]:
    """Those that failed last time come on top, so that they cannot keep the others from their turn."""
    manifests = ((mailbox, manifest.read(settings.mailbox(mailbox.name))) for mailbox in listed)
    sizes = {mailbox.address: sum(folder.size for folder in known.folders) for mailbox, known in manifests if known}
    failed = [mailbox for mailbox in listed if tested.get(mailbox.address) != proved.get(mailbox.address)]
    return list(dict.fromkeys(choose(listed, tested, sizes) + failed[:MAILBOXES_PER_RESTORE]))


def everything(settings: Settings) -> dict[str, Any]:
    """Back up, restore and compare; ``{began, seconds, mailboxes, problems, warnings}``."""
    began, clock, problems, warnings = state.now(), time.monotonic(), list[str](), list[str]()
    known, chosen = state.read(settings), list[Mailbox]()
    proved = known.get("proved", {})
    tested = proved | known.get("tested", {})
    with run.collecting(problems):
        listed, seats = mailboxes.all_of_them(), fetch.Seats(settings)
        proved, tested = (
            {one.address: times[one.address] for one in listed if one.address in times} for times in (proved, tested)
        )
        chosen = _tonight(settings, listed, tested, proved)
        earlier = dict(mailboxes.in_parallel(lambda mailbox: _look(seats, mailbox), chosen, settings.workers))
        on_disks, rows = _on_disks(settings, listed, problems), _rows("service=directory")
        existing = {name for (name,) in mailboxes.ask(STORED, ["service=writer"])}
        with state.lock(settings, "backup"):
            failures, is_saved = run.snapshot(settings)
        problems += failures
        if not is_saved:
            raise Problem("Nothing was restored, because no backup could be made.")
        with state.lock(settings, "archive", shared=True):
            snapshot = archive.times(settings)[-1]
            tested |= {mailbox.address: began for mailbox in chosen}
            with run.collecting(problems):
                proved |= {one.address: began for one in _prove_mailboxes(settings, snapshot, earlier, problems)}
            with run.collecting(problems, "Directory: "):
                existing &= _prove_directory(settings, snapshot, rows)
            expected = (existing | (on_disks - mailboxes.deleted_at().keys())) - mailboxes.of_probes()
            absent = _absent(settings, snapshot, expected)
            if missing := [name for name in absent if name in existing]:
                problems.append(f"The archive has no mailbox {state.named(missing)}, which the directory has.")
            if unknown := [name for name in absent if name not in existing]:
                warnings.append(f"No backup has {state.named(unknown)}, which only a mail disk has.")
            archive.check(settings, f"{datetime.date.today().toordinal() % NIGHTS + 1}/{NIGHTS}")
    report = {
        "began": began,
        "seconds": round(time.monotonic() - clock),
        "problems": problems[: state.MAX_NAMED * 2],
        "warnings": warnings,
        "mailboxes": [mailbox.address for mailbox in chosen],
    }
    state.note(settings, proof=report, proved=proved, tested=tested, **({} if problems else {"well_proved": began}))
    return report
