"""What the spam filter has learnt: the keys in Valkey, without the counters of the sending limits.

The file is a RESP array [key, milliseconds to live or 0, DUMP payload] for each key, and an empty array at the end.
Unlike an RDB file, that can be restored into a running primary.
"""

from __future__ import annotations

import contextlib
import datetime
import itertools
import os
import time
from collections.abc import Iterable, Iterator
from typing import Any, TypeVar

from ha_mail import Problem
from ha_mail.backup import archive, state
from ha_mail.backup.archive import Snapshot
from ha_mail.spam.valkey.client import CREATED_KEY, Client, decode, encode
from ha_mail.transfer import mailboxes
from ha_mail.transfer.settings import Settings

FOLDER, FILE = "learnt", "keys.resp"
RATE_LIMIT_PREFIX = b"RL"
BATCH_SIZE = 1000
# The snapshot of the mail waits for this long at most.
FETCH_SECONDS = 300
# A new backup host may have made some snapshots before it could reach Valkey.
SNAPSHOTS_TO_SEARCH = 24
Item = TypeVar("Item")


def connect(settings: Settings) -> Client:
    """Return a connection to the primary."""
    if not settings.valkey:
        raise Problem("This site has no spam filter, expected one. Set mail_internet, and run mail.ha.site.")
    primaries, errors = [], []
    for host in settings.valkey["hosts"]:
        login = ["backup", settings.valkey["password"]]
        client = Client((host, settings.valkey["port"]), login, settings.tls, timeout=10)
        try:
            if client.info("replication")["role"] == "master":
                primaries.append(client)
        except Problem as problem:
            errors.append(f" {problem}.")
    if len(primaries) != 1:
        raise Problem(
            f"Found {len(primaries)} Valkey primaries, expected 1.{''.join(errors)} Run mail.ha.check_health."
        )
    return primaries[0]


def _keys(client: Client) -> Iterator[bytes]:
    cursor = None
    while cursor != b"0":
        cursor, keys = client.call("SCAN", cursor or 0, "COUNT", BATCH_SIZE)
        yield from (key for key in keys if key != CREATED_KEY and not key.startswith(RATE_LIMIT_PREFIX))


def _batches(items: Iterable[Item]) -> Iterator[list[Item]]:
    iterator = iter(items)
    while batch := list(itertools.islice(iterator, BATCH_SIZE)):
        yield batch


def _fetch(settings: Settings) -> None:
    client, deadline = connect(settings), time.monotonic() + FETCH_SECONDS
    # Otherwise each backup would mark all tokens as used, and the sending limits would be evicted first.
    client.call("CLIENT", "NO-TOUCH", "ON")
    with state.scratch(settings) as work, open(f"{work}/{FILE}", "wb") as file:
        for keys in _batches(_keys(client)):
            if time.monotonic() > deadline:
                raise Problem(f"Reading the keys took more than {FETCH_SECONDS} s.")
            replies = client.pipeline([[command, key] for key in keys for command in ("PTTL", "DUMP")])
            for key, lifetime, payload in zip(keys, replies[::2], replies[1::2], strict=True):
                if payload and lifetime:
                    file.write(encode([key, max(lifetime, 0), payload]))
        file.write(encode([]))
        file.flush()
        os.fsync(file.fileno())
        os.makedirs(f"{settings.present}/{FOLDER}", exist_ok=True)
        os.replace(file.name, f"{settings.present}/{FOLDER}/{FILE}")


def refresh(settings: Settings) -> list[str]:
    """Replace the copy in present/, and return warnings. No failure here may fail the backup of mail."""
    try:
        if settings.valkey:
            _fetch(settings)
    except Exception as error:
        return [f"What the spam filter has learnt was not fetched; its last copy stays. {mailboxes.describe(error)}"]
    return []


def records(path: str) -> Iterator[tuple[bytes, int, bytes]]:
    """Read a file. One that is incomplete raises Problem."""
    try:
        with open(path, "rb") as file:
            while (record := decode(file)) != []:
                key, lifetime, payload = record
                yield key, int(lifetime), payload
    except (OSError, TypeError, ValueError) as error:
        raise Problem(f"The backup of the learnt data is damaged ({error}). Choose another with -e at=.") from error


def _replace(client: Client, path: str, wanted: set[bytes]) -> None:
    replicas = int(client.info("replication")["connected_slaves"])
    for batch in _batches(records(path)):
        client.pipeline([["RESTORE", *record, "REPLACE"] for record in batch])
    for keys in _batches(key for key in _keys(client) if key not in wanted):
        client.call("UNLINK", *keys)
    permanent = (key for key, lifetime, _payload in records(path) if not lifetime)
    if missing := sum(len(keys) - client.call("EXISTS", *keys) for keys in _batches(permanent)):
        raise Problem(f"{missing} restored keys were evicted, expected none. Raise valkey_max_memory_mib, and repeat.")
    if client.call("WAIT", replicas, 8000) < replicas:
        raise Problem(f"Not all {replicas} replicas have confirmed the learnt data. Run mail.ha.check_health.")
    client.call("SET", CREATED_KEY, 0)


def _bring(settings: Settings, before: float, target: str, skip_empty: bool) -> Snapshot | None:
    with contextlib.suppress(archive.Missing):
        earlier = [snapshot for snapshot in archive.times(settings) if snapshot.time.timestamp() <= before]
        for snapshot in reversed(earlier[-SNAPSHOTS_TO_SEARCH:]):
            if archive.bring(settings, snapshot, FOLDER, target) and (
                not skip_empty or any(records(f"{target}/{FILE}"))
            ):
                return snapshot
    return None


def restore(settings: Settings, when: datetime.datetime | None, only_look: bool) -> dict[str, Any]:
    """Make the learnt data what it was at a time. The caller keeps the archive from being pruned.

    Without a time, undo a total loss: use the last backup before Valkey started empty, if it has more than Valkey has.
    """
    client = connect(settings)
    with state.scratch(settings) as work:
        path = f"{work}/{FOLDER}/{FILE}"
        created = int(client.call("GET", CREATED_KEY) or 0)
        before = when.timestamp() if when else abs(created)
        snapshot = _bring(settings, before, os.path.dirname(path), skip_empty=not when)
        if when and not snapshot:
            raise Problem(f"Found no learnt data in the backups up to {when:%Y-%m-%d %H:%M} UTC; name a later time.")
        # This reads the whole file before anything is changed.
        wanted = {key for key, _lifetime, _payload in records(path)} if snapshot else set()
        is_resumed = created < 0 and bool(wanted)
        if not when and not is_resumed and len(wanted) <= sum(1 for _key in _keys(client)):
            return {"changed": 0, "text": "Found no lost learnt data in the backups; what=learnt with at= rolls back."}
        if not only_look:
            # Negative until the end, so that a repetition does not take a partial restore for newer training.
            if not when:
                client.call("SET", CREATED_KEY, -abs(created))
            _replace(client, path, wanted)
    verb = "would come" if only_look else "came"
    return {"changed": 1, "text": f"{len(wanted)} keys of the spam filter {verb} back from the backup of {snapshot}"}
