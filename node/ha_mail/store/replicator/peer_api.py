"""The socket for other mail servers, which stunnel has authenticated, and for the command line."""

from __future__ import annotations

import contextlib
import grp
import os
import socketserver
import traceback
from typing import TYPE_CHECKING, Any

from ha_mail import Problem, log
from ha_mail.mailboxes import NAME
from ha_mail.store.replicator import disk, forcing, moving, opening, replica, scrubber, wire
from ha_mail.store.replicator.home import Home
from ha_mail.store.replicator.link import is_disk_trouble
from ha_mail.store.replicator.mailbox import sync_token
from ha_mail.store.replicator.observe import authority_of
from ha_mail.store.replicator.quarantine import Kept

if TYPE_CHECKING:
    from ha_mail.store.replicator.service import Service

GROUP = "ha-mail-replicator"
IDLE_SECONDS = 3 * wire.MAX_IDLE_SECONDS


def _mailbox(service: Service, sender: str, arguments: dict[str, Any], contents: list[bytes]) -> replica.Reply:
    name, seat, epoch = arguments["mailbox"], arguments["seat"], tuple(arguments["epoch"])
    with service.store.use(name) as mailbox:
        copy = replica.Replica(mailbox, sender, lambda: service.authorize(sender, name, seat, epoch))
        reply = copy.handle(arguments["operation"], arguments, contents)
    service.count_progress(arguments["operation"])
    return reply


def _token(service: Service, sender: str, seat: str, name: str) -> str | None:
    if not NAME.fullmatch(name):
        return None
    home = Home(f"{service.settings.root}/{name}")
    token = sync_token(home, sender)
    if token and os.path.exists(f"{home.state}/served") and seat in service.seats.states:
        # This node served the mailbox, and has nothing left to hand over. From now on a change here is damage.
        with service.store.use(name) as mailbox, mailbox.locked(), contextlib.suppress(wire.Unavailable, wire.Failed):
            service.authorize(sender, name, seat, service.seats.states[seat].epoch)
            if sync_token(home, sender):
                # A handover ends sessions that wait between recording an expunge and removing its file.
                try:
                    opening.set_strays_aside(mailbox, authority_of(mailbox))
                except Exception:  # the sync of this one mailbox reports it
                    return None
                mailbox.set_served(False)
        return sync_token(home, sender)
    return token


def _lacking(service: Service, name: str, entries: list[list[Any]]) -> int:
    with service.store.use(name) as mailbox:
        if not os.path.isdir(mailbox.home.path):
            return len(entries)
        return replica.lacking(mailbox, [Kept(*entry) for entry in entries])


def answer(service: Service, header: dict[str, Any], contents: list[bytes]) -> replica.Reply:
    """Carry out one request."""
    operation, sender, arguments = header["operation"], header["sender"], header["arguments"]
    if operation == "mailbox":
        return _mailbox(service, sender, arguments, contents)
    operations = {
        "heartbeat": lambda: service.membership.answer(sender, arguments),
        "tokens": lambda: [_token(service, sender, arguments["seat"], name) for name in arguments["mailboxes"]],
        "touched": lambda: service.enqueue(arguments["mailbox"], arguments["seat"], compare=True),
        "replays": lambda: service.replays.requests,
        "lacking": lambda: _lacking(service, arguments["mailbox"], arguments["entries"]),
        "push": lambda: moving.push(service, **arguments),
        "take": lambda: moving.take(service, **arguments),
        "hand-in": lambda: moving.hand_in(service, **arguments),
        "primary": lambda: service.seats.primary_of(arguments["seat"]),
        "retire": lambda: moving.retire(service, **arguments),
        "promote": lambda: forcing.promote(service, **arguments),
        "serve-empty": lambda: forcing.serve_empty(service, **arguments),
        "served": lambda: scrubber.served(service),
        "scrub": lambda: scrubber.scrub_now(service, **arguments),
    }
    if operation not in operations:
        raise wire.Failed(f"found the operation {operation!r}, which {service.settings.node} does not know")
    return operations[operation](), []


def _describe(service: Service, error: Exception) -> dict[str, str]:
    if isinstance(error, wire.Unavailable):
        return {"error": str(error), "kind": "unavailable"}
    if isinstance(error, (wire.Failed, Problem)):
        return {"error": str(error), "kind": "failed"}
    text = f"on {service.settings.node}: {type(error).__name__}: {error}"
    if is_disk_trouble(error):
        return {"error": text, "kind": "unavailable"}
    log.warning("a request failed: " + "".join(traceback.format_exception(error)))
    return {"error": text, "kind": "missing" if isinstance(error, FileNotFoundError) else "failed"}


def server(service: Service) -> socketserver.BaseServer:
    """A server that is ready to run."""

    class Handler(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            self.request.settimeout(IDLE_SECONDS)
            with contextlib.suppress(OSError, ValueError):
                while True:
                    header, contents = wire.receive(self.request)
                    try:
                        result, contents = answer(service, header, contents)
                        header = {"result": result}
                    except Exception as error:  # the sender decides what a failure means
                        header, contents = dict(_describe(service, error)), []
                    wire.send(self.request, header, contents)

    return listen(service.settings.socket, Handler)


def listen(path: str, handler: type[socketserver.BaseRequestHandler]) -> socketserver.BaseServer:
    """A server on a socket that the tunnel may use."""

    class Server(socketserver.ThreadingUnixStreamServer):
        daemon_threads = True
        request_queue_size = 128

    disk.remove(path)
    created = Server(path, handler)
    with contextlib.suppress(KeyError, PermissionError):  # there is no such group in tests
        os.chown(path, -1, grp.getgrnam(GROUP).gr_gid)
    os.chmod(path, 0o660)
    return created
