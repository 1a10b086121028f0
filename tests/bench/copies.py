"""Benchmarks of the replicated store, for a lab (LAB) that is up and otherwise idle.

    lab/enter python tests/bench/copies.py latency
        what waiting for the replica adds to an APPEND, and the replication lag at 20 messages a second
    lab/enter python tests/bench/copies.py restart [MAILBOXES CHANGED]
        how long a node takes to be fully redundant again, and the replicators' memory; 2000 and 20 by default
    lab/enter python tests/bench/copies.py large [MESSAGES]
        one mailbox of 50000 messages by default: its first copy while a client keeps writing, APPEND, and a scrub
    lab/enter python tests/bench/copies.py folders [FOLDERS]
        APPEND in one mailbox, before and after it gets 2000 more folders

Each makes its own accounts, and removes them with their mail.
"""

import collections
import concurrent.futures
import contextlib
import json
import secrets
import statistics
import sys
import time

from mailboxes import CLONE, CREATE_FOLDERS, IMPORT
from nodes import (
    MAILSERVERS,
    REPLICATOR,
    bring_clients,
    load,
    on,
    probers_stopped,
    seats,
    status,
    wait_until,
    wait_until_settled,
)

PARENT_DOMAIN = "copies.test"
DOMAIN, PASSWORD = f"run{int(time.time())}.{PARENT_DOMAIN}", secrets.token_hex(12)
UNIT, CONFIGURATION, SAVED = "ha-mail-replicator", "/etc/ha-mail/replicator.json", "/run/bench-replicator.json"
SITE = "bench-site.json"
ROUNDS, APPENDS = 2, 100
LAG_ACCOUNTS, LAG_MESSAGES, LAG_RATE = 6, 600, 20
RESTARTED, TEMPLATE_MESSAGES = "mail3", 3


def sql(statements):
    """The rows, from the leader."""
    members = json.loads(on("mail1", "patronictl", "list", "--format", "json"))
    leader = next(member["Member"] for member in members if member["Role"] == "Leader")
    rows = on(leader, "runuser", "-u", "postgres", "--", "psql", "-XAtq", "-d", "mail", "-c", statements)
    return [line.split("|") for line in rows.splitlines()]


def address(number):
    return f"u{number}@{DOMAIN}"


def create_accounts(numbers, seat_names):
    """Account n gets the nth seat, counted round."""
    for start in range(0, len(numbers), 500):
        rows = ", ".join(
            f"('{address(number)}', '{{PLAIN}}{PASSWORD}', '{seat_names[number % len(seat_names)]}')"
            for number in numbers[start : start + 500]
        )
        sql(f"INSERT INTO mail.accounts (address, password, seat) VALUES {rows}")
    for node in MAILSERVERS:
        wait_until(
            lambda node=node: on(node, "sh", "-c", f"doveadm user -f home {address(numbers[-1])} || true"),
            f"{node} knows the accounts",
        )


def save(node, numbers):
    """Store a message for each of these accounts, on its primary."""
    on(
        node,
        "sh",
        "-ec",
        r"""for user; do printf 'Subject: bench\n\ntext\n' | doveadm save -u "$user"; done""",
        "sh",
        *map(address, numbers),
    )


@contextlib.contextmanager
def replicators_stopped():
    """No seat moves meanwhile, and mailboxes that were opened before stay usable."""
    try:
        for node in MAILSERVERS:
            on(node, "systemctl", "stop", UNIT)
        yield
    finally:
        for node in MAILSERVERS:
            on(node, "systemctl", "start", UNIT)
    wait_until_settled()


@contextlib.contextmanager
def without_waiting(node):
    """As with an rpo.mailbox above 0."""
    changed = json.dumps({**json.loads(on(node, "cat", CONFIGURATION)), "sync_timeout_seconds": 0})
    on(node, "cp", "-p", CONFIGURATION, SAVED)
    try:
        on(node, "sh", "-ec", f"cat >{CONFIGURATION}; systemctl restart {UNIT}", stdin=changed)
        wait_until_settled()
        yield
    finally:
        on(node, "sh", "-ec", f"cp -p {SAVED} {CONFIGURATION}; rm {SAVED}; systemctl restart {UNIT}")
    wait_until_settled()


