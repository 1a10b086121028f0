"""The restic repositories: the archive on this host, and its copies. Every call of restic is here.

Readers take no lock of restic's, which the lock of a dead process would refuse. They share the lock "archive" of this
host, which keeps a prune away.
"""

from __future__ import annotations

import datetime
import functools
import hashlib
import json
import os
import re
import subprocess
import tempfile
import threading
from collections.abc import Callable, Sequence
from typing import Any, NamedTuple

from ha_mail import Problem
from ha_mail.transfer.settings import CONFIGURATION, Place, Settings

KEY = f"{CONFIGURATION}/archive.key"
# Nobody is there to answer a question.
SSH = (
    "--option=sftp.args=-oBatchMode=yes -oStrictHostKeyChecking=accept-new -oConnectTimeout=20 -oServerAliveInterval=20"
)
# restic's exit codes: some files could not be read; no such repository.
INCOMPLETE, MISSING = 3, 10
# restic retries a failing request for a quarter of an hour.
OPEN_SECONDS = 60
SYSTEM_TAG = "directory-"
# Not "not found in repository", which is damage.
NOT_FOUND = re.compile(r'path [^:]*: not found("|$)|not found in snapshot')


class Missing(Problem):
    """There is no such repository."""


class Timeout(Problem):
    """restic was stopped."""


class Snapshot(NamedTuple):
    """One backup."""

    time: datetime.datetime
    id: str
    path: str  # of present/ then
    system: str  # of the directory; empty for earlier releases

    def __str__(self) -> str:
        return f"{self.time:%Y-%m-%d %H:%M} UTC"


def local(settings: Settings) -> str:
    """The repository on this host."""
    return f"{settings.folder}/archive"


def restic(
    settings: Settings,
    name: str,
    *values: str,
    options: Sequence[str] = (),
    place: Place | None = None,
    seconds: float = 24 * 3600,
    on_line: Callable[[str], None] | None = None,
) -> tuple[int, str, str]:
    """Run a command on the archive or on a remote repository; ``(exit code, output, errors)``.

    :raises Problem: it fails, other than with INCOMPLETE
    """
    subject = f"The archive{f' at {place.name}' if place else ''}"
    environment = {
        **os.environ,
        **(place.environment if place else {}),
        "RESTIC_PASSWORD_FILE": KEY,
        "RESTIC_CACHE_DIR": f"{settings.folder}/cache",
        "RESTIC_PROGRESS_FPS": "0.2" if on_line else "",
        "RESTIC_REPOSITORY": place.repository if place else local(settings),
    }
    output, timed_out = list[str](), threading.Event()
    with tempfile.TemporaryFile("w+", errors="replace") as errors:
        with subprocess.Popen(
            ["restic", SSH, name, *options, "--", *values],
            env=environment,
            text=True,
            errors="replace",
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=errors,
        ) as process:
            assert process.stdout

            def stop() -> None:
                timed_out.set()
                process.terminate()  # so that it removes its lock

            timers = [threading.Timer(seconds, stop), threading.Timer(seconds + 20, process.kill)]
            try:
                for timer in timers:
                    timer.start()
                for line in process.stdout:
                    (on_line or output.append)(line)
                process.wait()
            finally:
                for timer in timers:
                    timer.cancel()
                process.kill()
        errors.seek(0)
        said = " ".join(errors.read().split())[-500:]
    if process.returncode in (0, INCOMPLETE):
        return process.returncode, "".join(output), said
    if timed_out.is_set():
        raise Timeout(f"{subject}: restic {name} did not end within {seconds:.0f} s. {said}".strip())
    raise (Missing if process.returncode == MISSING else Problem)(f"{subject}: restic {name} says: {said}")


def key_checksum() -> str:
    """By it a copy of the key is known to be one: ``printf %s "$(cat COPY)" | sha256sum``."""
    with open(KEY, "rb") as file:
        return hashlib.sha256(file.read().rstrip(b"\n")).hexdigest()[:12]


def exists(settings: Settings, place: Place | None = None) -> bool:
    """Whether there is a repository.

    :raises Problem: that cannot be found out
    """
    if not place:
        return os.path.exists(f"{local(settings)}/config")
    try:
        restic(settings, "cat", "config", options=["--no-lock"], place=place, seconds=OPEN_SECONDS)
    except Missing:
        return False
    return True


