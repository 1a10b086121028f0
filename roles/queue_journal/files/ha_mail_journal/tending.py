"""What happens now and then, as root and for a moment: looking after mailservers that are lost, and after this one when it was."""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import pathlib
import time
from collections.abc import Iterator
from typing import Any

from ha_mail import Problem, commands, sockets

from ha_mail_journal import links, queue_file, replay
from ha_mail_journal.kept import Kept
from ha_mail_journal.peers import Away, Peer, Refused
from ha_mail_journal.queue_file import Torn, parse
from ha_mail_journal.settings import CONFIGURATION, Settings
from ha_mail_journal.storing import Storing

# Seconds for which another node may take to answer.
WITNESS = 0.5
# Days for which it is known what was delivered in place of a lost node.
REMEMBERED = 60
# Seconds for which Postfix waits for others who start at the same time.
PATIENCE = 20
# Seconds for which others may be without a journal when this node has one: mailservers are set up one after the other.
NEW = 86400
# Seconds after the last word of a lost mailserver within which it may have stored something.
SLACK = 60
# Since when this node is cut off, and whether Postfix was stopped for it. A restart forgets both, and starts Postfix.
CUT_OFF, STOPPED = "/run/ha-mail-cut-off", "/run/ha-mail-postfix-stopped"


def _peers(settings: Settings) -> list[Peer]:
    made = links.context(settings, server=False)
    return [Peer(member, settings, made) for member in settings.peers]


@contextlib.contextmanager
def _alone(settings: Settings) -> Iterator[None]:
    """One replay at a time."""
    with open(f"{settings.folder}/lock", "w", encoding="ascii") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        yield


def _copies(settings: Settings, peers: list[Peer]) -> dict[str, int | None]:
    """``{mailserver: how many copies it has of this node's queue}``; None for one that does not answer."""
    found = dict[str, int | None]()
    for peer in peers:
        found[peer.member.name] = None
        with contextlib.suppress(Away, Refused):
            found[peer.member.name] = len(json.loads(peer.ask("GET", f"/copies/{settings.queue}")))
    return found


def cut_off(settings: Settings) -> bool:
    """Whether no other node of any kind answers."""
    return bool(settings.witnesses) and not any(sockets.answers(witness, WITNESS) for witness in settings.witnesses)


def _replay(settings: Settings, peers: list[Peer], queue: str) -> list[str]:
    """Deliver what there is of a lost queue -> what has to wait, and why."""
    kept = Kept.of(settings)
    done, problems = replay.replay(kept, queue, replay.delivery(settings), replay.others(peers, settings, queue))
    # Only then: else another one might find a copy that nobody seems to deliver.
    replay.tell(peers, queue, done)
    kept.drop(queue, done)
    if done:
        print(f"<5>{len(done)} messages of {queue.rpartition('.')[0]} were delivered from their copies", flush=True)
    return problems


def _refill(settings: Settings, peers: list[Peer], queue: str) -> list[str]:
    """Deliver again what may have been on a lost disk alone -> what has to wait, and why."""
    from ha_mail_journal import refill  # noqa: PLC0415 - where mailboxes lie on a shared store there is no replicator

    kept, node = Kept.of(settings), queue.rpartition(".")[0]
    messages = refill.chosen(kept, settings, peers, node, kept.last_heard(queue) + SLACK)
    missing = refill.missing_without(node, kept.last_heard(queue) - 2 * settings.keep)
    count, problems = refill.refill(kept, messages, missing, Storing(settings.dovecot), set(queue_file.waiting(settings.postfix)))
    print(f"<5>{count} deliveries of the time before {node} was lost were handed to Dovecot again, which stores those that were on its disk alone", flush=True)
    if not problems:
        kept.note_refilled(queue)
    return problems


def _unsettled(kept: Kept, settings: Settings) -> float:
    """When the mailserver was heard of whose disk may have mail that no other one has."""
    found = [time.time()]
    for member in settings.peers:
        known = sorted((kept.last_heard(queue), queue) for queue in kept.queues() if queue.rpartition(".")[0] == member.name)
        found += [heard for heard, queue in known if queue == known[-1][1] or not kept.refilled(queue)]
    return min(found)


def _queues(settings: Settings, node: str) -> list[str]:
    """The queues of a node of which there are copies here.

    :raises Problem: there is no such node, or it is alive
    """
    names = [member.name for member in settings.peers]
    if node not in names:
        raise Problem(f"found {node!r}, expected another mailserver: {', '.join(names)}.")
    kept = Kept.of(settings)
    found = [queue for queue in kept.queues() if queue.rpartition(".")[0] == node]
    newest = max(found, key=kept.last_heard, default="")
    if newest and time.time() - kept.last_heard(newest) < PATIENCE:
        # It delivers its own. What an empty machine has lost is older.
        found.remove(newest)
        if not any(kept.names(queue) for queue in found):
            raise Problem(f"{node} is alive, and delivers by itself what it has.")
    return found


def look(settings: Settings, node: str) -> list[str]:
    """Say what would be delivered."""
    kept = Kept.of(settings)
    for queue in _queues(settings, node):
        for name in kept.names(queue):
            with contextlib.suppress(Torn, FileNotFoundError):
                message = parse(kept.read(queue, name))
                print(f"{name}, from <{message.sender}> to {', '.join(f'<{recipient.address}>' for recipient in message.recipients)}")
    return []


