"""The directory: whole copies of its database, and the log in between, from which it comes back as it was at any moment.

Only PostgreSQL's own tools are used, and all of them fetch: no database has a key or a way to what is kept here.
"""

from __future__ import annotations

import contextlib
import datetime
import json
import pathlib
import re
import shutil
import subprocess
import tempfile
import threading
import time
from collections.abc import Iterable, Iterator
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._directory import identity
from ha_mail import Problem, commands, files
from ha_mail.backup import periods, state, timelines
from ha_mail.backup.periods import STAMP
from ha_mail.transfer.mailboxes import quoted
from ha_mail.transfer.settings import Settings

TOOLS = "/usr/lib/postgresql/17/bin"
DAY = datetime.timedelta(days=1)
TIMEOUT_SECONDS = 3600
# What a server that replays has to have as large as the one that wrote the log.
AS_LARGE = {
    "max_connections": "max_connections",
    "max_worker_processes": "max_worker_processes",
    "max_wal_senders": "max_wal_senders",
    "max_prepared_xacts": "max_prepared_transactions",
    "max_locks_per_xact": "max_locks_per_transaction",
}
# Of pg_receivewal: the log that it wants next is nowhere any more.
TORN = re.compile(r"has already been removed|not in this server's history|invalidated|can no longer|ahead of the WAL")
# Written by mail.ha.recover_quorum. A survivor's history file can equal that of the lost nodes, over other WAL.
LAST_RECOVERY = "SELECT shobj_description(oid, 'pg_database') FROM pg_database WHERE datname = 'postgres'"
# A minute, which is longer than the connection timeouts of all databases together.
START_POLLS = 6
NO_DIRECTORY = re.compile("does not exist|authentication failed")


def place(settings: Settings) -> pathlib.Path:
    """Where it is kept."""
    return pathlib.Path(settings.present, "directory")


def copies(kept: pathlib.Path) -> list[tuple[datetime.datetime, pathlib.Path]]:
    """Whole copies in a folder as place() is one, with the time at which each was complete, the oldest first."""
    found = kept.glob("base/*Z")
    return sorted((datetime.datetime.strptime(path.name, STAMP).replace(tzinfo=datetime.UTC), path) for path in found)


def torn(settings: Settings) -> bool:
    """Whether the log fits no copy, for something of it was lost, or these are other databases."""
    return (place(settings) / "torn").exists()


def refresh(settings: Settings) -> None:
    """Make a whole copy each day, and forget what is older than wanted. Needs the lock "directory".

    :raises Problem: no database gives one, or this site is not active
    """
    epoch = periods.enter(settings, place(settings))
    there, now = copies(place(settings)), datetime.datetime.now(datetime.UTC)
    if not there or now - there[-1][0] > DAY or torn(settings):
        if there:
            # Databases that have lost the directory must not replace the copy that restores it.
            commands.output("psql", "-XAtd", "service=directory", "-c", "SELECT FROM mail.active_domains LIMIT 0")
        half = place(settings) / "base/half"
        shutil.rmtree(half, ignore_errors=True)
        half.parent.mkdir(parents=True, exist_ok=True)
        # From a replica, if one answers.
        commands.output(
            "pg_basebackup",
            "--dbname=service=copy",
            f"--pgdata={half}",
            "--checkpoint=fast",
            "--wal-method=stream",
            "--no-sync",
            seconds=TIMEOUT_SECONDS,
        )
        commands.output(f"{TOOLS}/pg_verifybackup", "--quiet", str(half), seconds=TIMEOUT_SECONDS)
        if periods.active_epoch(settings) != epoch:
            raise Problem("The active site changed while the directory was copied. The next backup copies it again.")
        if torn(settings) and timelines.beyond_fork(half, *_leader_history()):
            raise Problem(
                "The base backup came from a replica with changes that the leader lacks, and was not kept. "
                "Run mail.ha.check_health, repair that replica, and back up again."
            )
        half.rename(half.parent / datetime.datetime.now(datetime.UTC).strftime(STAMP))
        if torn(settings):
            _replace_archive(settings, [path for _when, path in there])
    periods.note_copy(settings, place(settings), copies(place(settings))[0][0])
    periods.thin(settings, place(settings))
    old = [path for when, path in copies(place(settings)) if now - when > settings.directory_days * DAY]
    # The newest of them is where the first wanted moment begins.
    for path in old[:-1]:
        shutil.rmtree(path)
    _thin_log(settings)


