"""Sentinel's configuration, which is also its state.

Sentinel never forgets a member, and counts removed ones towards the majority. So the file is written before each start:
the members come from the inventory, and only the primary and the epochs are carried over.
"""

import hashlib
import re
from collections.abc import Sequence

from ha_mail import files
from ha_mail.spam.valkey import decisions
from ha_mail.spam.valkey.cluster import Cluster
from ha_mail.spam.valkey.decisions import View
from ha_mail.spam.valkey.settings import SERVICE, TLS, Settings

PATH = "/var/lib/ha-mail-valkey-sentinel/sentinel.conf"
# A failed election is repeated after twice this time.
FAILOVER_TIMEOUT_MS = 5000


def _identifier(address: str) -> str:
    """A rebuilt node keeps its id, and so is not counted twice."""
    return hashlib.sha256(address.encode()).hexdigest()[:40]


def _epoch(text: str, kind: str) -> int:
    found = re.search(rf"^sentinel {kind}-epoch (?:{SERVICE} )?(\d+)$", text, re.MULTILINE)
    return int(found[1]) if found else 0


def _login(settings: Settings, quoted_password: str) -> list[str]:
    """requirepass is also what a Sentinel sends to the others, but takes only one password."""
    if not settings.further_passwords:
        return [f"requirepass {quoted_password}"]
    hashes = (hashlib.sha256(text.encode()).hexdigest() for text in (settings.password, *settings.further_passwords))
    return [f"user default on #{' #'.join(hashes)} ~* &* +@all", f"sentinel sentinel-pass {quoted_password}"]


def render(settings: Settings, previous: str, views: Sequence[View], fallback: str) -> str:
    """Return the configuration.

    :param previous: the file as Sentinel left it; may be empty or truncated
    :param views: those of the other Sentinels
    :param fallback: the primary if neither knows one
    """
    if saved := re.search(rf"^sentinel monitor {SERVICE} ([0-9a-f.:]+) ", previous, re.MULTILINE):
        views = [*views, View(saved[1], _epoch(previous, "config"))]
    view = decisions.newest(views or [View(fallback)])
    password = '"' + "".join(f"\\x{byte:02x}" for byte in settings.password.encode()) + '"'
    server_port, port = settings.ports["server"], settings.ports["sentinel"]
    lines = [
        f"bind {settings.address}",
        f"bind-source-addr {settings.address}",
        "port 0",
        f"tls-port {port}",
        f"tls-cert-file {TLS}/{settings.server_identity}.crt",
        f"tls-key-file {TLS}/{settings.server_identity}.key",
        f"tls-client-cert-file {TLS}/{settings.client_identity}.crt",
        f"tls-client-key-file {TLS}/{settings.client_identity}.key",
        f"tls-ca-cert-file {TLS}/ca.crt",
        "tls-replication yes",
        "supervised systemd",
        "maxclients 500",
        *_login(settings, password),
        f"sentinel myid {_identifier(settings.address)}",
        f"sentinel announce-ip {settings.address}",
        f"sentinel monitor {SERVICE} {view.primary} {server_port} {settings.quorum}",
        f"sentinel auth-pass {SERVICE} {password}",
        f"sentinel down-after-milliseconds {SERVICE} {settings.down_after_ms}",
        f"sentinel failover-timeout {SERVICE} {FAILOVER_TIMEOUT_MS}",
        f"sentinel parallel-syncs {SERVICE} {len(settings.servers)}",
        f"sentinel config-epoch {SERVICE} {view.epoch}",
        f"sentinel leader-epoch {SERVICE} {_epoch(previous, 'leader')}",
        f"sentinel current-epoch {max(view.epoch, _epoch(previous, 'current'))}",
    ]
    lines += [
        f"sentinel known-replica {SERVICE} {address} {server_port}"
        for address in settings.servers
        if address != view.primary
    ]
    lines += [
        f"sentinel known-sentinel {SERVICE} {address} {port} {_identifier(address)}"
        for address in settings.sentinels
        if address != settings.address
    ]
    return "\n".join(lines) + "\n"


def prepare(cluster: Cluster) -> None:
    """Write the file. If all Sentinels are new, the running servers know the primary."""
    known = [
        address if state.is_primary else state.upstream
        for address, state in cluster.peer_states().items()
        if state and (state.is_primary or state.is_in_sync)
    ]
    try:
        with open(PATH, encoding="ascii", errors="replace") as file:
            previous = file.read()
    except FileNotFoundError:
        previous = ""
    text = render(cluster.settings, previous, list(cluster.views().values()), min(known or cluster.settings.servers))
    files.replace(PATH, text, durable=True, mode=0o600)
