"""Real faults for lab nodes, as shell scripts. Each lasts until it is repaired."""

import dataclasses
import pathlib
import shlex

import yaml

from tests.torture.lab import ROOT

from .cluster import STATE

MAINTENANCE = "/usr/local/lib/ha-mail/maintenance"
PACKAGE_CACHE = "/var/cache/apt"


@dataclasses.dataclass(frozen=True)
class Fault:
    """``present`` succeeds while the cause exists. ``undo`` must also work before ``inject``, and after a repair."""

    nodes: list[str]
    text: str
    inject: str = ":"
    present: str = "false"
    undo: str = ":"
    power_off: bool = False

    def __str__(self) -> str:
        return f"{', '.join(self.nodes)}: {self.text}"


def powered_off(nodes: list[str]) -> Fault:
    """The nodes end without a closing packet."""
    return Fault(nodes, "powered off", power_off=True)


def stopped(nodes: list[str], unit: str) -> Fault:
    """Neither systemd nor a remedy starts a unit that was stopped."""
    return Fault(
        nodes,
        f"{unit} was stopped",
        inject=f"systemctl stop {unit}",
        present=f"! systemctl -q is-active {unit}",
        undo=f"systemctl reset-failed {unit} || true; systemctl start {unit}",
    )


def masked(nodes: list[str], unit: str) -> Fault:
    """A stopped unit that refuses to start."""
    stop = stopped(nodes, unit)
    inject, undo = f"{stop.inject}; systemctl mask {unit}", f"systemctl unmask {unit}; {stop.undo}"
    return Fault(nodes, f"{stop.text} and masked", inject, stop.present, undo)


def hung(nodes: list[str], unit: str) -> Fault:
    """A remedy repairs this twice an hour, unless the daemon hangs on several nodes."""
    return Fault(
        nodes,
        f"all processes of {unit} were suspended",
        inject=f"systemctl kill --signal=STOP {unit}",
        present=f"grep -qs '^State:.T' /proc/$(systemctl show --value -p MainPID {unit})/status",
        undo=f"systemctl kill --signal=CONT {unit} || systemctl start {unit}",
    )


def remedies_reset(nodes: list[str]) -> Fault:
    """Precedes repeated hangs, so that they start with the full limit, and leave neither a count nor a drain."""
    reset = "rm -f /var/lib/ha-mail-health/remedies.json; systemctl restart ha-mail-health"
    return Fault(nodes, "the limit of remedies was reset", reset, "true", f"{MAINTENANCE} exit; {reset}")


def drained(nodes: list[str]) -> Fault:
    """Maintenance without the gate of the playbook."""
    return Fault(
        nodes,
        "left in maintenance",
        inject=f"{MAINTENANCE} enter drain",
        present=f"""! {MAINTENANCE} status | grep -q '"ready"'""",
        undo=f"{MAINTENANCE} exit",
    )


def host_firewall_drops(nodes: list[str], match: str) -> Fault:
    """A manual rule at the top of the host firewall's table."""
    return Fault(
        nodes,
        f"a manual rule in the host firewall dropped `{match}`",
        inject=f"nft insert rule inet ha_mail_host input {match} drop comment temporary",
        present="nft list chain inet ha_mail_host input | grep -q temporary",
        undo="systemctl reload-or-restart ha-mail-host-firewall",
    )


def other_table_drops(nodes: list[str], match: str) -> Fault:
    """A rule that survives a reload of the host firewall."""
    table = f"table inet hardening {{\nchain input {{ type filter hook input priority -10; {match} drop; }}\n}}"
    return Fault(
        nodes,
        f"the nftables table `hardening` dropped `{match}`",
        inject=f"echo '{table}' | nft -f -",
        present="nft list table inet hardening | grep -q drop",
        undo="nft add table inet hardening; nft delete table inet hardening",
    )


def misconfigured(nodes: list[str], unit: str, path: str, right: str, wrong: str, *, apply: str = "reload") -> Fault:
    """Replace text in a configuration file, then run ``systemctl APPLY UNIT``."""
    original = f"{STATE}/{pathlib.PurePath(path).name}"
    return Fault(
        nodes,
        f"{path} had `{wrong}` instead of `{right}`",
        inject=f"""mkdir -p {STATE}; cp -p {path} {original}
            sed -i {shlex.quote(f"s|{right}|{wrong}|g")} {path}
            systemctl {apply} {unit}""",
        present=f"grep -v '^ *#' {path} | grep -qF {shlex.quote(wrong)}",
        undo=f"""[ ! -e {original} ] || mv {original} {path}
            systemctl reset-failed {unit} || true; systemctl reload-or-restart {unit}""",
    )


def delivery_blocked(nodes: list[str]) -> Fault:
    """The fault of the drill delivery-outage: accepted mail stays in the queues."""
    drill = yaml.safe_load((ROOT / "roles/drill/vars/faults/delivery-outage.yml").read_bytes())
    return Fault(
        nodes,
        "Dovecot's LMTP socket and the directory /run/ha-mail-lmtp had mode 0, so Postfix deferred all local mail",
        inject=f"here={STATE}; mkdir -p $here\n{drill['__drill_break']}",
        present='[ "$(stat -c %a "$(postconf -hx virtual_transport | cut -d: -f3)")" = 0 ]',
        undo=f"here={STATE}; [ -e $here/mode ] || exit 0\n{drill['__drill_mend']}",
    )


def package_cache_full(nodes: list[str]) -> Fault:
    """Nodes share the control host's disk, so this fills a small image that covers the package cache."""
    image, package = f"{STATE}/packages.img", f"{PACKAGE_CACHE}/archives/filler_1_all.deb"
    is_image = f"grep -qs '{image}$' /sys/dev/block/$(mountpoint -d {PACKAGE_CACHE} 2>/dev/null)/loop/backing_file"
    return Fault(
        nodes,
        f"downloaded packages filled {PACKAGE_CACHE}",
        inject=f"""mkdir -p {STATE}; truncate --size=32M {image}; mkfs.ext4 -qF -m 0 {image}
            mount -o loop {image} {PACKAGE_CACHE}
            {is_image} || {{ echo '{PACKAGE_CACHE} is not mounted from {image}; it was not filled'; exit 1; }}
            mkdir -p {PACKAGE_CACHE}/archives/partial
            dd if=/dev/zero of={package} bs=4k count=8192 || true""",
        present=f"{is_image} && df --output=pcent {PACKAGE_CACHE} | grep -qE '(99|100)%'",
        undo=f"if {is_image}; then umount --lazy {PACKAGE_CACHE}; fi; rm -f {image}",
    )