def _replace_archive(settings: Settings, base_backups: list[pathlib.Path]) -> None:
    """No snapshot has the end of the former WAL yet, and it may be the only copy of changes that the leader lacks."""
    folder = place(settings) / periods.REPLACED / datetime.datetime.now(datetime.UTC).strftime(STAMP)
    (folder / "base").mkdir(parents=True, exist_ok=True)
    for path in [*base_backups, *place(settings).glob("wal-until-*")]:
        path.rename(folder / path.relative_to(place(settings)))
    (place(settings) / "torn").rename(folder / "torn")


def _first(copy: pathlib.Path) -> str:
    """The file of the log with which a whole copy begins."""
    found = re.search(r"\(file ([0-9A-F]{24})\)", (copy / "backup_label").read_text(encoding="utf-8"))
    return found[1] if found else ""


def missing(names: Iterable[str], first: str) -> list[str]:
    """Files that a log should have between the first wanted and the last.

    :param names: as PostgreSQL gives them: timeline, and the number of the piece in two parts. A timeline that ended leaves half a piece, which the next
        one has whole.
    """

    def number(name: str) -> int:
        return int(name[8:16], 16) * 256 + int(name[16:24], 16)

    there = {number(name): name[:8] for name in sorted(names) if re.match(r"[0-9A-F]{24}(\.partial)?$", name)}
    if not there or not first:
        return [first] if first else []
    gaps = [piece for piece in range(number(first), max(there)) if piece not in there]
    return [f"{first[:8]}{piece // 256:08X}{piece % 256:08X}" for piece in gaps]


def gaps(kept: pathlib.Path) -> list[str]:
    """Files of the log that are missing, so that some moments cannot come back."""
    oldest = min(kept.glob("base/*Z"), default=None)
    if not oldest:
        return []
    # A whole copy brings what was written while it was made.
    return missing(
        (path.name for folder in (kept / "wal", oldest / "pg_wal") for path in folder.glob("*")), _first(oldest)
    )


def _thin_log(settings: Settings) -> None:
    """Remove what is older than the oldest copy."""
    there = copies(place(settings))
    if there and _first(there[0][1]) and (place(settings) / "wal").is_dir():
        commands.output(f"{TOOLS}/pg_archivecleanup", str(place(settings) / "wal"), _first(there[0][1]))


def _wait_until_active(settings: Settings) -> int:
    """Return the epoch."""
    # A site that always was a single one must not wait for a base backup, which holds the lock.
    if not settings.site_agents and not (place(settings) / periods.RECORD).exists():
        return periods.SINGLE_SITE
    reported = ""
    while True:
        try:
            with state.lock(settings, "directory"):
                return periods.enter(settings, place(settings))
        except Problem as problem:
            if str(problem) != reported:
                print(reported := str(problem), flush=True)
        time.sleep(periods.POLL_SECONDS)


def _watch_site(settings: Settings, epoch: int, receiver: subprocess.Popen[str]) -> None:
    """End the receiver with its period. A new period gets its first whole copy now, and not with the next backup."""
    while True:
        time.sleep(periods.POLL_SECONDS)
        if receiver.poll() is not None:
            return
        try:
            with state.lock(settings, "directory"):
                if periods.enter(settings, place(settings)) != epoch:
                    break
                if not copies(place(settings)):
                    refresh(settings)
        except periods.Idle:
            break
        except (Problem, OSError) as problem:  # the connection cannot change its history, so it may stay
            print(problem, flush=True)
    receiver.terminate()


def receive(settings: Settings) -> None:
    """Write down the log as the databases write it, for as long as they give it.

    :raises Problem: they do not, or something is missing in between
    """
    epoch = _wait_until_active(settings)
    log = place(settings) / "wal"
    log.mkdir(parents=True, exist_ok=True)
    _know(settings)
    is_recovered = _follow_recovery(settings)
    _follow_history(settings)
    command = [
        "pg_receivewal",
        "--dbname=service=log",
        f"--directory={log}",
        f"--slot={settings.slot}",
        "--no-loop",
        "--status-interval=2",
    ]
    with subprocess.Popen(
        command, stdin=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True, errors="replace"
    ) as receiver:
        assert receiver.stderr
        threading.Thread(target=_watch_start, args=(settings, receiver, is_recovered), daemon=True).start()
        if settings.site_agents:
            threading.Thread(target=_watch_site, args=(settings, epoch, receiver), daemon=True).start()
        said = ""
        for line in receiver.stderr:
            print(line, end="", flush=True)
            said = (said + line)[-2000:]
    if TORN.search(said):
        _begin_anew(settings)
        raise Problem(
            "The databases do not have the log any more that comes next here. It goes on from now, and the next backup makes a whole copy."
        )
    raise Problem(
        f"The log of the directory ended: {said.strip().splitlines()[-1] if said else 'the database ended the connection'}"
    )


