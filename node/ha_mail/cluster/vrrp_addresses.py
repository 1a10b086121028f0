"""What keepalived holds on this node.

vrrp-addresses status    print it as JSON; exit code 1 if something is not as it should be: an instance neither MASTER
                         nor BACKUP, or an address that is on an interface without being MASTER, or the reverse. FAULT is
                         right for as long as this node's copy of the mailboxes is being filled. `failed_checks`, where
                         present, has the reasons of the node's failed checks, and `hold_down` the seconds until a failback
vrrp-addresses failback  end the hold-down, and wait until this node has the addresses for which it is preferred
vrrp-addresses release   take every address away that a keepalived which is gone has left behind
"""

import contextlib
import ipaddress
import json
import re
import time

from ha_mail import Problem, commands, files, keepalived
from ha_mail.cluster import vrrp_failback, vrrp_results

# What role replicator says of a copy that never held the mailboxes.
NEW = "-254"
# For the next address. A failed check has to pass for keepalived_settle seconds.
FAILBACK_TIMEOUT_SECONDS = 90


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
    held = vrrp_failback.remaining_seconds()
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
            | ({"hold_down": held[name]} if name in held else {})
        )
    print(json.dumps(result))
    return 0 if all(entry["good"] for entry in result) else 1


def failback() -> int:
    """See above."""
    settings = vrrp_failback.read_settings()
    if vrrp_failback.is_in_maintenance():
        raise Problem('this node is in maintenance, expected it in service. Run "maintenance exit" instead.')
    away = [one for one in settings.instances if one.is_preferred] if settings else []
    deadline, has_moved = time.monotonic() + FAILBACK_TIMEOUT_SECONDS, False
    while True:
        # Each time, because a loss that the checker notices only now would begin another hold-down.
        with contextlib.suppress(FileNotFoundError):  # the node is still booting
            open(f"{vrrp_results.DIRECTORY}/{vrrp_failback.REQUEST}", "wb").close()
        for instance in [one for one in away if last_transition(one.name)[0] == "MASTER"]:
            away.remove(instance)
            deadline = time.monotonic() + FAILBACK_TIMEOUT_SECONDS
            if has_moved:
                print(f"{instance.name} has failed back", flush=True)
        is_overdue = time.monotonic() > deadline
        if away and is_overdue:
            unknown = 'another node has a higher priority; see "journalctl -u ha-mail-vrrp-checker -u keepalived"'
            reasons = [f"{one.name}: {vrrp_failback.obstacle(one) or unknown}" for one in away]
            raise Problem(f"no failback within {FAILBACK_TIMEOUT_SECONDS} s. {'. '.join(reasons)}.")
        if not away and not has_moved:
            return 0
        has_moved = True
        time.sleep(vrrp_failback.ARRIVAL_SECONDS)
        if not away and (is_overdue or not vrrp_failback.is_electing()):
            return 0


def release() -> int:
    """See above."""
    # One that is gone already keeps no other.
    codes = [
        commands.run("ip", "address", "del", f"{address}/{length}", "dev", interface).returncode
        for interface, address, length, ours in addresses()
        if ours
    ]
    return int(any(codes))
