"""Has the hoster route each floating address to this machine while keepalived has its marker here.

    floating-address run       the daemon
    floating-address status    exit code 1 if an address should be here and the hoster has not confirmed it
    floating-address release   take the addresses off this machine

Every load balancer has the addresses on lo, so the one that the hoster still routes to keeps serving. It is a loop and
no notify script, because the master that wins after a partition has no transition.
"""

import concurrent.futures
import contextlib
import dataclasses
import ipaddress
import json
import os
import pathlib
import signal
import socket
import struct
import subprocess
import time
from collections.abc import Iterator
from typing import Any

from ha_mail import Problem, commands, configuration, daemon, files, log

DIRECTORY = "/etc/ha-mail/floating-address"
STATE = pathlib.Path("/run/ha-mail-floating-address")
TICK_SECONDS = 0.5
# A move takes the hoster a while and may cost an outage, and if only the path between two load balancers is cut, both
# are master with a quorum. So the pause before another request grows with the number of recent ones.
REQUEST_PAUSE_SECONDS, MEMORY_SECONDS = 120, 3 * 3600
# Marks our addresses on lo, so that those of an earlier configuration can be found (ip-address(8), "proto").
PROTOCOL = "0x6d"
# From netlink(7) and rtnetlink(7).
NLMSG_ERROR, NLMSG_DONE, RTM_GETADDR, DUMP_REQUEST, IFA_LOCAL = 2, 3, 22, 0x301, 2
MESSAGE_HEADER, ADDRESS_HEADER, ATTRIBUTE_HEADER = struct.Struct("IHH8x"), struct.Struct("B7x"), struct.Struct("HH")

Settings = dict[str, Any]


def netlink_records(data: bytes, header: struct.Struct) -> Iterator[tuple[int, bytes]]:
    """Type and payload of each message or attribute."""
    while data:
        length, kind, *_ = header.unpack_from(data)
        yield kind, data[header.size : length]
        data = data[(length + 3) & ~3 :]


def is_local(marker: str) -> bool:
    """Whether an IPv4 address is on an interface. A bind cannot tell, because nonlocal binds are allowed."""
    wanted = (IFA_LOCAL, ipaddress.IPv4Address(marker).packed)
    request = MESSAGE_HEADER.pack(MESSAGE_HEADER.size + ADDRESS_HEADER.size, RTM_GETADDR, DUMP_REQUEST)
    # Without ip(8), because this runs in every tick.
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE) as kernel:
        kernel.send(request + ADDRESS_HEADER.pack(socket.AF_INET))
        while True:
            for kind, payload in netlink_records(kernel.recv(65536), MESSAGE_HEADER):
                if kind == NLMSG_DONE:
                    return False
                if kind == NLMSG_ERROR:
                    raise Problem("the kernel refuses to list this node's addresses.")
                if wanted in netlink_records(payload[ADDRESS_HEADER.size :], ATTRIBUTE_HEADER):
                    return True


def has_quorum(voters: list[str]) -> bool:
    """A partitioned node is VRRP master too, and must not take the address from the majority."""
    with concurrent.futures.ThreadPoolExecutor(len(voters)) as pool:
        pings = pool.map(lambda voter: commands.run("ping", "-nq", "-c1", "-w1", "-i0.3", voter), voters)
        return 2 * sum(ping.returncode == 0 for ping in pings) > len(voters)


def call(settings: Settings, name: str, address: str) -> str:
    """What one of the site's commands prints."""
    environment = {
        "PATH": os.environ["PATH"],
        "ADDRESS": address,
        "MACHINE": settings["machine"],
        "SECRETS": f"{DIRECTORY}/secrets",
    }
    with subprocess.Popen(
        ["bash", "-euo", "pipefail", "-c", settings["commands"][name]],
        env=environment,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
        errors="replace",
        start_new_session=True,
    ) as process:
        try:
            output, errors = process.communicate(timeout=settings["command_seconds"])
        except subprocess.TimeoutExpired:
            os.killpg(process.pid, signal.SIGKILL)
            raise Problem(f"{name} did not end within {settings['command_seconds']} s.") from None
    if process.returncode:
        raise Problem(f"{name} ended with exit code {process.returncode}: {errors.strip()[-300:]}")
    return output.strip()


