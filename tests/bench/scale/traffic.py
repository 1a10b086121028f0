"""Steps that send mail. Each one fails unless every accepted message is on both holders, once."""

import collections
import concurrent.futures
import contextlib
import pathlib
import re
import secrets
import statistics
import time

from tests.bench.failover.faults import power_off
from tests.bench.settling import WAIT_SECONDS, wait_until_redundant, wait_until_settled
from tests.torture.lab import LabError, wait_until

from .site import LARGE, MANY_FOLDERS, ORDINARY, SOURCE_HOSTS, ask

APPENDS = 20
USERS, STEADY_MESSAGES = 30, 300
OVERLOAD_FACTOR, OVERLOAD_SECONDS = 3, 60
LONG_OVERLOAD_SECONDS, POWER_OFF_AFTER_SECONDS = 120, 40
# The queue journal replays no node that it has heard more recently.
SILENT_SECONDS = 25
BACKLOG_MESSAGES = 1500
TUNNEL, JOURNAL = "ha-mail-lmtp-tunnel", "/usr/local/lib/ha-mail/queue-journal"
POLL_SECONDS = 3
MIN_ACCEPTED_SHARE = 0.1
STORM_PER_SECOND, STORM_SECONDS = 20, 30


def append(site):
    """The median of an APPEND, which waits for the replica."""
    numbers = {"ordinary_ms": ORDINARY, "large_mailbox_ms": LARGE, "many_folders_ms": MANY_FOLDERS}
    return {name: round(statistics.median(site.run_client("append", n, APPENDS))) for name, n in numbers.items()}


def wait_for_queues(site):
    """Without flushing them, which would hide slow retries."""
    deadline = time.monotonic() + WAIT_SECONDS
    while site.is_queued():
        if time.monotonic() > deadline:
            raise LabError(f"the queues still have mail after {WAIT_SECONDS} s")
        time.sleep(POLL_SECONDS)


def stored(site, numbers, token, since):
    """For the primaries and for the replicas: {(account, subject): [when each of its files was written]}."""
    copies = [collections.defaultdict(list), collections.defaultdict(list)]
    for number in numbers:
        for found, node in zip(copies, site.holders(number), strict=True):
            for path in map(pathlib.Path, site.messages(node, number)):
                if (written := path.stat().st_mtime) >= since and (
                    subject := re.search(rf"Subject: ({token}\S*)", path.read_text(errors="replace"))
                ):
                    found[number, subject[1]].append(written)
    return copies


def require_once(copies, expected):
    for found in copies:
        missing, doubled = expected - found.keys(), [key for key, times in found.items() if len(times) > 1]
        if missing or doubled:
            raise LabError(f"{len(missing)} messages are missing, {len(doubled)} doubled: {[*missing, *doubled][:5]}")


def alias(site):
    """One message to all accounts."""
    token, began = secrets.token_hex(6), time.time()
    if (outcome := site.run_client("one", f"all@{site.domain}", token)) != "accepted":
        raise LabError(f"the message to the alias was not accepted: {outcome}")
    accepted = time.time()
    wait_for_queues(site)
    wait_until_redundant(site.lab)
    copies = stored(site, range(site.accounts), token, began)
    require_once(copies, {(number, token) for number in range(site.accounts)})
    last = max(times[0] for times in copies[0].values())
    return {"accepted_seconds": round(accepted - began, 1), "delivered_seconds": round(last - began)}


def send(site, program, *arguments, fault=contextlib.nullcontext, recover=lambda: None):
    """:param fault: a context manager that is entered when the senders have started, and left when they have ended
    :returns: the outcomes, when the last sender ended, and when each accepted message was delivered
    """
    token, began = secrets.token_hex(6), time.time()
    with site.client(program, token, ORDINARY, USERS, *arguments) as senders, fault():
        outcomes = ask(senders)
        ended = time.time()
    recover()
    wait_for_queues(site)
    wait_until_redundant(site.lab)
    copies = stored(site, range(ORDINARY, ORDINARY + USERS), token, began)
    accepted = [subject for subject, outcome in outcomes.items() if outcome == "accepted"]
    require_once(copies, {(ORDINARY + int(subject.rpartition("-")[2]) % USERS, subject) for subject in accepted})
    counts = collections.Counter(outcomes.values())
    if counts["5xx"] or len(accepted) < MIN_ACCEPTED_SHARE * len(outcomes):
        raise LabError(f"found {dict(counts)}, expected no permanent refusal, and {MIN_ACCEPTED_SHARE:.0%} accepted")
    return counts, ended, sorted(min(times + copies[1].get(key, [])) for key, times in copies[0].items())


