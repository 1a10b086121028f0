"""One backup of everything. What can be saved is saved, whatever else fails."""

from __future__ import annotations

import collections
import contextlib
import os
import shutil
import time
from collections.abc import Iterator

from ha_mail import commands
from ha_mail.backup import archive, directory, fetch, history, learnt, manifest, remotes, state
from ha_mail.transfer import mailboxes, progress
from ha_mail.transfer.mailboxes import Mailbox
from ha_mail.transfer.settings import Settings


@contextlib.contextmanager
def collecting(problems: list[str], prefix: str = "") -> Iterator[None]:
    """A step that fails is reported, and the run goes on."""
    try:
        yield
    except Exception as error:
        problems.append(prefix + mailboxes.describe(error))


def _remove_expired(settings: Settings, system: str) -> None:
    """Of mailboxes that the service has deleted for good. The archive has them for as long as its tiers say."""
    for name in mailboxes.expired():
        known = manifest.read(settings.mailbox(name))
        if not known or known.system == system:
            shutil.rmtree(settings.mailbox(name), ignore_errors=True)


def _fetch_all(fetcher: fetch.Fetcher, wanted: list[Mailbox]) -> dict[str, str]:
    failed = fetcher.all_of(wanted)
    if not failed:
        return failed
    # An account may have been paused, moved or removed meanwhile.
    listed = {mailbox.name: mailbox for mailbox in wanted if mailbox.name in failed}
    with contextlib.suppress(Exception):
        now = [mailbox for mailbox in mailboxes.all_of_them() if mailbox.name in failed]
        again = [mailbox for mailbox in now if mailbox != listed[mailbox.name]]
        return {mailbox.name: failed[mailbox.name] for mailbox in now if mailbox not in again} | fetcher.all_of(again)
    return failed


def _lacking(wanted: list[Mailbox], failed: dict[str, str]) -> list[str]:
    by_reason = collections.defaultdict[str, list[str]](list)
    for mailbox in wanted:
        if mailbox.name in failed:
            by_reason[failed[mailbox.name]].append(mailbox.address)
    lines = [f"{state.named(addresses)}: {reason}" for reason, addresses in by_reason.items()]
    for line in lines[state.MAX_NAMED :]:
        progress.say(line)
    return (
        [
            f"The backup is incomplete: {len(failed)} of {len(wanted)} mailboxes could not be fetched, so the archive "
            "has them as they were.",
            *lines[: state.MAX_NAMED],
        ]
        if failed
        else []
    )


def snapshot(settings: Settings) -> tuple[list[str], bool]:
    """Fetch everything and save it on this host; return what went wrong, and whether there is a new snapshot."""
    began, began_seconds, clock, problems = state.now(), time.time(), time.monotonic(), list[str]()
    known, summary = state.read(settings), history.read(settings, history.SUMMARY)
    system, wanted, failed, size = summary.get("system", ""), list[Mailbox](), dict[str, str](), dict[str, int]()
    warnings, changed, is_listed = list[str](), 0, False
    host_began = summary.get("host_began", 0) if summary else began_seconds
    with collecting(problems):
        state.remove_abandoned(settings)
        if not summary:
            # Nothing here says what the last snapshot of an earlier host or release has.
            history.hold(settings, began_seconds)
        system, wanted, is_listed = mailboxes.system(), mailboxes.all_of_them(), True
        fetcher = fetch.Fetcher(settings, system, began_seconds, known.get("flushed", 0), host_began)
        failed = _fetch_all(fetcher, wanted)
        warnings, changed = fetcher.warnings, fetcher.changed
        _remove_expired(settings, system)
    problems += _lacking(wanted, failed)
    with collecting(problems, "Directory: "), state.lock(settings, "directory"):
        directory.refresh(settings)
    learnt_warnings = learnt.refresh(settings)
    warnings = learnt_warnings + warnings
    with collecting(problems):
        os.makedirs(settings.present, exist_ok=True)
        flushed = time.time()
        commands.output("sync", "--file-system", "--", settings.present, seconds=3600)
        if is_listed:
            state.write_json(
                settings,
                f"{settings.present}/{history.SUMMARY}",
                {"began": began_seconds, "system": system, "lacks": failed, "host_began": host_began if failed else 0},
            )
            # A copy that could not be fetched again may still be torn.
            state.note(
                settings,
                flushed=flushed if not failed or known.get("boot") == manifest.boot() else known.get("flushed", 0),
                boot=known.get("boot") if failed else manifest.boot(),
            )
    with collecting(problems):
        remotes.create_archive(settings)
        tags = [*([archive.SYSTEM_TAG + system] if system else []), *(["incomplete"] if problems else [])]
        size = archive.save(settings, tags)
    earlier = known.get("mailboxes", {})
    fetched = (
        {
            mailbox.address: earlier.get(mailbox.address) if mailbox.name in failed or not size else began
            for mailbox in wanted
        }
        if is_listed
        else earlier
    )
    report = {
        "began": began,
        "seconds": round(time.monotonic() - clock),
        "mailboxes": len(wanted) - len(failed),
        "changed": changed,
        "complete": not problems,
        "problems": problems,
        "warnings": warnings[: state.MAX_NAMED],
        "warning_count": len(warnings),
        **size,
    }
    for warning in warnings:
        progress.say(f"<4>{warning}")
    state.note(
        settings,
        run=report,
        learnt_failing_since=(known.get("learnt_failing_since") or began) if learnt_warnings else None,
        mailboxes={address: when for address, when in fetched.items() if when},
        saved=known.get("saved") if problems else began,
    )
    return problems, bool(size)


def everything(settings: Settings) -> list[str]:
    """The local snapshot first, then retention and the remote repositories; return what went wrong."""
    with state.lock(settings, "backup"):
        problems, _is_saved = snapshot(settings)
    report = state.read(settings)["run"]
    with state.lock(settings, "remotes"):
        if archive.exists(settings):
            with collecting(problems):
                remotes.prune_archive(settings)
            with collecting(problems):
                problems += remotes.update_all(settings, report["began"])
    if problems != report["problems"]:
        state.note(settings, run={**report, "problems": problems})
    return problems
