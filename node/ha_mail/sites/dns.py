"""Points the clients' name at this site: by RFC 2136, or by a command of the site."""

from __future__ import annotations

import hashlib
import json
import os
import subprocess

from ha_mail import Problem, log
from ha_mail.sites.settings import Settings
from ha_mail.sites.store import DNS, Store

TIMEOUT_SECONDS = 60


def update_script(settings: Settings) -> str:
    """For nsupdate: one update, so that the name is never without an address."""
    dns = {key: value for key, value in settings.dns.items() if value is not None}
    name = settings.service_name.rstrip(".") + "."
    lines = [
        f"server {dns['server']} {dns.get('port', 53)}",
        f"key {dns.get('key_algorithm', 'hmac-sha256')}:{dns['key_name']} {dns['key_secret']}",
        *([f"zone {dns['zone']}"] if dns.get("zone") else []),
        # A server ignores addresses for an alias, and reports success (RFC 2136, 3.4.2.2).
        f"prereq nxrrset {name} CNAME",
        *(f"update delete {name} {kind}" for kind in ("A", "AAAA")),
        *(
            f"update add {name} {dns.get('ttl', 60)} {'AAAA' if ':' in address else 'A'} {address}"
            for address in settings.own.client_addresses
        ),
    ]
    return "\n".join([*lines, "send", ""])


def _move(settings: Settings) -> None:
    command = settings.dns.get("command")
    environment = {
        "SITE": settings.own.name,
        "NAME": settings.service_name,
        "ADDRESSES": " ".join(settings.own.client_addresses),
    }
    what = "mail_site_dns.command" if command else "nsupdate"
    # timeout(1) also kills a command's children, which might otherwise move the name after the next switch.
    limit = ["timeout", "--signal=KILL", str(TIMEOUT_SECONDS)]
    try:
        # Both on standard input, because either may contain a secret.
        done = subprocess.run(
            limit + (["sh", "-es"] if command else ["nsupdate", "-v", "-t", "10"]),
            input=f"{{ {command}\n}} </dev/null\n" if command else update_script(settings),
            env=os.environ | environment,
            capture_output=True,
            text=True,
            errors="replace",
            timeout=TIMEOUT_SECONDS + 5,
            check=False,
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        raise Problem(f"{what}: {error}") from None
    if done.returncode:
        message = " ".join((done.stderr or done.stdout).split())[-300:]
        if "YXRRSET" in message:
            message += f". {settings.service_name} is a CNAME, expected address records; remove the CNAME"
        secret = settings.dns.get("key_secret")
        raise Problem(f"{what}: exit code {done.returncode}, {message.replace(secret, '***') if secret else message}")


class Name:
    """For the database leader of the active site."""

    def __init__(self, settings: Settings, local: Store) -> None:
        self._settings, self._local = settings, local
        self.moved_in_epoch, self.error = 0, ""

    def step(self, epoch: int) -> None:
        """Move the name unless that was done in this epoch, with these settings."""
        if self.moved_in_epoch == epoch:
            return
        settings, seen = self._settings, self._local.read()
        # Hashed, because the settings have a secret.
        digest = hashlib.sha256(json.dumps(settings.dns, sort_keys=True).encode()).hexdigest()[:8]
        wanted = json.dumps([epoch, settings.own.client_addresses, settings.service_name, digest])
        if seen[DNS].value != wanted:
            try:
                _move(self._settings)
            except Problem as problem:
                self.error = str(problem)
                raise
            log.notice(f"{self._settings.service_name} points to {self._settings.own.name}")
            self._local.change(seen, [], {DNS: wanted})
        self.moved_in_epoch, self.error = epoch, ""
