"""Delivers once more what may have been in mailboxes on a lost disk alone: a message is on two mailservers some milliseconds after it was stored, or when
the other one is back. Dovecot knows what it has.
"""

from __future__ import annotations

import contextlib
import functools
import json
import re
from collections.abc import Callable

from ha_mail import Problem
from ha_mail_replicator import directory
from ha_mail_replicator import settings as replicator
from ha_mail_replicator.dovecot import Dovecot, Failure

from ha_mail_journal.kept import Kept
from ha_mail_journal.peers import Away, Peer, Refused
from ha_mail_journal.queue_file import Message, Recipient, Torn, parse
from ha_mail_journal.settings import Settings

# Seconds for the list of one mailbox.
PATIENCE = 30
# Postfix writes this at the start of a line, or of the header. What a client says of itself (EHLO) comes after "from".
QUEUE_ID = re.compile(r"^\s*by \S+ \(Postfix[^)]*\)(?:\s+with \w+)?\s+id (\w+)", re.MULTILINE)

Store = Callable[[str, Message, Recipient], bool]
Missing = Callable[[str, str], bool]


def stored_since(dovecot: Dovecot, user: str, since: float) -> set[tuple[str, str]]:
    """``(queue id, recipient)`` of the deliveries that a copy of a mailbox has; none where it cannot be read.

    :raises Failure: that Dovecot does not answer
    """
    try:
        mails = dovecot.ask("fetch", PATIENCE, user=user, field=["hdr.received", "hdr.delivered-to"], query=["savedsince", str(int(since))])
    except Failure as failure:
        if not failure.code:
            raise
        return set()
    # The topmost of each are ours; those below are the sender's word.
    return {(found[1], mail["hdr.delivered-to"].partition("\n")[0].strip().lower()) for mail in mails if (found := QUEUE_ID.search(mail["hdr.received"]))}


def missing_without(node: str, since: float) -> Missing:
    """Whether a delivery may have been on the disk of a node alone. Who is not known by his address gets it all the same, if he is somebody's.

    Nearly all are on the other holder. To ask that once for each mailbox is much quicker than to have Dovecot look for each message.

    :raises Problem: no database answers
    """
    seats, said, silent = directory.seats(), replicator.read(), {node}

    @functools.cache
    def kept_by(holder: str, user: str) -> set[tuple[str, str]]:
        try:
            return stored_since(Dovecot(said.dovecot if holder == said.node else f"{said.tunnels}/{holder}-http"), user, since)
        except Failure:
            silent.add(holder)
            return set()

    def missing(name: str, address: str) -> bool:
        local, _at, domain = address.lower().rpartition("@")
        user = f"{local.partition('+')[0]}@{domain}"
        if user not in seats:
            return True
        holders = said.seats.get(seats[user], [])
        return node in holders and not any((name, address.lower()) in kept_by(holder, user) for holder in holders if holder not in silent)
    return missing


def chosen(kept: Kept, settings: Settings, peers: list[Peer], node: str, until: float) -> dict[str, set[str]]:
    """What this node delivers, and no other: ``{queue: messages}``. Of its own queue all; of the lost one's queue what nobody before it by name has.

    :param until: when the lost one stored its last message
    """
    found = {}
    for queue in kept.queues("delivered"):
        owner = queue.rpartition(".")[0]
        if queue == settings.queue or owner == node:
            found[queue] = kept.delivered(queue, until)
        if owner == node:
            for peer in peers:
                if peer.member.name < settings.node and peer.member.name != node:
                    with contextlib.suppress(Away, Refused):
                        found[queue] -= set(json.loads(peer.ask("GET", f"/delivered/{queue}")))
    return found


def refill(kept: Kept, messages: dict[str, set[str]], missing: Missing, store: Store, waiting: set[str]) -> tuple[int, list[str]]:
    """Deliver them -> how many, and why others have to wait.

    :param waiting: messages of this node's own queue that Postfix has not delivered yet
    """
    count, problems = 0, list[str]()
    for queue, names in sorted(messages.items()):
        for name in sorted(names - waiting):
            try:
                message = parse(kept.read(queue, name, "delivered"), everybody=True)
            except (FileNotFoundError, Torn):
                continue
            for recipient in message.recipients:
                if missing(name, recipient.address):
                    try:
                        count += store(name, message, recipient)
                    except Problem as problem:
                        problems.append(f"{name} to {recipient.address}: {problem}")
    return count, problems
