"""What the configuration says."""

from __future__ import annotations

import dataclasses
import json

CONFIGURATION = "/etc/ha-mail/replicator.json"


@dataclasses.dataclass(frozen=True)
class Settings:
    """As vars/main.yml of role replicator writes it."""

    node: str
    # {seat: the two mailservers that have its mailboxes, the preferred one first}
    seats: dict[str, list[str]]
    # Loopback port where Dovecot tells of changes, and where this program is asked for its state.
    port: int
    # Copies under way at a time, for each peer.
    workers: int
    # Other nodes of any kind, as (address, port): who reaches none of them is cut off.
    witnesses: list[tuple[str, int]]
    # Sockets: Dovecot's here, and one of each peer for dsync and one for questions (role replicator, tunnel.conf.j2).
    dovecot: str = "/run/dovecot/doveadm-http"
    tunnels: str = "/run/ha-mail-replicator-tunnel"
    # Where keepalived's state is found, and where it finds how good the copies are.
    vrrp: str = "/run/ha-mail/vrrp"
    copies: str = "/run/ha-mail/copies"
    memory: str = "/var/lib/ha-mail-replicator/memory.sqlite"
    # Names the disk that the mailboxes are on: another name means another copy.
    mark: str = "/srv/mail/.copy"
    # Where the mailboxes lie that have not moved here yet (migrate-store.yml); nothing where none does.
    shared: str = ""
    # {seat: mailservers that have a copy of its mailboxes too, and never serve them}
    further: dict[str, list[str]] = dataclasses.field(default_factory=dict)

    def keeps(self, seat: str) -> bool:
        """Whether the mailboxes of a seat belong on this node."""
        return self.node in self.seats[seat] + self.further.get(seat, [])

    def peers(self) -> dict[str, str]:
        """{seat that this node may hold: the other holder, or nothing where there is none}."""
        return {seat: next((name for name in holders if name != self.node), "") for seat, holders in self.seats.items() if self.node in holders}


def read(path: str = CONFIGURATION) -> Settings:
    """Read it."""
    with open(path, encoding="utf-8") as file:
        said = json.load(file)
    return Settings(**{**said, "witnesses": [(address, int(port)) for address, port in said["witnesses"]],
                       "seats": {seat: holders[:2] for seat, holders in said["seats"].items()}})
