"""The daemon that applies the Sentinels' choice to the local server and proxy, and reports the node's health."""

import contextlib
import time
from collections.abc import Iterator

from ha_mail import Problem, daemon, files, log
from ha_mail.spam.valkey import decisions, proxy
from ha_mail.spam.valkey.client import CREATED_KEY, Client, Command
from ha_mail.spam.valkey.cluster import Cluster, read_server
from ha_mail.spam.valkey.decisions import Action, Server, View

STATUS = "/run/ha-mail-valkey-agent/status"
INTERVAL_SECONDS = 1


class Agent:
    """Keeps no state that matters: each round starts from what the daemons say."""

    def __init__(self, cluster: Cluster) -> None:
        self._cluster, self._settings = cluster, cluster.settings
        self._write_endpoint = Client(("127.0.0.1", self._settings.ports["write"]), [self._settings.password])
        self._unsettled_since = time.monotonic()
        self._faults: list[str] = []  # of this node's daemons
        self._waits: list[str] = []  # for other nodes
        self._status = ""

    @staticmethod
    @contextlib.contextmanager
    def _collecting(messages: list[str], form: str = "{}") -> Iterator[None]:
        try:
            yield
        except Problem as problem:
            messages.append(form.format(problem))

    def _attach(self, *commands: Command) -> None:
        """Open the port, then change the role: if the port cannot be opened, the next round tries again."""
        self._cluster.local.call("CONFIG", "SET", "tls-port", self._settings.ports["server"])
        self._cluster.local.pipeline(commands)

    def _requalify(self, peers: dict[str, Server | None]) -> None:
        """Sentinel never promotes a replica that lost its link long before it noticed. This resets that timer."""
        for address, peer in peers.items():
            if peer and peer.upstream and peer.link_down_seconds * 1000 > 10 * self._settings.down_after_ms:
                follow: Command = ["REPLICAOF", peer.upstream, self._settings.ports["server"]]
                client = self._cluster.local if address == self._settings.address else self._cluster.peers[address]
                client.pipeline([["MULTI"], ["REPLICAOF", "NO", "ONE"], follow, ["EXEC"]])

    def _reconcile(self, local: Server, view: View) -> None:
        address, primary = self._settings.address, self._settings.name(view.primary)
        is_settled = decisions.is_settled(address, local, view)
        peers = {} if is_settled and local.keys else self._cluster.peer_states()
        is_candidate = decisions.is_candidate(local, peers)
        if is_candidate != local.is_candidate:
            self._cluster.local.call("CONFIG", "SET", "replica-priority", 100 if is_candidate else 0)
        mark: Command = ["SET", CREATED_KEY, int(time.time()), "NX"]
        match decisions.decide(address, local, view, peers, time.monotonic() - self._unsettled_since):
            # Asking the peers can take seconds, in which the Sentinels may have chosen again.
            case Action.FOLLOW | Action.PROMOTE if self._cluster.consensus(self._cluster.views()) != view:
                pass
            case Action.FOLLOW:
                log.notice("Replicating from %s.", primary)
                self._attach(["REPLICAOF", view.primary, self._settings.ports["server"]])
            case Action.PROMOTE:
                log.notice("Becoming the primary, with %d keys.", local.keys)
                self._attach(["REPLICAOF", "NO", "ONE"], mark)
            case Action.YIELD:
                self._requalify(peers)
                raise Problem("Another server has newer data than this former primary; expected a failover to it.")
            case Action.AWAIT_PEERS:
                missing = ", ".join(self._settings.name(peer) for peer, state in peers.items() if not state)
                self._waits.append(f"{missing} may have newer data, but does not answer. Start, rebuild or remove it.")
                return
        # Reading the key also keeps it from being evicted.
        if not self._cluster.local.call("GET", CREATED_KEY) and local.is_primary:
            self._cluster.local.call(*mark)
        if view.is_down and view.primary != address:
            # Only the newest copy, and from a fresh state, in case a Sentinel has just promoted it.
            if not view.is_failing_over and local.link_down_seconds * 1000 > 10 * self._settings.down_after_ms:
                others = [peer for peer in self._cluster.peer_states().values() if peer and peer.keys]
                if not any(peer.is_primary or peer.offset > local.offset for peer in others):
                    self._requalify({address: read_server(self._cluster.local)})
            self._waits.append(f"The primary {primary} is down, and no replica has taken over. Start or rebuild it.")
        elif not is_settled or not (local.is_primary or local.is_in_sync):
            raise Problem(f"The server is not in sync with the primary {primary}. See journalctl -u ha-mail-valkey.")

    def _route(self, local: Server | None, view: View | None) -> None:
        proxy.route("local", "local" if local and local.keys else "")
        # Without a quorum there is no failover either, so the last route stays.
        if view:
            proxy.route("primary", "" if view.is_down else self._settings.name(view.primary))
        if view and not view.is_down:
            with self._collecting(self._faults, "The write endpoint does not reach the primary ({})."):
                if self._write_endpoint.query(["ROLE"])[0][0] != b"master":
                    raise Problem("found a replica")

    def step(self) -> str:
        """Run one round, and return the status: "healthy", "waiting: REASON" or "unhealthy: REASON"."""
        self._faults, self._waits = [], []
        address, local, view = self._settings.address, None, None
        # The server first: if a Sentinel has just promoted it, the later views show that, and it is not demoted.
        if address in self._settings.servers:
            with self._collecting(self._faults, "The server does not answer ({}). See journalctl -u ha-mail-valkey."):
                local = read_server(self._cluster.local)
        views = self._cluster.views()
        with self._collecting(self._waits):
            view = self._cluster.consensus(views)
        if address in self._settings.sentinels and address not in views:
            self._faults.append("The Sentinel does not answer. Restart ha-mail-valkey-sentinel.")
        elif view and views.get(address, view).primary != view.primary:
            self._faults.append("The Sentinel disagrees with the others. Restart ha-mail-valkey-sentinel.")
        if address in self._settings.servers:
            with self._collecting(self._faults):
                self._route(local, view)
        if not local or not view or decisions.is_settled(address, local, view):
            self._unsettled_since = time.monotonic()
        if local and view:
            with self._collecting(self._faults):
                self._reconcile(local, view)
        if local and not local.can_save:
            self._faults.append("The server cannot save its data. Check the disk of /var/lib/ha-mail-valkey.")
        reasons = " ".join(self._faults + self._waits)
        return f"{'unhealthy' if self._faults else 'waiting'}: {reasons}" if reasons else "healthy"

    def _step_and_report(self) -> float:
        status = self.step()
        if status != self._status:
            (log.notice if status == "healthy" else log.warning)("%s", status)
            files.replace(STATUS, status.encode("ascii", "replace").decode() + "\n")
            self._status = status
        return INTERVAL_SECONDS

    def run(self) -> None:
        """Run until stopped. systemd removes the status when the agent ends or hangs."""
        daemon.run(self._step_and_report)
