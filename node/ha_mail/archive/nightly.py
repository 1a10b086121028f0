"""The nightly run: held mailboxes, a share of the verification, expiry, and the signed head."""

from __future__ import annotations

import contextlib
import shutil
import time

from ha_mail import log
from ha_mail.archive import check, directory, feed, heads, holds, mailboxes, removal, second_copy, state, store
from ha_mail.archive.settings import Settings

SHARES = 30


def _take_in_held(settings: Settings, result: check.Result) -> None:
    with store.session(settings) as session:
        held = holds.mailboxes(session)
    for problem in mailboxes.take_in(settings, held, store.SCHEDULE)[1] if held else ():
        result.add(problem)


def _expire(settings: Settings) -> None:
    removal.note_retention(settings)
    if not settings.retention:
        return
    # A hold follows a rename only when that is on record.
    directory.record_changes(settings)
    evidence = removal.Evidence(settings)
    removal.check_clock(evidence, feed.clock_offsets(settings))
    plan = removal.plan_expiry(settings, evidence)
    if time.time() < evidence.retention_since + removal.NEW_RETENTION_SECONDS:
        log.notice("the retention is new; after its first week %d messages will expire", len(plan.numbers))
        return
    removal.expire(settings, evidence, plan, store.SCHEDULE)
    log.notice("%d messages have expired, and %d are held", len(plan.numbers), plan.held.total())


def _remove_leftovers(settings: Settings) -> None:
    for path in (settings.root / "work").iterdir():
        with contextlib.suppress(FileNotFoundError):
            if time.time() - path.stat().st_mtime > 86400:
                shutil.rmtree(path) if path.is_dir() else path.unlink()


def verify(settings: Settings, run: check.Check, actor: store.Actor) -> check.Result:
    """Run a check, and keep its findings for the health check until a complete one has passed."""
    result = run.run()
    if result.problems or run.shares == 1:
        state.write(settings, "check", {"problems": result.problems})
    with result.noting(), store.session(settings) as session:
        counts = {"verified": result.verified, "repaired": result.repaired, "problems": result.problem_count}
        session.record("check", actor, **counts)
    return result


def run(settings: Settings) -> list[str]:
    """Returns the problems."""
    store.require(settings)
    share, result = (state.read(settings, "nightly").get("share", -1) + 1) % SHARES, check.Result()
    with result.noting():
        _take_in_held(settings, result)
    with state.lock(settings, "maintenance"):
        found = verify(settings, check.Check(settings, SHARES, share), store.SCHEDULE)
        if state.read(settings, "check").get("problems") and settings.retention:
            result.add("Nothing expires until mail.ha.check_archive has passed.")
        else:
            with result.noting():
                _expire(settings)
        with result.noting():
            store.purge(settings)
        _remove_leftovers(settings)
    for step in (heads.seal, second_copy.push, heads.publish):
        with result.noting():
            step(settings)
    state.write(settings, "nightly", {"share": share, "time": time.time(), "problems": result.problems})
    return found.problems + result.problems
