"""Closes every session on this node that may have logged in before an account change. Deliveries continue."""

import time
from collections.abc import Callable
from typing import Any

from ha_mail import Problem, commands
from ha_mail.dovecot.sessions import mailbox, replicas, submission

# For logins that read the old password just before the change, and for their log lines.
GRACE_SECONDS = 3
EXIT_SECONDS = 20


def _await_exit(pids: set[int], connections: set[submission.Connection], ports: list[int]) -> None:
    deadline = time.monotonic() + EXIT_SECONDS
    while left := (pids and pids & mailbox.running().keys()) | {
        one.pid for one in connections and connections & submission.connections(ports)
    }:
        if time.monotonic() > deadline:
            names = ", ".join(map(str, sorted(left)))
            raise Problem(f"found sessions after {EXIT_SECONDS} s, expected none; kill the processes {names}.")
        time.sleep(0.05)


def revoke(
    revocations: list[dict[str, Any]],
    position: str,
    store: str,
    ports: list[int],
    on_closed: Callable[[], object] | None = None,
) -> None:
    """Return when the sessions are gone. A client that reconnects with the new password does not delay that.

    :param revocations: with ``position``, as mail.ha.mail_revocations returns them
    :param store: the roots of the mail store, separated by colons
    :param ports: Postfix's submission ports
    :param on_closed: called when the established sessions are gone, before the wait for logins that were under way
    :raises Problem: a session remains, or the old password may still be accepted
    """
    senders = {one["address"] for one in revocations}
    readers = {one["address"] for one in revocations if one["mailbox"]}
    homes = tuple(
        f"{root.rstrip('/')}/{one['mailbox']}/" for root in store.split(":") for one in revocations if one["mailbox"]
    )

    def sweep(suspects: set[submission.Connection]) -> tuple[set[submission.Connection], set[int]]:
        found = submission.connections(ports)
        accounts = submission.logins({one.pid for one in found})
        unwanted = {one for one in found if (accounts[one.pid] in senders if one.pid in accounts else one in suspects)}
        submission.close(unwanted, ports)
        return unwanted, mailbox.close(readers, homes)

    try:
        replicas.wait_for(position)
        # Only now: while no database answers, all other users log in from this cache.
        commands.output("doveadm", "auth", "cache", "flush")
    finally:
        first_connections, first_pids = sweep(set())
    if on_closed:
        _await_exit(first_pids, first_connections, ports)
        on_closed()
        first_pids = set()
    # A connection that still has no recorded login after the grace period could be the account's.
    suspects = submission.connections(ports)
    for _round in range(GRACE_SECONDS):
        # A query that was under way may have put the old password back.
        commands.output("doveadm", "auth", "cache", "flush")
        time.sleep(1)
    connections, pids = sweep(suspects)
    _await_exit(pids | first_pids, connections, ports)
