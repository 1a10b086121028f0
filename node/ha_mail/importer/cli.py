"""The command line: runs a step for many accounts, and reports on each."""

from __future__ import annotations

import argparse
import contextlib
import dataclasses
import json
import os
import pathlib
import shutil
import sys
import threading

from ha_mail import Problem
from ha_mail.importer import directory, settings, stage, steps
from ha_mail.importer.settings import Settings
from ha_mail.transfer import active_site, mailboxes, progress
from ha_mail.transfer import settings as backup_settings
from ha_mail.transfer.mailboxes import Mailbox

STEPS = ("copy", "cut-over", "stragglers", "report", "cancel")
MOST_WORKERS = 32


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="import-mail", description="See docs/migrating.md.")
    parser.add_argument("step", choices=(*STEPS, "status", "uninstall"))
    parser.add_argument("--address", default="", help="accounts, separated by commas")
    parser.add_argument("--domain", default="", help="all accounts of these domains")
    parser.add_argument("--accept", default="", help=", ".join(steps.ACCEPTABLE))
    parser.add_argument("--workers", default="", help="accounts at a time")
    parser.add_argument("--logins", action="store_true", help="read {address: {login, password}} from standard input")
    parser.add_argument("--look", action="store_true", help="change nothing")
    parser.add_argument("--progress", default="", help="a name for `backup follow`")
    return parser


class _Progress:
    """In messages. An account that was not read yet is taken to be of the average size."""

    def __init__(self, step: str, accounts: int) -> None:
        self._progress, self._accounts = progress.Progress(step, accounts, accounts), accounts
        self._read, self._finished, self._lock = dict[str, int](), list[int](), threading.Lock()

    def _total(self) -> int:
        sizes = [*self._finished, *self._read.values()]
        return (sum(sizes) + len(sizes)) * self._accounts // len(sizes)

    def advance(self, name: str, count: int) -> None:
        """Reading is about half of the work."""
        with self._lock:
            self._read[name] = self._read.get(name, 0) + count
            self._progress.update(name, self._read[name] // 2, self._total())

    def finish(self, name: str) -> None:
        with self._lock:
            self._finished.append(self._read.pop(name, 0))
            self._progress.total = self._total()
            self._progress.finish(name, self._finished[-1] + 1)


def _text(reports: list[steps.Report]) -> str:
    width = max(len(report.address) for report in reports)
    lines = [f"{'account':{width}}  {'state':9}  {'old':>8}  {'primary':>8}  {'replica':>8}"]
    for one in reports:
        counts = "".join(f"  {'-' if count is None else count:>8}" for count in (one.source, one.primary, one.replica))
        lines += [f"{one.address:{width}}  {one.state:9}{counts}", *(f"  {line}" for line in one.problems + one.notes)]
    return "\n".join(lines)


def _run(ours: Settings, access: backup_settings.Settings, given: argparse.Namespace) -> int:
    accepted, workers = frozenset(given.accept.replace(",", " ").split()), given.workers.strip() or str(ours.workers)
    if unknown := accepted - set(steps.ACCEPTABLE):
        raise Problem(f"accept: found {', '.join(sorted(unknown))}, expected some of {', '.join(steps.ACCEPTABLE)}.")
    if not workers.isdecimal() or not 0 < int(workers) <= MOST_WORKERS:
        raise Problem(f"workers: found {workers!r}, expected a number from 1 to {MOST_WORKERS}.")
    if given.step == "copy" and not ours.relays:
        raise Problem(
            "found no mail_import.relay, so mail for these accounts would wait until their cut-over, and bounce after "
            "some days. Set it, or move them in one go with -e step=cut-over."
        )
    active_site.epoch(access)
    run = steps.Run(ours, access, json.load(sys.stdin) if given.logins else {}, accepted)
    selected = directory.select(given.address, given.domain)
    shown = _Progress(given.step, len(selected))

    def work(mailbox: Mailbox) -> steps.Report:
        account = steps.Account(run, mailbox, lambda count: shown.advance(mailbox.name, count))
        return account.perform(given.step, given.look)

    reports = []
    for mailbox, result in mailboxes.in_parallel(work, selected, int(workers)):
        shown.finish(mailbox.name)
        reports.append(
            steps.Report(mailbox.address, problems=[repr(result)]) if isinstance(result, Exception) else result
        )
    reports.sort(key=lambda report: report.address)
    failed = [report.address for report in reports if report.problems]
    outcome = {"text": _text(reports), "failed": failed, "changed": any(report.changed for report in reports)}
    print(json.dumps({**outcome, "accounts": list(map(dataclasses.asdict, reports))}))
    return int(bool(failed))


def _closed() -> dict[str, tuple[str, directory.State]]:
    return {name: found for name, found in directory.imports().items() if not found[1].has_ended}


def _status(ours: Settings) -> int:
    """Fails if mail is deferred and no run is about to end that."""
    stalled = sorted(
        address
        for name, (address, state) in _closed().items()
        if not state.is_relayed and not stage.is_locked(pathlib.Path(ours.stage, name))
    )
    if stalled:
        print(
            f"Mail for {len(stalled)} accounts is deferred, because their cut-over has not finished: "
            f"{', '.join(stalled[:10])}."
        )
    return int(bool(stalled))


def _uninstall(ours: Settings) -> int:
    """Deletes only what the importer has written: the directory may have been given other uses."""
    if closed := sorted(address for address, _state in _closed().values()):
        raise Problem(
            f"found {len(closed)} accounts that wait for their cut-over ({', '.join(closed[:10])}), expected "
            "none. Their "
            "mail is no longer relayed: put mail_import back, run mail.ha.site, and cut them over or cancel them."
        )
    for lock in pathlib.Path(ours.stage).glob("*/*/lock"):
        if (lock.parent / "stage.sqlite").exists():
            shutil.rmtree(lock.parent)
    for path in (*pathlib.Path(ours.stage).glob("*"), pathlib.Path(ours.stage)):
        with contextlib.suppress(OSError):
            path.rmdir()
    return 0


def main(arguments: list[str]) -> int:
    """Returns the exit code."""
    given, ours, access = _parser().parse_args(arguments), settings.read(), backup_settings.read()
    os.umask(0o077)
    os.chdir("/")
    os.environ["PGSERVICEFILE"] = f"{backup_settings.CONFIGURATION}/pg_service.conf"
    try:
        if given.step in ("status", "uninstall"):
            return _status(ours) if given.step == "status" else _uninstall(ours)
        if os.getuid() == 0:
            raise Problem("found the user root, expected ha-mail-backup. Use mail.ha.import_mail.")
        with progress.recorded(access, given.progress, "Connecting to the old server"):
            return _run(ours, access, given)
    except Problem as problem:
        print(problem, file=sys.stderr)
        return 2
