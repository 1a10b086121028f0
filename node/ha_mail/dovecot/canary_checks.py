"""The test of dovecot-canary: a scratch mailbox is written by Dovecot, replicated, promoted, and read by Dovecot.

It uses the replicator's code for the files, but no election, whose timeouts could fail on a busy node.
"""

from __future__ import annotations

import contextlib
import email.utils
import json
import os
import socketserver
import sys
import threading
import time
import traceback
from typing import Any

from ha_mail import Problem, files
from ha_mail.dovecot import canary_sandbox as sandbox
from ha_mail.dovecot.canary_sandbox import DOMAIN, SEAT
from ha_mail.store.replicator import hook_api, index, opening, uid_blocks
from ha_mail.store.replicator.home import Named
from ha_mail.store.replicator.mailbox import Mailbox
from ha_mail.store.replicator.replica import Arguments, Replica, Reply
from ha_mail.store.replicator.sessions import Sessions
from ha_mail.store.replicator.sync import Host, Sync

PRIMARY, REPLICA = "primary", "replica"
TERM = "1"
# For this long the answer to the hook is held back, and Dovecot must not acknowledge the delivery.
HOLD_SECONDS = 0.5
# Otherwise a small folder has only a log.
WRITE_INDEX = ("mail_index_rewrite_min_log_bytes=1", "mail_index_rewrite_max_log_bytes=1")
FLAGS = ["$Canary", "\\Flagged"]


def _expect(what: str, found: object, expected: object) -> None:
    if found != expected:
        raise Problem(f"{what}: found {found!r}, expected {expected!r}")


def _sync(source: Mailbox, target: Mailbox, named: Named = None, compare: bool = False) -> None:
    def call(operation: str, arguments: Arguments, contents: list[bytes]) -> Reply:
        replica = Replica(target, os.path.basename(source.name), lambda: None)
        result, parts = replica.handle(operation, json.loads(json.dumps(arguments)), contents)
        return json.loads(json.dumps(result)), parts

    Sync(source, os.path.basename(target.name), call, Host(lambda: None, lambda: None)).run(compare, named)


def _delivery_id(queue_id: str) -> str:
    return f"d:{queue_id}:{PRIMARY}@{DOMAIN}"


def _deliver(user: str, queue_id: str) -> None:
    received = f"from localhost\r\n\tby {DOMAIN} (Postfix) with ESMTP id {queue_id}; {email.utils.formatdate()}"
    sandbox.deliver(user, f"Received: {received}\r\nSubject: canary\r\n\r\n{queue_id}\r\n")


def _read(user: str) -> dict[str, tuple[int, list[str]]]:
    """``{text: (UID, flags)}`` of INBOX, as Dovecot shows it."""
    mails: list[dict[str, Any]] = json.loads(sandbox.run_doveadm(user, "fetch", "uid flags body", "mailbox", "INBOX"))
    found = {
        mail["body"].strip(): (int(mail["uid"]), sorted({*mail["flags"].split()} - {"\\Recent"})) for mail in mails
    }
    _expect(f"the number of messages on the {user}", len(mails), len(found))
    return found


