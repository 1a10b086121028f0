"""Put Netmiko and Paramiko on the simulated clock."""

from __future__ import annotations

import contextlib
import dataclasses
import math
import socket
import sys
import time
import types
from collections.abc import Callable
from typing import Any

import paramiko
from netmiko.channel import SSHChannel

from .clock import CLOCK, HANG_SECONDS
from .line import IDLE_REQUEST

# The SSH handshake is computation, which takes no simulated time. Its timeouts (10 s and more) remain only to end a
# hang, so Paramiko sees real time pass this much slower.
HANDSHAKE_SLOWDOWN = HANG_SECONDS / 10


class SimulatorHangs(BaseException):
    """No Exception, because the product would report that as a broken session, which some tests expect."""


@dataclasses.dataclass
class Shell:
    """The client's end of one login."""

    channel: paramiko.Channel
    sent: int = 0
    resume_at: float = math.inf

    def await_idle(self) -> None:
        """Return when all that the simulator can say at this time has arrived."""
        transport, reply = self.channel.get_transport(), None
        with contextlib.suppress(EOFError, OSError):
            reply = transport.global_request(IDLE_REQUEST, (str(self.sent),))
            if reply is None and transport.is_active():
                raise SimulatorHangs(f"the simulator was still busy after {HANG_SECONDS} real seconds")
        if reply is None:
            # The connection is lost. The transport's thread closes the channel before it ends.
            transport.join(HANG_SECONDS)
        self.resume_at = math.inf if reply is None else float(reply.get_text())


def install(replace: Callable[[Any, str, Any], None] = setattr) -> None:
    """Patch both libraries; `replace` sets an attribute."""
    shells: dict[paramiko.Transport, Shell] = {}
    start_client, invoke_shell = paramiko.Transport.start_client, paramiko.SSHClient.invoke_shell
    write_channel, close = SSHChannel.write_channel, paramiko.SSHClient.close
    start_handshake = paramiko.Packetizer.start_handshake

    def start_without_nagle(transport: paramiko.Transport, *arguments: Any, **options: Any) -> None:
        # Otherwise the second of two small packets waits 40 ms for a delayed acknowledgement.
        transport.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        start_client(transport, *arguments, **options)

    def start_slow_handshake(packetizer: paramiko.Packetizer, timeout: float) -> None:
        start_handshake(packetizer, timeout * HANDSHAKE_SLOWDOWN)

    def open_shell(client: paramiko.SSHClient, *arguments: Any, **options: Any) -> paramiko.Channel:
        shell = shells[client.get_transport()] = Shell(invoke_shell(client, *arguments, **options))
        shell.await_idle()
        return shell.channel

    def write(channel: SSHChannel, text: str) -> None:
        write_channel(channel, text)
        shell = shells[channel.remote_conn.get_transport()]
        shell.sent += len(text.encode(channel.encoding))
        shell.await_idle()

    def log_out(client: paramiko.SSHClient) -> None:
        if shell := shells.pop(client.get_transport(), None):
            with contextlib.suppress(EOFError, OSError):
                shell.channel.close()
            shell.await_idle()
        close(client)

    def resume_due_shells() -> None:
        for shell in shells.values():
            if shell.resume_at != math.inf and shell.resume_at <= CLOCK.device_time():
                shell.await_idle()

    replace(CLOCK, "after_sleep", resume_due_shells)
    replace(SSHChannel, "write_channel", write)
    replace(paramiko.Transport, "start_client", start_without_nagle)
    replace(paramiko.Packetizer, "start_handshake", start_slow_handshake)
    replace(paramiko.SSHClient, "invoke_shell", open_shell)
    replace(paramiko.SSHClient, "close", log_out)
    ssh_time = types.SimpleNamespace(
        time=lambda: CLOCK.monotonic() + time.monotonic() / HANDSHAKE_SLOWDOWN, sleep=time.sleep
    )
    for module in (paramiko.auth_handler, paramiko.packet, paramiko.transport):
        replace(module, "time", ssh_time)
    for name, module in list(sys.modules.items()):
        if name.startswith("netmiko.") and getattr(module, "time", None) is time:
            replace(module, "time", CLOCK)
