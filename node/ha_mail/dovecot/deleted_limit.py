"""deleted-limit: keep each account's folder of deleted mail within its size limit, oldest entries first.

Dovecot's stats process appends a line to EVENTS for each message that a user expunges, so only those accounts are
checked. A check that is lost with a reboot or a failover is made at the account's next deletion.

While the mail disk is nearly full (DISK_FULL, role mail_store), the folder does not grow, so that deleting frees
space, and the older entries of all accounts are removed. PGSERVICEFILE says how to reach the directory.

A site that keeps no deleted mail configures no folder. Nothing is removed then: a folder of that name is a user's own.

The process also hosts the threads of triggers.py.
"""

import contextlib
import dataclasses
import json
import os
import pwd
import time
from collections.abc import Iterator
from typing import Any

from ha_mail import Problem, commands, configuration, daemon, database, doveadm, log, site
from ha_mail.dovecot import triggers

CONFIGURATION = "/etc/ha-mail/deleted-limit.json"
EVENTS = "/run/ha-mail-deleted-limit/events"
DISK_FULL = "/run/ha-mail-disk-full"
REPLICATOR = "/usr/local/lib/ha-mail/replicator"

POLL_SECONDS = 1
# A check starts doveadm, so it runs at most this often for an account that deletes all the time.
RECHECK_SECONDS = 5
RETRY_SECONDS = 30
MAX_ATTEMPTS = 20
MAX_EVENT_BYTES = 1 << 20
DOVEADM_TIMEOUT_SECONDS = 600
DOVEADM_NOT_FOUND = 68  # exit code
# What was deleted within the last day is what users most often want back; the sweep leaves it.
SWEEP_AGES_DAYS = (7, 3, 1)
SWEEP_INTERVAL_SECONDS = 3600
MB = 1 << 20


@dataclasses.dataclass(frozen=True)
class Account:
    """An account as the directory has it; a quota of 0 means none."""

    address: str
    quota_bytes: int
    seat: str
    paused: bool


@dataclasses.dataclass(frozen=True)
class Entry:
    """A message in the folder. UIDs ascend in the order of deletion."""

    uid: int
    size: int
    deleted_at: int


def limit_bytes(config: dict[str, Any], quota_bytes: int) -> int:
    """The size limit of the folder for an account with this quota."""
    return int(config["limit_mb"] * MB or quota_bytes or config["fallback_limit_mb"] * MB)


def oldest(entries: list[Entry], excess_bytes: int) -> list[Entry]:
    """The fewest oldest entries whose removal frees this many bytes."""
    chosen = []
    for entry in sorted(entries, key=lambda entry: entry.uid):
        if excess_bytes <= 0:
            break
        chosen.append(entry)
        excess_bytes -= entry.size
    return chosen


class EventFile:
    """Reads EVENTS, from its start, so that a restart of this program loses no check."""

    def __init__(self, path: str) -> None:
        self.path, self.offset = path, 0

    def new_users(self) -> set[str]:
        """The users named since the last call."""
        size = os.stat(self.path).st_size
        if size < self.offset:
            self.offset = 0
        if size == self.offset:
            if size > MAX_EVENT_BYTES:
                os.truncate(self.path, 0)  # in a quiet moment; Dovecot appends, so it goes on at the start
                self.offset = 0
            return set()
        users = set()
        with open(self.path, "rb") as file:
            file.seek(self.offset)
            for line in file:
                if not line.endswith(b"\n"):
                    break
                self.offset += len(line)
                with contextlib.suppress(ValueError, KeyError, TypeError):
                    users.add(str(json.loads(line)["fields"]["user"]))
        return users


def accounts(column: str, value: str) -> list[Account]:
    """The accounts with this ``address`` or ``seat_name``.

    :raises Problem: the directory does not answer
    """
    query = f"SELECT address, quota_bytes, seat_name, paused FROM mail.stored_mailboxes WHERE {column} = %s"
    try:
        with database.Session(service="mail-any") as session:
            return [Account(*row) for row in session.rows(query, value)]
    except database.DatabaseError as error:
        raise Problem(f"the directory does not answer: {error}") from None


def run_locally(
    name: str, *values: str, user: str | None = None, options: tuple[str, ...] = ()
) -> list[dict[str, str]]:
    """Run doveadm on this node's own files. A folder that does not exist gives no rows.

    :raises Problem: it fails
    """
    command = doveadm.command(name, *values, user=user, options=options, output="json", settings=[doveadm.LOCAL_FILES])
    done = commands.run(*command, seconds=DOVEADM_TIMEOUT_SECONDS)
    if done.returncode == DOVEADM_NOT_FOUND:
        return []
    if done.returncode:
        raise Problem(f"{' '.join(command)}: exit code {done.returncode}, {done.stderr.strip()[-500:]}")
    rows: list[dict[str, str]] = json.loads(done.stdout or "[]")
    return rows


def disk_full_since() -> int | None:
    """Unix time since which the mail disk is nearly full, or None."""
    try:
        return int(os.stat(DISK_FULL).st_mtime)
    except FileNotFoundError:
        return None


