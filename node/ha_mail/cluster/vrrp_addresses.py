"""What keepalived holds on this node.

vrrp-addresses status    print it as JSON; exit code 1 if something is not as it should be: an instance neither MASTER
                         nor BACKUP, or an address that is on an interface without being MASTER, or the reverse. FAULT is
                         right for as long as this node's copy of the mailboxes is being filled. `failed_checks`, where
                         present, has the reasons of the node's failed checks
vrrp-addresses release   take every address away that a keepalived which is gone has left behind
"""

import ipaddress
import json
import re

from ha_mail import commands, files, keepalived
from ha_mail.cluster import vrrp_results

# What role replicator says of a copy that never held the mailboxes.
NEW = "-254"


def last_transition(name: str) -> list[str]:
    """Return [state, priority, time] of the instance `name` as vrrp-notify wrote it; UNKNOWN before the first one."""
    try:
        with open("/run/ha-mail/vrrp/" + name, encoding="ascii") as handle:
            return handle.read().split()
    except FileNotFoundError:
        return ["UNKNOWN", "0", "0"]


def addresses() -> list[tuple[str, str, int, bool]]:
    """Return all addresses of this node as [(interface, address, prefix length, whether keepalived put it there)]."""
    return [
        (interface["ifname"], entry["local"], entry["prefixlen"], str(entry.get("protocol")) in ("keepalived", "18"))
        for interface in json.loads(commands.output("ip", "-json", "address"))
        for entry in interface.get("addr_info", [])
        if "local" in entry
    ]


def failed_checks(configuration: str) -> dict[str, str]:
    """The reason of each failed check that keepalived tracks, and `checker` if the service is not renewing them."""
    names = re.findall(rf'^ +file "{re.escape(vrrp_results.DIRECTORY)}/(\w+)"$', configuration, re.M)
    failed = {name: reason for name in names if (reason := vrrp_results.read(name).reason)}
    if names and not vrrp_results.is_current():
        failed["checker"] = "ha-mail-vrrp-checker.service is stopped or frozen"
    return failed


def status() -> int:
    """See above."""
    present = {address for _interface, address, _length, _ours in addresses()}
    configuration = keepalived.configuration()
    failed = failed_checks(configuration)
    result = []
    for name, (first, *_others) in sorted(keepalived.instances(configuration).items()):
        address = str(ipaddress.ip_address(first))
        state, priority, since = last_transition(name)
        usual = (
            ("MASTER", "BACKUP", "FAULT")
            if files.read_word(f"/run/ha-mail/copies/{name}") == NEW
            else ("MASTER", "BACKUP")
        )
        good = state in usual and (address in present) == (state == "MASTER")
        result.append(
            {
                "name": name,
                "address": address,
                "state": state,
                "priority": int(priority),
                "since": float(since),
                "address_present": address in present,
                "good": good,
            }
            | ({"failed_checks": failed} if failed else {})
        )
    print(json.dumps(result))
    return 0 if all(entry["good"] for entry in result) else 1


def release() -> int:
    """See above."""
    # One that is gone already keeps no other.
    codes = [
        commands.run("ip", "address", "del", f"{address}/{length}", "dev", interface).returncode
        for interface, address, length, ours in addresses()
        if ours
    ]
    return int(any(codes))