@contextlib.contextmanager
def own_domain():
    """At the end, what an interrupted run has left is removed too."""
    wait_until_settled()
    sql(f"INSERT INTO mail.domains (name) VALUES ('{DOMAIN}')")
    try:
        yield
    finally:
        ours = f"LIKE '%.{PARENT_DOMAIN}'"
        with replicators_stopped():
            sql(
                f"DELETE FROM mail.accounts WHERE domain {ours}; DELETE FROM mail.mailboxes WHERE address {ours}; "
                f"DELETE FROM mail.domains WHERE name {ours}"
            )
            for node in MAILSERVERS:
                on(node, "sh", "-c", f"rm -rf /srv/mail/*.{PARENT_DOMAIN}")


def sync_counts():
    """Of all nodes: how many syncs there were, and how many ended within each bound."""
    counts = collections.Counter()
    for node in MAILSERVERS:
        for peer in status(node)["peers"].values():
            counts.update(peer["within"], all=peer["copied"], unprotected=peer["unprotected_writes"])
    return counts


def measure_append(primary):
    modes = {
        "waiting for the replica": contextlib.nullcontext,
        "not waiting": lambda: without_waiting(primary),
        "replicators stopped": replicators_stopped,
    }
    times = collections.defaultdict(list)
    for _round in range(ROUNDS):
        for name, mode in modes.items():
            with mode():
                time.sleep(4)  # the hook takes 3 s to notice a stopped replicator
                times[name] += load("append", APPENDS, site=SITE)["milliseconds"]
    medians = {name: statistics.median(values) for name, values in times.items()}
    for name, values in times.items():
        print(f"APPEND, {name}: median {medians[name]:.1f} ms, p90 {statistics.quantiles(values, n=10)[-1]:.1f} ms")
    waiting = medians.pop("waiting for the replica")
    for name, median in medians.items():
        print(f"added to the median, against {name}: {waiting - median:.1f} ms", flush=True)


@probers_stopped()
def measure_lag():
    before = sync_counts()
    rates = load("deliver", 10, LAG_MESSAGES, LAG_RATE, site=SITE)
    wait_until_settled()
    counts = sync_counts()
    counts.subtract(before)
    total, unprotected = counts.pop("all"), counts.pop("unprotected")
    shares = sorted((float(bound) * 1000, count / total) for bound, count in counts.items())
    p99 = next((f"at most {bound:.0f}" for bound, share in shares if share >= 0.99), f"above {shares[-1][0]:.0f}")
    print(
        f"lag at {rates['delivered_per_second']} messages a second: p99 {p99} ms; of {total} syncs "
        + ", ".join(f"{share:.1%} within {bound:.0f} ms" for bound, share in shares)
        + f"; {unprotected} writes acknowledged without the replica",
        flush=True,
    )


@contextlib.contextmanager
def accounts_with_clients(count):
    """Yields the holders of the first account."""
    bring_clients()
    seat_names, numbers = sorted(seats()), range(count)
    site = json.loads(on("outside", "cat", "/root/e2e/site.json"))
    site["passwords"] = dict.fromkeys(map(address, numbers), PASSWORD)
    with own_domain():
        create_accounts(numbers, seat_names)
        save("mail1", numbers)
        on("outside", "sh", "-c", f"cat >/root/e2e/{SITE}", stdin=json.dumps(site))
        try:
            yield seats()[seat_names[0]]
        finally:
            on("outside", "rm", f"/root/e2e/{SITE}")


def latency():
    with accounts_with_clients(LAG_ACCOUNTS) as (primary, _replica):
        measure_append(primary)
        measure_lag()


def count_files(node):
    return len(on(node, "find", f"/srv/mail/{DOMAIN}", "-path", "*/dbox-Mails/u.*").splitlines())


def print_memory():
    for node in MAILSERVERS:
        peak = on(node, "sh", "-c", f"grep VmHWM /proc/$(systemctl show -P MainPID {UNIT})/status").split()[1]
        print(f"peak RSS of the replicator on {node}: {int(peak) / 1024:.0f} MB", flush=True)


def large(messages=50000):
    def describe(times):
        return f"{len(times)} APPENDs, median {statistics.median(times):.0f} ms, worst {max(times):.0f} ms"

    with accounts_with_clients(1) as (primary, replica):
        with replicators_stopped():
            on(primary, "sh", "-ec", IMPORT, address(0), str(messages))
            if count_files(primary) < messages:
                sys.exit(f"found {count_files(primary)} messages after the import, expected {messages}")
            for node in MAILSERVERS:
                on(node, "systemctl", "start", UNIT)
            started, times = time.monotonic(), []
            while count_files(replica) < messages:
                if time.monotonic() - started > 60 + messages / 50:
                    sys.exit(f"found {count_files(replica)} messages on {replica}, expected {messages}: no convergence")
                times += load("append", 40, site=SITE)["milliseconds"]
            print(f"first copy of {messages} messages: {time.monotonic() - started:.0f} s; meanwhile {describe(times)}")
        print("afterwards", describe(load("append", APPENDS, site=SITE)["milliseconds"]), flush=True)
        started = time.monotonic()
        on(primary, REPLICATOR, "scrub")
        print(f"scrub: {time.monotonic() - started:.0f} s")
        if count_files(replica) != count_files(primary):
            sys.exit(f"found {count_files(replica)} messages on {replica}, expected {count_files(primary)}")
        print_memory()


