"""The cluster's own network: VXLAN (hamail0) inside WireGuard (hamail-wg).

overlay up                bring both interfaces to the configured state, without interrupting what is right
overlay check [PEER...]   send a full-size packet to each peer; exit code 1 if one does not answer.
                          If none of the names is a peer, one answer from any peer is enough.
overlay needs-userspace   exit code 0 if the kernel has no WireGuard
"""

import concurrent.futures
import fcntl
import json
import os
from typing import Any

from ha_mail import Problem, commands, configuration

DIRECTORY = "/etc/ha-mail/overlay"
VXLAN, WIREGUARD = "hamail0", "hamail-wg"
# Bytes. WireGuard over IPv6; Ethernet, VXLAN, UDP and IPv4; ICMP and IPv4.
WIREGUARD_OVERHEAD, VXLAN_OVERHEAD, PING_OVERHEAD = 80, 50, 28
NO_ANSWER = "does not answer in the overlay network"
QDISC = "1:"
FLOOD = "00:00:00:00:00:00"

Settings = dict[str, Any]


def ask(*command: str) -> list[dict[str, Any]]:
    """The answer of ip, bridge or tc; empty if there is no such thing."""
    return list(json.loads(commands.run(command[0], "-json", *command[1:]).stdout or "[]"))


def ip(*arguments: object) -> None:
    """Change something."""
    commands.output("ip", *map(str, arguments))


def path_mtu(settings: Settings) -> int:
    """The smallest MTU of the interfaces towards the peers, or the configured limit."""
    devices = {
        route["dev"] for peer in settings["peers"] for route in ask("ip", "route", "get", peer["public_address"])
    }
    return int(min([settings["path_mtu"], *(ask("ip", "link", "show", device)[0]["mtu"] for device in devices)]))


def needs_userspace() -> int:
    """See above."""
    links = ask("ip", "-details", "link", "show", WIREGUARD)
    if links:
        return int(links[0]["linkinfo"]["info_kind"] == "wireguard")
    return int(commands.run("ip", "link", "add", WIREGUARD, "type", "wireguard").returncode == 0)


def set_address(device: str, address: str) -> None:
    """Give an interface its own address. Those with /32 are keepalived's."""
    for entry in ask("ip", "-4", "address", "show", "dev", device):
        for old in entry["addr_info"]:
            if old["prefixlen"] != 32 and old["local"] != address:
                ip("address", "del", f"{old['local']}/{old['prefixlen']}", "dev", device)
    ip("address", "replace", f"{address}/24", "dev", device)


def up_vxlan(settings: Settings, mtu: int) -> None:
    """The interface does not depend on WireGuard's, so the seats stay while wireguard-go restarts."""
    own = settings["own"]
    for link in ask("ip", "-details", "link", "show", VXLAN):
        found = link["linkinfo"]["info_data"]
        if (found.get("local"), found["port"]) != (own["tunnel_address"], settings["vxlan_port"]):
            ip("link", "del", VXLAN)
    if not ask("ip", "link", "show", VXLAN):
        ip(
            "link",
            "add",
            VXLAN,
            "address",
            own["mac"],
            "type",
            "vxlan",
            "id",
            1,
            "local",
            own["tunnel_address"],
            "dstport",
            settings["vxlan_port"],
            "nolearning",
        )
    ip("link", "set", VXLAN, "mtu", mtu, "up")
    set_address(VXLAN, own["address"])
    wanted = {(mac, peer["tunnel_address"]) for peer in settings["peers"] for mac in (FLOOD, peer["mac"])}
    present = {(entry["mac"], entry["dst"]) for entry in ask("bridge", "fdb", "show", "dev", VXLAN) if "dst" in entry}
    for action, entries in (("del", present - wanted), ("append", wanted - present)):
        for mac, destination in entries:
            commands.output("bridge", "fdb", action, mac, "dev", VXLAN, "dst", destination)