def replay_node(settings: Settings, node: str, gone: bool) -> list[str]:
    """Deliver what a lost node had -> what has to wait, and why.

    :param gone: its disk will not come back, so what may have been there alone is delivered too
    """
    with _alone(settings):
        peers, problems = _peers(settings), list[str]()
        for queue in _queues(settings, node):
            problems += _replay(settings, peers, queue)
            if gone and settings.keep:
                problems += _refill(settings, peers, queue)
        return problems


def tend(settings: Settings) -> None:
    """Each minute."""
    kept = Kept.of(settings)
    if cut_off(settings):
        # The others may deliver what this node has in its queue, so it has to stop before they begin.
        if not os.path.exists(CUT_OFF):
            pathlib.Path(CUT_OFF).touch()
        if time.time() - os.stat(CUT_OFF).st_mtime > settings.lost_after / 2 and not os.path.exists(STOPPED):
            print("<4>no other node answers: Postfix stops until one does, for the others may deliver what it has", flush=True)
            commands.output("systemctl", "stop", "postfix.service")
            pathlib.Path(STOPPED).touch()
        return
    if os.path.exists(STOPPED):
        commands.output("systemctl", "start", "postfix.service")
    for path in (STOPPED, CUT_OFF):
        pathlib.Path(path).unlink(missing_ok=True)
    with _alone(settings):
        peers = _peers(settings)
        alive = {name for name, copies in _copies(settings, peers).items() if copies is not None}
        for queue in kept.queues():
            problems, why = list[str](), replay.lost(kept, settings, queue, alive)
            if why and kept.names(queue):
                print(f"<5>delivering what {queue.rpartition('.')[0]} had in its queue, for {why}", flush=True)
                problems += _replay(settings, peers, queue)
            # While it may come back with its disk, what that has will come by itself.
            if why == replay.ANEW and settings.keep and not kept.refilled(queue):
                problems += _refill(settings, peers, queue)
            for problem in problems:
                print(f"<4>{problem}", flush=True)
        kept.tidy(REMEMBERED, _unsettled(kept, settings))


def compare(settings: Settings) -> None:
    """Take out of this node's queue what others have delivered, before Postfix looks at it."""
    mine, queue = settings.queue, queue_file.waiting(settings.postfix)
    if not queue:
        return
    peers, delivered, deadline = _peers(settings), dict[str, dict[str, str]](), time.monotonic() + PATIENCE
    waiting = list(peers)
    while waiting and time.monotonic() < deadline:
        for peer in list(waiting):
            with contextlib.suppress(Away, Refused):
                for name, outcome in json.loads(peer.ask("GET", f"/replayed/{mine}")).items():
                    delivered.setdefault(name, {}).update(outcome)
                waiting.remove(peer)
                deadline = min(deadline, time.monotonic() + 3)
        if waiting:
            time.sleep(0.5)
    if waiting:
        print(f"<4>{', '.join(peer.member.name for peer in waiting)} did not say whether they have delivered what this node had in its queue", flush=True)
    for name in sorted(delivered.keys() & queue.keys()):
        with open(queue[name], "rb") as file:
            left = {recipient.address for recipient in parse(file.read()).recipients} - delivered[name].keys()
        # Somebody has to look at those of which others delivered only a part.
        commands.output("postsuper", "-h" if left else "-d", name)
        print(f"<5>{name}: others have delivered it" + (f" but for {', '.join(sorted(left))}, so it is on hold" if left else ""), flush=True)


def state(settings: Settings) -> dict[str, Any]:
    """How it is: ``{peers: {name: copies that it has of this node, or None}, of_others: {node: copies here}, problems}``."""
    kept, peers = Kept.of(settings), _peers(settings)
    found = _copies(settings, peers)
    expected = [peer.member for peer in peers if os.path.exists(peer.known) or time.time() - os.stat(CONFIGURATION).st_ctime > NEW]
    # One that is not there at all is a matter of its own.
    problems = [f"{member.name} is there, and takes no copies." for member in expected
                if found[member.name] is None and any(sockets.answers(witness, WITNESS) for witness in settings.witnesses if witness[0] == member.address)]
    if expected and all(count is None for count in found.values()):
        problems.insert(0, "No other mailserver takes copies of what arrives here" +
                        (", so it is accepted without one for a while." if settings.uncopied else ", so nothing is accepted."))
    of_others = dict[str, int]()
    for queue in kept.queues():
        node = queue.rpartition(".")[0]
        of_others[node] = of_others.get(node, 0) + len(kept.names(queue))
    disk = os.statvfs(settings.folder)
    if disk.f_bavail * disk.f_frsize < 2 * settings.reserve:
        problems.append(f"{disk.f_bavail * disk.f_frsize // 1000000} MB are free below {settings.folder}, expected {2 * settings.reserve // 1000000} or more: "
                        "copies are refused soon.")
    return {"peers": found, "of_others": of_others, "problems": problems}


def text(found: dict[str, Any]) -> str:
    """The same for people."""
    lines = [f"{name} has copies of {count} messages that wait here" for name, count in found["peers"].items() if count is not None]
    lines += [f"here are copies of {count} messages that wait on {node}" for node, count in found["of_others"].items()]
    return "\n".join(lines + [f"! {problem}" for problem in found["problems"]])
