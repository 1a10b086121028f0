"""Delivers what a lost mailserver still had in its queue, or what vanished from the queue of a running one, from the copies, once.

Mail for the service's own mailboxes goes to Dovecot, which knows what it has.
What goes to other servers is sent again: nobody can know whether they had it.
What was on hold goes into this node's hold queue.
"""

from __future__ import annotations

import json
import subprocess
import time
from collections.abc import Callable, Container

from ha_mail import Problem, mail_filter
from ha_mail.postfix.journal.directory import Directory, Undeliverable
from ha_mail.postfix.journal.kept import HELD, STORED, Kept
from ha_mail.postfix.journal.peers import Away, Peer, Refused
from ha_mail.postfix.journal.postfix_log import was_delivered
from ha_mail.postfix.journal.queue_file import HOLD_MARK, REPLAY_MARK, Message, Recipient, Torn, parse, quoted
from ha_mail.postfix.journal.settings import Settings
from ha_mail.postfix.journal.storing import Storing

# Why the others may deliver what a mailserver had, besides a long silence.
ANEW = "its machine was set up anew"
# What became of a recipient, besides STORED and HELD: this node's Postfix has the message in its queue; its sender gets a bounce; Postfix had bounced it.
QUEUED, REFUSED, SKIPPED = "queued", "refused", "skipped"
# Postfix bounces all mail to this domain (transport_maps of role postfix).
BOUNCING = "unreachable.invalid"
# Seconds for Postfix.
PATIENCE = 60

Deliver = Callable[[str, Message, Recipient], str]


def _submit(message: Message, address: str, replay_of: str = "", hold: bool = False) -> None:
    """:param replay_of: QUEUE/ID of the original, so that the archive does not store the message twice"""
    mail_filter.require()
    mark = ["-F", REPLAY_MARK + replay_of + (HOLD_MARK if hold else "")] if replay_of or hold else []
    try:
        done = subprocess.run(
            # -G: Postfix neither adds nor rewrites headers, which would break the message's signatures.
            ["sendmail", "-G", "-i", "-B8BITMIME", *mark, "-f", quoted(message.sender), "--", quoted(address)],
            input=message.content.replace(b"\r\n", b"\n"),
            capture_output=True,
            timeout=PATIENCE,
            check=False,
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        raise Problem(f"Postfix did not take it: {error}") from error
    if done.returncode:
        raise Problem(f"Postfix did not take it: {done.stderr.decode(errors='replace').strip()}")


def delivery(settings: Settings, queue: str, held: Container[str] = ()) -> Deliver:
    """Delivers to one recipient -> what became of it; raises Problem where that is not known yet.

    :param held: the messages that were on hold
    :raises Problem: the directory does not answer
    """
    store, directory = Storing(settings.dovecot), Directory.read()

    def deliver(name: str, message: Message, recipient: Recipient) -> str:
        original = f"{queue}/{name}" if settings.archive else ""
        try:
            target = directory.target(message, recipient.address)
            if name in held:
                _submit(message, target.address if target else recipient.address, original, hold=True)
                print(
                    f"<4>{name} to <{recipient.address}> was on hold on {queue.rpartition('.')[0]}, so it is not "
                    f'delivered: it is in the hold queue of {settings.node} now, under a new queue id ("postqueue -p")',
                    flush=True,
                )
                return HELD
            if target and not directory.by_name[target.mailbox].is_being_imported:
                store(name, message, recipient, target)
                return STORED
        except Undeliverable as refusal:
            # Not to the address itself, which may have a new owner.
            _submit(message, f"{recipient.address.replace('@', '=')}@{BOUNCING}", original, hold=name in held)
            print(f"<3>{Kept.of(settings).refuse(queue, name, 'copies', recipient.address, str(refusal))}", flush=True)
            return REFUSED
        _submit(message, recipient.address, original)
        return QUEUED

    return deliver


def replay(
    kept: Kept, queue: str, deliver: Deliver, leave: set[str], only: set[str] | None = None
) -> tuple[dict[str, dict[str, str]], list[str]]:
    """Deliver the messages of a queue.

    :param leave: messages that another one delivers
    :param only: the messages that a running node has lost; None if the node itself is lost
    :returns: ``{message: {recipient: what became of it}}``, and why others have to wait
    """
    done, problems, heard = {}, list[str](), kept.last_heard(queue)
    for name in kept.names(queue) if only is None else sorted(only):
        if only is None and kept.last_heard(queue) != heard:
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
            kept.remove(queue, name)
            continue
        outcome, exclusions = kept.outcome(queue, name), kept.exclusions(queue, name)
        for recipient in message.recipients:
            if recipient.address in outcome:
                continue
            try:
                outcome[recipient.address] = (
                    deliver(name, message, recipient) if was_delivered(exclusions, recipient.address) else SKIPPED
                )
            except Exception as problem:  # one message must not block the others
                problems.append(f"{name} to {recipient.address}: {problem}")
                continue
            # Each at once: whoever goes on after this program was killed must know.
            kept.note(queue, name, outcome)
            print(
                f"{name} of {queue}, from <{message.sender}> to <{recipient.address}>: {outcome[recipient.address]}",
                flush=True,
            )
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
    newer = [
        other
        for other in kept.queues()
        if other.rpartition(".")[0] == node and kept.last_heard(other) > kept.last_heard(queue)
    ]
    if newer:
        return ANEW
    return (
        f"it has been silent for {silent / 60:.0f} minutes"
        if silent > settings.lost_after and node not in alive
        else ""
    )