def limit_database_rate(settings: Settings) -> None:
    """pg_rewind has no rate limit. Each peer gets its own queue, so that replication to the others is not delayed."""
    if any(qdisc["handle"] == QDISC for qdisc in ask("tc", "qdisc", "show", "dev", VXLAN)):
        commands.output("tc", "qdisc", "del", "dev", VXLAN, "root")
    if not settings.get("database_mbit"):
        return
    changes = [f"qdisc add dev {VXLAN} root handle {QDISC} htb"]
    for number, peer in enumerate(settings["peers"], 1):
        changes += [
            f"class add dev {VXLAN} parent {QDISC} classid {QDISC}{number} "
            f"htb rate {settings['database_mbit']}mbit quantum 60000",
            f"filter add dev {VXLAN} parent {QDISC} prio 1 protocol ip u32 match ip dst {peer['address']} "
            f"match ip protocol 6 0xff match ip sport {settings['database_port']} 0xffff "
            f"flowid {QDISC}{number}",
        ]
    for change in changes:
        commands.output("tc", *change.split())


def up(settings: Settings) -> int:
    """See above."""
    commands.output("nft", "-f", f"{DIRECTORY}/filter.nft")
    mtu = path_mtu(settings) - WIREGUARD_OVERHEAD
    up_vxlan(settings, mtu - VXLAN_OVERHEAD)
    if not ask("ip", "link", "show", WIREGUARD) and needs_userspace() == 0:
        raise Problem(
            "found no WireGuard in the kernel and no running wireguard-go, expected one of them. "
            "Look at: journalctl -u ha-mail-wireguard"
        )
    commands.output("wg", "syncconf", WIREGUARD, f"{DIRECTORY}/wireguard.conf")
    ip("link", "set", WIREGUARD, "mtu", mtu, "up")
    set_address(WIREGUARD, settings["own"]["tunnel_address"])
    limit_database_rate(settings)
    return 0


def answers(address: str, size: int) -> bool:
    """Whether one of three packets of this size comes back unfragmented."""
    ping = commands.run("ping", "-nq", "-c1", "-w1", "-i0.3", "-Mdo", f"-s{size - PING_OVERHEAD}", address)
    return ping.returncode == 0


def peer_problem(settings: Settings, peer: dict[str, str], mtu: int) -> str:
    """Empty if the peer answers."""
    if answers(peer["address"], mtu):
        return ""
    if answers(peer["address"], 100):
        return (
            f"{peer['name']} answers small packets but none of {mtu} bytes. "
            "Lower overlay_path_mtu, and run site.yml with --tags overlay."
        )
    return (
        f"{peer['name']} {NO_ANSWER}. If it is up, let UDP port "
        f"{settings['wireguard_port']} of {peer['public_address']} through the hoster's firewall."
    )


def check(settings: Settings, names: list[str]) -> int:
    """See above."""
    links = ask("ip", "link", "show", VXLAN)
    if (
        not links
        or not ask("ip", "link", "show", WIREGUARD)
        or commands.run("nft", "list", "table", "inet", "ha_mail_overlay").returncode
    ):
        raise Problem(f"{VXLAN}, {WIREGUARD} or their packet filter is missing. Run: systemctl restart ha-mail-overlay")
    named = [peer for peer in settings["peers"] if not names or peer["name"] in names]
    peers = named or settings["peers"]
    with concurrent.futures.ThreadPoolExecutor(32) as pool:
        problems = list(filter(None, pool.map(lambda peer: peer_problem(settings, peer, links[0]["mtu"]), peers)))
    answering = len(peers) - len(problems)
    if problems and not named and all(NO_ANSWER in problem for problem in problems):
        problems = [] if answering else [*problems, "If they are all down, repair this node with --skip-tags overlay."]
    print("\n".join(problems) or f"{answering} peers answer packets of {links[0]['mtu']} bytes")
    return int(bool(problems))


def main(arguments: list[str]) -> int:
    """The exit code."""
    if arguments == ["needs-userspace"]:
        return needs_userspace()
    if arguments[:1] not in (["up"], ["check"]):
        raise Problem(f"found {arguments}, expected a command.\n{__doc__}")
    settings: Settings = configuration.load(f"{DIRECTORY}/settings.json", dict, "overlay")
    if arguments[0] == "check":
        return check(settings, arguments[1:])
    fcntl.flock(os.open(DIRECTORY, os.O_RDONLY), fcntl.LOCK_EX)  # both units may call it at once
    return up(settings)
