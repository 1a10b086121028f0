"""Orders and renews the public certificates of this node.

acme renew [NAME...]   order what is due; NAME is "service" or a domain
acme adopt             for role acme: serve one of the other mail servers' chains (a JSON list on standard input)
acme remove            for role acme: delete the web certificates

Exit code 3 means that an order is outstanding, and 1 that something failed on this node. The timer retries both.
"""

import argparse
import dataclasses
import fcntl
import json
import os
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

from ha_mail import Problem
from ha_mail.internet.acme import install, metrics, schedule, settings, uacme
from ha_mail.internet.acme.renewal import Renewal

OUTSTANDING = 3
PARALLEL_ORDERS = 6


def renew(config: settings.Settings, options: argparse.Namespace) -> list[Renewal]:
    """Update all certificates; --retry and --force apply to the named ones."""
    renewals = [Renewal(config, certificate) for certificate in config.certificates()]
    known = [renewal.certificate.name for renewal in renewals]
    if unknown := [name for name in options.names if name not in known]:
        raise Problem(f"found {', '.join(unknown)}, expected one of this node's certificates: {', '.join(known)}.")
    uacme.prepare(config)
    orders = threading.Semaphore(max(1, schedule.ORDERS_PER_RUN // config.load_balancer_count))

    def run(renewal: Renewal) -> None:
        named = renewal.certificate.name in (options.names or known)
        renewal.run(orders, retry=named and options.retry, force=named and options.force)

    # The longest wait first, so that every certificate gets its turn.
    renewals.sort(key=lambda renewal: (renewal.certificate.name != settings.SERVICE, renewal.schedule.next_attempt))
    # In parallel, because uacme sleeps for most of an order.
    with ThreadPoolExecutor(PARALLEL_ORDERS) as pool:
        list(pool.map(run, renewals))
    return renewals


def execute(config: settings.Settings, options: argparse.Namespace) -> int:
    """Run a command, and return the exit code. Role acme reads the first word of each line."""
    renewals = []
    if options.command == "renew":
        renewals = renew(config, options)
    elif options.command == "adopt":
        renewals = [Renewal(config, config.service_certificate())]
        renewals[0].adopt(json.load(sys.stdin))
    else:
        config = dataclasses.replace(config, web_domains=[])
    for domain in install.remove_former_domains(config):
        print(f"removed {domain}")
    reload_errors = install.reload_daemons(config)
    for renewal in renewals:
        if renewal.changed:
            print(f"installed {renewal.certificate.name}")
        if renewal.error:
            print(f"outstanding {renewal.certificate.name}: {renewal.error}")
    if options.command == "renew":
        metrics.write(config.metrics, renewals, set(reload_errors))
    if reload_errors:
        raise Problem(f"{' '.join(reload_errors.values())} Expected a reload; repair the daemon, and run this again.")
    return OUTSTANDING if any(renewal.error for renewal in renewals) else 0


def main() -> int:
    """Run a command, after any other has finished."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("command", choices=["renew", "adopt", "remove"])
    parser.add_argument("names", nargs="*", metavar="NAME")
    parser.add_argument("--config", default=settings.PATH)
    parser.add_argument("--retry", action="store_true", help="do not wait for the next attempt")
    parser.add_argument("--force", action="store_true", help="order even if not due; counts against the CA's limits")
    options = parser.parse_intermixed_args()
    config = settings.read(options.config)
    os.umask(0o077)
    os.makedirs(config.state, exist_ok=True)
    with open(f"{config.state}/lock", "wb") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        return execute(config, options)