def _from(repository: str) -> list[str]:
    return [f"--from-repo={repository}", f"--from-password-file={KEY}"]


def _here(settings: Settings, place: Place) -> Place:
    """The local archive, with the credentials of a remote one."""
    return Place("this host", local(settings), place.environment)


def create(settings: Settings, like: Place | None = None) -> None:
    """The local archive. With the chunker of a remote one, the two share their data."""
    options = ["--copy-chunker-params", *_from(like.repository)] if like else []
    restic(settings, "init", options=options, place=_here(settings, like) if like else None)


def create_remote(settings: Settings, place: Place) -> None:
    """An empty copy of the local archive."""
    restic(settings, "init", options=["--copy-chunker-params", *_from(local(settings))], place=place, seconds=600)


def unlock(settings: Settings, place: Place | None = None) -> None:
    """Remove the locks of processes that have ended."""
    restic(settings, "unlock", place=place, seconds=OPEN_SECONDS * 5)


def save(settings: Settings, tags: Sequence[str] = ()) -> dict[str, int]:
    """Make a snapshot of present/; return how much there is and how much is new. Nothing is excluded by its name.

    :raises Problem: it was not saved whole
    """
    if os.path.isdir(f"{local(settings)}/locks") and os.listdir(f"{local(settings)}/locks"):
        unlock(settings)
    options = ["--json", "--quiet", "--host=ha-mail", "--retry-lock=1h", *(f"--tag={tag}" for tag in tags)]
    # pg_receivewal may rename a file under restic.
    for _attempt in range(2):
        code, output, said = restic(settings, "backup", settings.present, options=options)
        if code != INCOMPLETE:
            summary: dict[str, Any] = json.loads(output.strip().rpartition("\n")[2])
            return {
                "bytes": summary["total_bytes_processed"],
                "files": summary["total_files_processed"],
                "new_bytes": summary.get("data_added_packed", summary["data_added"]),
            }
    raise Problem(f"The archive: some files could not be read: {said}")


def push(settings: Settings, place: Place, seconds: float) -> None:
    """Copy the snapshots that a remote repository lacks. restic skips the data that an interrupted copy has indexed."""
    limit = [f"--limit-upload={settings.rate}"] if settings.rate else []
    restic(settings, "copy", options=[*limit, *_from(local(settings))], place=place, seconds=seconds)


def pull(settings: Settings, place: Place, seconds: float) -> None:
    """Copy the snapshots that the local archive lacks."""
    restic(settings, "copy", options=_from(place.repository), place=_here(settings, place), seconds=seconds)


def _snapshot(entry: dict[str, Any]) -> Snapshot:
    system = next((tag.removeprefix(SYSTEM_TAG) for tag in entry.get("tags") or [] if tag.startswith(SYSTEM_TAG)), "")
    time = datetime.datetime.fromisoformat(entry["time"]).astimezone(datetime.UTC)
    return Snapshot(time, entry["id"], entry["paths"][0], system)


def times(settings: Settings, place: Place | None = None) -> list[Snapshot]:
    """All snapshots, the oldest first.

    :raises Problem: there is no archive
    """
    try:
        output = restic(settings, "snapshots", options=["--json", "--no-lock"], place=place, seconds=3600)[1]
    except Missing:
        raise Missing("There is no archive yet, expected one; start playbooks/backup.yml.") from None
    return sorted(map(_snapshot, json.loads(output)))


def before(snapshots: Sequence[Snapshot], seconds: float) -> Snapshot | None:
    """The last one up to a time."""
    return next((snapshot for snapshot in reversed(snapshots) if snapshot.time.timestamp() <= seconds), None)


def at(snapshots: Sequence[Snapshot], when: datetime.datetime) -> Snapshot:
    """The last one up to a time.

    :raises Problem: there is none
    """
    if found := before(snapshots, when.timestamp()):
        return found
    there = f"The first is of {snapshots[0]}, the last of {snapshots[-1]}" if snapshots else "There is none yet"
    raise Problem(f"Found no backup of {when:%Y-%m-%d %H:%M} UTC or before. {there}; name a later time.")


