"""The directory's part of a restore: reads it as it was and as it is, and says what accounts.yml has to write."""

from __future__ import annotations

import contextlib
import datetime
import json
import pathlib
import time
from collections.abc import Iterator
from typing import Any

from ha_mail import Problem
from ha_mail.backup import accounts, archive, directory, history, periods, probes, restore, state
from ha_mail.backup.archive import Snapshot
from ha_mail.backup.copies import Copies
from ha_mail.transfer import mailboxes
from ha_mail.transfer.settings import Settings

# For so long after a directory was founded, what=all takes it for the successor of one that was lost.
NEW_DIRECTORY_DAYS = 30
# For so long an account that a restore has created is recognized before it has got its mail.
INTENT_SECONDS = 86400
NOTHING: dict[str, Any] = {
    "mail_domains": [],
    "mail_accounts": [],
    "mail_aliases": [],
    "mailboxes": {},
    "back": [],
    "changes": 0,
    "notes": [],
    "to_restore": {},
}


def of_lost_directory(copies: Copies) -> Snapshot | None:
    """The last snapshot of the directory that today's has replaced, unless the site has been restored from it."""
    current = copies.systems.current
    # PostgreSQL puts the time of initdb into the upper half of the identifier.
    founded = int(current) >> 32
    is_restored = current in history.read(copies.settings, history.SUCCESSORS)
    if is_restored or time.time() - founded > NEW_DIRECTORY_DAYS * 86400:
        return None
    return next((snapshot for snapshot in reversed(copies.snapshots) if copies.systems.of(snapshot) != current), None)


@contextlib.contextmanager
def _from_archive(copies: Copies, snapshot: Snapshot | None) -> Iterator[pathlib.Path]:
    with state.scratch(copies.settings) as work:
        if snapshot:
            archive.bring(copies.settings, snapshot, "directory", work)
        yield pathlib.Path(work)


def _require_same_period(copies: Copies, last: Snapshot, when: datetime.datetime) -> None:
    """A new backup host has no record of when its site was not active, but the last snapshot has its own epoch."""
    settings = copies.settings
    if settings.site_agents and copies.systems.of(last) == copies.systems.current:
        record = json.loads(archive.read(settings, last, f"directory/{periods.RECORD}") or "{}")
        if record.get("epoch") != periods.active_epoch(settings):
            raise Problem(
                f"Found no directory of {when:%Y-%m-%d %H:%M} UTC: the last backup is of {last}, and the other site may "
                "have been active since. Give that time or an earlier one, or switch to the other site and restore there."
            )


def _source(copies: Copies, when: datetime.datetime) -> contextlib.AbstractContextManager[pathlib.Path]:
    """Here, or for an earlier moment in the first later snapshot that has the same directory."""
    here = directory.copies(periods.folder_of(directory.place(copies.settings), when))
    if here and here[0][0] <= when:
        return contextlib.nullcontext(directory.place(copies.settings))
    earlier = archive.before(copies.snapshots, when.timestamp())
    later = next((snapshot for snapshot in copies.snapshots if snapshot.time >= when), None)
    if earlier and not later:
        _require_same_period(copies, earlier, when)
    if earlier and (not later or copies.systems.of(later) != copies.systems.of(earlier)):
        return _from_archive(copies, earlier)
    return _from_archive(copies, later)


def _ownership(copies: Copies, then: accounts.Lists, now: accounts.Lists, by_address: bool) -> accounts.Ownership:
    current, intents = copies.systems.current, state.read(copies.settings).get("creating", {})
    passwords = [{one["address"]: one["password_hash"] for one in lists["mail_accounts"]} for lists in (then, now)]

    def ids_today(address: str, name: str) -> list[str]:
        ids = [later for system, later in copies.lineage.later((then["system"], name)) if system == current]
        intent = intents.get(address, {})
        if (
            intent.get("for") == [then["system"], name]
            and time.time() - intent["at"] < INTENT_SECONDS
            and passwords[0][address] == passwords[1].get(address)
        ):
            ids.append(now["mailboxes"][address])
        return ids

    kept = {
        name
        for (name,) in mailboxes.ask(
            "SELECT name FROM mail.removed_mailboxes WHERE kept_until > now() + interval '10 minutes'"
        )
    }
    is_first_restore = then["system"] != current and of_lost_directory(copies) is not None
    return accounts.Ownership(ids_today, kept, by_address and is_first_restore and then["identity"] != now["identity"])


