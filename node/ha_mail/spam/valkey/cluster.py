"""Connections to the servers and Sentinels of the site."""

import contextlib

from ha_mail import Problem
from ha_mail.spam.valkey import decisions
from ha_mail.spam.valkey.client import Client
from ha_mail.spam.valkey.decisions import Server, View
from ha_mail.spam.valkey.settings import SERVICE, TLS, Settings

SERVER_SOCKET = "/run/ha-mail-valkey/server.sock"


def read_server(client: Client) -> Server:
    """Ask a server for its state. One that is loading data raises Problem, and so is never taken for empty."""
    keys, info = client.query(["DBSIZE"])[0], client.info("replication", "persistence")
    return Server(
        is_primary=info["role"] == "master",
        upstream=info["master_host"] if int(info.get("master_port", 0)) else "",
        keys=keys,
        offset=int(info.get("slave_repl_offset", info["master_repl_offset"])),
        is_in_sync=info.get("master_link_status") == "up",
        link_down_seconds=int(info.get("master_link_down_since_seconds", 0)),
        is_candidate=info.get("slave_priority") != "0",
        can_save=info["rdb_last_bgsave_status"] == "ok",
    )


def read_view(client: Client) -> View:
    """Ask a Sentinel. Until a failover ends, the first reply has the new epoch with the old address."""
    pairs, (primary, _port) = client.query(
        ["SENTINEL", "PRIMARY", SERVICE], ["SENTINEL", "GET-PRIMARY-ADDR-BY-NAME", SERVICE]
    )
    fields = dict(zip(pairs[::2], pairs[1::2], strict=True))
    flags = fields[b"flags"].split(b",") if fields[b"ip"] == primary else []
    return View(primary.decode(), int(fields[b"config-epoch"]), b"s_down" in flags, b"failover_in_progress" in flags)


class Cluster:
    """The site as one node sees it."""

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self.local = Client(SERVER_SOCKET, [settings.password])
        self.sentinels = {address: self._client(address, "sentinel") for address in settings.sentinels}
        self.peers = {
            address: self._client(address, "server") for address in settings.servers if address != settings.address
        }

    def _client(self, address: str, port: str) -> Client:
        ours = self.settings
        return Client((address, ours.ports[port]), [ours.password], TLS, ours.address, identity=ours.client_identity)

    def views(self) -> dict[str, View]:
        """Return the views of the Sentinels that answer, by address."""
        views = {}
        for address, client in self.sentinels.items():
            with contextlib.suppress(Problem):
                views[address] = read_view(client)
        return views

    def consensus(self, views: dict[str, View]) -> View:
        """Merge the views, or raise Problem if they are too few to include the last election."""
        if len(views) < self.settings.quorum:
            raise Problem(
                f"{len(views)} of {len(self.sentinels)} Sentinels answer, expected {self.settings.quorum}. Start "
                f"ha-mail-valkey-sentinel at {', '.join(sorted(self.sentinels.keys() - views.keys()))}."
            )
        return decisions.newest(list(views.values()))

    def peer_states(self) -> dict[str, Server | None]:
        """Return the states of all other servers, by address; None for one that does not answer."""
        states: dict[str, Server | None] = dict.fromkeys(self.peers)
        for address, client in self.peers.items():
            with contextlib.suppress(Problem):
                states[address] = read_server(client)
        return states
