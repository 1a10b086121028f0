"""The service: takes copies of others, and brings its own to them."""

from __future__ import annotations

import os
import resource
import signal
import sys
import threading
import time
import traceback

from ha_mail import systemd
from ha_mail.postfix.journal import answers, exemptions, far, links, milter, retention
from ha_mail.postfix.journal.archive_spool import Spool
from ha_mail.postfix.journal.directory import OwnerLookup
from ha_mail.postfix.journal.following import Following
from ha_mail.postfix.journal.kept import Kept
from ha_mail.postfix.journal.peers import Copies, Peer
from ha_mail.postfix.journal.settings import Settings

# Seconds between two signs of life, for which systemd waits (WatchdogSec).
ALIVE = 1
DISK_POLL_SECONDS = 5


def _keep_disk_free(settings: Settings, ending: threading.Event) -> None:
    while not ending.wait(DISK_POLL_SECONDS):
        if retention.is_short_of_space(settings):
            retention.evict(settings)


def _measure_spool(spool: Spool, ending: threading.Event) -> None:
    while spool.settings.archive and not ending.is_set():
        began = time.thread_time()
        spool.measure()
        ending.wait(max(DISK_POLL_SECONDS, 50 * (time.thread_time() - began)))


def run(settings: Settings) -> None:
    """Until it is ended."""

    def failed(what: threading.ExceptHookArgs) -> None:
        traceback.print_exception(what.exc_type, what.exc_value, what.exc_traceback)
        os._exit(1)

    threading.excepthook = failed
    # Each message in the queue takes a file descriptor (departures.py).
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    ending = threading.Event()
    client = links.context(settings, server=False)
    far_peers = [Peer(member, settings, client) for member in settings.far]
    copies = Copies(settings, [Peer(member, settings, client) for member in settings.peers], OwnerLookup(), far_peers)
    server = answers.Server(settings, Kept.of(settings), copies.spool)
    for peer in far_peers:
        threading.Thread(target=far.probe, args=(peer, settings, ending), daemon=True).start()
    milter_server = milter.Server(systemd.listener(), copies)

    def renewed(*_what: object) -> None:
        for side in (server.tls, client):
            links.renew(side, settings)

    signal.signal(signal.SIGTERM, lambda *_what: ending.set())
    signal.signal(signal.SIGHUP, renewed)
    for work in (
        server.serve_forever,
        milter_server.serve_forever,
        lambda: Following(copies).run(ending),
        lambda: _keep_disk_free(settings, ending),
        lambda: _measure_spool(copies.spool, ending),
        lambda: exemptions.note_start(settings),
    ):
        threading.Thread(target=work, daemon=True).start()
    while not ending.wait(ALIVE):
        systemd.notify("WATCHDOG=1")
    sys.stdout.flush()
    # A regular exit would wait for a lookup in a database that hangs.
    os._exit(0)
