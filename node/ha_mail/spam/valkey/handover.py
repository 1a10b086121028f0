"""Moving the primary before its server stops."""

import contextlib
import time

from ha_mail import Problem, log
from ha_mail.spam.valkey.cluster import Cluster, read_server
from ha_mail.spam.valkey.settings import SERVICE

TIMEOUT_SECONDS = 8


def hand_over(cluster: Cluster) -> None:
    """Have a replica promoted that has every acknowledged write. Writes stay paused, because the server stops next."""
    if not read_server(cluster.local).is_primary:
        return
    # Each node that does not answer would prolong the pause.
    sentinels = [cluster.sentinels[address] for address in cluster.views()]
    replicas = [cluster.peers[peer] for peer, state in cluster.peer_states().items() if state and state.is_in_sync]
    if not sentinels or not replicas:
        log.warning("Stopping the primary without a handover: no replica is in sync, or no Sentinel answers.")
        return
    cluster.local.call("CLIENT", "PAUSE", 2 * TIMEOUT_SECONDS * 1000, "WRITE")
    offset, deadline = read_server(cluster.local).offset, time.monotonic() + TIMEOUT_SECONDS
    while time.monotonic() < deadline:
        states = []
        for replica in replicas:
            with contextlib.suppress(Problem):
                states.append(read_server(replica))
        if any(state.is_primary for state in states):
            log.notice("Handed the primary over.")
            return
        if not states:
            break
        if all(state.offset >= offset for state in states):
            # Refused while a failover is in progress, and until the Sentinel has seen a candidate.
            with contextlib.suppress(Problem):
                sentinels[0].call("SENTINEL", "FAILOVER", SERVICE)
        time.sleep(0.1)
    log.warning("Stopping the primary without a handover: no replica took over.")
