"""Moves mailboxes between the store that all mailservers share and the disks of two of them; what migrate-store.yml has done on each mailserver.

migrate-mailboxes places                where each mailbox lies, as JSON; end-sessions takes such entries
migrate-mailboxes copy own|shared       copy messages there while people work; standard input names the mailboxes, one in a line
migrate-mailboxes finish own|shared     copy the rest while nobody has them open, and print those that this node has copied
migrate-mailboxes close own|shared      let nobody into the copies that were left there
"""

import concurrent.futures
import json
import os
import pwd
import sys
from collections.abc import Iterable

from ha_mail import Problem, commands
from ha_mail.store.replicator import directory, seats, settings, stores
from ha_mail.store.replicator.directory import Place
from ha_mail.store.replicator.sessions import Sessions

# Copied at a time: a shared store lets each of them wait.
AT_ONCE = 4


def own_work(said: settings.Settings, mailboxes: Iterable[Place], goal: str) -> list[str]:
    """Those that this node copies: both holders fetch a mailbox from the shared store, and the one that serves it brings it back."""
    return [
        mailbox.mailbox
        for mailbox in mailboxes
        if said.node in said.seats.get(mailbox.seat, [])
        and (goal == "own" or seats.read_vrrp(said.vrrp, mailbox.seat)[1])
    ]


def main(arguments: list[str]) -> None:
    """See above."""
    if arguments == ["places"]:
        print(
            json.dumps(
                [
                    {
                        "mailbox": one.mailbox,
                        "address": one.address,
                        "new_address": one.address,
                        "seat": one.seat if one.active else None,
                        "moved": one.moved,
                    }
                    for one in directory.places()
                ]
            )
        )
        return
    if len(arguments) != 2 or arguments[0] not in ("copy", "finish", "close") or arguments[1] not in ("own", "shared"):
        sys.exit(__doc__)
    what, goal = arguments
    said = settings.read()
    if not said.shared:
        raise Problem("the mailboxes of this site do not move: found no mail_store_next_path.")
    wanted, paths = set(sys.stdin.read().split()), {"own": os.path.dirname(said.mark), "shared": said.shared}
    mailboxes = [mailbox for mailbox in directory.places() if mailbox.mailbox in wanted]
    present = [mailbox.mailbox for mailbox in mailboxes if mailbox.moved == (goal == "own")]
    if present:
        raise Problem(f"{', '.join(present[:5])}: expected them elsewhere, for people have them open there.")
    # A shared store may know no root.
    owner = pwd.getpwnam("vmail")
    os.setgid(owner.pw_gid)
    os.setuid(owner.pw_uid)
    if what == "close":
        for mailbox in mailboxes:
            stores.close(paths[goal], mailbox.mailbox)
        return
    source = paths["shared" if goal == "own" else "own"]
    names = own_work(said, mailboxes, goal)
    with concurrent.futures.ThreadPoolExecutor(AT_ONCE) as pool:
        list(pool.map(lambda name: stores.bring(name, source, paths[goal], last=what == "finish"), names))
    if (what, goal) == ("finish", "own"):
        sessions = Sessions(said.run)
        for name in names:  # after an earlier move, Dovecot's hook would take the new copy for prepared
            sessions.forget_opened(name)
    commands.output("sync", "--file-system", paths[goal], seconds=100)
    print(*names, sep="\n")