def folders(count=2000):
    def median_append():
        wait_until_settled()
        before = sync_counts()["unprotected"]
        median = statistics.median(load("append", APPENDS, site=SITE)["milliseconds"])
        if unprotected := sync_counts()["unprotected"] - before:
            sys.exit(f"found {unprotected} writes that did not wait for the replica, expected none")
        return median

    with accounts_with_clients(1) as (primary, _replica):
        ordinary = median_append()
        with replicators_stopped():
            on(primary, "sh", "-ec", CREATE_FOLDERS, address(0), str(count))
        many = median_append()
        print(f"APPEND, median: {ordinary:.1f} ms; with {count} folders {many:.1f} ms, {many / ordinary:.1f} times")


def create_mailboxes(count, held):
    """Spread them over these seats, ``{seat: holders}``, each with the same messages on both holders."""
    create_accounts(range(len(held)), list(held))
    save("mail1", list(range(len(held))) * TEMPLATE_MESSAGES)
    wait_until_settled()
    # A running replicator would compare every new mailbox in full.
    with replicators_stopped():
        create_accounts(range(len(held), count), list(held))
        rows = {row[0]: row[1] for row in sql(f"SELECT address, mailbox FROM mail.accounts WHERE domain = '{DOMAIN}'")}
        work = collections.defaultdict(list)
        for first, pair in enumerate(held.values()):
            for node, peer in (pair, pair[::-1]):
                work[node].append((peer, [rows[address(number)] for number in range(first, count, len(held))]))

        def clone(node):
            on(node, "runuser", "-u", "vmail", "--", "python3", "-B", "-c", CLONE, stdin=json.dumps(work[node]))

        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(clone, work))
        on("mail1", "sync", "-f", "/srv/mail")


def restart(mailboxes=2000, changed=20):
    held = {seat: pair for seat, pair in seats().items() if RESTARTED in pair}
    if mailboxes < len(held) + max(changed, 1):
        sys.exit(f"found {mailboxes} mailboxes, expected at least {len(held) + max(changed, 1)}")
    others = [node for node in MAILSERVERS if node != RESTARTED]
    with own_domain():
        started = time.monotonic()
        create_mailboxes(mailboxes, held)
        print(f"set up in {time.monotonic() - started:.0f} s", flush=True)
        try:
            on(RESTARTED, "systemctl", "stop", "keepalived")
            wait_until(
                lambda: (
                    held.keys()
                    <= {
                        name
                        for node in others
                        for name, seat in status(node)["seats"].items()
                        if seat["role"] == "primary"
                    }
                ),
                "the other holders serve",
            )
            on(RESTARTED, "systemctl", "stop", UNIT)
            save(others[0], range(mailboxes - changed, mailboxes))
        finally:
            started = time.monotonic()
            on(RESTARTED, "systemctl", "start", UNIT, "keepalived")
        for node in (RESTARTED, *others):
            on(node, REPLICATOR, "wait", "120")
        redundant = time.monotonic() - started
        found, expected = count_files(RESTARTED), mailboxes * TEMPLATE_MESSAGES + changed
        if found != expected:
            sys.exit(f"found {found} messages on {RESTARTED} after the catch-up, expected {expected}")
        wait_until_settled()
        print(
            f"{RESTARTED} with {mailboxes} mailboxes, {changed} of them changed: fully redundant after "
            f"{redundant:.1f} s, and with its own seats back after {time.monotonic() - started:.1f} s"
        )
        print_memory()


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["latency"]:
            latency()
        case ["restart", *numbers] if len(numbers) in (0, 2) and all(map(str.isdecimal, numbers)):
            restart(*map(int, numbers))
        case ["large", *numbers] if len(numbers) <= 1 and all(map(str.isdecimal, numbers)):
            large(*map(int, numbers))
        case ["folders", *numbers] if len(numbers) <= 1 and all(map(str.isdecimal, numbers)):
            folders(*map(int, numbers))
        case _:
            sys.exit(__doc__)
