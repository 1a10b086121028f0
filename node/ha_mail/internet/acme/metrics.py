"""The result of a run, for the node exporter's textfile collector."""

import os

from ha_mail import files
from ha_mail.internet.acme.renewal import Renewal
from ha_mail.metrics import Gauges


def write(directory: str, renewals: list[Renewal], failed_hooks: set[str]) -> None:
    """Do nothing on a node without monitoring."""
    if not os.path.isdir(directory):
        return
    ok: dict[tuple[str, ...], float] = {}
    expiry: dict[tuple[str, ...], float] = {}
    lifetime: dict[tuple[str, ...], float] = {}
    for renewal in renewals:
        labels = (renewal.certificate.name,)
        ok[labels] = not renewal.error and failed_hooks.isdisjoint(renewal.certificate.hooks)
        if leaf := renewal.public_leaf(renewal.certificate.installed):
            expiry[labels] = leaf.not_valid_after_utc.timestamp()
            lifetime[labels] = expiry[labels] - leaf.not_valid_before_utc.timestamp()
    gauges = Gauges("ha_mail_acme")
    gauges.add("ok", "Whether the last order or renewal check, and the reload, succeeded.", ["certificate"], ok)
    gauges.add("expiry_timestamp_seconds", "When the installed public certificate expires.", ["certificate"], expiry)
    gauges.add("lifetime_seconds", "Validity period of the installed public certificate.", ["certificate"], lifetime)
    files.replace(f"{directory}/acme.prom", gauges.text())