class Limiter:
    """Decides which accounts are due, and trims their folders."""

    def __init__(self, config: dict[str, Any]) -> None:
        self.config = config
        self.pending: dict[str, int] = {}  # address -> failed attempts
        self.not_before: dict[str, float] = {}
        # While the disk is full: folder GUID -> highest UID for which older entries have been removed already.
        self.offset_uids: dict[str, int] = {}
        # That record ends with the process, so deletions from before its start must not count again.
        self.started_at = int(time.time())
        self.sweep: Iterator[tuple[int, str]] = iter(())
        self.next_sweep = 0.0

    def has_address(self, seat: str) -> bool:
        """Whether the seat's address is on this node. It does not count at a site that is not active."""
        if (state := site.read()) and not state.is_open():
            return False
        address = self.config["seats"].get(seat)
        return bool(address and commands.output("ip", "-oneline", "address", "show", "to", address))

    def serves(self, seat: str) -> bool:
        """Whether this node serves the seat now. Only that node may change its mailboxes."""
        if not self.has_address(seat):
            return False
        if not self.config["replicated"]:
            return True
        status = json.loads(commands.output(REPLICATOR, "status", "--json"))
        return bool(status["seats"].get(seat, {}).get("serving"))

    def folder_status(self, address: str) -> dict[str, str] | None:
        """GUID and size of the folder; None if the account has none."""
        rows = run_locally("mailbox status", "guid vsize", doveadm.folder_mask(self.config["folder"]), user=address)
        return rows[0] if rows else None

    def trim(self, address: str) -> None:
        """Remove what is too much in one account's folder.

        :raises Problem: it has to be tried again
        """
        found = accounts("address", address) if self.config["folder"] else []
        if not found or not self.has_address(found[0].seat):
            return
        account = found[0]
        if account.paused:
            raise Problem("the account is paused")
        limit, full_since = limit_bytes(self.config, account.quota_bytes), disk_full_since()
        status = self.folder_status(address)
        if status is None or (int(status["vsize"]) <= limit and full_since is None):
            return
        # By GUID: a folder name would be a pattern, and UIDs are valid for this very folder only.
        guid = status["guid"]
        rows = run_locally("fetch", "uid size.virtual date.saved.unixtime", "mailbox-guid", guid, user=address)
        entries = [Entry(int(row["uid"]), int(row["size.virtual"]), int(row["date.saved.unixtime"])) for row in rows]
        excess = sum(entry.size for entry in entries) - limit
        reason = f"its limit is {limit} bytes"
        if full_since is not None:
            offset_uid, since = self.offset_uids.get(guid, 0), max(full_since, self.started_at)
            added = sum(entry.size for entry in entries if entry.deleted_at >= since and entry.uid > offset_uid)
            if added > excess:
                excess, reason = added, "the mail disk is nearly full"
        removed = oldest(entries, excess)
        if not removed:
            return
        if not self.serves(account.seat):
            raise Problem(f"this node does not serve {account.seat} at the moment")
        run_locally("expunge", "mailbox-guid", guid, "uid", f"1:{removed[-1].uid}", user=address)
        if full_since is not None:
            self.offset_uids[guid] = max(entry.uid for entry in entries)
        log.notice(
            f"{address}: removed the {len(removed)} oldest messages ({sum(entry.size for entry in removed)} "
            f"bytes) from {self.config['folder']}: {reason}"
        )

    def trim_due(self) -> None:
        """Trim the pending accounts that were not checked just now."""
        now = time.monotonic()
        self.not_before = {address: moment for address, moment in self.not_before.items() if moment > now}
        for address in [address for address in self.pending if address not in self.not_before]:
            attempts, pause = self.pending.pop(address) + 1, RECHECK_SECONDS
            try:
                self.trim(address)
            except Problem as problem:
                if attempts < MAX_ATTEMPTS:
                    self.pending[address], pause = attempts, min(attempts * RECHECK_SECONDS, RETRY_SECONDS)
                then = f"in {pause} s" if attempts < MAX_ATTEMPTS else "at the next deletion"
                log.warning(f"{address}: {self.config['folder']} was not checked: {problem}. Trying again {then}.")
            self.not_before[address] = time.monotonic() + pause

    def sweep_seat(self, days: int, seat: str) -> None:
        """Remove the entries older than ``days`` from all accounts of a seat.

        :raises Problem: the directory, the replicator or doveadm failed
        """
        if not self.serves(seat):
            return
        addresses = [account.address for account in accounts("seat_name", seat) if not account.paused]
        if not addresses:
            return
        user_list = os.path.join(os.path.dirname(EVENTS), "users")
        with open(user_list, "w", encoding="utf-8") as file:
            file.writelines(f"{address}\n" for address in addresses)
        run_locally(
            "expunge",
            "mailbox",
            doveadm.folder_mask(self.config["folder"]),
            "savedbefore",
            f"{days}d",
            options=("-F", user_list),
        )
        log.notice(
            f"{seat}: the mail disk is nearly full; swept {self.config['folder']} of entries older than {days} d"
        )

    def sweep_step(self) -> None:
        """Sweep one seat while the disk is full. One at a time, so that the sweep stops when enough is free."""
        if disk_full_since() is None or not self.config["folder"]:
            self.offset_uids.clear()
            self.next_sweep = 0.0
            return
        if time.monotonic() >= self.next_sweep:
            self.next_sweep = time.monotonic() + SWEEP_INTERVAL_SECONDS
            self.sweep = ((days, seat) for days in SWEEP_AGES_DAYS for seat in self.config["seats"])
        if step := next(self.sweep, None):
            try:
                self.sweep_seat(*step)
            except Problem as problem:
                log.warning(f"{step[1]}: {self.config['folder']} was not swept: {problem}")


def main() -> None:
    """Run until stopped."""
    limiter = Limiter(configuration.load(CONFIGURATION, dict, "dovecot"))
    with open(EVENTS, "ab") as created:
        os.fchown(created.fileno(), pwd.getpwnam("dovecot").pw_uid, -1)
        os.fchmod(created.fileno(), 0o600)
    events = EventFile(EVENTS)
    triggers.start()

    def step() -> float:
        for address in events.new_users():
            limiter.pending.setdefault(address, 0)
        limiter.trim_due()
        limiter.sweep_step()
        return POLL_SECONDS

    daemon.run(step)
