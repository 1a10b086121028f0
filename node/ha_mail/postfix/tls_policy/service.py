"""For ha-mail-tls-policy.service: tls-policy CACHE_DIRECTORY FETCH_TIMEOUT [IGNORED_DOMAIN...]"""

import asyncio
import pathlib
import socket

from ha_mail import daemon, socketmap, systemd
from ha_mail.postfix.tls_policy.cache import Cache
from ha_mail.postfix.tls_policy.network import Internet
from ha_mail.postfix.tls_policy.table import Table

HEARTBEAT_SECONDS = 2
PRUNE_SECONDS = 6 * 3600


async def serve(directory: str, timeout: str, *ignored: str) -> None:
    """Never returns."""
    network = Internet(float(timeout))
    cache = Cache(pathlib.Path(directory), network)
    async with await socketmap.start(socket.socket(fileno=systemd.listener()), Table(cache, network, ignored).lookup):
        watchdog = daemon.Watchdog()
        while True:
            for _ in range(PRUNE_SECONDS // HEARTBEAT_SECONDS):
                watchdog.feed()
                await asyncio.sleep(HEARTBEAT_SECONDS)
            cache.prune()
