"""The end of a run with --restore: a backup, new mail disks in all mailservers, and restore.yml."""

import time
from collections.abc import Iterator

from . import disks, schedule
from .accounts import Accounts
from .exceptions import Record
from .faults import PowerCut
from .lab import Lab, LabError, Node, in_parallel, wait_until

# The replay of the queue journal begins this long before the backup, and no record of a deletion survives the disks.
REPLAY_MARGIN_SECONDS = 12


def _playbook(lab: Lab, name: str, **variables: object) -> None:
    if lab.playbook(name, **variables).wait():
        raise LabError(f"{name}.yml failed; see {lab.output}/playbooks.log")


def lose_and_restore(lab: Lab, accounts: Accounts, recovery_seconds: float) -> Iterator[str]:
    """Yields what it is about to do."""
    lab.wait_for_replays(recovery_seconds * 2)  # an open replay would revive purged mail
    time.sleep(REPLAY_MARGIN_SECONDS)
    yield "backup.yml"
    _playbook(lab, "backup")
    yield "all mail disks are replaced by empty ones"
    PowerCut(schedule.Fault("power-cut-all", "", 0), lab, accounts).inject()
    in_parallel(disks.replace_mail_disk, lab.mailservers)
    in_parallel(Node.start, lab.mailservers)
    in_parallel(disks.mark_mail_disk, lab.mailservers)
    for node in lab.mailservers:
        wait_until(
            lambda node=node: (
                not node.failure_of(  # type: ignore[misc]
                    "sh",
                    "-c",
                    "/usr/local/lib/ha-mail/replicator status && doveadm user '*' && "
                    "PGSERVICEFILE=/etc/ha-mail/pg_service.conf psql service=mail -c SELECT",
                )
            ),
            recovery_seconds,
            f"{node.name} has started",
        )
    yield "restore.yml -e what=all"
    _playbook(lab, "restore", what="all")


def changes(before: dict[str, dict[str, Record]], after: dict[str, dict[str, Record]]) -> Iterator[str]:
    """The model allows other UIDs and UIDVALIDITY; a restore must not change them either."""
    for owner, views in before.items():
        ours, theirs = views.get("client", {}), after.get(owner, {}).get("client", {})
        for part in ours:
            if part == "folders":
                names = ours[part].keys() | theirs.get(part, {}).keys()
                yield from (
                    f"{owner}: {name!r} is not as it was at the backup"
                    for name in sorted(names)
                    if ours[part].get(name) != theirs.get(part, {}).get(name)
                )
            elif (
                sorted(ours[part]) != sorted(theirs.get(part, []))
                if part == "subscribed"
                else ours[part] != theirs.get(part)
            ):
                yield f"{owner}: {part} is not as it was at the backup"
