"""`backup lost-directory`: dumps the directory that the mail stores belong to. Needs no directory in the databases."""

from __future__ import annotations

import base64
import contextlib
import functools
import json
import os
import pathlib
import sys
from collections.abc import Generator, Sequence

from ansible_collections.mail.ha.plugins.module_utils._directory import identity
from ha_mail import Problem, commands
from ha_mail.backup import archive, directory, history, restore, state
from ha_mail.transfer.settings import CONFIGURATION, Settings, read


def _query(dsn: str, statement: str) -> str:
    return commands.output("psql", "-XAtd", dsn, "-c", statement)


def _sources(settings: Settings, errors: list[str]) -> Generator[tuple[str, pathlib.Path], None, None]:
    """The newest first."""
    with state.lock(settings, "directory"):
        yield "the WAL archive", directory.place(settings)
    errors += restore.obtain_archive(settings)
    with state.lock(settings, "archive", shared=True):
        for snapshot in reversed(archive.times(settings)):
            with state.scratch(settings) as work:
                try:
                    archive.bring(settings, snapshot, "directory", work)
                except Problem as problem:
                    errors.append(str(problem))
                else:
                    yield f"the backup of {snapshot}", pathlib.Path(work)


def dump(settings: Settings, stores: Sequence[identity.Store], system: str) -> dict[str, str]:
    """``{source, dump}``: the newest state of the stores' directory, as an archive of pg_dump in Base64.

    :param system: the system identifier of the databases that get it, whose mailboxes inherit the earlier backups;
        empty in a check
    :raises Problem: no backup has it
    """
    errors: list[str] = []
    with contextlib.closing(_sources(settings, errors)) as sources:
        for source, kept in sources:
            try:
                with directory.as_of(settings, kept, None) as dsn, state.scratch(settings) as work:
                    found = identity.read(functools.partial(_query, dsn))
                    if identity.is_lost(found, stores):
                        continue
                    former = _query(dsn, "SELECT system_identifier FROM pg_control_system()").strip()
                    path = pathlib.Path(work, "dump")
                    commands.output(
                        f"{directory.TOOLS}/pg_dump", "-Fc", f"--file={path}", dsn, seconds=directory.TIMEOUT_SECONDS
                    )
                    content = path.read_bytes()
            except Problem as problem:
                errors.append(f"In {source}: {problem}")
                continue
            if system:
                history.record_lineage(settings, {(system, name): (former, name) for name in found.mailboxes})
            return {"source": source, "dump": base64.b64encode(content).decode()}
    raise Problem(
        f"Found no backup of the directory of {stores[0]}, expected one. Nothing was changed. "
        f'"All databases are lost" in docs/backups.md says how to go on without one. {" ".join(errors[:3])}'
    )


def main() -> int:
    """Read ``{stores, check}`` from standard input and print the result; return the exit code."""
    request, settings = json.load(sys.stdin), read()
    os.umask(0o077)
    os.chdir("/")
    os.environ["PGSERVICEFILE"] = f"{CONFIGURATION}/pg_service.conf"
    os.makedirs(settings.work, exist_ok=True)
    try:
        system = "" if request["check"] else directory.leader_system()
        print(json.dumps(dump(settings, identity.stores_of(request["stores"]), system)))
    except Problem as problem:
        print(problem, file=sys.stderr)
        return 1
    return 0
