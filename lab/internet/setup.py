"""Configures and starts the daemons. One program, because as Ansible tasks this would slow down every `make lab`."""

import hashlib
import json
import pathlib
import subprocess
from typing import Any

from . import pki, records, settings, zones

KNOT = f"""\
server:
  rundir: /run/knot
  user: knot:knot
  listen: [127.0.0.1@5300, {{root_server}}@53]
  udp-workers: 1
  tcp-workers: 1
  background-workers: 1
policy:
  - id: one-key
    single-type-signing: on
template:
  - id: default
    storage: {settings.STATE}
    zonefile-sync: -1
    journal-content: none
    dnssec-policy: one-key
zone:
  - domain: .
    file: root.zone
    dnssec-signing: on
  - domain: {settings.BOGUS_ZONE}
    dnssec-signing: on
  - domain: {settings.INSECURE_ZONE}
include: {settings.STATE}/failing.conf
"""
UNBOUND = """\
server:
  interface: 127.0.0.1
  interface: {address}
  ip-freebind: yes
  access-control: 0.0.0.0/0 allow
  do-not-query-localhost: no
  local-zone: test. nodefault
  unblock-lan-zones: yes
  aggressive-nsec: no
  trust-anchor: "{trust_anchor}"
  # Bogus answers are passed on without the AD flag, so that tests see whether the nodes validate.
  val-permissive-mode: yes
remote-control:
  control-enable: yes
  control-interface: /run/unbound.ctl
forward-zone:
  name: .
  forward-addr: 127.0.0.1@5300
"""
PEBBLE = {
    "listenAddress": f"127.0.0.1:{settings.PEBBLE_PORT}",
    "certificate": str(settings.SERVER_CERTIFICATE),
    "privateKey": str(settings.SERVER_KEY),
    "httpPort": 80,
    "tlsPort": 443,
    "certificateValidityPeriod": 45 * 86400,
}
UNIT = """\
[Service]
WorkingDirectory=/opt/lab
ExecStart={command}
Restart=always

[Install]
WantedBy=multi-user.target
"""
COMMANDS = {
    # No random delays or refusals, and every order is validated again.
    "lab-pebble": "env PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=0 PEBBLE_AUTHZREUSE=0 "
    f"pebble -config {settings.STATE}/pebble.json",
    "lab-web": "python3 -m internet.web",
    "lab-mx": "python3 -m internet.mx",
}
UNITS = ("knot", "unbound", *COMMANDS)
# A checksum of this package, written when the daemons run with it.
INSTALLED = settings.STATE / "installed"


def _run(*command: str) -> str:
    return subprocess.check_output(command, text=True)


def _trust_anchor() -> str:
    lines = _run("runuser", "-u", "knot", "--", "keymgr", ".", "ds").splitlines()
    (sha256,) = (line for line in lines if line.split()[-2] == "2")
    return sha256.replace(" DS ", " IN DS ")


def _start(address: str, root_server: str) -> None:
    pathlib.Path("/etc/knot/knot.conf").write_text(KNOT.format(root_server=root_server))
    (settings.STATE / "pebble.json").write_text(json.dumps({"pebble": PEBBLE}))
    (settings.STATE / "domains").write_text("\n".join([*settings.DOMAINS, ""]))
    for unit, command in COMMANDS.items():
        pathlib.Path(f"/etc/systemd/system/{unit}.service").write_text(UNIT.format(command=command))
    _run("systemctl", "mask", "--now", "--no-reload", "dnsmasq")
    _run("systemctl", "add-wants", "multi-user.target", *UNITS)  # "enable" is slow for units with an init script
    _run("systemctl", "restart", "knot", *COMMANDS)
    _run("knotc", "--blocking", "zone-reload", ".")  # the key exists once the zone is signed
    pathlib.Path("/etc/unbound/unbound.conf").write_text(UNBOUND.format(address=address, trust_anchor=_trust_anchor()))
    _run("systemctl", "restart", "unbound")


def setup(
    addresses: list[str],
    root_server: str,
    hosts: list[tuple[str, str]],
    exchangers: dict[str, str],
    site: list[dict[str, str]],
) -> dict[str, Any]:
    """Bring everything to the state of the inventory, which also undoes what tests have left behind."""
    sources = sorted(pathlib.Path(__file__).parent.glob("*.py"))
    checksum = hashlib.sha256(b"".join(path.read_bytes() for path in sources)).hexdigest()
    states = _run("systemctl", "show", "--value", "--property=ActiveState", *UNITS).split()
    restart = set(states) != {"active"} or not INSTALLED.exists() or INSTALLED.read_text() != checksum
    if restart:
        settings.STATE.mkdir(exist_ok=True)
        pki.create()
    mx_records = [(domain, "MX", f"10 {host}") for domain, host in exchangers.items()]
    host_records = records.of_hosts([*hosts, ("ns.test", root_server)])
    wanted = {
        "lab": zones.record_sets([*records.of_foreign_domains(addresses), *host_records, *mx_records]),
        "site": zones.site_layer(site),
        "tests": {},
        "failing": [],
    }
    previous = zones.load()
    # Mirrors change their addresses all the time, which does not count as a change of the lab.
    mirrors = previous.pop("mirrors", {}) | zones.record_sets(records.of_apt_mirrors())
    zones.write(wanted | {"mirrors": mirrors})
    settings.STRICT_SWITCH.unlink(missing_ok=True)
    if restart:
        _start(addresses[0], root_server)
        INSTALLED.write_text(checksum)
    else:
        zones.reload()
    return {
        "changed": restart or previous != wanted,
        "files": {"root.ds": _trust_anchor() + "\n", "roots.crt": settings.ROOT_CERTIFICATE.read_text()},
    }
