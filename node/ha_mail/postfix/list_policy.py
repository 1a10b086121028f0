"""list-policy DSN: tells Postfix whether a sender may write to a restricted list (SMTPD_POLICY_README).

systemd starts it for the first such message, and it exits when it is idle.
"""

import contextlib
import socket
import threading
from collections.abc import Callable, Iterable, Iterator

from ansible_collections.mail.ha.plugins.module_utils._directory import spelling
from ha_mail import database, log, systemd

IDLE_SECONDS = 60
REFUSAL = "550 5.7.2 You are not allowed to write to this list"
DEFERRAL = "450 4.3.0 It cannot be checked at present who may write to this list"

Request = dict[str, str]


def requests(lines: Iterable[str]) -> Iterator[Request]:
    """The attributes of each request; an empty line ends one."""
    attributes: Request = {}
    for line in lines:
        name, equals, value = line.removesuffix("\n").partition("=")
        if equals:
            attributes[name] = value
        elif not name:
            yield attributes
            attributes = {}


def action(request: Request, may_write: Callable[[str, str, str], bool | None]) -> str:
    """Postfix asks only for such a list, so an address that the directory does not recognize as one is not admitted."""
    names = [spelling.address(request.get(name, "")) for name in ("recipient", "sender", "sasl_username")]
    try:
        verdict = may_write(*names)
    except database.DatabaseError as error:
        log.warning("the directory does not answer: %s", error)
        return DEFERRAL
    return {True: "DUNNO", False: REFUSAL, None: DEFERRAL}[verdict]


def main(dsn: str) -> None:
    """Serve systemd's socket."""
    session, lock = database.Session(dsn=dsn), threading.Lock()

    def may_write(*names: str) -> bool | None:
        with lock:
            # A connection that was idle may have died.
            with contextlib.suppress(database.DatabaseError):
                return session.rows("SELECT mail.may_write(%s, %s, %s)", *names)[0][0]
            return session.rows("SELECT mail.may_write(%s, %s, %s)", *names)[0][0]

    def serve(connection: socket.socket) -> None:
        with connection, contextlib.suppress(OSError):
            for request in requests(connection.makefile(encoding="utf-8", errors="replace", newline="\n")):
                connection.sendall(f"action={action(request, may_write)}\n\n".encode())

    listener = socket.socket(fileno=systemd.listener())
    listener.settimeout(IDLE_SECONDS)
    while True:
        try:
            threading.Thread(target=serve, args=[listener.accept()[0]]).start()
        except TimeoutError:
            if threading.active_count() == 1:
                return
