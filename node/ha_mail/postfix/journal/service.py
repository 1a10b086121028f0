"""The service: takes copies of others, and brings its own to them."""

from __future__ import annotations

import os
import resource
import signal
import sys
import threading
import time

from ha_mail import daemon, systemd
from ha_mail.postfix.journal import answers, exemptions, far, links, milter, retention
from ha_mail.postfix.journal.archive_spool import Spool
from ha_mail.postfix.journal.directory import OwnerLookup
from ha_mail.postfix.journal.following import Following
from ha_mail.postfix.journal.kept import Kept
from ha_mail.postfix.journal.peers import Copies, Peer
from ha_mail.postfix.journal.settings import Settings

WATCHDOG_SECONDS = 2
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
    # The unit's reload. A renewed certificate is used without it.
    signal.signal(signal.SIGHUP, lambda *_: None)
    # Each message in the queue takes a file descriptor (departures.py).
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    ending = daemon.stop_on_sigterm(threading.Event())
    client = links.context(settings, server=False)
    far_peers = [Peer(member, settings, client) for member in settings.far]
    copies = Copies(settings, [Peer(member, settings, client) for member in settings.peers], OwnerLookup(), far_peers)
    server = answers.Server(settings, Kept.of(settings), copies.spool)
    for peer in far_peers:
        daemon.spawn(far.probe, peer, settings, ending)
    milter_server = milter.Server(systemd.listener(), copies)
    # The interval is only for shutdown(), which is never called.
    daemon.spawn(server.serve_forever, 3600)
    daemon.spawn(milter_server.serve_forever, 3600)
    daemon.spawn(Following(copies).run, ending)
    daemon.spawn(_keep_disk_free, settings, ending)
    daemon.spawn(_measure_spool, copies.spool, ending)
    daemon.spawn(exemptions.note_start, settings)
    daemon.run(lambda: WATCHDOG_SECONDS, ending)
    sys.stdout.flush()
    # A regular exit would wait for a lookup in a database that hangs.
    os._exit(0)