@dataclasses.dataclass
class Floating:
    """One address."""

    settings: Settings
    address: str
    marker: str
    due: float = 0
    attempts: int = 0
    reported: str | None = None
    requests: list[float] = dataclasses.field(default_factory=list)  # when the hoster accepted one

    def report(self, problem: str) -> None:
        """For the log and for status; empty if the address is here."""
        if problem != self.reported:
            if problem:
                log.warning(f"{self.address}: {problem}")
            else:
                log.info(f"{self.address} is routed here.")
            files.replace(str(STATE / self.address), problem)
        self.reported = problem

    def reconcile(self, now: float) -> str:
        """One attempt; why the address is not known to be here."""
        try:
            holder = call(self.settings, "who_has", self.address)
            if holder == self.settings["machine"]:
                return ""
            self.requests = [when for when in self.requests if now - when < MEMORY_SECONDS]
            if self.requests and now < self.requests[-1] + REQUEST_PAUSE_SECONDS * len(self.requests) ** 2:
                return f"it is still routed to {holder[:80] or 'no machine'}, or another node has taken it back."
            if not (has_quorum(self.settings["voters"]) and is_local(self.marker)):
                return "this node is partitioned or no longer VRRP master, so it leaves the address where it is."
            call(self.settings, "bring_here", self.address)
            self.requests.append(now)
        except Problem as problem:
            return str(problem)
        return f"the hoster routes it to {holder[:80] or 'no machine'}, and was asked to route it here."

    def tick(self, now: float) -> None:
        """Do what is due."""
        if not is_local(self.marker):
            self.due, self.attempts, self.reported, self.requests = 0, 0, None, []
            (STATE / self.address).unlink(missing_ok=True)
        elif now >= self.due:
            self.report(problem := self.reconcile(now))
            pause = self.settings["retry_seconds"] * 2 ** min(self.attempts, 10) if problem else float("inf")
            self.due = now + min(pause, self.settings["poll_seconds"])
            self.attempts = self.attempts + 1 if problem else 0

    def follow(self) -> None:
        """For as long as the daemon runs."""
        while True:
            try:
                self.tick(time.monotonic())
            except (Problem, OSError) as error:
                log.error(f"{self.address}: {error}")
            time.sleep(TICK_SECONDS)


def set_addresses(wanted: list[str]) -> None:
    """Exactly these addresses of ours are on lo."""
    for link in json.loads(commands.output("ip", "-json", "address", "show", "dev", "lo")):
        for entry in link["addr_info"]:
            # Not the filter of ip, which also lets through addresses without a protocol, such as 127.0.0.1.
            if entry.get("protocol") == PROTOCOL and entry["local"] not in wanted:
                commands.output("ip", "address", "del", f"{entry['local']}/{entry['prefixlen']}", "dev", "lo")
    for address in wanted:
        commands.output("ip", "address", "replace", address, "dev", "lo", "proto", PROTOCOL)


def status(floating: list[Floating]) -> int:
    """See above."""
    problems = [] if STATE.is_dir() else ["the daemon does not run. Look at: journalctl -u ha-mail-floating-address"]
    for one in floating:
        if is_local(one.marker):
            problem = "the hoster has not answered yet."
            with contextlib.suppress(FileNotFoundError):
                problem = (STATE / one.address).read_text(encoding="utf-8")
            problems += [f"{one.address}: {problem}"] * bool(problem)
    print("\n".join(problems) or "ok")
    return int(bool(problems))


def main(arguments: list[str]) -> int:
    """The exit code."""
    if arguments == ["release"]:
        set_addresses([])
        return 0
    if arguments not in (["run"], ["status"]):
        raise Problem(f"found {arguments}, expected a command.\n{__doc__}")
    settings: Settings = configuration.load(f"{DIRECTORY}/settings.json", dict, "floating_address")
    floating = [
        Floating(settings, str(ipaddress.ip_address(entry["address"])), entry["marker"])
        for entry in settings["entries"]
    ]
    if arguments == ["status"]:
        return status(floating)
    set_addresses([one.address for one in floating])
    for thread in [daemon.spawn(one.follow) for one in floating]:
        thread.join()
    return 0