def _begin_anew(settings: Settings) -> None:
    """What comes from now on fits no copy that is there, so the next run makes a new one."""
    log = place(settings) / "wal"
    # A base backup that is running belongs to the old archive, and must not count as the first of the new one.
    with state.lock(settings, "directory"):
        if torn(settings) and not any(log.iterdir()):
            return
        (place(settings) / "torn").touch()
        log.rename(log.parent / f"wal-until-{datetime.datetime.now(datetime.UTC).strftime(STAMP)}")
        log.mkdir()


def _ask_leader(command: str) -> list[str]:
    """The columns of the answer to a replication command."""
    return commands.output("psql", "-XAtd", "service=log replication=true", "-c", command).split("|")


def leader_system() -> str:
    """PostgreSQL's identifier of the databases, also if they have no directory."""
    return _ask_leader("IDENTIFY_SYSTEM")[0]


def _history_file(timeline: int) -> str:
    # psql adds a line break.
    return "|".join(_ask_leader(f"TIMELINE_HISTORY {timeline}")[1:]).removesuffix("\n")


def _leader_history() -> tuple[int, timelines.History]:
    timeline = int(_ask_leader("IDENTIFY_SYSTEM")[1])
    return timeline, timelines.parse_history(_history_file(timeline)) if timeline > 1 else {}


def _start_archive(settings: Settings, reason: str) -> None:
    _begin_anew(settings)
    print(f"A new WAL archive begins, because {reason}. It needs a new base backup.", flush=True)


def _mark(comment: str) -> str:
    """Empty for any other comment, such as the one that initdb writes."""
    return comment if comment.startswith("quorum recovered ") else ""


def _new_recovery(settings: Settings) -> str | None:
    """The leader's mark of mail.ha.recover_quorum, if the archive was started with another one.

    :raises Problem: no database leads
    """
    try:
        recovery = commands.output("psql", "-XAtd", "service=writer", "-c", LAST_RECOVERY).strip()
    except Problem as problem:
        if NO_DIRECTORY.search(str(problem)):
            return None
        raise
    known = place(settings) / "recovery"
    recorded = known.read_text(encoding="utf-8") if known.exists() else ""
    return None if _mark(recovery) == _mark(recorded) else recovery


def _follow_recovery(settings: Settings) -> bool:
    """Start a new archive if the quorum was recovered since the last start; whether it was.

    :raises Problem: no database leads
    """
    recovery = _new_recovery(settings)
    if recovery is None:
        return False
    if copies(place(settings)) or any((place(settings) / "wal").iterdir()):
        _start_archive(settings, "the quorum was recovered")
    files.replace(str(place(settings) / "recovery"), recovery, durable=True)
    return True


def _watch_start(settings: Settings, receiver: subprocess.Popen[str], is_recovered: bool) -> None:
    """A recovery ends only receivers that are connected, so look for its mark again while this one connects.

    After a recovery, make the first base backup now: the directory may have no other copy than the survivor's.
    """
    for _poll in range(START_POLLS):
        time.sleep(periods.POLL_SECONDS)
        if receiver.poll() is not None:
            return
        try:
            if _new_recovery(settings) is not None:
                receiver.terminate()
                return
            if is_recovered and torn(settings):
                with state.lock(settings, "directory"):
                    refresh(settings)
        except (Problem, OSError) as problem:
            print(problem, flush=True)


def _follow_history(settings: Settings) -> None:
    """Start a new archive if the present one does not lead to the leader's database, and repair its history files.

    :raises Problem: no database leads, or a deposed leader answers
    """
    wal, (timeline, history) = place(settings) / "wal", _leader_history()
    if later := timelines.successor(wal, timeline, history):
        raise Problem(
            f"Found a leader on timeline {timeline}, expected {later} or later as in the WAL archive. If this "
            "lasts, a former leader was not demoted: run mail.ha.check_health."
        )
    # Those that are about to be replaced would start yet another archive.
    base_backups = [] if torn(settings) else [path for _when, path in copies(place(settings))]
    if reason := timelines.divergence(wal, base_backups, timeline, history):
        _start_archive(settings, reason)
        return
    # pg_receivewal fetches only missing ones, and no restore gets past a damaged one.
    for number, path in timelines.damaged(wal, timeline, history).items():
        with contextlib.suppress(Problem):
            files.replace(str(path), _history_file(number), durable=True, mode=0o600)


