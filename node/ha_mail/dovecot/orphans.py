"""dovecot-orphans: end the IMAP processes that have not noticed that their client is gone.

Dovecot 2.4.1 finishes IDLE when it cannot write "there is new mail" to a client that has left, and then forgets to end the session: the
process watches its client no more and keeps the mailbox open until half an hour without input is over (idle_callback in cmd-idle.c does
not look at what cmd_idle_continue found; later releases are the same). That takes new mail and a client's end at one moment, as it
happens with a node that was frozen or a store that was slow; and to the whole cluster it looks like a user served by two nodes.

What is ended has the client's end closed and not in its epoll set, twice, with PATIENCE seconds in between. What Dovecot watches, it
notices by itself.
"""

import os
import signal
import time
from collections.abc import Iterator

from ha_mail import commands, processes

PATIENCE = 5


def deserted() -> set[str]:
    """Inodes of the UNIX stream sockets whose other end is closed (ss shows it as 0)."""
    rows = commands.output("ss", "-H", "-x").splitlines()
    return {local for name, *_, local, _, peer in map(str.split, rows) if name == "u_str" and peer == "0"}


def orphans(inodes: set[str]) -> Iterator[tuple[int, str]]:
    """Yield process id and socket of the IMAP processes that hold one of these sockets and do not watch it (fdinfo of proc(5): tfd)."""
    wanted = {f"socket:[{inode}]" for inode in inodes}
    for pid, held in processes.named("imap") if wanted else ():
        if wanted.isdisjoint(held.values()):
            continue
        watched = set()
        try:
            for number in (number for number, target in held.items() if target == "anon_inode:[eventpoll]"):
                with open(f"/proc/{pid}/fdinfo/{number}", encoding="ascii") as info:
                    watched |= {line.split()[1] for line in info if line.startswith("tfd:")}
        except OSError:
            continue  # it has ended meanwhile
        yield from ((pid, target) for number, target in held.items() if target in wanted and number not in watched)


def main() -> None:
    """Look twice, end what is there both times."""
    seen = set(orphans(deserted()))
    if not seen:
        return
    time.sleep(PATIENCE)
    for pid, _ in seen & set(orphans(deserted())):
        print(f"<5>IMAP process {pid} ended, its client is gone and it did not notice", flush=True)
        os.kill(pid, signal.SIGTERM)