def unwanted(settings: Settings, place: Place | None) -> list[Snapshot]:
    """The snapshots that no tier keeps."""
    tiers = [f"--keep-{tier}={number}" for tier, number in settings.keep.items() if number]
    options = ["--dry-run", "--json", "--no-lock", "--group-by=host", *tiers]
    output = restic(settings, "forget", options=options, place=place, seconds=3600)[1] if tiers else ""
    return [
        _snapshot(entry)
        for group in json.loads(output.partition("\n")[0] or "[]") or []
        for entry in group["remove"] or []
    ]


def prune(settings: Settings, snapshots: Sequence[Snapshot], place: Place | None, seconds: float) -> None:
    """Remove snapshots, and the data that none refers to."""
    if snapshots:
        restic(settings, "forget", *(snapshot.id for snapshot in snapshots), place=place, seconds=seconds)
    restic(settings, "prune", place=place, seconds=seconds)


def literal(path: str) -> str:
    """A pattern of restic's that matches this path only."""
    return "/" + re.sub(r"([\\*?\[])", r"\\\1", path)


def bring(
    settings: Settings,
    snapshot: Snapshot,
    path: str,
    target: str,
    *,
    only: Sequence[str] = (),
    on_progress: Callable[[int, int], None] | None = None,
) -> bool:
    """Make a directory equal to one below present/ as it was; whether there was one.

    :param only: paths below it
    :param on_progress: called with the bytes that are done, and all bytes
    :raises Problem: the archive is damaged
    """

    def on_line(line: str) -> None:
        if on_progress and line.startswith("{") and (status := json.loads(line)).get("total_bytes"):
            on_progress(status.get("bytes_restored", 0), status["total_bytes"])

    options = ["--json", "--no-lock", f"--target={target}", *(f"--include={literal(one)}" for one in only)]
    if os.path.isdir(target) and not only:
        options += ["--delete", "--overwrite=if-changed"]
    try:
        restic(settings, "restore", f"{snapshot.id}:{snapshot.path}/{path}", options=options, on_line=on_line)
    except Problem as problem:
        if NOT_FOUND.search(str(problem)):
            return False
        raise
    return True


def read(settings: Settings, snapshot: Snapshot, path: str) -> str:
    """A small file below present/ as it was; empty if there was none."""
    try:
        return restic(settings, "dump", snapshot.id, f"{snapshot.path}/{path}", options=["--no-lock"])[1]
    except Problem as problem:
        if NOT_FOUND.search(str(problem)):
            return ""
        raise


def directories(settings: Settings, snapshot: Snapshot, path: str) -> set[str]:
    """The directories two levels below one of present/ as it was, such as example.org/anna."""

    def below(parents: Sequence[str]) -> list[str]:
        found: list[str] = []

        def on_line(line: str) -> None:
            node = json.loads(line)
            if node.get("type") == "dir" and node["path"].rpartition("/")[0] in wanted:
                found.append(node["path"])

        for start in range(0, len(parents), 1000):
            wanted = set(parents[start : start + 1000])
            restic(settings, "ls", snapshot.id, *wanted, options=["--json", "--no-lock"], on_line=on_line)
        return found

    root = f"{snapshot.path}/{path}"
    return {name.removeprefix(f"{root}/") for name in below(below([root]))}


class Systems:
    """The system identifier of the directory at each snapshot."""

    def __init__(self, settings: Settings, current: str) -> None:
        self._settings, self.current = settings, current
        self.of = functools.cache(self._of)

    def _of(self, snapshot: Snapshot) -> str:
        return snapshot.system or read(self._settings, snapshot, "directory/system").partition(" ")[0] or self.current


def check(settings: Settings, part: str) -> None:
    """Read a part of all that is stored, such as 1/30, and compare it with its checksums.

    :raises Problem: something is damaged
    """
    restic(settings, "check", options=["--no-lock", f"--read-data-subset={part}"])


def overview(settings: Settings) -> dict[str, Any]:
    """When something was saved, and how much room it takes.

    :raises Problem: there is no archive
    """
    known = times(settings)
    taken = sum(
        os.lstat(f"{folder}/{name}").st_size
        for folder, _folders, files in os.walk(f"{local(settings)}/data")
        for name in files
        if os.path.exists(f"{folder}/{name}")
    )
    return {"times": [f"{snapshot.time:%Y-%m-%d %H:%M}" for snapshot in known], "bytes": taken}
