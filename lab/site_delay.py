"""Delays the packets that a router forwards between two networks, also on a kernel without netem.

    site_delay.py MILLISECONDS DEVICE NETWORK DEVICE NETWORK        the delay applies to each direction

Policy routing sends those packets to a TUN device, and this program writes them back later, in the same order. They
then arrive on the TUN device, which no rule matches, so the main table forwards them and they cannot loop. The reverse
path filter passes them too, because its lookup follows the rule of the opposite direction.
"""

import collections
import fcntl
import os
import select
import socket
import struct
import subprocess
import sys
import time

# lab/site-link knows this name.
DEVICE = "delay0"
TABLE = 100
# Packets that may wait in the kernel while this program gets no CPU. Recent kernels allow up to 32767.
QUEUE_LENGTH = 30_000
# Packets to read before those that are due get their turn.
BATCH = 64
READ_BYTES = 1 << 17

# From linux/if_tun.h.
TUNSETIFF, TUNSETPERSIST, TUNSETOFFLOAD = 0x400454CA, 0x400454CB, 0x400454D0
IFF_TUN, IFF_NO_PI, IFF_VNET_HDR = 0x0001, 0x1000, 0x4000
TUN_F_CSUM, TUN_F_TSO4 = 0x01, 0x02


def open_device() -> int:
    """Create the TUN device, or attach to it; return its file descriptor."""
    tun = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
    fcntl.ioctl(tun, TUNSETIFF, struct.pack("16sH22x", DEVICE.encode(), IFF_TUN | IFF_NO_PI | IFF_VNET_HDR))
    # TCP then passes in segments of up to 64 KiB and without checksums, which takes a fraction of the CPU time.
    fcntl.ioctl(tun, TUNSETOFFLOAD, TUN_F_CSUM | TUN_F_TSO4)
    # If the device and its route went with this process, packets would pass without delay, unnoticed.
    fcntl.ioctl(tun, TUNSETPERSIST, 1)
    return tun


def ip(command: str) -> str:
    """Run a command of iproute2; return its output."""
    return subprocess.check_output(["ip", *command.split()], text=True)


def divert(first_device: str, first_network: str, second_device: str, second_network: str) -> None:
    """Route what arrives on either device for the network of the other one to the TUN device."""
    ip(f"link set {DEVICE} txqueuelen {QUEUE_LENGTH} up")
    ip(f"route replace default dev {DEVICE} table {TABLE}")
    for device, network in ((first_device, second_network), (second_device, first_network)):
        rule = f"iif {device} to {network} table {TABLE}"
        if not ip(f"rule list {rule}"):
            ip(f"rule add {rule}")


def notify_ready() -> None:
    """Tell systemd that packets are being diverted."""
    if address := os.environ.get("NOTIFY_SOCKET"):
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as notifier:
            notifier.sendto(b"READY=1", "\0" + address[1:] if address.startswith("@") else address)


def relay(tun: int, delay_seconds: float) -> None:
    """Write each packet back after the delay. The queue has no limit: the delay bounds it."""
    queue: collections.deque[tuple[float, bytes]] = collections.deque()
    while True:
        timeout = max(0, queue[0][0] - time.monotonic()) if queue else None
        if select.select([tun], [], [], timeout)[0]:
            for _ in range(BATCH):
                try:
                    packet = os.read(tun, READ_BYTES)
                except BlockingIOError:
                    break
                queue.append((time.monotonic() + delay_seconds, packet))
        now = time.monotonic()
        while queue and queue[0][0] <= now:
            os.write(tun, queue.popleft()[1])


def main(milliseconds: str, *ends: str) -> None:
    """Run until killed."""
    tun = open_device()
    divert(*ends)
    notify_ready()
    relay(tun, float(milliseconds) / 1000)


if __name__ == "__main__":
    main(*sys.argv[1:])
