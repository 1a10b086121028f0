"""Delivers what a lost mailserver still had in its queue, from the copies, once.

Mail for the service's own mailboxes goes to Dovecot, which knows what it has.
What goes to other servers is sent again: nobody can know whether they had it.
"""

from __future__ import annotations

import functools
import json
import subprocess
import time
from collections.abc import Callable

from ha_mail import Problem, commands

from ha_mail_journal.kept import Kept
from ha_mail_journal.peers import Away, Peer, Refused
from ha_mail_journal.queue_file import Message, Recipient, Torn, parse
from ha_mail_journal.settings import Settings
from ha_mail_journal.storing import Storing

# Why the others may deliver what a mailserver had, besides a long silence.
ANEW = "its machine was set up anew"
# What became of a recipient: it is in the mailbox; this node's Postfix has the message in its queue.
STORED, QUEUED = "stored", "queued"
# Seconds for Postfix.
PATIENCE = 60

Deliver = Callable[[str, Message, Recipient], str]


def ours(domain: str) -> bool:
    """Whether the service has the mailboxes of a domain.

    :raises Problem: the directory does not answer
    """
    done = commands.run("postmap", "-q", domain.lower(), "proxy:pgsql:/etc/postfix/directory/domains.cf")
    if done.returncode and done.stderr.strip():
        raise Problem(f"The directory does not answer: {' '.join(done.stderr.split())[-300:]}")
    return not done.returncode


def delivery(settings: Settings) -> Deliver:
    """Delivers to one recipient -> what became of it; raises Problem where that is not known yet."""
    store, is_ours = Storing(settings.dovecot), functools.cache(ours)

    def deliver(name: str, message: Message, recipient: Recipient) -> str:
        if is_ours(recipient.address.rpartition("@")[2]) and store(name, message, recipient):
            return STORED
        # Postfix sends it to other servers, and tells the sender what Dovecot refuses.
        try:
            done = subprocess.run(["sendmail", "-i", "-B8BITMIME", "-f", message.sender, "--", recipient.address],
                                  input=message.content.replace(b"\r\n", b"\n"), capture_output=True, timeout=PATIENCE, check=False)
        except (OSError, subprocess.TimeoutExpired) as error:
            raise Problem(f"Postfix did not take it: {error}") from error
        if done.returncode:
            raise Problem(f"Postfix did not take it: {done.stderr.decode(errors='replace').strip()}")
        return QUEUED

    return deliver


def replay(kept: Kept, queue: str, deliver: Deliver, leave: set[str]) -> tuple[dict[str, dict[str, str]], list[str]]:
    """Deliver the messages of a queue.

    :param leave: messages that another one delivers
    :returns: ``{message: {recipient: what became of it}}``, and why others have to wait
    """
    done, problems, heard = {}, list[str](), kept.last_heard(queue)
    for name in kept.names(queue):
        if kept.last_heard(queue) != heard:
            problems.append(f"{queue.rpartition('.')[0]} is back, and delivers the rest by itself.")
            break
        if name in leave:
            continue
        try:
            message = parse(kept.read(queue, name))
        except FileNotFoundError:
            continue
        except Torn as torn:
            # Its sender was never told that it was accepted.
            print(f"<5>{name} of {queue}: {torn}, so nobody was told that it was accepted", flush=True)
            kept.drop(queue, [name])
            continue
        outcome = kept.outcome(queue, name)
        for recipient in message.recipients:
            if recipient.address in outcome:
                continue
            try:
                outcome[recipient.address] = deliver(name, message, recipient)
            except Problem as problem:
                problems.append(f"{name} to {recipient.address}: {problem}")
                continue
            print(f"{name} of {queue}, from <{message.sender}> to <{recipient.address}>: {outcome[recipient.address]}", flush=True)
            # Each at once: whoever goes on after this program was killed must know.
            kept.note(queue, name, outcome)
        if all(recipient.address in outcome for recipient in message.recipients):
            kept.note(queue, name, outcome)
            done[name] = outcome
    return done, problems


def others(peers: list[Peer], settings: Settings, queue: str) -> set[str]:
    """Messages of a lost queue that another one delivers: of those who have a copy the first by name."""
    found = set()
    for peer in peers:
        if peer.member.name < settings.node and peer.member.name != queue.rpartition(".")[0]:
            try:
                found |= set(json.loads(peer.ask("GET", f"/copies/{queue}")))
            except (Away, Refused):
                continue
    return found


def tell(peers: list[Peer], queue: str, done: dict[str, dict[str, str]]) -> None:
    """Have the others forget their copies, and know it if the lost one asks them."""
    for peer in peers if done else ():
        try:
            peer.ask("POST", f"/replayed/{queue}", json.dumps(done).encode())
        except (Away, Refused) as problem:
            print(f"<4>{problem}", flush=True)


def lost(kept: Kept, settings: Settings, queue: str, alive: set[str]) -> str:
    """Why this node may deliver what another one had; nothing if it may not.

    :param alive: mailservers that answer, whether they say something by themselves or not
    """
    node, silent = queue.rpartition(".")[0], time.time() - kept.last_heard(queue)
    newer = [other for other in kept.queues() if other.rpartition(".")[0] == node and kept.last_heard(other) > kept.last_heard(queue)]
    if newer:
        return ANEW
    return f"it has been silent for {silent / 60:.0f} minutes" if silent > settings.lost_after and node not in alive else ""
