"""Tries a configuration in a second Unbound before the node depends on it."""

import pathlib
import re
import socket
import subprocess
import tempfile
import time

import dns.exception
import dns.flags
import dns.message
import dns.query
import dns.rcode
import dns.rdatatype

from ha_mail import Problem, commands

QUERY_SECONDS = 3
TRIAL_SECONDS = 20


def _ask_for_root(address: str, port: int, timeout: float) -> dns.message.Message | None:
    query = dns.message.make_query(".", "SOA", want_dnssec=True)
    try:
        return dns.query.udp_with_fallback(query, address, timeout, port)[0]
    except (OSError, EOFError, dns.exception.DNSException):
        return None


def _check_forwarder(address: str) -> None:
    """One that is down or failing passes, because Unbound uses the others."""
    response = _ask_for_root(address, 53, QUERY_SECONDS)
    if response is None or response.rcode() in {dns.rcode.SERVFAIL, dns.rcode.REFUSED}:
        return
    if not any(records.rdtype == dns.rdatatype.RRSIG for records in response.answer):
        raise Problem(
            f"the name server {address} answers without DNSSEC signatures, expected them for the root zone. Enable "
            "DNSSEC there, replace it in mail_nameservers, or set unbound_recursion: true. Nothing was switched."
        )


def _validates(port: int, process: subprocess.Popen[bytes]) -> bool:
    deadline = time.monotonic() + TRIAL_SECONDS
    while process.poll() is None and time.monotonic() < deadline:
        if (response := _ask_for_root("127.0.0.1", port, 0.3)) is not None:
            return bool(response.flags & dns.flags.AD)
    return False


def run(path: str) -> None:
    """Raise Problem unless Unbound validates the root zone with this configuration."""
    commands.output("/usr/sbin/unbound-checkconf", path)
    text = pathlib.Path(path).read_text(encoding="utf-8")
    forwarders = re.findall(r"forward-addr: (\S+)", text.partition('name: "."')[2])
    for address in forwarders:
        _check_forwarder(address)
    with socket.create_server(("127.0.0.1", 0)) as listener:
        port = listener.getsockname()[1]
    # AppArmor lets Unbound read only this directory, and write to no inherited file.
    with tempfile.NamedTemporaryFile("w", encoding="utf-8", dir="/etc/unbound", prefix="trial-") as file:
        file.write(f"{text}\nserver:\n port: {port}\n use-systemd: no\nremote-control:\n control-enable: no\n")
        file.flush()
        with subprocess.Popen(["/usr/sbin/unbound", "-ddp", "-c", file.name], stderr=subprocess.PIPE) as process:
            try:
                if _validates(port, process):
                    return
            finally:
                process.kill()
            last_line = process.communicate()[1].decode(errors="replace").strip().rpartition("\n")[2]
    raise Problem(
        f"found no validated answer for the root zone from {', '.join(forwarders) or 'the root servers'}, expected "
        "one. Check that port 53 is open for UDP and TCP, the node's clock, and unbound_trust_anchor. Nothing was "
        f"switched. Unbound's last message: {last_line}"
    )