class Canary:
    """Two copies of a mailbox, and the service that the hook talks to."""

    def __init__(self, store: str) -> None:
        self.primary, self.replica = (Mailbox(store, f"{DOMAIN}/{user}") for user in (PRIMARY, REPLICA))
        self.sessions = Sessions(sandbox.HOOK_RUN)
        self.is_replicating, self.has_waited = True, False
        self.acknowledged = threading.Event()
        self.failure: Exception | None = None
        self.requests: list[str] = []

    def listen(self) -> None:
        """Serve the seat, as far as the hook can tell."""
        canary = self

        class Handler(socketserver.StreamRequestHandler):
            def handle(self) -> None:
                with contextlib.suppress(OSError):
                    while request := hook_api.read_request(self.rfile):  # type: ignore[arg-type]
                        try:
                            canary.answer(request[1], request[2].decode().split()[2], request[3])
                        except Exception as error:  # the main thread raises it
                            canary.failure = canary.failure or error
                        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")

        server = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handler)
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, daemon=True).start()
        # With a time in the future, the hook never takes this process for frozen.
        hook = f"{server.server_address[1]} 00 {sandbox.STEP_SECONDS} {int(time.time()) + 86400}\n"
        files.replace(f"{sandbox.HOOK_RUN}/hook", hook)
        files.replace(f"{sandbox.VRRP}/{SEAT}", "MASTER 254 1.000000\n")
        self.sessions.set_gate(SEAT, (TERM, 1))

    def promote(self, mailbox: Mailbox, number: int) -> None:
        """Open a copy as after an unplanned promotion."""
        with mailbox.locked():
            opening.open_mailbox(mailbox, uid_blocks.Promotion(SEAT, str(number), number, number), lambda _folder: None)
        self.sessions.set_opened(mailbox.name, SEAT, TERM)

    def answer(self, path: str, name: str, named: Named) -> None:
        """One request of the hook."""
        self.requests.append(path)
        if path == "/open":
            _expect("the mailbox that the hook names", name, self.primary.name)
            self.promote(self.primary, 0)
        elif path == "/committed" and self.is_replicating:
            _sync(self.primary, self.replica, named)
            # Dovecot may report the creation of INBOX first.
            if not self.has_waited and self.replica.home.uids("INBOX"):
                self.has_waited = not self.acknowledged.wait(HOLD_SECONDS)

    def _replicated(self) -> tuple[list[str], list[str]]:
        """The ids of the replica's messages, and the deliveries among its tombstones."""
        with self.replica.locked():
            rows, tombstones = sorted(self.replica.catalog.rows("1")), self.replica.catalog.tombstones()
        return [row.id for row in rows], [name for name in tombstones if name.startswith("d:")]

    def check_hook(self) -> None:
        """A delivery is on the replica, with its id, before Dovecot acknowledges it."""
        _deliver(PRIMARY, "FIRST")
        has_waited = self.has_waited
        self.acknowledged.set()
        if "/open" not in self.requests:
            raise Problem("Dovecot opened a mailbox without asking the hook, expected mail_lua to run replicator.lua")
        if "/committed" not in self.requests:
            raise Problem("the hook reported no delivery, expected push_notification_lua to run replicator.lua")
        _expect("the deliveries on the replica", self._replicated(), ([_delivery_id("FIRST")], []))
        if not has_waited:
            raise Problem("Dovecot acknowledged a delivery before the hook returned, expected it to wait")

    def check_changes(self) -> None:
        """The replicator reads flags and an expunge from Dovecot's index and log."""
        _deliver(PRIMARY, "DELETED")
        first, deleted = (str(uid) for uid in sorted(self.primary.home.uids("INBOX")))
        sandbox.run_doveadm(
            PRIMARY, "flags add", " ".join(FLAGS), "mailbox", "INBOX", "uid", first, settings=WRITE_INDEX
        )
        sandbox.run_doveadm(PRIMARY, "expunge", "mailbox", "INBOX", "uid", deleted, settings=WRITE_INDEX)
        expected = [_delivery_id("FIRST")], [_delivery_id("DELETED")]
        _expect("the deliveries and tombstones on the replica", self._replicated(), expected)
        directory = self.primary.home.folder("INBOX")
        _expect(f"whether Dovecot wrote {index.INDEX}", os.path.exists(f"{directory}/{index.INDEX}"), True)
        _expect("the keywords in the index", index.read(directory).keywords_of(int(first)), FLAGS[:1])

    def check_failover(self) -> None:
        """Dovecot reads what a promotion and a salvage have appended to the replica, and continues from there."""
        self.is_replicating = False
        _deliver(PRIMARY, "SALVAGED")
        sandbox.run_doveadm(PRIMARY, "flags add", " ".join(FLAGS), "mailbox", "INBOX", "body", "SALVAGED")
        before, old = _read(PRIMARY), index.read(self.primary.home.folder("INBOX"))
        self.promote(self.replica, 1)
        _sync(self.replica, self.primary, compare=True)
        new = index.read(self.replica.home.folder("INBOX"))
        _expect("whether UIDNEXT has jumped", new.next_uid > old.next_uid + uid_blocks.GAP, True)
        expected = {"FIRST": (before["FIRST"][0], FLAGS), "SALVAGED": (max(new.flags), FLAGS)}
        _expect("the messages, UIDs and flags that Dovecot reads on the replica", _read(REPLICA), expected)
        _deliver(REPLICA, "LAST")
        _expect("the replica after a delivery", _read(REPLICA), expected | {"LAST": (new.next_uid, [])})
        [status] = json.loads(sandbox.run_doveadm(REPLICA, "mailbox status", "uidvalidity guid", "INBOX"))
        _expect("the identity of INBOX", (int(status["uidvalidity"]), status["guid"]), (old.uidvalidity, old.guid))

    def run(self) -> None:
        """A failure in the hook's thread is the cause of whatever fails after it."""
        self.listen()
        for check in (self.check_hook, self.check_changes, self.check_failover):
            try:
                check()
            finally:
                if self.failure:
                    raise self.failure


def run(store: str) -> None:
    """As the first process of a PID namespace. The last line of standard error is the reason for a failure."""
    code, store = 0, os.path.normpath(store)
    try:
        sandbox.start(store)
        Canary(store).run()
    except Exception as error:  # a format that differs can break any parser
        if not isinstance(error, Problem):
            traceback.print_exc()
        reason = str(error) if isinstance(error, Problem) else f"{type(error).__name__}: {error}"
        print(*sandbox.errors()[-10:], " ".join(reason.split()), sep="\n", file=sys.stderr, flush=True)
        code = 1
    os._exit(code)