def _know(settings: Settings) -> None:
    """See whether these are the databases of before, or others that were founded since.

    :raises Problem: none of them leads
    """
    now, known = leader_system(), place(settings) / "system"
    before = known.read_text(encoding="utf-8").split() if known.exists() else []
    if before[:1] != [now]:
        if before:
            _begin_anew(settings)
        (place(settings) / "recovery").unlink(missing_ok=True)
        known.write_text(f"{now} {datetime.datetime.now(datetime.UTC).strftime(STAMP)}\n", encoding="utf-8")


@contextlib.contextmanager
def as_of(settings: Settings, kept: pathlib.Path, when: datetime.datetime | None) -> Iterator[str]:
    """Start a database of our own with what the directory held at a moment, on no port; give what psql connects with.

    :param kept: a folder as place() has it, perhaps from the archive
    :param when: None for the last moment that is there
    :raises Problem: nothing is kept of that moment, or it is damaged
    """
    kept = periods.folder_of(kept, when)
    there = copies(kept)
    fitting = [path for complete, path in there if when is None or complete <= when]
    if not fitting:
        if not there or when is None:
            raise Problem("Found no copy of the directory, expected one; start playbooks/backup.yml.")
        raise Problem(
            f"Found no copy of the directory that is older than {when:%Y-%m-%d %H:%M} UTC; the first moment is {there[0][0]:%Y-%m-%d %H:%M}."
        )
    with tempfile.TemporaryDirectory(prefix="directory-", dir=settings.work) as work:
        data = pathlib.Path(work, "data")
        try:
            try:
                _start(data, fitting[-1], kept, when)
            except _NothingLater:
                # All that was ever written is of before that moment.
                _start(data, fitting[-1], kept, None)
            yield f"host={work} user=postgres dbname=mail"
        finally:
            commands.run(f"{TOOLS}/pg_ctl", "--silent", "--mode=immediate", f"--pgdata={data}", "stop")


class _NothingLater(Exception):
    """The log ends before the wanted moment."""


def _start(data: pathlib.Path, copy: pathlib.Path, kept: pathlib.Path, when: datetime.datetime | None) -> None:
    """Start a whole copy, and replay the log up to a moment.

    :raises Problem: it is damaged
    """
    shutil.rmtree(data, ignore_errors=True)
    shutil.copytree(copy, data)
    data.chmod(0o700)
    _configure(data, kept, when)
    log = data.parent / "log"
    log.write_text("", encoding="utf-8")
    started = commands.run(
        f"{TOOLS}/pg_ctl",
        "--silent",
        "--wait",
        f"--timeout={TIMEOUT_SECONDS}",
        f"--pgdata={data}",
        f"--log={log}",
        "start",
        seconds=TIMEOUT_SECONDS + 60,
    )
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not started.returncode and time.monotonic() < deadline:
        answer = commands.run(
            "psql", "-XAtd", f"host={data.parent} user=postgres dbname=postgres", "-c", "SELECT pg_is_in_recovery()"
        )
        if answer.stdout.strip() == "f":
            return
        if answer.returncode and not (data / "postmaster.pid").exists():
            break
        time.sleep(0.2)
    said = log.read_text(encoding="utf-8", errors="replace")
    if "recovery ended before configured recovery target was reached" in said:
        raise _NothingLater
    reasons = re.findall(r"(?:FATAL|PANIC|ERROR): +(.*)", said)
    raise Problem(
        f"The copy of the directory does not start: {reasons[-1] if reasons else started.stderr.strip() or 'its log has no end'}"
    )


