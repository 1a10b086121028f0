"""Closes the connections at a VIP that this node has lost, and its own stale connections to a VIP that it has taken.

    vrrp-fence STORE follow FIFO     for every instance that keepalived reports in FIFO
    vrrp-fence STORE now ADDRESS...  for these addresses

STORE is the path of the mailboxes; during a migration, both paths joined by a colon.

After a failover, a daemon that was frozen, slow or partitioned would continue its sessions and deliveries beside those
of the new master. So LMTP processes that have a file below STORE open are killed, because the client will send their
message again, and then all connections are closed (ss --kill). Milliseconds matter, hence a resident process. Other
LMTP processes are spared: the auth process of Dovecot 2.4.1 crashes when a client disconnects before its reply.

A node that takes a VIP may have connections to the old master. Their resets now come from a local address, so the
kernel drops them and a session or delivery would wait for seconds. These connections are closed too. Those of
the other nodes are left to vrrp_tickle.py, which runs in a thread of `follow`.

A frozen machine resumes its deliveries long before keepalived notices the new master. `follow` wakes ten times a
second, and kills all deliveries in progress after a gap as long as the takeover time. It leaves the connections open
until keepalived reports, because the machine may only have been slow.

It also gives its parent, keepalived, real-time priority: a late advert on a busy machine causes a failover.
"""

import contextlib
import os
import select
import signal
import subprocess
import sys
import syslog
import threading
import time
from collections.abc import Iterator

from ha_mail import keepalived, processes, tcp_table
from ha_mail.cluster import vrrp_tickle

LEFT, TAKEN = ("BACKUP", "FAULT", "STOP"), "MASTER"
# Seconds between two looks at the clock.
TICK = 0.1
# Any SCHED_RR priority preempts ordinary processes. Kernel threads, which may deliver the adverts, have 50.
REAL_TIME = 10


def sockets(address: str) -> set[str]:
    """Inodes of the connections whose local end is at an address."""
    prefix, rows = tcp_table.prefix(address), tcp_table.read(address)
    return {row.inode for row in rows if row.local.startswith(prefix) and row.state != tcp_table.LISTEN}


def stranded(address: str) -> set[int]:
    """Local ports of the connections to an address of this node whose other end is not here."""
    prefix, rows = tcp_table.prefix(address), tcp_table.read(address)
    here = {(row.local, row.remote) for row in rows}
    return {
        tcp_table.decode(row.local)[1]
        for row in rows
        if row.state == tcp_table.ESTABLISHED and row.remote.startswith(prefix) and (row.remote, row.local) not in here
    }


def deliveries(inodes: set[str] | None, store: str) -> Iterator[int]:
    """PIDs that are storing a delivery from one of the connections, or from any if ``inodes`` is None: a connection
    that the peer has reset is no longer in the table."""
    wanted = {f"socket:[{inode}]" for inode in inodes or ()}
    stores = tuple(f"{place}/" for place in store.split(":"))
    for pid, files in processes.named("lmtp"):
        held = set(files.values())
        if (inodes is None or wanted & held) and any(path.startswith(stores) for path in held):
            yield pid


def kill(inodes: set[str] | None, store: str) -> int:
    """Kill those who are storing a delivery; return how many."""
    killed = list(deliveries(inodes, store))
    for pid in killed:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)
    return len(killed)


def close_connections(side: str, address: str, *conditions: str) -> None:
    """Start ss to close the connections that have the address as their ``src`` or ``dst``."""
    # Without brackets, ss takes the last group of an IPv6 address for a port.
    host = f"[{address}]" if ":" in address else address
    selection = " and ".join([f"{side} {host}", *conditions])
    subprocess.Popen(["ss", "--kill", "--no-header", "--tcp", "--numeric", selection], stdout=subprocess.DEVNULL)


def fence(address: str, store: str) -> None:
    """End everything at one address."""
    inodes = sockets(address)
    if not inodes:
        return
    killed = kill(inodes, store)
    close_connections("src", address)
    syslog.syslog(f"{address} left: {len(inodes)} connections ended, {killed} deliveries killed")


def arrive(address: str) -> None:
    """End the connections to an address that were for its last holder."""
    # Looked at twice, for one that begins meanwhile may be in the table with one end only.
    ports = stranded(address)
    ports = ports and ports & stranded(address)
    if not ports:
        return
    ends = " or ".join(f"sport = :{port}" for port in sorted(ports))
    close_connections("dst", address, f"( {ends} )")
    syslog.syslog(f"{address} taken: {len(ports)} connections to its last holder ended")


def heard(event: str, store: str) -> None:
    """Do what an event of keepalived asks for."""
    kind, name, state = [*event.split(), "", "", ""][:3]
    if kind == "INSTANCE" and (state in LEFT or state == TAKEN):
        for address in keepalived.instances(keepalived.configuration()).get(name.strip('"'), []):
            if state == TAKEN:
                arrive(address)
            else:
                fence(address, store)


def watch(stream: int, enough: float, store: str) -> Iterator[str]:
    """Yield the lines that arrive, and between them see to it that the machine has not stood still."""
    rest, awake = b"", time.monotonic()
    while True:
        ready = select.select([stream], [], [], TICK)[0]
        silent, awake = time.monotonic() - awake, time.monotonic()
        if silent > enough:
            syslog.syslog(f"stood still for {silent:.1f} s: {kill(None, store)} deliveries killed")
            awake = time.monotonic()
        if ready:
            *lines, rest = (rest + os.read(stream, 65536)).split(b"\n")
            yield from (line.decode() for line in lines)
            awake = time.monotonic()  # what was done about them took its time


def hasten(keepalived_pid: int) -> None:
    """Give keepalived real-time priority, or say that it has none.

    With vrrp_rt_priority its checks would lose their priority (SCHED_RESET_ON_FORK), and a late check also causes a
    failover. And if the kernel refused, keepalived would not apply vrrp_priority either.
    """
    try:
        os.sched_setscheduler(keepalived_pid, os.SCHED_RR | os.SCHED_RESET_ON_FORK, os.sched_param(REAL_TIME))
    except OSError as error:
        syslog.syslog(
            f"keepalived has no real-time priority ({error.strerror}), so addresses may move when this node is busy. "
            "A container needs CAP_SYS_NICE and real-time bandwidth from its host."
        )


def follow(fifo: str, store: str) -> None:
    """Fence what keepalived reports, and what a standstill leaves, for as long as keepalived runs."""
    hasten(os.getppid())
    with contextlib.suppress(PermissionError):
        os.setpriority(os.PRIO_PROCESS, 0, -15)
    threading.Thread(target=vrrp_tickle.follow, daemon=True).start()
    # Opened for writing too, it never ends; keepalived stops this program itself.
    for event in watch(os.open(fifo, os.O_RDWR), keepalived.takeover(keepalived.configuration()), store):
        heard(event, store)


def main() -> None:
    """Entry point."""
    syslog.openlog("vrrp-fence")
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    mail_store, how, *what = sys.argv[1:]
    if how == "follow":
        follow(what[0], mail_store)
    for one in what:
        fence(one, mail_store)
