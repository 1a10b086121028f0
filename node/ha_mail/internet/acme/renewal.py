"""Brings one certificate up to date."""

import dataclasses
import hashlib
import json
import socket
import threading
import time
from pathlib import Path

from cryptography import x509

from ha_mail import Problem
from ha_mail.internet.acme import install, pem, uacme
from ha_mail.internet.acme.schedule import Schedule
from ha_mail.internet.acme.settings import Certificate, Settings


def resolves(name: str) -> bool:
    """Whether the name has an address."""
    try:
        return bool(socket.getaddrinfo(name, None))
    except (OSError, UnicodeError):
        return False


class Renewal:
    """One run for one certificate. Afterwards, ``changed`` and ``error`` hold the result."""

    def __init__(self, settings: Settings, certificate: Certificate) -> None:
        self.settings, self.certificate = settings, certificate
        self.changed, self.error = False, ""
        self._chain = uacme.chain_path(certificate)
        self._schedule_path = certificate.workspace / "schedule.json"
        certificate.workspace.mkdir(parents=True, exist_ok=True)
        try:
            self.schedule = Schedule(**json.loads(self._schedule_path.read_bytes()))
        except (FileNotFoundError, ValueError, TypeError):
            self.schedule = Schedule()

    def run(self, orders: threading.Semaphore, *, retry: bool = False, force: bool = False) -> None:
        """Order the certificate if it is due, and install the last good one.

        :param orders: how many more orders this run may place
        :param retry: ignore the backoff
        :param force: ignore the backoff and the weekly quota, and order although the certificate is not due
        """
        try:
            self._follow_configuration()
            usable = not self._install(self._chain)
            # A chain that was refused earlier is good now, for example because the clock was behind.
            if self.changed and self.schedule.failures:
                self.schedule.succeed(time.time())
                self._save()
            lost = not usable and not self.schedule.failures
            if retry or force or lost or self.schedule.is_due(time.time()):
                self._order(orders, usable=usable, force=force)
            if self.schedule.error:
                when = time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime(self.schedule.next_attempt))
                self.error = f"{self.schedule.error} Next attempt after {when}."
        except (Problem, OSError) as error:
            self.error = str(error)

    def adopt(self, chains: list[str]) -> None:
        """Serve another mail server's certificate until this one has its own. They all have the same key."""
        offered = self.certificate.workspace / "offered.pem"
        for chain in chains:
            if self.is_public():
                break
            offered.write_text(chain, encoding="utf-8")
            if self.public_leaf(offered):
                self._install(offered)
            offered.unlink()

    def public_leaf(self, path: Path) -> x509.Certificate | None:
        """The certificate in a file, unless it is one of the internal CA."""
        found, authority = pem.leaf(path), pem.leaf(Path(self.settings.tls, "ca.crt"))
        return None if found and authority and found.issuer == authority.subject else found

    def is_public(self) -> bool:
        """Whether the installed certificate is trusted, with the current names and key."""
        path = self.certificate.installed
        return bool(self.public_leaf(path)) and not pem.defect(path, self.certificate)

    def _save(self) -> None:
        install.write(self._schedule_path, json.dumps(dataclasses.asdict(self.schedule)).encode())

    def _follow_configuration(self) -> None:
        """Start afresh for another CA, key or set of names. The installed certificate stays until it is replaced."""
        key = self.certificate.key
        if key.parent == self.certificate.workspace and not key.exists():
            install.write(key, pem.new_key())
        wanted = [self.settings.directory, sorted(self.certificate.names), key.read_bytes().hex()]
        request = hashlib.sha256(json.dumps(wanted).encode()).hexdigest()
        if request != self.schedule.request:
            self._chain.unlink(missing_ok=True)
            self.schedule = Schedule(request)
            self._save()

    def _install(self, chain: Path) -> str:
        """Install a chain, or return why not."""
        defect = pem.defect(chain, self.certificate)
        if not defect:
            self.changed |= install.activate(self.settings, self.certificate, chain.read_bytes())
        return defect

    def _names(self) -> list[str]:
        names, optional = self.certificate.names, self.certificate.optional_names
        if self.settings.check_dns and (missing := [name for name in names if not resolves(name)]):
            raise Problem(
                f"DNS has no address for {', '.join(missing)}, expected that of the service. Publish the records of "
                "mail.ha.show_dns; the order then follows automatically."
            )
        # Every second attempt omits the optional names, so that a wrong record or a lost site cannot stop a renewal.
        left_out = self.schedule.failures % 2 and self.schedule.has_quota(time.time(), self.certificate.node_count)
        if left_out:
            return names
        return [*names, *(name for name in optional if not self.settings.check_dns or resolves(name))]

    def _place_order(self, names: list[str], *, force: bool) -> bool:
        """Whether a certificate was issued. The other site's name fails while that site is not built, or down."""
        try:
            return uacme.order(self.settings, self.certificate, names, force=force)
        except uacme.Unvalidated as failure:
            # Without its own name, the node would use a quota that it shares with its neighbours.
            if not set(failure.names) <= set(self.settings.optional_names) or self.settings.node_name not in names:
                raise
            remaining = [name for name in names if name not in failure.names]
        return uacme.order(self.settings, self.certificate, remaining, force=force)

    def _order(self, orders: threading.Semaphore, *, usable: bool, force: bool) -> None:
        names, now, node_count = self._names(), time.time(), self.certificate.node_count
        if not force and not self.schedule.has_quota(now, node_count if names == self.certificate.names else 1):
            if usable:
                return
            raise Problem(f"this node has used its share of the CA's weekly limit, and waits. {self.schedule.error}")
        if not orders.acquire(blocking=False):
            if usable:
                return
            raise Problem("a later run orders it, to keep to the CA's limit of new orders.")
        # uacme does not compare keys, and would keep such a chain until it is due.
        if pem.mismatch(self._chain, self.certificate):
            self._chain.unlink(missing_ok=True)
        before = dataclasses.replace(self.schedule)
        self.schedule.begin(now, node_count)
        self._save()
        try:
            if self._place_order(names, force=force):
                self.schedule.count_issued(now)
            if defect := self._install(self._chain):
                self.schedule.error = f"the CA's certificate was not installed: {defect}. Check mail_acme_directory."
            else:
                self.schedule.succeed(now)
        except uacme.Unreachable:
            self.schedule = before
            raise
        except Problem as problem:
            self.schedule.error = str(problem)
        finally:
            self._save()
