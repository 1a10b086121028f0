# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What is known about the new site, and the rules between its addresses."""

from __future__ import annotations

import dataclasses
import ipaddress

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.addresses import usable_in

from .values import Address, InputError, Network

SEATS = 12
SERVICE_ADDRESSES = ("service1", "service2")
MAIL_SERVERS = ("mail1", "mail2", "mail3")
LOAD_BALANCERS = ("lb1", "lb2")
BACKUP_HOST = "backup1"
_OVERLAY_CANDIDATES = ("10.250.0.0/24", "10.251.0.0/24", "10.252.0.0/24", "172.29.250.0/24", "192.168.250.0/24")


@dataclasses.dataclass
class Site:
    """The answers so far."""

    domain: str = ""
    # None at a hoster.
    lan: Network | None = None
    # By host name, and service1, service2 and seats (the first of them).
    addresses: dict[str, Address] = dataclasses.field(default_factory=dict)
    # The networks of those addresses that were given with a prefix length.
    subnets: dict[str, Network] = dataclasses.field(default_factory=dict)
    user: str = "root"
    encrypted: bool = False
    # The type of the alert receiver; empty without one.
    receiver: str = ""

    @property
    def template(self) -> str:
        """The directory in templates/ that has this layout."""
        return "hoster" if self.lan is None else "small" if LOAD_BALANCERS[0] in self.addresses else "three"

    @property
    def machines(self) -> dict[str, Address]:
        """The addresses that Ansible logs in to."""
        names = (*LOAD_BALANCERS, *MAIL_SERVERS, BACKUP_HOST)
        return {name: self.addresses[name] for name in names if name in self.addresses}

    @property
    def client_addresses(self) -> list[Address]:
        """Where clients connect."""
        return [self.addresses[name] for name in (SERVICE_ADDRESSES if self.lan else MAIL_SERVERS)]

    def add(self, name: str, first: Address, subnet: Network | None = None) -> None:
        """Take an address, unless it contradicts those before it."""
        taken = {one: owner for owner, start in self.addresses.items() for one in _block(owner, start)}
        if any(one.version != first.version for one in taken):
            raise InputError(
                f"found the IPv{first.version} address {first}, expected the family of the others; "
                "give IPv4 for all machines, or IPv6 for all"
            )
        for one in _block(name, first):
            self._require_in_lan(one, subnet)
            if one in taken:
                raise InputError(f"{one} is taken already, by {taken[one]}")
        self.addresses[name] = first
        if subnet:
            self.subnets[name] = subnet

    def set_lan(self, lan: Network) -> None:
        """Take the LAN, unless a machine is outside it."""
        self.lan = lan
        for name, one in self.addresses.items():
            self._require_in_lan(one, self.subnets.get(name))

    def _require_in_lan(self, one: Address, subnet: Network | None) -> None:
        if self.lan and not usable_in(str(one), self.lan):
            raise InputError(f"{one} is no address of a machine in {self.lan}")
        if self.lan and subnet and subnet != self.lan:
            raise InputError(f"{one} was given with /{subnet.prefixlen}, expected that of {self.lan}; correct one")

    def overlay_network(self) -> Network:
        """A private /24 that the machines are unlikely to use. A hoster's private network is often a /16."""
        used = [
            *self.subnets.values(),
            *(ipaddress.ip_network(f"{one}/16", strict=False) for one in self.addresses.values()),
        ]
        for candidate in map(ipaddress.ip_network, _OVERLAY_CANDIDATES):
            if not any(candidate.overlaps(other) for other in used if other.version == 4):
                return candidate
        raise InputError(
            f"the machines' networks overlap {', '.join(_OVERLAY_CANDIDATES)}, expected one of them to be "
            "free for the overlay; give the addresses without prefix length"
        )


def following(first: Address, offset: int) -> Address:
    """The address that many after the first."""
    try:
        return first + offset
    except ValueError:
        raise InputError(f"found {first}, expected free addresses after it; give a lower one") from None


def _block(name: str, first: Address) -> list[Address]:
    return [following(first, offset) for offset in range(SEATS if name == "seats" else 1)]