def _keep_ids(found: accounts.Lists) -> None:
    """In a recreated directory, give returning accounts their former ids: legal holds and the archive refer to them."""
    back = set(found["back"])
    returning = {
        found["mailboxes"][account["address"]]: account
        for account in found["mail_accounts"]
        if account["address"] in back and "mailbox" not in account
    }
    owners = directory.quoted(json.dumps({name: account["address"] for name, account in returning.items()}))
    # Only an id that an interrupted restore has reserved is kept without a seat. Any other may have had an owner here.
    for (name,) in mailboxes.ask(
        "INSERT INTO mail.mailboxes AS m (name, address, kept_until) "
        f"SELECT key, value, now() + interval '1 day' FROM json_each_text({owners}) "
        "ON CONFLICT (name) DO UPDATE SET kept_until = excluded.kept_until "
        "WHERE m.seat IS NULL AND m.kept_until IS NOT NULL AND m.address = excluded.address RETURNING name",
        ["service=writer"],
    ):
        returning[name]["mailbox"] = name


def changes(
    settings: Settings,
    when: datetime.datetime | None,
    addresses: list[str],
    domains: list[str],
    *,
    new_address: str = "",
    only_look: bool = False,
) -> dict[str, Any]:
    """As accounts.wanted(), with the ``system`` identifier of then, and the mailboxes ``to_restore`` afterwards.

    Without names it is about the whole directory.

    :param when: None for the directory that was lost, if one was
    """
    periods.catch_up(settings, directory.place(settings))
    if directory.torn(settings) or not directory.copies(directory.place(settings)):
        with state.lock(settings, "directory"):
            directory.refresh(settings)
    with restore.reading(settings) as copies:
        # Otherwise the restore would go on, and end with "There is none yet" about backups that exist.
        if not when and copies.doubts and not copies.snapshots:
            raise Problem(" ".join([*copies.doubts, "Nothing was restored; run this again when it can be read."]))
        lost = None if when else of_lost_directory(copies)
        if not when and not lost:
            return {**NOTHING, "system": copies.systems.current}
        with (
            _source(copies, when) if when else _from_archive(copies, lost) as kept,
            directory.as_of(settings, kept, when) as dsn,
        ):
            then = directory.as_lists(dsn, addresses, domains)
        now = directory.as_lists("service=writer", [], [])
        if lost and then["identity"] == now["identity"]:  # lost_directory.py has restored it
            return {**NOTHING, "system": copies.systems.current}
        if (addresses and not then["mailboxes"].keys() & set(addresses) and not then["mail_aliases"]) or (
            domains and not then["mail_domains"]
        ):
            raise Problem(f"{', '.join(addresses + domains)} was not there then, expected a time at which it was.")
        if addresses or domains:
            probes.refuse_restore(then)
        if new_address:
            if len(then["mailboxes"]) != 1:
                raise Problem(
                    f"to: found {len(then['mailboxes'])} accounts for it, expected one; name it with address."
                )
            then |= accounts.under_other_address(then, new_address)
        as_it_was = not addresses and not domains
        ownership = _ownership(copies, then, now, as_it_was)
        found = accounts.wanted(then, now, ownership, as_it_was)
    if ownership.by_address and not only_look:
        _keep_ids(found)
    earlier = {
        address: intent
        for address, intent in state.read(settings).get("creating", {}).items()
        if time.time() - intent["at"] < INTENT_SECONDS
    }
    # Of a domain or the directory, only accounts that were gone get their mail, also when a restore is repeated.
    back = set(found["back"])
    found["to_restore"] = {
        address: name
        for address, name in found["mailboxes"].items()
        if addresses or address in back or earlier.get(address, {}).get("for") == [then["system"], name]
    }
    if not only_look:
        state.note(
            settings,
            creating=earlier
            | {
                address: {"for": [then["system"], found["mailboxes"][address]], "at": time.time()}
                for address in found["back"]
            },
        )
    return {**found, "system": then["system"]}
