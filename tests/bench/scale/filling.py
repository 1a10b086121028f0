"""Creates and removes the large site."""

import collections
import contextlib
import json
import time

from ansible_collections.mail.ha.plugins.module_utils._directory.passwords import make_hash
from tests.bench.mailboxes import CLONE, CREATE_FOLDERS, IMPORT
from tests.bench.settling import WAIT_SECONDS, wait_until_redundant, wait_until_settled
from tests.torture import cleanup
from tests.torture.lab import LabError, in_parallel, wait_until

from .site import LARGE, MANY_FOLDERS, MESSAGES_PER_ACCOUNT, ORDINARY, SOURCE_HOSTS

REPLICATOR_UNIT, BACKUP_TIMER = "ha-mail-replicator", "ha-mail-backup.timer"


@contextlib.contextmanager
def replicators_stopped(site):
    """No seat moves meanwhile, and mailboxes that were opened before stay usable."""
    try:
        in_parallel(lambda node: node.run("systemctl", "stop", REPLICATOR_UNIT), site.lab.mailservers)
        yield
    finally:
        in_parallel(lambda node: node.run("systemctl", "start", REPLICATOR_UNIT), site.lab.mailservers)


def _backup_hosts(site):
    return [node for node in site.lab.nodes.values() if (node.layer / f"etc/systemd/system/{BACKUP_TIMER}").exists()]


def create_accounts(site):
    seats = ", ".join(f"'{seat}'" for seat in site.seats)
    site.sql(
        f"""INSERT INTO mail.domains (name) VALUES ('{site.domain}');
        INSERT INTO mail.accounts (address, password, seat)
        SELECT 'u' || n || '@{site.domain}', '{make_hash(site.password)}', (ARRAY[{seats}])[n % {len(site.seats)} + 1]
        FROM generate_series(0, {site.accounts - 1}) n;
        INSERT INTO mail.aliases (address) VALUES ('all@{site.domain}');
        INSERT INTO mail.alias_destinations
        SELECT 'all@{site.domain}', address FROM mail.accounts WHERE domain = '{site.domain}'"""
    )
    wait_until(
        lambda: not any(node.failure_of("doveadm", "user", site.address(0)) for node in site.lab.mailservers),
        120,
        "all mail servers know the accounts",
    )


def import_messages(site, number, count):
    site.holders(number)[0].run("sh", "-ec", IMPORT, site.address(number), str(count), timeout=WAIT_SECONDS)


def clone(site, templates):
    """Each seat's ordinary mailboxes are copies of its first one, on both holders."""
    work = collections.defaultdict(list)
    for template in templates:
        names = [site.mailboxes[site.address(number)] for number in range(template, site.accounts, len(site.seats))]
        holders = site.holders(template)
        for node, peer in (holders, holders[::-1]):
            work[node].append((peer.name, names))
    command = ("runuser", "-u", "vmail", "--", "python3", "-B", "-c", CLONE)
    in_parallel(lambda node: node.run(*command, stdin=json.dumps(work[node]), timeout=WAIT_SECONDS), work)


def fill(site):
    """The large mailbox and the folders are made on their primaries, so that their first copy can be timed."""
    if site.sql(f"SELECT name FROM mail.domains WHERE name = '{site.domain}'"):
        raise LabError(f"found the domain {site.domain}, expected a lab without it")
    wait_until_settled(site.lab)
    for node in _backup_hosts(site):
        node.run("systemctl", "stop", BACKUP_TIMER)  # the first backup would fall into some other step
    create_accounts(site)
    templates = range(ORDINARY, ORDINARY + len(site.seats))
    for number in (LARGE, MANY_FOLDERS, *templates):
        import_messages(site, number, MESSAGES_PER_ACCOUNT)
    wait_until_redundant(site.lab)
    with replicators_stopped(site):
        clone(site, templates)
        import_messages(site, LARGE, site.large_messages - MESSAGES_PER_ACCOUNT)
        primary = site.holders(MANY_FOLDERS)[0]
        primary.run("sh", "-ec", CREATE_FOLDERS, site.address(MANY_FOLDERS), str(site.folders), timeout=WAIT_SECONDS)
        primary.run("sync", "-f", "/srv/mail", timeout=WAIT_SECONDS)
        began = time.monotonic()
    wait_until_settled(site.lab)
    copy_seconds = round(time.monotonic() - began)
    site.require_equal_copies()
    messages = sum(sum(site.counts(node).values()) for node in site.lab.mailservers) // 2
    return {"messages": messages, "first_copy_seconds": copy_seconds}


def remove(site):
    for node in _backup_hosts(site):
        node.run("rm", "-rf", f"/srv/mail-backup/present/mail/{site.domain}", timeout=WAIT_SECONDS)
    # The general clean-up would time out on so many files.
    with replicators_stopped(site):
        site.sql(f"DELETE FROM mail.aliases WHERE domain = '{site.domain}'")
        site.sql(f"DELETE FROM mail.accounts WHERE domain = '{site.domain}'")
        site.sql(f"DELETE FROM mail.mailboxes WHERE address LIKE '%@{site.domain}'")
        path = f"/srv/mail/{site.domain}"
        in_parallel(lambda node: node.run("rm", "-rf", path, timeout=WAIT_SECONDS), site.lab.mailservers)
    cleanup.remove_accounts(site.lab)
    for line in site.lab.outside.run("ip", "-4", "-oneline", "address", "show", "wan0", "secondary").splitlines():
        if int((address := line.split()[3]).removesuffix("/24").rpartition(".")[2]) in SOURCE_HOSTS:
            site.lab.outside.run("ip", "address", "delete", address, "dev", "wan0")
    for node in _backup_hosts(site):
        node.run("systemctl", "start", BACKUP_TIMER)
    wait_until_settled(site.lab)
    return {}
