"""Compare the site's DNS records with what DNS says. Exits with 3 if one differs or could not be checked."""

import argparse
import collections
import time
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._dns import check, records, resolver
from ha_mail import configuration, files, metrics

# Not 1, with which Python ends after an exception.
EXIT_FINDINGS = 3


def metrics_text(report: check.Report) -> str:
    """Counts by kind and not by name, so that the number of series does not grow with the domains."""
    gauges = metrics.Gauges("ha_mail_dns")
    counts = collections.Counter(finding.kind for finding in report.differences)
    gauges.add("differences", "Record sets that differ.", ["kind"], {(kind,): counts[kind] for kind in records.KINDS})
    gauges.add("failed_lookups", "Record sets that could not be checked.", [], {(): len(report.failures)})
    gauges.add("check_timestamp_seconds", "When the last check ended.", [], {(): time.time()})
    return gauges.text()


def _build(**settings: Any) -> tuple[records.Site, resolver.Resolver]:
    return records.Site(**settings["site"]), resolver.Resolver(**settings["resolver"])


def main() -> int:
    """Returns the exit code."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--config", default="/etc/ha-mail/dns-check.json")
    parser.add_argument("--metrics", help="write metrics for the node exporter to this file")
    arguments = parser.parse_args()
    site, dns = configuration.load(arguments.config, _build, "dns_check")
    report = check.check(site, records.of_site(site), dns)
    print(report.text)
    if arguments.metrics:
        files.replace(arguments.metrics, metrics_text(report))
    return 0 if report.healthy else EXIT_FINDINGS