def _configure(data: pathlib.Path, kept: pathlib.Path, when: datetime.datetime | None) -> None:
    """Settings of our own in the place of Patroni's."""
    control = dict(re.findall(r"(?m)^(\w+) setting: +(\d+)", commands.output(f"{TOOLS}/pg_controldata", str(data))))
    # Until the next whole copy, the log that fits the present ones is the first that was set aside.
    log = min(kept.glob("wal-until-*"), default=kept / "wal") if (kept / "torn").exists() else kept / "wal"
    settings = {
        "listen_addresses": "",
        "unix_socket_directories": str(data.parent),
        "hba_file": f"{data}/pg_hba.conf",
        "ident_file": f"{data}/pg_ident.conf",
        "archive_mode": "off",
        "ssl": "off",
        "fsync": "off",
        "shared_buffers": "64MB",
        "log_min_messages": "warning",
        "restore_command": f'cp "{log}/%f" "%p" || cp "{log}/%f.partial" "%p"',
        "recovery_target_action": "promote",
        **{name: control[old] for old, name in AS_LARGE.items() if old in control},
    }
    if when:
        settings["recovery_target_time"] = f"{when:%Y-%m-%d %H:%M:%S}+00"
    lines = [f"{name} = '{value}'\n" for name, value in settings.items()]
    (data / "postgresql.conf").write_text("".join(lines), encoding="utf-8")
    (data / "postgresql.auto.conf").write_text("", encoding="utf-8")
    (data / "pg_hba.conf").write_text("local all all trust\n", encoding="utf-8")
    (data / "pg_ident.conf").write_text("", encoding="utf-8")
    (data / "standby.signal").unlink(missing_ok=True)
    (data / "recovery.signal").touch()


def as_lists(dsn: str, addresses: list[str], domains: list[str]) -> dict[str, Any]:
    """What accounts.yml takes, to have accounts and domains again as they are in a database; all of them if none is named.

    An account comes with the aliases that lead to it. ``mailboxes`` has the id of each one's mailbox, ``system`` the identifier of the database.
    """

    def among(names: list[str]) -> str:
        return f"({', '.join(quoted(name) for name in ['', *names])})"

    every = "true" if not addresses and not domains else "false"
    values = {"EVERY": every, "ADDRESSES": among(addresses), "DOMAINS": among(domains), "IDENTITY": identity.QUERY}
    text = re.sub("|".join(values), lambda word: values[word[0]], LISTS)
    found: dict[str, Any] = json.loads(commands.output("psql", "-XAtd", dsn, "-c", text, seconds=TIMEOUT_SECONDS))
    found["mailboxes"] = {account["address"]: account.pop("mailbox") for account in found["mail_accounts"]}
    return found


LISTS = """
WITH a AS (SELECT * FROM mail.accounts WHERE EVERY OR address IN ADDRESSES OR domain IN DOMAINS),
     l AS (SELECT * FROM mail.aliases WHERE EVERY OR address IN ADDRESSES OR domain IN DOMAINS
                                         OR address IN (SELECT alias FROM mail.alias_destinations WHERE destination IN ADDRESSES))
SELECT json_build_object(
    'system', (SELECT system_identifier::text FROM pg_control_system()),
    'identity', (IDENTITY),
    'mail_domains', (SELECT coalesce(json_agg(json_build_object('name', name, 'catch_all', coalesce(catch_all, ''), 'enabled', enabled,
                                                                'alias_of', coalesce(to_jsonb(d) ->> 'alias_of', '')) ORDER BY name), '[]')
                     FROM mail.domains d WHERE EVERY OR name IN DOMAINS OR name IN (SELECT domain FROM a UNION SELECT domain FROM l)),
    'mail_accounts', (SELECT coalesce(json_agg(json_build_object(
        'address', address, 'password_hash', password, 'quota', quota_bytes::text, 'seat', seat, 'enabled', enabled, 'keep', keep, 'mailbox', mailbox,
        'password_sources', json_build_object('administrator_password', to_jsonb(a) -> 'administrator_password',
                                              'imported_password', to_jsonb(a) -> 'imported_password'),
        'forward', ARRAY(SELECT destination FROM mail.account_forwards WHERE account = address ORDER BY 1),
        'send_as', ARRAY(SELECT sender FROM mail.account_senders WHERE account = address ORDER BY 1)) ORDER BY address), '[]') FROM a),
    'mail_aliases', (SELECT coalesce(json_agg(json_build_object(
        'address', address, 'enabled', enabled, 'writers', coalesce(to_jsonb(l) -> 'writers', '[]'),
        'members_send_as', coalesce(to_jsonb(l) -> 'members_send_as', 'true'),
        'destinations', ARRAY(SELECT destination FROM mail.alias_destinations WHERE alias = address ORDER BY 1)) ORDER BY address), '[]') FROM l))
"""