def _seat_states(site):
    """Each has the time of its last change."""
    states = (pathlib.Path(f"/proc/{node.pid}/root/run/ha-mail/vrrp") for node in site.lab.mailservers)
    return [(path.name, path.read_text().split()[::2]) for one in states for path in sorted(one.glob("[!.]*"))]


def _require_same_seats(site, before):
    if moved := sorted({old[0] for old, new in zip(before, _seat_states(site), strict=True) if old != new}):
        raise LabError(f"{', '.join(moved)} moved under overload, expected no seat to move")


def login_storm(site):
    """More logins than two slow cores can verify. Each has to succeed or to be deferred."""
    wait_until_settled(site.lab)
    before = _seat_states(site)
    outcomes = site.run_client("storm", ORDINARY, site.accounts - ORDINARY, STORM_PER_SECOND, STORM_SECONDS)
    _require_same_seats(site, before)
    if outcomes.keys() - {"logged in", "deferred"} or "logged in" not in outcomes:
        raise LabError(f"found {outcomes}, expected only logins that succeeded or were deferred")
    return outcomes


def _capacity(site):
    """The messages a second that the service delivers, with the spam filter."""
    wait_until_settled(site.lab)
    # postscreen delays the first contact of each address with each mail server.
    send(site, "steady", 2 * len(SOURCE_HOSTS) * len(site.lab.mailservers) * 2)
    _outcomes, _ended, delivered = send(site, "steady", STEADY_MESSAGES)
    return len(delivered) / (delivered[-1] - delivered[0])


def _drain(delivered, since):
    backlog = [written for written in delivered if written > since]
    rate = round(len(backlog) / (backlog[-1] - since), 1) if backlog else None
    return {"backlog": len(backlog), "drained_per_second": rate}


def overload(site):
    """Three times the capacity."""
    capacity = _capacity(site)
    before = _seat_states(site)
    outcomes, ended, delivered = send(site, "flood", OVERLOAD_FACTOR * capacity, OVERLOAD_SECONDS)
    _require_same_seats(site, before)
    return {"capacity_per_second": round(capacity, 1), **outcomes, **_drain(delivered, ended)}


def overload_failover(site):
    """The same for two minutes. A mail server loses power meanwhile, and boots when the last sender has ended."""
    capacity, node, times = _capacity(site), site.holders(ORDINARY)[0], {}

    @contextlib.contextmanager
    def lose_node():
        time.sleep(POWER_OFF_AFTER_SECONDS)
        times["lost"] = time.time()
        with power_off(site.lab, node):
            yield

    def recover():
        times["back"] = time.time()
        wait_until_redundant(site.lab)
        times["redundant"] = time.time()
        site.lab.wait_for_replays(WAIT_SECONDS)

    rate = OVERLOAD_FACTOR * capacity
    outcomes, ended, delivered = send(site, "flood", rate, LONG_OVERLOAD_SECONDS, fault=lose_node, recover=recover)
    # Under overload the backlog stays with the senders, so the rate of the two survivors says how fast it drains.
    seconds = LONG_OVERLOAD_SECONDS - POWER_OFF_AFTER_SECONDS
    degraded_rate = sum(0 < written - times["lost"] <= seconds for written in delivered) / seconds
    wait_until_settled(site.lab)
    return {
        "capacity_per_second": round(capacity, 1),
        **outcomes,
        "redundant_seconds": round(times["redundant"] - times["back"]),
        "degraded_percent": round(100 * degraded_rate / capacity),
        **_drain(delivered, ended),
        "last_delivery_seconds": round(delivered[-1] - times["back"]),
    }


def backlog(site):
    """All queues have mail when a mail server loses power. The others deliver theirs, and replay that of the node."""
    capacity, node, times = _capacity(site), site.holders(ORDINARY)[0], {}
    survivors = [other for other in site.lab.mailservers if other is not node]

    def drain():
        with power_off(site.lab, node):
            time.sleep(SILENT_SECONDS)
            times["began"] = time.time()
            for other in survivors:
                other.run("sh", "-ec", f"systemctl start {TUNNEL}; postqueue -f")
            with concurrent.futures.ThreadPoolExecutor() as pool:
                list(pool.map(lambda other: other.run(JOURNAL, "replay", node.name, timeout=WAIT_SECONDS), survivors))
            wait_until(
                lambda: not any(other.run("postqueue", "-j") for other in survivors), WAIT_SECONDS, "empty queues"
            )

    try:
        for other in site.lab.mailservers:
            other.run("systemctl", "stop", TUNNEL)
        _outcomes, _ended, delivered = send(site, "steady", BACKLOG_MESSAGES, recover=drain)
    finally:
        for other in site.lab.mailservers:
            other.run("systemctl", "start", TUNNEL)
    wait_until_settled(site.lab)
    return {"capacity_per_second": round(capacity, 1), **_drain(delivered, times["began"])}
